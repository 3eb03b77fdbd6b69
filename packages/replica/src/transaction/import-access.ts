// What an import needs from a transaction, beyond its public methods.

import { ASSIGNED, type ChangeId, newestChangesByServer, type Uuid, versionsOf } from "@concordat/crdt";
import type { Transaction } from "../api/transaction.js";
import { ownTransaction } from "./own-transaction.js";

/** The changes that have given a counter its value. */
export interface CounterChanges {
  /** The last change that has set the counter to a number, as opposed to incrementing it. */
  readonly assignment: ChangeId | undefined;
  /** The newest change of each writer. */
  readonly newest: readonly ChangeId[];
}

export const counterChangesIn = async (transaction: Transaction, uuid: Uuid, name: string): Promise<CounterChanges> => {
  const entry = await ownTransaction(transaction).stateOf(uuid);
  const state = entry?.attributes.get(name);
  if (!entry || !state) return { assignment: undefined, newest: [] };
  const versions = [state.register, state.named?.get(ASSIGNED)].flatMap((one) => (one ? versionsOf(one) : []));
  const byServer = newestChangesByServer({ ...entry, attributes: new Map([[name, state]]) });
  return {
    assignment: versions.map(({ changeId }) => changeId).sort((one, other) => other.ts - one.ts)[0],
    newest: [...byServer].map(([server, ts]) => ({ server, ts })),
  };
};

/** Records a transaction in the history even if the history is off, so that the transaction can be reverted. */
export const recordInHistory = (transaction: Transaction): void => {
  ownTransaction(transaction).isAlwaysRecorded = true;
};
