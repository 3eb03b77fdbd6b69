import type { Operation, Write } from "@concordat/client/protocol";
import type { ChangeId, Transaction, Uuid } from "@concordat/replica";
import { holdsOwnChange, isOwnSiteChange } from "@concordat/replica/internal";
import { clientCountOf } from "@concordat/replica/sync";
import { firstStepOf } from "./running-total.js";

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
  write: Write,
  receipt: ChangeId,
  by: string,
): Promise<ReadonlySet<Operation> | undefined> => {
  if (!isOwnSiteChange(transaction, receipt)) return undefined;
  const { operations = [] } = write;
  const isHeld = async ({ changes, uuid }: Operation): Promise<boolean> => {
    for (const [stored, { merge }] of Object.entries(changes))
      if (merge === "counter" && (await clientCountOf(transaction, uuid, stored, by)).step < firstStepOf(write))
        return false;
    return holdsOwnChange(transaction, uuid, receipt);
  };
  const lost = new Set<Uuid>();
  for (const operation of operations)
    if (!operation.isCondition && !(await isHeld(operation))) lost.add(operation.uuid);
  return new Set(operations.filter(({ isCondition, uuid }) => isCondition || !lost.has(uuid)));
};
