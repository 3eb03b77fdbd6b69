import type { Operation } from "@concordat/client/protocol";
import type { Uuid } from "@concordat/replica";
import { lastWritesOf, nodeKeyOf } from "@concordat/replica/internal";
import { clientCountOf, readReceipts } from "@concordat/replica/sync";
import type { UnpackedWrite } from "../../request/received-request.js";
import type { WriteContext } from "../../write/apply-operations.js";
import type { Counter } from "../../write/counter-increments.js";
import { hashedUuid } from "../../write/hashed-uuid.js";
import { firstStepOf } from "../../write/running-total.js";
import { type Confirmed, isInDoubt, orderOf } from "./order-rules.js";

/*
 * A stocktake just after a restore already accounts for the sales that the node has lost. When those sales are resent,
 * they change the counter a second time. The node cannot know what was counted, so it only reports such increments.
 */

const DAY_MICROS = 86_400_000_000;

/** A client resends nothing older, so this bounds the search whatever first commit it claims. */
const DAYS_MAX = 7;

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

/** Returns whether a transaction assigns a value to a counter, as a stocktake does. */
export const assignsCounter = ({ operations }: UnpackedWrite): boolean => {
  for (const { changes } of operations)
    for (const change of Object.values(changes)) if (change.merge === "counter" && change.isAssigned) return true;
  return false;
};

/**
 * Returns the receipts that record a new transaction's assignments to counters. A client sends an assignment as an
 * increment, so the counter itself does not show it.
 */
export const assignmentReceiptsOf = (context: WriteContext, { operations }: UnpackedWrite): Uuid[] =>
  operations
    .flatMap(incrementsOf)
    .filter(({ isAssigned }) => isAssigned)
    .map((counter) => assignmentReceiptOf(context, counter, dayOf(context.transaction.changeId.ts)));

const wasAssignedSince = async (context: WriteContext, counter: Counter, resend: Confirmed): Promise<boolean> => {
  const { transaction } = context;
  for (const stored of await lastWritesOf(transaction, { ...counter, merge: "counter" }))
    if (isInDoubt(orderOf(stored, resend, transaction.changeId), "seen")) return true;
  const [{ micros }, today] = [resend.first, dayOf(transaction.changeId.ts)];
  for (let day = today; day >= Math.max(dayOf(micros), today - DAYS_MAX); day -= 1) {
    const receipts = await readReceipts(transaction, assignmentReceiptOf(context, counter, day));
    if (receipts.some(({ changeId }) => changeId.ts > micros)) return true;
  }
  return false;
};

/** Only the first assignment of a day gets a receipt. A restored node has a new key, and so starts again. */
const assignmentReceiptOf = ({ transaction }: WriteContext, { attribute, uuid }: Counter, day: number): Uuid =>
  hashedUuid("assignment", nodeKeyOf(transaction.changeId.server), uuid, attribute, day);

const incrementsOf = ({ changes, isCondition, op, uuid }: Operation) =>
  op !== "modify" || isCondition
    ? []
    : Object.entries(changes).flatMap(([attribute, change]) =>
        change.merge === "counter"
          ? { uuid, attribute, increment: change.increment, isAssigned: change.isAssigned }
          : [],
      );

const dayOf = (micros: number): number => Math.floor(micros / DAY_MICROS);
