import { type KeyRange, type Page, type PageLimits, type Snapshot, StorageError } from "@concordat/storage";

/**
 * The state of a database before its first commit, which all early snapshots share. A conversion does not change that
 * state, so those snapshots can continue in the new file.
 */
export class InitialState {
  #source: Promise<Snapshot>;
  /** The open snapshots, and the store itself until it calls `release`. */
  #userCount = 1;

  constructor(source: Snapshot) {
    this.#source = Promise.resolve(source);
  }

  snapshot(): Snapshot {
    let isClosed = false;
    this.#userCount += 1;
    const read = async <T>(use: (source: Snapshot) => Promise<T>): Promise<T> => {
      if (isClosed) throw new StorageError("store_closed", "The snapshot is closed. Take a new snapshot.");
      return use(await this.#source);
    };
    // The arguments are copied, because a read may have to wait.
    return {
      getMany: (keys): Promise<(Uint8Array | undefined)[]> => {
        const copies = keys.map((key) => Uint8Array.from(key));
        return read((source) => source.getMany(copies));
      },
      scan: (range: KeyRange, limits: PageLimits): Promise<Page> => {
        const copy = { ...range, from: Uint8Array.from(range.from), to: range.to && Uint8Array.from(range.to) };
        return read((source) => source.scan(copy, limits));
      },
      close: async (): Promise<void> => {
        if (!isClosed) this.release();
        isClosed = true;
      },
    };
  }

  /** Runs `reopen` after the reads that have already begun. Later reads use its result, or reject with its error. */
  async move(reopen: () => Promise<Snapshot>): Promise<void> {
    this.#source = this.#source.then(reopen);
    await this.#source;
  }

  /** Closes the source once its last user has released it. */
  release(): void {
    this.#userCount -= 1;
    if (this.#userCount === 0) void this.#source.then((source) => source.close());
  }
}
