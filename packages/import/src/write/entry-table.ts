import { UUID_BYTES, type Uuid, uuidFromBytes, writeUuid } from "@concordat/crdt";
import { hashOf } from "./print.js";

/** A record is a number: 28 bits of the hash of a text, and below them the index of its entry. */
const ENTRIES_MAX = 2 ** 25;

const firstRecordOf = (text: string): number => (hashOf(text) >>> 2) * ENTRIES_MAX;

/** Enough to see that several have a text, even beside those of other texts with its hash. */
const FOUND_MAX = 8;

/** Finds entries by texts, in 16 bytes for each entry and 8 for each text. A `Map` would take ten times as much. */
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
    let [uuids, count] = [Buffer.alloc(UUID_BYTES), 0];
    for await (const entry of entries) {
      const before = records.length;
      for (const text of textsOf(entry)) if (text !== undefined) records.push(firstRecordOf(text) + count);
      if (records.length === before) continue;
      if (count * UUID_BYTES === uuids.length) uuids = Buffer.concat([uuids], 2 * uuids.length);
      writeUuid(entry.uuid, uuids, UUID_BYTES * count++);
    }
    return new EntryTable(uuids, Float64Array.from(records).sort());
  }

  /** Some entries with `text` in their order, but for the first `skipped`. Rarely one of them has another text. */
  get(text: string, skipped = 0): readonly Uuid[] {
    const [records, first] = [this.records, firstRecordOf(text)];
    let [from, to] = [0, records.length];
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
