import type { Transaction } from "@concordat/replica";
import {
  describeUnorderedWrites,
  type FieldName,
  recordFirstCommit,
  recordRetry,
  reportUnordered,
} from "@concordat/replica/internal";
import type { UnpackedWrite } from "../../request/received-request.js";
import { applyOperations, type WriteContext } from "../../write/apply-operations.js";
import type { Counter } from "../../write/counter-increments.js";
import { writeFieldReceipts } from "../../write/field-receipts.js";
import { UnchangedFields } from "../../write/unchanged-fields.js";
import { assignmentReceiptsOf, assignsCounter, findLateIncrements } from "./late-increments.js";
import { hashFields } from "./order-marks.js";
import type { Resend } from "./order-rules.js";
import { needsOrder, type PlanContext, ResendPlan } from "./resend-plan.js";

export interface OrderContext extends WriteContext, Pick<PlanContext, "isOwnChange"> {
  /** It is `undefined` if the client is sending the transaction for the first time. */
  readonly resend: Resend | undefined;
  /** Starts or continues the wait for other clients, and returns whether it still lasts. */
  readonly awaitsOthers: () => boolean;
  /** The counters that may count the transaction twice, because it is a retry. */
  readonly doubts: readonly Counter[];
}

export type OrderOutcome =
  | { readonly kind: "held" }
  | {
      readonly kind: "applied";
      readonly repeatsHash: number;
      /** The findings that the transaction stores. Log them once it has been committed. */
      readonly warnings: readonly string[];
    };

/**
 * Applies a client's transaction. If a node has executed the transaction before, it replaces no later write.
 *
 * @throws Rejection, SuspectedFork, CheckFailure
 */
export const applyInOrder = async (context: OrderContext, write: UnpackedWrite): Promise<OrderOutcome> => {
  const { resend, rights, transaction } = context;
  // A new sale only creates and increments, so it has no order to keep.
  if (!resend && !assignsValues(write) && context.doubts.length === 0) {
    await applyOperations(context, write);
    if (assignsCounter(write)) await writeFieldReceipts(transaction, assignmentReceiptsOf(context, write));
    return { kind: "applied", repeatsHash: 0, warnings: [] };
  }
  const confirmed = resend?.kind === "confirmed" ? resend : undefined;
  const plan = resend && (await ResendPlan.create({ ...context, resend }, write.operations, context.held));
  const isUnexpected = (repeated: readonly FieldName[]): boolean =>
    confirmed !== undefined && hashFields(repeated) !== confirmed.repeatsHash;
  // Another client's sale may need the missing value, if `allows` reads it.
  const isEarly = plan?.early.some(({ merge }) => merge !== "set" || rights.hasAllows) && isUnexpected(plan.early);
  if (isEarly && !confirmed?.isArriving && context.awaitsOthers()) return { kind: "held" };
  const lateIncrements = confirmed ? await findLateIncrements(context, write, confirmed) : [];
  const unchanged = new UnchangedFields(context);
  await applyOperations(
    { ...context, held: plan?.held, unchanged },
    plan ? { ...write, operations: plan.operations } : write,
  );
  await unchanged.finish();
  if (plan) await writeFieldReceipts(transaction, plan.hidden);
  if (!confirmed) await writeFieldReceipts(transaction, assignmentReceiptsOf(context, write));
  if (confirmed && write.operations.some(needsOrder)) await recordFirstCommit(transaction, confirmed.first);
  if (resend?.kind === "unanswered" && resend.isFromElsewhere && write.operations.some(needsOrder))
    await recordRetry(transaction);
  const doubts = [
    ...(plan?.doubts ?? []),
    ...lateIncrements,
    ...context.doubts,
    ...(isUnexpected(unchanged.repeated) ? unchanged.rejected : []),
  ];
  const warnings = [...new Set(doubts.map((field) => reportDoubt(transaction, rights.user, field)))];
  return { kind: "applied", repeatsHash: hashFields(unchanged.repeated), warnings };
};

/** Returns whether a transaction writes anything but counters in an existing entry. A stored default counts too. */
const assignsValues = ({ operations }: UnpackedWrite): boolean => {
  for (const { changes, op } of operations)
    if (op === "modify") for (const { merge } of Object.values(changes)) if (merge !== "counter") return true;
  return false;
};

/** Stores the finding that a user's resent write may be out of order, and returns the warning for the log. */
export const reportDoubt = (
  transaction: Transaction,
  user: string,
  { attribute, uuid }: Pick<FieldName, "attribute" | "uuid">,
): string => {
  const write = { uuid, attribute, user };
  reportUnordered(transaction, write);
  return `createSync: ${describeUnorderedWrites([write])}`;
};
