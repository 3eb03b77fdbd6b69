import { UUID_BYTES, type Uuid, uuidFromBytes, writeUuid } from "@concordat/crdt";
import { hashOf } from "./print.js";

/**
 * Each record is a single number that combines 28 bits of a string's hash (the high bits) with the entry's index (the
 * low bits).
 */
const ENTRIES_MAX = 2 ** 25;

const firstRecordOf = (text: string): number => (hashOf(text) >>> 2) * ENTRIES_MAX;

/**
 * The maximum number of results. This is enough to detect that several entries share a string, even if there are hash
 * collisions.
 */
const FOUND_MAX = 8;

/**
 * A compact index from strings to entries, using 16 bytes per entry and 8 per string. A `Map` would use ten times as
 * much memory.
 */
export class EntryTable {
  private constructor(
    private readonly uuids: Buffer,
    private readonly records: Float64Array,
  ) {}

  static async of<E extends { readonly uuid: Uuid }>(
    entries: AsyncIterable<E> | Iterable<E>,
    textsOf: (entry: E) => readonly (string | undefined)[],
  ): Promise<EntryTable> {
    const records: number[] = [];
    let uuids = Buffer.alloc(UUID_BYTES);
    let count = 0;
    for await (const entry of entries) {
      const before = records.length;
      for (const text of textsOf(entry)) if (text !== undefined) records.push(firstRecordOf(text) + count);
      if (records.length === before) continue;
      if (count * UUID_BYTES === uuids.length) uuids = Buffer.concat([uuids], 2 * uuids.length);
      writeUuid(entry.uuid, uuids, UUID_BYTES * count++);
    }
    return new EntryTable(uuids, Float64Array.from(records).sort());
  }

  /**
   * Returns all entries that are indexed under `text`. A hash collision can occasionally add an entry with a different
   * string.
   */
  *all(text: string): Generator<Uuid> {
    for (let skipped = 0; ; skipped += FOUND_MAX) {
      const some = this.get(text, skipped);
      yield* some;
      if (some.length < FOUND_MAX) return;
    }
  }

  /**
   * Returns a few of the entries that are indexed under `text`, in order, skipping the first `skipped` entries. A hash
   * collision can occasionally add an entry with a different string.
   */
  get(text: string, skipped = 0): readonly Uuid[] {
    const records = this.records;
    const first = firstRecordOf(text);
    let from = 0;
    let to = records.length;
    while (from < to) {
      const middle = (from + to) >>> 1;
      if ((records[middle] as number) < first) from = middle + 1;
      else to = middle;
    }
    const found: Uuid[] = [];
    for (let at = from + skipped; found.length < FOUND_MAX && (records[at] as number) < first + ENTRIES_MAX; at += 1)
      found.push(uuidFromBytes(this.uuids, ((records[at] as number) - first) * UUID_BYTES));
    return found;
  }
}
