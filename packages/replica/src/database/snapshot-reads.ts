import { PartedRuv, type ServerUuid, type Uuid } from "@concordat/crdt";
import type { KeyRange, Operation, Page, Row, Snapshot, Store } from "@concordat/storage";
import { ReplicaError } from "../api/replica-error.js";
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
  uuidAtEnd,
} from "./key-space.js";
import { type Head, NO_HEAD, RUV_ROW_BYTES, ruvRowOf, type ServerRow } from "./rows.js";

export type Pages = AsyncGenerator<readonly Row[]>;

/** The first rows of `range`. */
export const pageOf = (
  snapshot: Pick<Snapshot, "scan">,
  range: KeyRange,
  rowsMax: number = REPLICA_LIMITS.pageRowsMax,
): Promise<Page> => snapshot.scan(range, { rowsMax, bytesMax: REPLICA_LIMITS.pageBytesMax });

export async function* pagesOf(snapshot: Pick<Snapshot, "scan">, range: KeyRange, rowsMax?: number): Pages {
  for (let rest = range; ; ) {
    const { rows, more } = await pageOf(snapshot, rest, rowsMax);
    if (rows.length > 0) yield rows;
    if (!more || rows.length === 0) return;
    rest = behind(range, rows.at(-1)?.key);
  }
}

/** For ranges that fit into memory. */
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

/** All rows of `range`, as the store has them now. */
export async function* pagesIn(store: Pick<Store, "snapshot">, range: KeyRange): Pages {
  const snapshot = await store.snapshot();
  try {
    yield* pagesOf(snapshot, range);
  } finally {
    await snapshot.close();
  }
}

/** The first rows of `range`, as the store has them now. */
export const firstPageOf = (store: Store, range: KeyRange, rowsMax: number): Promise<Page> =>
  withSnapshot(store, (snapshot) => pageOf(snapshot, range, rowsMax));

export const removalsOf = (store: Store, range: KeyRange): Promise<Operation[]> =>
  withSnapshot(store, async (snapshot) => removalsOfRows(await allRowsIn(snapshot, range)));

export const removalsOfRows = (rows: readonly Row[]): Operation[] => rows.map(({ key }) => ({ key, value: undefined }));

/** The greatest uuid of an entry. */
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
  /** 16 bytes. */
  readonly uuid: Uint8Array;
  readonly entry: Uint8Array | undefined;
}

/**
 * Feed rows with their entries, in pages. Predicts the number of entries per page from the sizes of earlier ones.
 * Exclusive `after`, inclusive `through`.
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

/** Reads the entry of each item, as many at once as fill a page. */
export async function* withEntries<T>(
  snapshot: Snapshot,
  pages: AsyncIterable<readonly T[]> | Iterable<readonly T[]>,
  keyOf: (item: T) => Uint8Array,
): AsyncGenerator<readonly (readonly [T, Uint8Array | undefined])[]> {
  const { entriesReadFirst, entriesReadMax, pageBytesMax } = REPLICA_LIMITS;
  let atOnce: number = entriesReadFirst;
  for await (const items of pages) {
    for (let start = 0; start < items.length; ) {
      const some = items.slice(start, start + atOnce);
      start += some.length;
      const entries = await snapshot.getMany(some.map(keyOf));
      yield some.map((item, index) => [item, entries[index]]);
      const bytes = entries.reduce((sum, entry) => sum + (entry?.length ?? 0), 1);
      atOnce = Math.max(1, Math.min(entriesReadMax, Math.floor((pageBytesMax * entries.length) / bytes)));
    }
  }
}

/** The highest feed number up to `head` without an entry, within a few thousand rows. */
export const newestFeedGap = async (snapshot: Snapshot, head: number): Promise<number> => {
  const { rows } = await pageOf(snapshot, { ...SPACES.feed, reverse: true }, REPLICA_LIMITS.feedGapRowsMax);
  const gap = rows.findIndex(({ key }, index) => numberOfKey(key) !== head - index);
  return head - (gap === -1 ? rows.length : gap);
};

/** In the order of the server table. @throws ReplicaError `database_corrupt`. */
export const readRuvRows = async (snapshot: Snapshot): Promise<ServerRow[]> =>
  (await allRowsIn(snapshot, SPACES.ruv)).map(({ key, value }, index) => {
    // Records refer to servers by these numbers: a missing row would shift all later ones.
    if (numberOfKey(key) === index && value.length === RUV_ROW_BYTES) return ruvRowOf(value);
    throw new ReplicaError(
      "database_corrupt",
      `Row ${index} of the version vector is missing or damaged. Restore a backup, or refresh from a partner.`,
    );
  });

/** By server: the agreed times, or the withdrawn ones. */
export const readTimes = async (snapshot: Snapshot, range: KeyRange): Promise<Map<ServerUuid, number>> =>
  new Map((await allRowsIn(snapshot, range)).map(({ key, value }) => [uuidAtEnd(key), readNumber(value, 0)]));

export const ruvOfRows = (rows: readonly ServerRow[], before = PartedRuv.EMPTY): PartedRuv =>
  before.with(rows.map(({ server, row }) => [server, row] as const));

/** `undefined` if no commit has reached `sequence`. */
export const commitAt = async (snapshot: Snapshot, sequence: number): Promise<Uint8Array | undefined> => {
  // Most cursors are at the end of a commit.
  const [name] = await snapshot.getMany([commitKey(sequence)]);
  return name ?? (await firstRowOf(snapshot, { ...SPACES.commit, from: commitKey(sequence) }))?.value;
};
