import type { ServerUuid, Uuid } from "@concordat/crdt";
import type { KeyRange, Operation, Page, Row, Snapshot, Store, UseRow } from "@concordat/storage";
import { REPLICA_LIMITS } from "../runtime/replica-limits.js";
import {
  ALL_ENTRIES,
  behind,
  commitKey,
  entryKeyOfBytes,
  feedBetween,
  numberOfKey,
  readNumber,
  SPACES,
  TEXT_BLOCKS,
  uuidAtEnd,
} from "./key-space.js";
import { type Head, NO_HEAD } from "./rows.js";

export type Pages = AsyncGenerator<readonly Row[]>;

/** Reads the first rows of `range`. */
export const pageOf = (
  snapshot: Pick<Snapshot, "scan">,
  range: KeyRange,
  rowsMax: number = REPLICA_LIMITS.pageRowsMax,
): Promise<Page> => snapshot.scan(range, { rowsMax, bytesMax: REPLICA_LIMITS.pageBytesMax });

export async function* pagesOf(snapshot: Pick<Snapshot, "scan">, range: KeyRange, rowsMax?: number): Pages {
  for (let rest = range; ;) {
    const { rows, more } = await pageOf(snapshot, rest, rowsMax);
    if (rows.length > 0) yield rows;
    if (!more || rows.length === 0) return;
    rest = behind(range, rows.at(-1)?.key);
  }
}

/** Yields the rows from the key `from` on that belong into a copy of the database. */
export async function* copiedPagesOf(snapshot: Pick<Snapshot, "scan">, from: Uint8Array): Pages {
  yield* pagesOf(snapshot, { from, to: TEXT_BLOCKS.from });
  yield* pagesOf(snapshot, { from: TEXT_BLOCKS.to as Uint8Array });
}

/**
 * Passes the first rows of `range` to `use`, without copying them if the store allows it. `use` must not retain the
 * arrays or read from the store.
 *
 * @returns the key of the last row that `use` received, or `undefined` if the range has no more rows.
 */
export const visitPage = async (
  snapshot: Pick<Snapshot, "scan" | "visit">,
  range: KeyRange,
  rowsMax: number,
  use: UseRow,
  keysOnly = false,
): Promise<Uint8Array | undefined> => {
  if (snapshot.visit) return snapshot.visit(range, { rowsMax, bytesMax: REPLICA_LIMITS.pageBytesMax, keysOnly }, use);
  const { rows, more } = await pageOf(snapshot, range, rowsMax);
  for (const { key, value } of rows) if (!use(key, value)) return key;
  return more ? rows.at(-1)?.key : undefined;
};

/** Passes all keys of an index range to `use`, under the same conditions as `visitPage`. */
export const visitKeys = async (snapshot: Snapshot, range: KeyRange, use: (key: Uint8Array) => true): Promise<void> => {
  let last: Uint8Array | undefined;
  do last = await visitPage(snapshot, behind(range, last), INDEX_ROWS_TOGETHER, use, true);
  while (last !== undefined);
};

/** Index rows are read in larger pages than entries, because they are short and each read has a fixed cost. */
const INDEX_ROWS_TOGETHER = 2_048;

/** Reads all rows of a range, which must fit into memory. */
const allRowsIn = async (snapshot: Snapshot, range: KeyRange): Promise<Row[]> => {
  const all: Row[] = [];
  for await (const rows of pagesOf(snapshot, range)) all.push(...rows);
  return all;
};

export const firstRowOf = async (snapshot: Snapshot, range: KeyRange): Promise<Row | undefined> =>
  (await pageOf(snapshot, range, 1)).rows[0];

export const withSnapshot = async <T>(
  store: Pick<Store, "snapshot">,
  read: (snapshot: Snapshot) => Promise<T>,
): Promise<T> => {
  const snapshot = await store.snapshot();
  try {
    return await read(snapshot);
  } finally {
    await snapshot.close();
  }
};

/** Yields all rows of `range` from a new snapshot. */
export async function* pagesIn(store: Pick<Store, "snapshot">, range: KeyRange): Pages {
  const snapshot = await store.snapshot();
  try {
    yield* pagesOf(snapshot, range);
  } finally {
    await snapshot.close();
  }
}

