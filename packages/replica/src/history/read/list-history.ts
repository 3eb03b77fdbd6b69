import { apartBy, isUnseen, seenIn, type Uuid } from "@concordat/crdt";
import { expectOnlyOptions, pageLimit, uuidArgument } from "../../api/arguments.js";
import type { HistoryOptions, HistoryPage, RecordedChange, RecordedTransaction } from "../../api/history.js";
import type { HistoryRecord } from "../../database/history-record.js";
import { creationRecordsOf, type HeldEntry, readEntryLog, readHeldEntry } from "./entry-log.js";
import {
  FILTER_OPTIONS,
  filterAfter,
  matches,
  matchingTransactions,
  parseEntriesMax,
  parseFilter,
  type TransactionFilter,
} from "./history-filter.js";
import type { HistoryLog, LoggedTransaction } from "./history-log.js";
import { firstChangesOf, loggedChangeView, transactionView } from "./transaction-view.js";

export const PAGE_LIMIT = 100;
const ENTRIES_MAX = 20;

/** Validated `HistoryOptions`. */
export interface HistoryQuery {
  readonly filter: TransactionFilter;
  readonly entry: Uuid | undefined;
  readonly limit: number;
  readonly entriesMax: number;
}

/** @throws ReplicaError `invalid_argument`. */
export const parseHistoryQuery = (options: HistoryOptions): HistoryQuery => {
  const known = { ...FILTER_OPTIONS, entry: true, oldestFirst: true, limit: true, after: true, entriesMax: true };
  expectOnlyOptions(options, known);
  return {
    filter: filterAfter({ ...parseFilter(options), isNewestFirst: !options.oldestFirst }, options.after),
    entry: options.entry === undefined ? undefined : uuidArgument(options.entry),
    limit: pageLimit(options.limit ?? PAGE_LIMIT),
    entriesMax: parseEntriesMax(options.entriesMax, ENTRIES_MAX),
  };
};

/** A transaction that matches a query. Converting it is the expensive part, so that is left to the caller. */
export interface MatchingTransaction {
  readonly transaction: LoggedTransaction;
  view(): Promise<RecordedTransaction>;
}

export const listHistory = async (log: HistoryLog, query: HistoryQuery): Promise<HistoryPage> => {
  const transactions: RecordedTransaction[] = [];
  for await (const match of matchesOf(log, query)) {
    if (transactions.length >= query.limit) return { transactions, next: transactions.at(-1)?.id };
    transactions.push(await match.view());
  }
  return { transactions, next: undefined };
};

/** Yields the transactions that match `query`, regardless of its limit. */
export async function* matchesOf(log: HistoryLog, query: HistoryQuery): AsyncGenerator<MatchingTransaction> {
  const { entriesMax, filter } = query;
  if (query.entry === undefined) {
    for await (const transaction of matchingTransactions(log, filter))
      yield {
        transaction,
        view: async () => transactionView(log, transaction, await firstChangesOf(log, transaction, entriesMax)),
      };
    return;
  }
  const entry = await readHeldEntry(log, query.entry);
  const isCounted = countedTest(log, entry);
  for await (const record of candidatesFor(log, entry, query)) {
    const change = matches(filter, record.id, record.actor) ? await log.changeIn(record, entry.uuid) : undefined;
    const transaction = change && (await isCounted(record)) && (await log.transaction(record.id));
    if (!transaction) continue;
    const changes = async (): Promise<RecordedChange[]> =>
      entriesMax === 0 ? [] : [await loggedChangeView(log, entry, record, change)];
    yield { transaction, view: async () => transactionView(log, transaction, await changes()) };
  }
}

/** Yields the records that may have written `entry`, in the order of the query. */
async function* candidatesFor(
  log: HistoryLog,
  entry: HeldEntry,
  { filter, limit }: HistoryQuery,
): AsyncGenerator<HistoryRecord> {
  if (filter.names) {
    for await (const { records } of matchingTransactions(log, filter)) yield* records;
    return;
  }
  const isBefore = (left: HistoryRecord, right: HistoryRecord): boolean =>
    left.uuid < right.uuid !== filter.isNewestFirst;
  const creations = (await creationRecordsOf(log, entry)).sort((left, right) => (isBefore(left, right) ? -1 : 1));
  for await (const page of log.recordsMentioning(entry.uuid, filter, Math.min(limit, PAGE_LIMIT) + 1))
    for (const record of page) {
      while (creations[0] && isBefore(creations[0], record)) yield creations.shift() as HistoryRecord;
      yield record;
    }
  yield* creations;
}

/** Returns a test for the records that count for `entry`. Most records pass without reading the entry's whole log. */
const countedTest = (log: HistoryLog, entry: HeldEntry): ((record: HistoryRecord) => Promise<boolean>) => {
  const isOrdinary = !entry.rules.isExcluded && !entry.creations.some(apartBy);
  let counted: ReadonlySet<Uuid> | undefined;
  return async (record) => {
    if (isOrdinary && record.area === undefined && !isUnseen(record.changeId, seenIn(log.ruv))) return true;
    counted ??= new Set((await readEntryLog(log, entry)).changes.map((change) => change.record.uuid));
    return counted.has(record.uuid);
  };
};
