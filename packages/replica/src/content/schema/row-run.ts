import { UUID_BYTES } from "@concordat/crdt";
import { joinedBytes } from "@concordat/protocol";
import { BatchBuffer, type Operation, type Store } from "@concordat/storage";
import { contestedKey, NOTHING, SPACES } from "../../database/key-space.js";
import { partsOf } from "../../database/rows.js";
import { bufferOf } from "../../runtime/hexadecimal.js";
import { entriesOfRow, isMany, rowsOfValue } from "../../schema/constraint/index-row.js";
import { CLAIM_BYTES } from "../../schema/constraint/unique-index.js";

const BYTES_MIN = 16 << 10;
const PAGE_BYTES = 512 << 10;

/** Collects the rows of many entries, to store them in the order of their keys. Bytes need less memory than objects. */
export class RowRun {
  #bytes = new Uint8Array(BYTES_MIN);
  readonly #starts = [0];
  #end = 0;

  get byteLength(): number {
    return this.#end;
  }

  add(key: Uint8Array, value: Uint8Array): void {
    this.write(key);
    this.write(value);
    this.endRow();
  }

  /** Appends to the key of the next row, and then to its value. */
  write(bytes: Uint8Array, start = 0, end = bytes.length): void {
    const at = this.#end - start;
    this.#reserve(end - start);
    // Faster than creating a view of so few bytes.
    for (let index = start; index < end; index += 1) this.#bytes[at + index] = bytes[index] as number;
  }

  /** Like `write`, with the first `length` characters of `text` as bytes. */
  writeLatin1(text: string, length: number): void {
    const at = this.#end;
    this.#reserve(length);
    for (let index = 0; index < length; index += 1) this.#bytes[at + index] = text.charCodeAt(index);
  }

  endRow(): void {
    this.#starts.push(this.#end);
  }

  /** Each key once, in order. */
  sorted(): SortedRun {
    const [bytes, starts] = [this.#bytes, this.#starts];
    // Texts with a character for each byte sort like the bytes, in a third of the time.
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

export interface SortedRun {
  readonly bytes: Uint8Array;
  readonly rows: readonly AddedRow[];
}

/** A key, up to `keyEnd`, with what one entry adds to its row. Others add `more`, ordered by uuid, as rows are. */
interface AddedRow {
  readonly start: number;
  readonly keyEnd: number;
  readonly end: number;
  more: Uint8Array[] | undefined;
}

/** How much an entry adds to a row that it may share. */
const partBytes = (space: number): number =>
  space === SPACES.index.byte ? UUID_BYTES : space === SPACES.unique.byte ? CLAIM_BYTES : 0;

const isSameKey = (bytes: Uint8Array, row: AddedRow, start: number, keyEnd: number): boolean => {
  const length = keyEnd - start;
  if (row.keyEnd - row.start !== length) return false;
  // Neighbours differ at the end of their keys, if at all.
  for (let at = length - 1; at >= 0; at -= 1) if (bytes[row.start + at] !== bytes[start + at]) return false;
  return true;
};

/** Which keys earlier runs may have stored, so that the others need not be read. One bit for each hash of a key. */
export class StoredKeys {
  #bits: Uint8Array | undefined;

  add(bytes: Uint8Array, row: AddedRow): void {
    this.#bits ??= new Uint8Array(2 ** 20);
    const hash = hashOf(bytes, row);
    this.#bits[hash >> 3] = (this.#bits[hash >> 3] as number) | (1 << (hash & 7));
  }

  mayHave(bytes: Uint8Array, row: AddedRow): boolean {
    if (this.#bits === undefined) return false;
    const hash = hashOf(bytes, row);
    return ((this.#bits[hash >> 3] as number) & (1 << (hash & 7))) !== 0;
  }
}

const hashOf = (bytes: Uint8Array, { start, keyEnd }: AddedRow): number => {
  let hash = 0x811c9dc5;
  for (let at = start; at < keyEnd; at += 1) hash = Math.imul(hash ^ (bytes[at] as number), 0x01000193);
  return (hash ^ (hash >>> 15)) & (2 ** 23 - 1);
};

export interface RunOptions {
  /** Of the runs before. */
  readonly stored: StoredKeys;
  /** For the final commit of the last run. */
  readonly last?: readonly Operation[] | undefined;
  readonly signal?: AbortSignal | undefined;
}

/** Adds a run to the stored rows. Call it one at a time, since runs may share rows. */
export const commitRun = async (store: Store, run: RowRun, { stored, last, signal }: RunOptions): Promise<void> => {
  const { bytes, rows } = run.sorted();
  let committing = Promise.resolve();
  let next = 0;
  do {
    signal?.throwIfAborted();
    const first = next;
    for (let pageBytes = 0; next < rows.length && pageBytes < PAGE_BYTES; next += 1) {
      const { start, end, more } = rows[next] as AddedRow;
      pageBytes += (end - start) * (1 + (more?.length ?? 0));
    }
    const batch = new BatchBuffer();
    await addPage(store, batch, { bytes, rows: rows.slice(first, next) }, stored);
    if (last && next === rows.length) batch.add(last);
    await committing;
    committing = store.commit(batch);
    committing.catch(() => undefined);
  } while (next < rows.length);
  if (last === undefined) for (const row of rows) stored.add(bytes, row);
  await committing;
};

const addPage = async (
  store: Store,
  batch: BatchBuffer,
  { bytes, rows }: SortedRun,
  stored: StoredKeys,
): Promise<void> => {
  const shared: AddedRow[] = [];
  for (const row of rows) {
    if (row.more || stored.mayHave(bytes, row)) shared.push(row);
    else batch.putSpan(bytes, row.start, row.keyEnd, row.end);
  }
  if (shared.length === 0) return;
  const keys = shared.map(({ start, keyEnd }) => bytes.subarray(start, keyEnd));
  const values = await store.getMany(keys);
  for (const [at, { keyEnd, end, more = [] }] of shared.entries())
    batch.add(withParts(keys[at] as Uint8Array, [bytes.subarray(keyEnd, end), ...more], values[at]));
};

/** The rows that follow when entries add their parts to the one that is `stored` under `key`. */
const withParts = (key: Uint8Array, parts: readonly Uint8Array[], stored = NOTHING): Operation[] => {
  if (key[0] === SPACES.index.byte)
    return isMany(stored)
      ? rowsOfValue(key, parts, entriesOfRow(stored))
      : rowsOfValue(key, [...partsOf(stored, UUID_BYTES), ...parts]);
  const row = { key, value: joinedBytes([stored, ...parts]) };
  const isContested = key[0] === SPACES.unique.byte && row.value.length > CLAIM_BYTES;
  return isContested ? [row, { key: contestedKey(key.subarray(1)), value: NOTHING }] : [row];
};
