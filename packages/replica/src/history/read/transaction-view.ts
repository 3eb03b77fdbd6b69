import { UUID_BYTES } from "@concordat/crdt";
import type { RecordedChange, RecordedTransaction, TransactionSummary } from "../../api/history.js";
import type { HistoryRecord } from "../../database/history-record.js";
import type { ValueBudget } from "../../read/value-budget.js";
import { printableActor } from "../record/actor.js";
import { type HistoryLog, isUndoneAt, type LoggedTransaction } from "./history-log.js";
import { listedChange } from "./listed-change.js";
import { revertView } from "./revert-view.js";
import { nameOf } from "./transaction-name.js";

/**
 * Converts a transaction to the form that applications see, without its changes.
 *
 * @param namesMax the maximum number of selected transactions to list if the transaction is a revert.
 */
export const transactionView = async (
  log: HistoryLog,
  transaction: LoggedTransaction,
  namesMax: number,
): Promise<Omit<RecordedTransaction, "entries">> => {
  const { id, records } = transaction;
  const [{ actor, changeId, resolvesConflict, revert }] = records;
  const areas = [...new Set(records.flatMap(({ area }) => area?.name ?? []))];
  return {
    ...nameOf(id),
    changeId,
    by: printableActor(actor),
    ...(areas.length > 0 && { areas }),
    ...(revert ? await revertView(log, revert, namesMax) : { isReverted: await isUndone(log, records) }),
    ...(resolvesConflict && { resolvesConflict }),
    summary: await summaryOf(log, records),
  };
};

/** Returns the changes of a transaction starting at `entriesFrom`, within the limits of `entriesMax` and `budget`. */
export const changesOf = async (
  log: HistoryLog,
  { records }: LoggedTransaction,
  { entriesFrom, entriesMax }: { readonly entriesFrom: number; readonly entriesMax: number },
  budget: ValueBudget,
): Promise<Pick<RecordedTransaction, "entries" | "entriesNext">> => {
  const entries: RecordedChange[] = [];
  let index = -1;
  for (const record of entriesMax > 0 ? records : [])
    for await (const [uuid, change] of log.changesIn(record)) {
      index += 1;
      if (index < entriesFrom) continue;
      if (budget.isSpent && entries.length > 0) return { entries, entriesNext: index };
      entries.push(budget.spend(await listedChange(log, uuid, record, change)));
      if (entries.length >= entriesMax) return { entries };
    }
  return { entries };
};

const isUndone = async (log: HistoryLog, records: readonly HistoryRecord[]): Promise<boolean> => {
  for (const record of records) if (!isUndoneAt(await log.turnOf(record))) return false;
  return true;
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
