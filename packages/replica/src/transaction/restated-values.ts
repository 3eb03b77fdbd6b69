import { type AttributeState, type ChangeId, elementKey, type Uuid, type Value } from "@concordat/crdt";
import { encodeValue } from "@concordat/protocol";
import type { Transaction } from "../api/transaction.js";
import { withRemovalStamp } from "../batch/removal-stamp.js";
import { withKeys, withPlainValue } from "../merge-type/merge-type-writes.js";
import { visibleState } from "../merge-type/visible-state.js";
import { visibleValue } from "../merge-type/visible-value.js";
import { ownTransaction } from "./own-transaction.js";

/** A register, or some elements of a set, or some keys of a map. */
export type AttributePart =
  | { readonly merge: "register" }
  | { readonly merge: "set"; readonly elements: readonly Value[] }
  | { readonly merge: "map"; readonly keys: readonly string[] };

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

const restated = (state: AttributeState, part: AttributePart, changeId: ChangeId): AttributeState => {
  // The current value may be stored under a former merge type.
  const visible = visibleState(state, part.merge);
  switch (part.merge) {
    case "register": {
      const value = visibleValue(visible, undefined);
      return withPlainValue(state, value === undefined ? value : encodeValue(value), changeId);
    }
    case "map":
      return withKeys(
        state,
        part.keys.map((key) => ({ key, value: visible.map?.keys.get(key)?.value, changeId })),
      );
    case "set": {
      const elements = new Map(state.set?.elements);
      for (const key of part.elements.map((element) => elementKey(encodeValue(element))))
        elements.set(key, { changeId, present: visible.set?.elements.get(key)?.present ?? false });
      return { ...state, set: { elements } };
    }
  }
};
