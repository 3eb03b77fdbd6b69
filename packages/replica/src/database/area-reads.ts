import { UUID_BYTES, type Uuid } from "@concordat/crdt";
import { compareKeys, type KeyRange, type Row, type Snapshot } from "@concordat/storage";
import { isCompleteFor } from "./area-feed-state.js";
import { type AreaCount, AreaRows, areaCountsIn, listOf } from "./area-rows.js";
import type { Database } from "./database.js";
import {
  ALL_ENTRIES,
  AREA_COUNTS,
  areaCountKey,
  areaFeedFrom,
  behind,
  entriesAfter,
  entryKeyOfBytes,
  sequenceOfAreaKey,
} from "./key-space.js";
import { NOT_IN_FEED, storedEntryOf } from "./rows.js";
import { type FeedRow, pageOf, pagesOf, withEntries } from "./snapshot-reads.js";
import { withStatedSnapshot } from "./stated-snapshot.js";

/**
 * Counts the visible entries in each area. Entries without an area are counted under `undefined`. The function reads
 * all entries unless the database has a complete area feed for `attribute`.
 */
export const countByArea = (database: Database, attribute: string): Promise<Map<string | undefined, number>> =>
  withStatedSnapshot(database, async ({ areaFeed, snapshot }) => {
    const counts = isCompleteFor(areaFeed, attribute)
      ? await allAreaCounts(snapshot)
      : await scannedCounts(database, snapshot, attribute);
    return new Map(counts.filter(({ visible }) => visible > 0).map(({ area, visible }) => [area, visible]));
  });

export const allAreaCounts = async (snapshot: Snapshot): Promise<AreaCount[]> => {
  const counts: AreaCount[] = [];
  for await (const rows of pagesOf(snapshot, AREA_COUNTS))
    for (const { value } of rows) counts.push(...areaCountsIn(value));
  return counts;
};

const scannedCounts = async ({ table }: Database, snapshot: Snapshot, attribute: string): Promise<AreaCount[]> => {
  const areaRows = new AreaRows({ attribute, phase: "complete" }, table);
  for await (const rows of pagesOf(snapshot, ALL_ENTRIES))
    for (const { value } of rows) areaRows.count(storedEntryOf(value), 1);
  return [...areaRows.counts.values()];
};

export const listsOf = (areas: readonly string[]): number[] => [...new Set(areas.map(listOf))];

/** Returns the number and the total size of the records in `areas`. */
export const sizeOfAreas = async (
  snapshot: Snapshot,
  areas: readonly string[],
): Promise<{ entries: number; bytes: number }> => {
  const size = { entries: 0, bytes: 0 };
  const rows = await snapshot.getMany(listsOf(areas).map(areaCountKey));
  for (const { area, records, bytes } of rows.flatMap(areaCountsIn)) {
    if (area === undefined || !areas.includes(area)) continue;
    size.entries += records;
    size.bytes += bytes;
  }
  return size;
};

/** Yields the rows of `lists` after the feed number `after`, in feed order and with their entries. */
export async function* changesInLists(
  snapshot: Snapshot,
  lists: readonly number[],
  after: number,
): AsyncGenerator<readonly FeedRow[]> {
  for await (const page of withEntries(snapshot, mergedLists(snapshot, lists, after), ({ uuid }) =>
    entryKeyOfBytes(uuid),
  ))
    yield page.map(([{ sequence, uuid }, entry]) => ({ sequence, uuid, entry }));
}

type ListedEntry = Omit<FeedRow, "entry">;

interface ListReader {
  /** The unread part of the list, or `undefined` at its end. */
  rest: KeyRange | undefined;
  /** The feed number up to which the list has been read. */
  reached: number;
}

