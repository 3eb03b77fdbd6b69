import { UUID_BYTES, type Uuid } from "@concordat/crdt";
import type {
  RecordedChange,
  RecordedRevert,
  RecordedTransaction,
  TransactionName,
  TransactionSummary,
} from "../../api/history.js";
import type { HistoryRecord } from "../../database/history-record.js";
import { shortIdOf } from "../../database/record-uuid.js";
import { printableActor } from "../record/actor.js";
import type { EntryDiff } from "../record/entry-diff.js";
import { changeView } from "./change-view.js";
import { type HeldEntry, readEntryLog, readHeldEntry, recordedPart } from "./entry-log.js";
import { type HistoryLog, isUndoneAt, type LoggedTransaction } from "./history-log.js";
import { valuesAt } from "./past-entry.js";

export const nameOf = (id: Uuid): TransactionName => ({ id, shortId: shortIdOf(id) });

/** Converts a transaction to the form that applications see. `entries` are the changes that it lists. */
export const transactionView = async (
  log: HistoryLog,
  transaction: LoggedTransaction,
  entries: readonly RecordedChange[],
): Promise<RecordedTransaction> => {
  const { id, records } = transaction;
  const [{ actor, changeId, resolvesConflict, revert }] = records;
  const areas = [...new Set(records.flatMap(({ area }) => area?.name ?? []))];
  const marking = revert && ((await log.transaction(revert))?.records ?? []);
  return {
    ...nameOf(id),
    changeId,
    by: printableActor(actor),
    ...(areas.length > 0 && { areas }),
    isReverted: marking ? await isRevertReverted(log, marking) : await isUndone(log, records),
    ...(revert && marking && { revert: revertView(revert, marking) }),
    ...(resolvesConflict && { resolvesConflict }),
    summary: await summaryOf(log, records),
    entries,
  };
};

/** Returns the first changes of a transaction. */
export const firstChangesOf = async (log: HistoryLog, { records }: LoggedTransaction, entriesMax: number) => {
  const entries: RecordedChange[] = [];
  for (const record of entriesMax > 0 ? records : [])
    for await (const [uuid, change] of log.changesIn(record)) {
      entries.push(await loggedChangeView(log, await readHeldEntry(log, uuid), record, change));
      if (entries.length >= entriesMax) return entries;
    }
  return entries;
};

/** Converts what `record` says about an entry. The values of a creation or deletion come from the entry's timeline. */
export const loggedChangeView = async (
  log: HistoryLog,
  entry: HeldEntry,
  record: HistoryRecord,
  change: EntryDiff,
): Promise<RecordedChange> => {
  const { uuid, content, rules } = entry;
  const isWhole = change.action !== "changed" && content !== undefined;
  const whole = isWhole ? valuesAt(await readEntryLog(log, entry), content, record.changeId.ts) : undefined;
  return changeView(uuid, recordedPart(change, rules), rules, whole);
};

const isUndone = async (log: HistoryLog, records: readonly HistoryRecord[]): Promise<boolean> => {
  for (const record of records) if (!isUndoneAt(await log.turnOf(record))) return false;
  return true;
};

/** A revert is reverted when each of its marks has been turned over. */
const isRevertReverted = async (log: HistoryLog, marking: readonly HistoryRecord[]): Promise<boolean> => {
  for (const { area, marks } of marking)
    for (const { id, turn } of marks) if (isUndoneAt(await log.turnOf({ id, area })) === isUndoneAt(turn)) return false;
  return marking.some(({ marks }) => marks.length > 0);
};

const revertView = (id: Uuid, marking: readonly HistoryRecord[]): RecordedRevert => {
  const marks = marking.flatMap((record) => record.marks);
  const namesWhere = (undoes: boolean): TransactionName[] =>
    [...new Set(marks.filter(({ turn }) => isUndoneAt(turn) === undoes).map((mark) => mark.id))].map(nameOf);
  return { ...nameOf(id), undone: namesWhere(true), redone: namesWhere(false) };
};

const summaryOf = async (log: HistoryLog, records: readonly HistoryRecord[]): Promise<TransactionSummary> => {
  let [created, changed, deleted] = [0, 0, 0];
  const attributes = new Set<string>();
  for (const record of records) {
    const details = await log.detailsOf(record);
    created += record.created.length / UUID_BYTES + details.created;
    changed += details.items.length - details.created - details.deleted;
    deleted += details.deleted;
    for (const name of details.attributes) attributes.add(name);
  }
  return { created, changed, deleted, attributes: [...attributes].sort() };
};
