import type { Operation } from "@concordat/client/protocol";
import { type ChangeId, notesIn, type Transaction, type Uuid } from "@concordat/replica";
import { elementMicrosOf, holdsOwnChange, isOwnSiteChange } from "@concordat/replica/internal";
import { clientCountOf, deletedValuesOf } from "@concordat/replica/sync";
import type { UnpackedWrite } from "../../request/received-request.js";
import { elementKeysOf } from "../../write/attribute-change.js";
import { firstStepOf } from "../../write/running-total.js";

/**
 * Returns the operations of a resent transaction that a site has already applied, and must not apply again.
 *
 * After a switch to a lagging hub, a site still has its own receipts, but may have erased the entries that had left its
 * areas. Only the operations on those entries are repeated. The site has already checked the transaction's conditions.
 *
 * @param receipt the change that wrote the transaction's receipt, which the version vector does not cover.
 */
export const heldOperationsOf = async (
  transaction: Transaction,
  write: UnpackedWrite,
  receipt: ChangeId,
  by: string,
): Promise<ReadonlySet<Operation> | undefined> => {
  if (!isOwnSiteChange(transaction, receipt)) return undefined;
  const { operations } = write;
  // A provisional total has the step just below the transaction's first step.
  const stepMin = firstStepOf(write) - 1;
  const isHeld = async (operation: Operation): Promise<boolean> => {
    const { changes, uuid } = operation;
    // A deleted entry shows the totals of only one of its creations.
    const isDeleted = (await deletedValuesOf(transaction, uuid)) !== undefined;
    for (const [stored, { merge }] of isDeleted ? [] : Object.entries(changes))
      if (merge === "counter" && (await clientCountOf(transaction, uuid, stored, by)).step < stepMin) return false;
    return (await holdsOwnChange(transaction, uuid, receipt)) || isOverwritten(transaction, operation, receipt);
  };
  const lost = new Set<Uuid>();
  for (const operation of operations)
    if (!operation.isCondition && !(await isHeld(operation))) lost.add(operation.uuid);
  for (const { changes, uuid } of operations)
    if (lost.has(uuid) && Object.values(changes).some(({ merge }) => merge === "set"))
      notesIn(transaction).write(repetitionNoteOf(uuid), String(transaction.changeId.ts));
  return new Set(operations.filter(({ isCondition, uuid }) => isCondition || !lost.has(uuid)));
};

/** Names the local note that records when the site last repeated a change to one of an entry's sets. */
const repetitionNoteOf = (uuid: Uuid): string => `repeated ${uuid}`;

/**
 * Returns whether an operation changes only set elements, all of which have been written again since. A set stores no
 * causal context, so nothing else shows that the site has applied such an operation.
 */
const isOverwritten = async (transaction: Transaction, operation: Operation, receipt: ChangeId): Promise<boolean> => {
  const { changes, op, uuid } = operation;
  if (op !== "modify") return false;
  for (const [stored, change] of Object.entries(changes)) {
    if (change.merge !== "set") return false;
    for (const key of elementKeysOf(change))
      if ((await elementMicrosOf(transaction, uuid, stored, key)) < receipt.ts) return false;
  }
  // The repetition of an earlier transaction only looks like a later write.
  const [repeatedMicros = 0] = await notesIn(transaction).read([repetitionNoteOf(uuid)]);
  return Number(repeatedMicros) < receipt.ts;
};
