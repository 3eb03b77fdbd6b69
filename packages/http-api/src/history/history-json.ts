import { attributesToJson, isoMicros } from "@concordat/json";
import type {
  Attributes,
  DeletedEntry,
  PastEntry,
  RecordedChange,
  RecordedTransaction,
  RevertOutcome,
  TransactionName,
} from "@concordat/replica";
import type * as v from "valibot";
import type {
  deletedEntryShape,
  deletedPageShape,
  historyPageShape,
  pastEntryShape,
  recordedChangeShape,
  recordedTransactionShape,
  revertOutcomeShape,
  transactionNameShape,
} from "./history-shape.js";

/**
 * The ID and the short ID of a recorded transaction.
 *
 * @internal
 */
export type TransactionNameJson = v.InferOutput<typeof transactionNameShape>;
/**
 * One transaction in the history, as the data API returns it.
 *
 * @internal
 */
export type RecordedTransactionJson = v.InferOutput<typeof recordedTransactionShape>;
/**
 * The changes that one transaction made to one entry.
 *
 * @internal
 */
export type RecordedChangeJson = v.InferOutput<typeof recordedChangeShape>;
/**
 * The response of `GET /v1/history`.
 *
 * @internal
 */
export type HistoryPageJson = v.InferOutput<typeof historyPageShape>;
/**
 * A deleted entry, with its last values and the transaction that deleted it.
 *
 * @internal
 */
export type DeletedEntryJson = v.InferOutput<typeof deletedEntryShape>;
/**
 * The response of `GET /v1/history/deleted`.
 *
 * @internal
 */
export type DeletedPageJson = v.InferOutput<typeof deletedPageShape>;
/**
 * The response of `GET /v1/history/entries/{uuid}?at=TIME`.
 *
 * @internal
 */
export type PastEntryJson = v.InferOutput<typeof pastEntryShape>;
/**
 * The response of `POST /v1/reverts`.
 *
 * @internal
 */
export type RevertOutcomeJson = v.InferOutput<typeof revertOutcomeShape>;

export const transactionToJson = (transaction: RecordedTransaction): RecordedTransactionJson => {
  const { areas, isReverted, revert, resolvesConflict, summary, entries, entriesNext } = transaction;
  const { created, changed, deleted, attributes } = summary;
  return {
    ...authorshipOf(transaction),
    ...(areas && { areas }),
    isReverted,
    ...(revert && { revert }),
    ...(resolvesConflict && { resolvesConflict }),
    summary: { created, changed, deleted, attributes },
    entries: entries.map(changeToJson),
    ...(entriesNext !== undefined && { entriesNext }),
  };
};

export const deletedEntryToJson = ({ uuid, kind, attributes, deletion }: DeletedEntry): DeletedEntryJson => ({
  uuid,
  ...(kind !== undefined && { kind }),
  attributes: attributesToJson(attributes),
  deletion: authorshipOf(deletion),
});

export const pastEntryToJson = ({ uuid, attributes, isComplete }: PastEntry, atMicros: number): PastEntryJson => ({
  uuid,
  attributes: attributesToJson(attributes),
  at: isoMicros(atMicros),
  isComplete,
});

export const revertOutcomeToJson = (outcome: RevertOutcome): RevertOutcomeJson => {
  const { revert, transactions, recordsSince, returned, changed, deleted, skipped, entries, skippedEntries } = outcome;
  return {
    ...(revert && { revert: nameOf(revert) }),
    transactions: transactions.map(nameOf),
    ...(recordsSince && { recordsSince: isoMicros(recordsSince.ts) }),
    returned,
    changed,
    deleted,
    skipped,
    entries: entries.map(changeToJson),
    skippedEntries,
    ...(outcome.similarActors && { similarActors: outcome.similarActors }),
  };
};

const nameOf = ({ id, shortId }: TransactionName): TransactionNameJson => ({ id, shortId });

const authorshipOf = ({ id, shortId, changeId, by }: DeletedEntry["deletion"]): DeletedEntryJson["deletion"] => ({
  id,
  shortId,
  at: isoMicros(changeId.ts),
  server: changeId.server,
  by,
});

const changeToJson = ({
  uuid,
  kind,
  action,
  isRestored,
  before,
  after,
  merges,
}: RecordedChange): RecordedChangeJson => ({
  uuid,
  ...(kind !== undefined && { kind }),
  action,
  ...(isRestored && { isRestored }),
  before: attributesToJson(before as Attributes),
  after: attributesToJson(after as Attributes),
  merges,
});
