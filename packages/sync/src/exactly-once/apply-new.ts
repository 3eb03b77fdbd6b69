import type { UnpackedWrite } from "../request/received-request.js";
import { applyOperations } from "../write/apply-operations.js";
import { UnchangedFields } from "../write/unchanged-fields.js";
import { type ApplyContext, type OrderOutcome, reportDoubts } from "./resends/apply-in-order.js";
import { hashFields } from "./resends/order-marks.js";

/**
 * Applies a transaction that no node has executed before.
 *
 * @throws Rejection, SuspectedFork, CheckFailure
 */
export const applyNew = async (context: ApplyContext, write: UnpackedWrite): Promise<OrderOutcome> => {
  // A plain sale only creates and increments, so no resend can be out of order with it.
  const isPlain = !assignsValues(write) && context.doubts.length === 0;
  const unchanged = isPlain ? undefined : new UnchangedFields(context);
  await applyOperations(unchanged ? { ...context, unchanged } : context, write);
  if (unchanged) await unchanged.finish();
  const repeatsHash = unchanged ? hashFields(unchanged.repeated) : 0;
  return { kind: "applied", repeatsHash, warnings: reportDoubts(context, context.doubts) };
};

/** Returns whether a transaction writes anything but counters in an existing entry. A stored default counts too. */
const assignsValues = ({ operations }: UnpackedWrite): boolean => {
  for (const { changes, op } of operations)
    if (op === "modify") for (const { merge } of Object.values(changes)) if (merge !== "counter") return true;
  return false;
};
