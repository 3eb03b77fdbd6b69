// Lets a tool that keeps its own notes about its writes, such as the import, find out what has been reverted.

import type { ChangeId, Uuid } from "@concordat/crdt";
import type { Transaction } from "../../api/transaction.js";
import { transactionIdOf } from "../../database/record-uuid.js";
import { uuidsIn } from "../../database/rows.js";
import { countedRowsOf } from "../../merge-type/client-counts.js";
import { countNameOf } from "../../merge-type/compensations.js";
import { ownTransaction } from "../../transaction/own-transaction.js";
import { isActedBy } from "../record/actor.js";
import { type HistoryLog, isUndoneAt, withHistoryLog } from "./history-log.js";

/** What the history says about one transaction. */
interface RecordedWrite {
  readonly changeId: ChangeId;
  readonly isReverted: boolean;
  /** Returns the entries that the record covers. Entries of an excluded kind are missing. */
  entries(): readonly Uuid[];
}

/** Returns the transaction that the actor `by` made at this time, or `undefined` if it has no record. */
export const recordedWriteAt = (
  transaction: Transaction,
  micros: number,
  by: string,
): Promise<RecordedWrite | undefined> =>
  reading(transaction, async (log) => {
    for await (const { records } of log.transactionsIn({ sinceMicros: micros, untilMicros: micros })) {
      const [first] = records;
      if (first.revert !== undefined || !isActedBy(first.actor, by)) continue;
      return {
        changeId: first.changeId,
        isReverted: isUndoneAt(await log.turnOf(first)),
        entries: () => records.flatMap(({ created, written }) => [...uuidsIn(created), ...uuidsIn(written)]),
      };
    }
    return undefined;
  });

/** Returns whether a change is a step of a revert. */
export const isRevertStep = (transaction: Transaction, changeId: ChangeId): Promise<boolean> =>
  reading(
    transaction,
    async (log) => (await log.transaction(transactionIdOf(changeId)))?.records[0].revert !== undefined,
  );

/**
 * Returns whether a revert has subtracted what a change added to a counter. The counter itself stores that fact, so the
 * answer outlives the history records.
 */
export const isSubtracted = async (
  transaction: Transaction,
  changeId: ChangeId,
  uuid: Uuid,
  attribute: string,
): Promise<boolean> => {
  const state = await ownTransaction(transaction).stateOf(uuid);
  const rows = countedRowsOf(state?.attributes.get(attribute) ?? {});
  // An import's running total has the time of its change as the step.
  const ofTotal = [...rows.keys()].find((key) => key.startsWith("+revert ") && key.endsWith(` ${changeId.ts} 1`));
  const name = ofTotal?.slice(1, -" 1".length) ?? countNameOf(transactionIdOf(changeId));
  let turn = 0;
  while (rows.has(`+${name} ${turn + 1}`)) turn += 1;
  return isUndoneAt(turn);
};

const reading = <T>(transaction: Transaction, read: (log: HistoryLog) => Promise<T>): Promise<T> => {
  const { calls, database } = ownTransaction(transaction);
  return calls.run(() => withHistoryLog(database, read));
};
