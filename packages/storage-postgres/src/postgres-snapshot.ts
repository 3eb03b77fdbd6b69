import { type KeyRange, type Page, type PageLimits, type Snapshot, StorageError } from "@concordat/storage";
import { toStorageError } from "./medium-error.js";
import type { RowReader } from "./row-reader.js";
import type { SharedView } from "./shared-view.js";

/** A snapshot backed by a read transaction, which is shared with other snapshots of the same state. */
export class PostgresSnapshot implements Snapshot {
  #closed: Promise<void> | undefined;
  readonly #running = new Set<Promise<unknown>>();

  constructor(
    private readonly reader: RowReader,
    private readonly view: SharedView,
    private readonly onClose: () => void,
  ) {}

  async getMany(keys: readonly Uint8Array[]): Promise<(Uint8Array | undefined)[]> {
    this.#assertOpen();
    const parameter = this.reader.keysParameter(keys);
    const count = keys.length;
    return this.#run(
      this.view.read((connection) => this.reader.getMany(connection, parameter, count)),
      "Cannot read from the database",
    );
  }

  async scan({ from, to, reverse }: KeyRange, limits: PageLimits): Promise<Page> {
    this.#assertOpen();
    const range = {
      from: new Uint8Array(from),
      ...(to !== undefined && { to: new Uint8Array(to) }),
      ...(reverse !== undefined && { reverse }),
    };
    return this.#run(
      this.view.read((connection) => this.reader.page(connection, range, limits)),
      "Cannot scan the database",
    );
  }

  close(): Promise<void> {
    this.#closed ??= this.#close();
    return this.#closed;
  }

  async #close(): Promise<void> {
    // Finish pending reads before the transaction ends.
    await Promise.allSettled(this.#running);
    await this.view.leave();
    this.onClose();
  }

  async #run<T>(reading: Promise<T>, doing: string): Promise<T> {
    this.#running.add(reading);
    try {
      return await reading;
    } catch (error) {
      throw toStorageError(error, doing);
    } finally {
      this.#running.delete(reading);
    }
  }

  #assertOpen(): void {
    if (this.#closed !== undefined)
      throw new StorageError("store_closed", "The snapshot or its store is closed. Take a new snapshot.");
  }
}
