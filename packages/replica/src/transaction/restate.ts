import type { Uuid } from "@concordat/crdt";
import type { Transaction } from "../api/transaction.js";
import { withRemovalStamp } from "../batch/removal-stamp.js";
import { ownTransaction } from "./own-transaction.js";
import { type AttributePart, restated } from "./restated-values.js";

/**
 * Writes the current value of a part of a live entry again, even if that value is absent. An ordinary write of the
 * current value stores nothing, and so cannot replace an earlier write that has yet to reach this node.
 */
export const restate = async (
  transaction: Transaction,
  uuid: Uuid,
  attribute: string,
  part: AttributePart,
): Promise<void> => {
  const own = ownTransaction(transaction);
  const entry = await own.stateOf(uuid);
  if (entry?.kind !== "live") return;
  const state = entry.attributes.get(attribute) ?? {};
  const attributes = new Map(entry.attributes).set(attribute, restated(state, part, own.changeId));
  own.written.set(uuid, withRemovalStamp(entry, { ...entry, attributes }, own.changeId));
};
