import { skipJudging } from "@concordat/replica/internal";
import { clientCountOf, recordAssignments } from "@concordat/replica/sync";
import type { Counter } from "./counter-increments.js";
import { EXCESS_MAX } from "./counter-writes.js";
import { isClaimAllowed } from "./expect-allowed.js";
import { writesOf } from "./kind-writes.js";
import { type ConditionContext, kindOf } from "./preconditions.js";
import { Rejection } from "./rejection.js";

/*
 * Every node must compute the same running total from a client's transactions, whichever other counts the node has. A
 * node therefore never skips an equal count. It cancels the earlier count, and then applies the new count in full.
 */

/**
 * The ID of the running total that cancels equal counts. All users share it, so that two nodes which receive the same
 * counts in opposite orders cancel only one of them. Counters store this ID, so never change it.
 */
const EQUAL_COUNTS = "equal-counts";

/**
 * Adds `amount` to a counter, to cancel an earlier count that the next operation repeats.
 *
 * @throws Rejection `version_mismatch` if the user may not change the counter by that amount.
 */
export const cancelEqualCount = async (context: ConditionContext, counter: Counter, amount: number): Promise<void> => {
  const { rights, transaction } = context;
  const { attribute, uuid } = counter;
  const before = await transaction.get(uuid);
  const kind = before && kindOf(before, rights.layout);
  const name = kind?.byStored.get(attribute)?.name;
  const mismatch = new Rejection("version_mismatch", uuid, { stored: attribute });
  if (kind === undefined || name === undefined || Math.abs(amount) > EXCESS_MAX) throw mismatch;

  const known = await clientCountOf(transaction, uuid, attribute, EQUAL_COUNTS);
  const count = { by: EQUAL_COUNTS, step: Math.max(known.step, 0) + 1, total: known.total + amount };
  skipJudging(transaction);
  await writesOf(transaction, kind).modifyExactly(uuid, { [name]: count });
  await recordAssignments(transaction, uuid, attribute, [{ by: count.by, number: count.step, increment: amount }]);
  // The client chooses the amount, and the amount counts alone if the client replaces its own total on another node.
  if (rights.hasAllows && !(await isClaimAllowed(context, { before, after: await transaction.get(uuid) })))
    throw mismatch;
};