/**
 * Yields all rows of `range`, using a new snapshot for each page. This is for callers that write between pages, because
 * an embedded store cannot reuse space while an older snapshot is open.
 */
export const freshPagesIn = (store: Pick<Store, "snapshot">, range: KeyRange, rowsMax?: number): Pages =>
  pagesOf({ scan: (rest, limits) => withSnapshot(store, (snapshot) => snapshot.scan(rest, limits)) }, range, rowsMax);

/** Reads the first rows of `range` from a new snapshot. */
export const firstPageOf = (store: Store, range: KeyRange, rowsMax: number): Promise<Page> =>
  withSnapshot(store, (snapshot) => pageOf(snapshot, range, rowsMax));

export const removalsOf = (store: Store, range: KeyRange): Promise<Operation[]> =>
  withSnapshot(store, async (snapshot) => removalsOfRows(await allRowsIn(snapshot, range)));

export const removalsOfRows = (rows: readonly Row[]): Operation[] => rows.map(({ key }) => ({ key, value: undefined }));

/** Returns the greatest UUID of any stored entry. */
export const lastEntryOf = async (store: Store): Promise<Uuid | undefined> => {
  const [row] = (await firstPageOf(store, { ...ALL_ENTRIES, reverse: true }, 1)).rows;
  return row && uuidAtEnd(row.key);
};

export const readHead = async (snapshot: Snapshot): Promise<Head> => {
  const newest = await firstRowOf(snapshot, { ...SPACES.commit, reverse: true });
  return newest ? { sequence: numberOfKey(newest.key), commit: newest.value } : NO_HEAD;
};

export interface FeedRow {
  readonly sequence: number;
  /** The entry's UUID, as 16 bytes. */
  readonly uuid: Uint8Array;
  readonly entry: Uint8Array | undefined;
}

/**
 * Yields the feed rows from `after` (exclusive) to `through` (inclusive), with their entries. The pages have roughly
 * the same size in bytes.
 */
export async function* feedPagesBetween(
  snapshot: Snapshot,
  after: number,
  through: number,
): AsyncGenerator<readonly FeedRow[]> {
  const pages = pagesOf(snapshot, feedBetween(after, through));
  for await (const page of withEntries(snapshot, pages, ({ value }) => entryKeyOfBytes(value)))
    yield page.map(([{ key, value }, entry]) => ({ sequence: numberOfKey(key), uuid: value, entry }));
}

/** Reads the entry of each item. The number of entries per read is estimated from the sizes in the previous read. */
export async function* withEntries<T>(
  snapshot: Snapshot,
  pages: AsyncIterable<readonly T[]> | Iterable<readonly T[]>,
  keyOf: (item: T) => Uint8Array,
): AsyncGenerator<readonly (readonly [T, Uint8Array | undefined])[]> {
  const { entriesReadFirst, entriesReadMax, pageBytesMax } = REPLICA_LIMITS;
  let atOnce: number = entriesReadFirst;
  for await (const items of pages) {
    for (let start = 0; start < items.length;) {
      const some = items.slice(start, start + atOnce);
      start += some.length;
      const entries = await snapshot.getMany(some.map(keyOf));
      yield some.map((item, index) => [item, entries[index]]);
      const bytes = entries.reduce((sum, entry) => sum + (entry?.length ?? 0), 1);
      atOnce = Math.max(1, Math.min(entriesReadMax, Math.floor((pageBytesMax * entries.length) / bytes)));
    }
  }
}

/** Reads a key space that maps servers to times, such as `agreed` or `withdrawn`. */
export const readTimes = async (snapshot: Snapshot, range: KeyRange): Promise<Map<ServerUuid, number>> =>
  new Map((await allRowsIn(snapshot, range)).map(({ key, value }) => [uuidAtEnd(key), readNumber(value, 0)]));

/**
 * Returns the ID of the commit that contains the feed number `sequence`, or `undefined` if no commit has reached that
 * number.
 */
export const commitAt = async (snapshot: Snapshot, sequence: number): Promise<Uint8Array | undefined> => {
  // Try a point read first, because most cursors are at the end of a commit.
  const [name] = await snapshot.getMany([commitKey(sequence)]);
  return name ?? (await firstRowOf(snapshot, { ...SPACES.commit, from: commitKey(sequence) }))?.value;
};
