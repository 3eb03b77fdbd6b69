import { elementKey, UUID_BYTES, type Uuid, uuidFromBytes, uuidToBytes } from "@concordat/crdt";
import { joinedBytes, readLostUuid } from "@concordat/protocol";
import {
  compareKeys,
  type KeyRange,
  type Page,
  type PageLimits,
  type Row,
  type Snapshot,
  type Store,
} from "@concordat/storage";
import {
  behind,
  derivedKey,
  entryKey,
  entryKeyOfBytes,
  numberBytes,
  SPACES,
  togetherKey,
  togetherKeyOf,
  uuidAtEnd,
} from "./key-space.js";
import { NOT_IN_FEED, storedEntryOf, uuidsIn } from "./rows.js";
import { withSnapshot } from "./snapshot-reads.js";

/** What is stored about a uuid that was created more than once. */
export interface UnitedRow {
  /** The uuids under which all but the earliest creation are stored. */
  readonly later: readonly Uuid[];
  /** How many live creations readers see as part of another one. */
  readonly joined: number;
  /** The row of the one entry that readers see, as if it were stored under the uuid. */
  readonly shown: Uint8Array;
}

/** Two numbers of two bytes. */
const COUNT_BYTES = 4;

/** @param record of what readers see. */
export const unitedRowBytes = ({ later, joined }: Omit<UnitedRow, "shown">, record: Uint8Array): Uint8Array =>
  joinedBytes([
    Uint8Array.of(later.length >> 8, later.length, joined >> 8, joined),
    ...later.map(uuidToBytes),
    numberBytes(NOT_IN_FEED),
    record,
  ]);

export const unitedRowOf = (bytes: Uint8Array): UnitedRow => {
  const countAt = (at: number): number => ((bytes[at] as number) << 8) | (bytes[at + 1] as number);
  const end = COUNT_BYTES + countAt(0) * UUID_BYTES;
  return { later: uuidsIn(bytes.subarray(COUNT_BYTES, end)), joined: countAt(2), shown: bytes.subarray(end) };
};

/** A store or a snapshot. */
export type RowSource = Pick<Snapshot, "getMany">;

type Uniting = { readonly hasUnited: boolean; readonly store: Store };

/** The rows of `source`, in which each uuid has the one entry that readers see. */
export const shownRows = (database: Uniting, source: RowSource = database.store): RowSource =>
  database.hasUnited ? { getMany: (keys) => shownMany(source, keys) } : source;

/** Runs `read` on what readers see now. */
export const withShown = <T>(database: Uniting, read: (shown: Snapshot) => Promise<T>): Promise<T> =>
  withSnapshot(database.store, (snapshot) => read(shownIn(database, snapshot)));

/** `snapshot`, in which each uuid has the one entry that readers see. */
export const shownIn = (database: Uniting, snapshot: Snapshot): Snapshot =>
  database.hasUnited
    ? {
        getMany: (keys) => shownMany(snapshot, keys),
        scan: (range, limits) => shownPage(snapshot, range, limits),
        close: () => snapshot.close(),
      }
    : snapshot;

const shownPage = async (snapshot: Snapshot, range: KeyRange, limits: PageLimits): Promise<Page> => {
  const stored = await snapshot.scan(range, limits);
  const { from, to } = range;
  if (from[0] !== SPACES.entry.byte) return stored;
  const united = await snapshot.scan({ ...range, from: togetherKeyOf(from), to: to && togetherKeyOf(to) }, limits);
  const inOrder = (left: Row, right: Row): number => compareKeys(left.key, right.key) * (range.reverse ? -1 : 1);
  const found = united.rows.map(({ key, value }) => ({
    key: entryKeyOfBytes(key, 1),
    value: unitedRowOf(value).shown,
  }));
  const names = new Set(found.map(({ key }) => elementKey(key)));
  const others = stored.rows.filter(({ key, value }) => !names.has(elementKey(key)) && !lostUuidOf(value));
  // Behind the end of one page, the other may lack rows.
  const ends = [stored.more && stored.rows.at(-1), united.more && found.at(-1)].filter((row) => !!row);
  const [end] = ends.sort(inOrder);
  const whole = [...found, ...others].filter((row) => end === undefined || inOrder(row, end) <= 0).sort(inOrder);
  const rows = whole.slice(0, limits.rowsMax);
  if (rows.length === 0 && end) return shownPage(snapshot, behind(range, end.key), limits);
  return { rows, more: end !== undefined || rows.length < whole.length };
};

/** Also finds an entry by the uuid that it had as a later creation, which programs may know. */
const shownMany = async (source: RowSource, keys: readonly Uint8Array[]): Promise<(Uint8Array | undefined)[]> => {
  const entries = [...keys.entries()].filter(([, key]) => key[0] === SPACES.entry.byte);
  const beside = entries.flatMap(([, key]) => [togetherKeyOf(key), derivedKey(uuidAtEnd(key))]);
  const shown = await source.getMany([...keys, ...beside]);
  const others = shown.splice(keys.length);
  const asked: { readonly at: number; readonly uuid: Uuid }[] = [];
  for (const [index, [at]] of entries.entries()) {
    const [value, row, name] = [shown[at], others[2 * index], others[2 * index + 1]];
    const uuid = !row && (value ? lostUuidOf(value) : name && uuidFromBytes<Uuid>(name));
    if (row) shown[at] = unitedRowOf(row).shown;
    if (uuid) asked.push({ at, uuid });
  }
  if (asked.length === 0) return shown;
  const rows = await source.getMany(asked.flatMap(({ uuid }) => [togetherKey(uuid), entryKey(uuid)]));
  for (const [index, { at }] of asked.entries()) {
    const [row, holder] = [rows[2 * index], rows[2 * index + 1]];
    shown[at] = row ? unitedRowOf(row).shown : (holder ?? shown[at]);
  }
  return shown;
};

export const lostUuidOf = (value: Uint8Array | undefined): Uuid | undefined =>
  value && readLostUuid(storedEntryOf(value).record);
