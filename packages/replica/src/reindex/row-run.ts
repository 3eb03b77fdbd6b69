import { UUID_BYTES } from "@concordat/crdt";
import { joinedBytes } from "@concordat/protocol";
import { BatchBuffer, type Operation, type Store } from "@concordat/storage";
import { entriesOfRow, isMany, rowsOfValue } from "../constraint/indexed-values.js";
import { CLAIM_BYTES } from "../constraint/unique-index.js";
import { contestedKey, NOTHING, SPACES } from "../database/key-space.js";
import { partsOf } from "../database/rows.js";
import { bufferOf } from "../runtime/hexadecimal.js";

const BYTES_MIN = 16 << 10;
const PAGE_BYTES = 512 << 10;

/**
 * Collects the index rows of many entries, so that they can be stored in key order. It keeps them as packed bytes to
 * save memory.
 */
export class RowRun {
  #bytes = new Uint8Array(BYTES_MIN);
  readonly #starts = [0];
  #end = 0;

  get byteLength(): number {
    return this.#end;
  }

  add(key: Uint8Array, value: Uint8Array): void {
    this.#write(key);
    this.#write(value);
    this.#starts.push(this.#end);
  }

  #write(bytes: Uint8Array): void {
    const at = this.#end;
    this.#reserve(bytes.length);
    this.#bytes.set(bytes, at);
  }

  /** Returns the rows sorted by key, with the rows of equal keys combined. */
  sorted(): { readonly bytes: Uint8Array; readonly rows: readonly AddedRow[] } {
    const [bytes, starts] = [this.#bytes, this.#starts];
    // Latin-1 strings sort in the same order as their bytes, and compare three times as fast.
    const texts = starts.slice(1).map((end, row) => bufferOf(bytes).toString("latin1", starts[row], end));
    const inOrder = (left: number, right: number): number =>
      (texts[left] as string) < (texts[right] as string) ? -1 : 1;
    const rows: AddedRow[] = [];
    let last: AddedRow | undefined;
    for (const row of Uint32Array.from(texts.keys()).sort(inOrder)) {
      const [start, end] = [starts[row] as number, starts[row + 1] as number];
      const keyEnd = end - partBytes(bytes[start] as number);
      if (last && isSameKey(bytes, last, start, keyEnd)) {
        last.more ??= [];
        last.more.push(bytes.subarray(keyEnd, end));
      } else {
        last = { start, keyEnd, end, more: undefined };
        rows.push(last);
      }
    }
    return { bytes, rows };
  }

  #reserve(bytes: number): void {
    this.#end += bytes;
    if (this.#end <= this.#bytes.length) return;
    const full = this.#bytes;
    this.#bytes = new Uint8Array(2 * this.#end);
    this.#bytes.set(full);
  }
}

/**
 * The offsets of a row in the buffer. The bytes after `keyEnd` are the first entry's value. `more` holds the values of
 * any other entries with the same key, in UUID order.
 */
interface AddedRow {
  readonly start: number;
  readonly keyEnd: number;
  readonly end: number;
  more: Uint8Array[] | undefined;
}

/** Returns the number of value bytes that one entry contributes to a row in this key space. */
const partBytes = (space: number): number =>
  space === SPACES.index.byte ? UUID_BYTES : space === SPACES.unique.byte ? CLAIM_BYTES : 0;

const isSameKey = (bytes: Uint8Array, row: AddedRow, start: number, keyEnd: number): boolean => {
  const length = keyEnd - start;
  if (row.keyEnd - row.start !== length) return false;
  // Compare backwards, because adjacent keys in sorted order differ near the end, if at all.
  for (let at = length - 1; at >= 0; at -= 1) if (bytes[row.start + at] !== bytes[start + at]) return false;
  return true;
};

/** Merges runs into the stored rows. Runs are committed one at a time, because they may share rows. */
export class RunWriter {
  /**
   * A Bloom filter of the keys that earlier runs have stored. Keys that are not in the filter do not have to be read
   * from the store.
   */
  #stored: Uint8Array | undefined;

  /**
   * Commits a run. `last` is passed only for the final run, and contains the operations to add to that run's last
   * commit.
   */
  async commit(store: Store, run: RowRun, last?: readonly Operation[], signal?: AbortSignal): Promise<void> {
    const { bytes, rows } = run.sorted();
    let committing = Promise.resolve();
    let next = 0;
    do {
      signal?.throwIfAborted();
      const batch = new BatchBuffer();
      const shared: AddedRow[] = [];
      for (let pageBytes = 0; next < rows.length && pageBytes < PAGE_BYTES; next += 1) {
        const row = rows[next] as AddedRow;
        pageBytes += (row.end - row.start) * (1 + (row.more?.length ?? 0));
        if (row.more || (this.#stored && hasBit(this.#stored, hashOf(bytes, row)))) shared.push(row);
        else batch.putSpan(bytes, row.start, row.keyEnd, row.end);
      }
      const keys = shared.map(({ start, keyEnd }) => bytes.subarray(start, keyEnd));
      const values = keys.length === 0 ? [] : await store.getMany(keys);
      for (const [at, { keyEnd, end, more = [] }] of shared.entries())
        batch.add(withParts(keys[at] as Uint8Array, [bytes.subarray(keyEnd, end), ...more], values[at]));
      if (last && next === rows.length) batch.add(last);
      await committing;
      committing = store.commit(batch);
      committing.catch(() => undefined);
    } while (next < rows.length);
    if (last === undefined) {
      this.#stored ??= new Uint8Array(2 ** 20);
      for (const row of rows) setBit(this.#stored, hashOf(bytes, row));
    }
    await committing;
  }
}

const hasBit = (bits: Uint8Array, at: number): boolean => ((bits[at >> 3] as number) & (1 << (at & 7))) !== 0;

const setBit = (bits: Uint8Array, at: number): void => {
  bits[at >> 3] = (bits[at >> 3] as number) | (1 << (at & 7));
};

const hashOf = (bytes: Uint8Array, { start, keyEnd }: AddedRow): number => {
  let hash = 0x811c9dc5;
  for (let at = start; at < keyEnd; at += 1) hash = Math.imul(hash ^ (bytes[at] as number), 0x01000193);
  return (hash ^ (hash >>> 15)) & (2 ** 23 - 1);
};

/**
 * Adds several entries to the row under `key`, and returns the resulting rows. `stored` is the row's current value, and
 * `parts` has the bytes for each entry.
 */
const withParts = (key: Uint8Array, parts: readonly Uint8Array[], stored = NOTHING): Operation[] => {
  if (key[0] === SPACES.index.byte)
    return isMany(stored)
      ? rowsOfValue(key, parts, entriesOfRow(stored))
      : rowsOfValue(key, [...partsOf(stored, UUID_BYTES), ...parts]);
  const row = { key, value: joinedBytes([stored, ...parts]) };
  const isContested = key[0] === SPACES.unique.byte && row.value.length > CLAIM_BYTES;
  return isContested ? [row, { key: contestedKey(key.subarray(1)), value: NOTHING }] : [row];
};