/** Merges lists by feed number, and holds at most one page of each list in memory. */
async function* mergedLists(
  snapshot: Snapshot,
  lists: readonly number[],
  after: number,
): AsyncGenerator<ListedEntry[]> {
  const readers = lists.map((list): ListReader => ({ rest: areaFeedFrom(list, after + 1), reached: after }));
  // The map drops the second row of a moved entry.
  const waiting = new Map<number, Uint8Array>();
  for (let through = after; through < Number.POSITIVE_INFINITY;) {
    for (const reader of readers) {
      if (reader.rest === undefined || reader.reached > through) continue;
      const { rows, more } = await pageOf(snapshot, reader.rest);
      for (const { key } of rows) waiting.set(sequenceOfAreaKey(key), key.subarray(-UUID_BYTES));
      const last = more ? rows.at(-1)?.key : undefined;
      reader.rest = last && behind(reader.rest, last);
      reader.reached = last ? sequenceOfAreaKey(last) : Number.POSITIVE_INFINITY;
    }
    through = Math.min(...readers.map(({ reached }) => reached));
    const due = [...waiting].filter(([sequence]) => sequence <= through).sort(([one], [other]) => one - other);
    for (const [sequence] of due) waiting.delete(sequence);
    yield due.map(([sequence, uuid]) => ({ sequence, uuid }));
  }
}

/** An entry's row. The value is missing only if the database is damaged. */
export type ScannedRow = Pick<Row, "key"> & { readonly value: Uint8Array | undefined };

/**
 * Yields the entries of `lists` after the UUID `after`, sorted by UUID. The lists have to be read first. Meanwhile the
 * generator yields empty pages, so that the caller can report progress or stop.
 */
export async function* entriesInLists(
  snapshot: Snapshot,
  lists: readonly number[],
  after: Uuid | undefined,
): AsyncGenerator<readonly ScannedRow[]> {
  const { from } = entriesAfter(after);
  const keys = new EntryKeys();
  for (const list of lists)
    for await (const rows of pagesOf(snapshot, areaFeedFrom(list, NOT_IN_FEED))) {
      for (const row of rows) {
        const key = entryKeyOfBytes(row.key, row.key.length - UUID_BYTES);
        if (compareKeys(key, from) >= 0) keys.add(key);
      }
      yield [];
    }
  for await (const page of withEntries(snapshot, keys.sorted(), (key) => key))
    yield page.map(([key, value]) => ({ key, value }));
}

const KEY_BYTES = 1 + UUID_BYTES;
const KEYS_PER_PAGE = 1_024;

/** Sorts entry keys. The keys are packed outside the JavaScript heap, because many copies can run at once. */
class EntryKeys {
  #bytes = new Uint8Array(KEYS_PER_PAGE * KEY_BYTES);
  #count = 0;

  add(key: Uint8Array): void {
    if (this.#count * KEY_BYTES === this.#bytes.length) {
      const larger = new Uint8Array(2 * this.#bytes.length);
      larger.set(this.#bytes);
      this.#bytes = larger;
    }
    this.#bytes.set(key, this.#count * KEY_BYTES);
    this.#count += 1;
  }

  /** Yields the distinct keys in ascending order, in pages. */
  *sorted(): Generator<Uint8Array[]> {
    const offsets = Uint32Array.from({ length: this.#count }, (_, at) => at * KEY_BYTES)
      .sort((one, other) => this.#compare(one, other))
      .filter((offset, at, all) => at === 0 || this.#compare(offset, all[at - 1] as number) !== 0);
    for (let start = 0; start < offsets.length; start += KEYS_PER_PAGE)
      yield Array.from(offsets.subarray(start, start + KEYS_PER_PAGE), (offset) =>
        this.#bytes.slice(offset, offset + KEY_BYTES),
      );
  }

  #compare(one: number, other: number): number {
    let difference = 0;
    for (let at = 1; difference === 0 && at < KEY_BYTES; at += 1)
      difference = (this.#bytes[one + at] as number) - (this.#bytes[other + at] as number);
    return difference;
  }
}
