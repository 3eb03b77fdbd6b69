import { UUID_BYTES, type Uuid, uuidFromBytes, writeUuid } from "@concordat/crdt";
import { HashIndex } from "./hash-index.js";

/** A compact index from strings to entries, which uses 16 bytes per entry and 8 per string. */
export class EntryTable {
  private constructor(
    private readonly uuids: Buffer,
    private readonly index: HashIndex,
  ) {}

  /** @param textOf returns the string of an entry, or `undefined` to leave the entry out */
  static async of<E extends { readonly uuid: Uuid }>(
    entries: AsyncIterable<E> | Iterable<E>,
    textOf: (entry: E) => string | undefined,
  ): Promise<EntryTable> {
    const index = new HashIndex();
    let uuids = Buffer.alloc(UUID_BYTES);
    let count = 0;
    for await (const entry of entries) {
      const text = textOf(entry);
      if (text === undefined) continue;
      index.add(text, count);
      if (count * UUID_BYTES === uuids.length) uuids = Buffer.concat([uuids], 2 * uuids.length);
      writeUuid(entry.uuid, uuids, UUID_BYTES * count++);
    }
    return new EntryTable(uuids, index);
  }

  /** Yields the entries that have `text`. A hash collision can occasionally add an entry with a different string. */
  *all(text: string): Generator<Uuid> {
    for (const at of this.index.find(text)) yield uuidFromBytes(this.uuids, at * UUID_BYTES);
  }
}
