import type { Batch } from "@concordat/storage";
import { keyText } from "./bytea.js";

type Value = Uint8Array | undefined;

/** A row that is known to be absent has no value. A changed row gets a new object. */
interface CachedRow {
  readonly value: Value;
}

/** The approximate memory that a row needs in addition to its key and value. */
const ROW_OVERHEAD_BYTES = 320;
/** Larger values are not cached, because each of them would displace hundreds of ordinary rows. */
const VALUE_BYTES_MAX = 64 << 10;

/**
 * Remembers the rows that `getMany` has read, including absent rows. It relies on `commit` being the only way in which
 * a row changes. The cache never holds a row that a running commit writes, so every cached row is the server's row.
 *
 * Rows are kept in two generations. When the newer generation is full, the older generation is dropped.
 */
export class RowCache {
  #newer = new Map<string, CachedRow>();
  #older = new Map<string, CachedRow>();
  #newerBytes = 0;
  #startedCommits = 0;
  #runningCommits = 0;

  constructor(
    private readonly bytesMax: number,
    /** Reads rows from one state of the server. It must copy the keys before it returns. */
    private readonly read: (keys: readonly Uint8Array[]) => Promise<Value[]>,
  ) {}

  /** Returns the values of `keys` from one state, and reads only the rows that are not cached. */
  async getMany(keys: readonly Uint8Array[]): Promise<Value[]> {
    const names = keys.map(keyText);
    const cached = names.map((name) => this.#use(name));
    const missing = keys.filter((_, at) => cached[at] === undefined);
    if (missing.length === 0) return cached.map((row) => row?.value?.slice());
    const started = this.#startedCommits;
    const wasIdle = this.#runningCommits === 0;
    const values = await this.read(missing);
    const hasNewCommit = started !== this.#startedCommits;
    // If a commit has touched a cached row meanwhile, the server may have answered from the state after that commit.
    if (hasNewCommit && names.some((name, at) => cached[at] && cached[at] !== this.#find(name)))
      return this.read(names.map((name) => Buffer.from(name, "latin1")));
    let next = 0;
    return names.map((name, at) => {
      if (cached[at]) return cached[at].value?.slice();
      const value = values[next++];
      // An answer that overlaps with a commit may be out of date already.
      if (wasIdle && !hasNewCommit) this.#keep(name, { value: value?.slice() });
      return value;
    });
  }

  /**
   * Runs `write`, which must commit `batch` after all earlier batches, and updates the cached rows. If `write` fails,
   * the batch's rows stay uncached, whether or not they were written. The cache retains the batch's values.
   */
  async commit({ operations }: Batch, write: () => Promise<void>): Promise<void> {
    // Only rows that were cached are cached again, because most written rows are never read.
    const changed = new Map<string, Value>();
    for (const { key, value } of operations) {
      const name = keyText(key);
      if (this.#forget(name) || changed.has(name)) changed.set(name, value);
    }
    const started = ++this.#startedCommits;
    this.#runningCommits += 1;
    try {
      await write();
    } finally {
      this.#runningCommits -= 1;
    }
    // A later commit may write the same rows.
    if (started !== this.#startedCommits) return;
    for (const [name, value] of changed) this.#keep(name, { value });
  }

  #find(name: string): CachedRow | undefined {
    return this.#newer.get(name) ?? this.#older.get(name);
  }

  /** Returns a cached row, and moves it to the newer generation. */
  #use(name: string): CachedRow | undefined {
    const row = this.#find(name);
    if (row && this.#older.delete(name)) this.#keep(name, row);
    return row;
  }

  #keep(name: string, row: CachedRow): void {
    const valueBytes = row.value?.length ?? 0;
    const bytes = ROW_OVERHEAD_BYTES + name.length + valueBytes;
    const generationBytesMax = this.bytesMax / 2;
    if (valueBytes > VALUE_BYTES_MAX || bytes > generationBytesMax) return;
    if (this.#newerBytes + bytes > generationBytesMax) {
      this.#older = this.#newer;
      this.#newer = new Map();
      this.#newerBytes = 0;
    }
    this.#newer.set(name, row);
    this.#newerBytes += bytes;
  }

  /** Removes a row from both generations, and returns whether it was cached. */
  #forget(name: string): boolean {
    const wasOlder = this.#older.delete(name);
    return this.#newer.delete(name) || wasOlder;
  }
}
