import type { Operation } from "@concordat/client/protocol";
import { lastWritesOf } from "@concordat/replica/internal";
import { clientCountOf } from "@concordat/replica/sync";
import type { UnpackedWrite } from "../../request/received-request.js";
import type { WriteContext } from "../../write/apply-operations.js";
import type { Counter } from "../../write/counter-increments.js";
import { firstStepOf } from "../../write/running-total.js";
import { type Confirmed, isInDoubt, orderOf } from "./order-rules.js";

/*
 * A stocktake just after a restore already accounts for the sales that the node has lost. When those sales are resent,
 * they change the counter a second time. The node cannot know what was counted, so it only reports such increments.
 */

/** Returns the counters that were assigned after a resent transaction's first commit, without its increments. */
export const findLateIncrements = async (
  context: WriteContext,
  write: UnpackedWrite,
  resend: Confirmed,
): Promise<Counter[]> => {
  const { by, held, transaction } = context;
  const late: Counter[] = [];
  for (const operation of write.operations.filter((one) => !held?.has(one)))
    for (const { attribute, increment, uuid } of incrementsOf(operation)) {
      if (increment === 0 || !(await wasAssignedSince(context, { attribute, uuid }, resend))) continue;
      // An increment that the counter already includes changes nothing.
      const { step } = await clientCountOf(transaction, uuid, attribute, by);
      if (step < firstStepOf(write) - 1) late.push({ attribute, uuid });
    }
  return late;
};

const wasAssignedSince = async (context: WriteContext, counter: Counter, resend: Confirmed): Promise<boolean> => {
  const { transaction } = context;
  for (const stored of await lastWritesOf(transaction, { ...counter, merge: "counter" }))
    if (isInDoubt(orderOf(stored, resend, transaction.changeId), "seen")) return true;
  return false;
};

const incrementsOf = ({ changes, isCondition, op, uuid }: Operation) =>
  op !== "modify" || isCondition
    ? []
    : Object.entries(changes).flatMap(([attribute, change]) =>
        change.merge === "counter" ? { uuid, attribute, increment: change.increment } : [],
      );
