import { type EntryState, UUID_BYTES, uuidToBytes } from "@concordat/crdt";
import { compareKeys, type KeyRange, type Operation, type Snapshot } from "@concordat/storage";
import type { Totals } from "../api/replica-status.js";
import { isHistoryRecord, parseHistoryRecord } from "./history-record.js";
import { MENTIONS, mentionKey, numberBytes, numbersOf } from "./key-space.js";
import { MetaRow } from "./meta.js";
import { isInRecordRange, RECORD_RANGE } from "./record-uuid.js";
import type { Head } from "./rows.js";
import { firstRowOf } from "./snapshot-reads.js";

/** Totals for the rows in `RECORD_RANGE`. */
export interface HistoryTotals {
  readonly records: number;
  readonly bytes: number;
  /** The number of ordinary entries and tombstones in the range. */
  readonly others: number;
}

export const NO_HISTORY: HistoryTotals = { records: 0, bytes: 0, others: 0 };

/** Returns the totals after a stored entry is added (1) or removed (-1). */
export const totalsWith = (totals: HistoryTotals, state: EntryState, bytes: number, sign: 1 | -1): HistoryTotals => {
  const { records, others } = totals;
  if (isHistoryRecord(state)) return { records: records + sign, bytes: totals.bytes + sign * bytes, others };
  return isInRecordRange(state.uuid) ? { records, bytes: totals.bytes, others: others + sign } : totals;
};

export const sumOfHistory = (one: HistoryTotals, other: HistoryTotals): HistoryTotals => ({
  records: one.records + other.records,
  bytes: one.bytes + other.bytes,
  others: one.others + other.others,
});

/**
 * Returns the keys of a record's mention rows, which index the record by the entries and transactions that it mentions.
 */
export const mentionKeysOf = (state: EntryState): Uint8Array[] => {
  const record = parseHistoryRecord(state);
  if (record === undefined) return [];
  const { marks, uuid, written } = record;
  const keys = marks.map(({ id }) => mentionKey(uuidToBytes(id), 0, uuid));
  for (let offset = 0; offset < written.length; offset += UUID_BYTES) keys.push(mentionKey(written, offset, uuid));
  return keys;
};

/**
 * The totals, followed by a stamp of the commit that stored them. A salvage changes the records without
 * maintaining the totals or the mention rows. The stamp then no longer matches, so both are rebuilt.
 */
const HISTORY_TOTALS = new MetaRow<readonly number[]>("history", (numbers) => numberBytes(...numbers), numbersOf);

const stampOf = (head: Head, totals: Totals): number[] => [head.sequence, totals.tombstones, totals.recordBytes];

export const isEmptyHistory = ({ records, others }: HistoryTotals): boolean => records + others === 0;

export const historyTotalsOperation = (history: HistoryTotals, head: Head, totals: Totals): Operation =>
  HISTORY_TOTALS.write(
    isEmptyHistory(history) ? undefined : [history.records, history.bytes, history.others, ...stampOf(head, totals)],
  );

/** Reads the totals. Returns `undefined` if they are outdated, in which case the mention rows are outdated too. */
export const readHistoryTotals = async (
  snapshot: Snapshot,
  head: Head,
  totals: Totals,
): Promise<HistoryTotals | undefined> => {
  const [records = 0, bytes = 0, others = 0, ...stamp] = (await HISTORY_TOTALS.read(snapshot)) ?? [];
  if (stampOf(head, totals).every((number, at) => number === stamp[at])) return { records, bytes, others };
  const row = (await firstRowOf(snapshot, RECORD_RANGE)) ?? (await firstRowOf(snapshot, MENTIONS));
  return row ? undefined : NO_HISTORY;
};

/**
 * Wraps `snapshot` so that entry scans skip the history records. Returns `snapshot` itself if there are no records, or
 * if the records' key range also contains ordinary entries.
 */
export const withoutRecords = (history: HistoryTotals | undefined, snapshot: Snapshot): Snapshot => {
  if (history === undefined || history.records === 0 || history.others > 0) return snapshot;
  const visit = snapshot.visit?.bind(snapshot);
  return {
    getMany: (keys) => snapshot.getMany(keys),
    scan: async (range, limits) => {
      const [first, second] = aroundRecords(range);
      const page = await snapshot.scan(first, limits);
      if (second === undefined || page.more) return page;
      if (page.rows.length === 0) return snapshot.scan(second, limits);
      return { rows: page.rows, more: (await firstRowOf(snapshot, second)) !== undefined };
    },
    ...(visit && {
      visit: async (range, options, use) => {
        const [first, second] = aroundRecords(range);
        return (await visit(first, options, use)) ?? (second && visit(second, options, use));
      },
    }),
    close: () => snapshot.close(),
  };
};

/** Splits a range into its parts before and after the records, in the order in which a scan reads them. */
const aroundRecords = (range: KeyRange): readonly [KeyRange, KeyRange?] => {
  const { from, to } = range;
  if (compareKeys(from, RECORD_RANGE.to) >= 0 || (to && compareKeys(to, RECORD_RANGE.from) <= 0)) return [range];
  const below = { ...range, to: RECORD_RANGE.from };
  const above = { ...range, from: RECORD_RANGE.to };
  return range.reverse ? [above, below] : [below, above];
};
