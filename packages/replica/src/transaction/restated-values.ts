import { type AttributeState, type ChangeId, elementKey, type Value } from "@concordat/crdt";
import { encodeValue } from "@concordat/protocol";
import type { AttributeChange } from "../api/entry.js";
import { operationOf } from "../api/parsed-change.js";
import { ReplicaError } from "../api/replica-error.js";
import type { AttributeWrite, WriteAttribute } from "../batch/write-attribute.js";
import { withKeys, withPlainValue } from "../merge-type/merge-type-writes.js";
import { visibleState } from "../merge-type/visible-state.js";
import { visibleValue } from "../merge-type/visible-value.js";

/** A register, or some elements of a set, or some keys of a map. */
export type AttributePart =
  | { readonly merge: "register" }
  | { readonly merge: "set"; readonly elements: readonly Value[] }
  | { readonly merge: "map"; readonly keys: readonly string[] };

/** Adapts `write` to the option `always`, so that it also stores the parts that a change names but does not alter. */
export const restating =
  (write: WriteAttribute): WriteAttribute =>
  (state, change, context) => {
    const part = partNamedBy(change, context);
    const written = write(state, change, context);
    const names = part.merge === "set" ? part.elements : part.merge === "map" ? part.keys : undefined;
    const isComplete = names ? names.length === 0 : written !== state;
    return isComplete ? written : restated(written ?? {}, part, context.changeId);
  };

/** @throws ReplicaError `invalid_change` if the change cannot replace the writes that this node has not seen. */
const partNamedBy = (change: AttributeChange, { merge, held = merge }: AttributeWrite): AttributePart => {
  const operation = operationOf(change, held);
  if (operation && "add" in operation) return { merge: "set", elements: [...operation.add, ...operation.remove] };
  if (operation && "set" in operation)
    return { merge: "map", keys: [...Object.keys(operation.set), ...operation.remove] };
  if (held === "register") return { merge: "register" };
  if (held === "set" || held === "map") {
    const [parts, example] = held === "set" ? ["elements", "add: […]"] : ["keys", "set: {…}"];
    throw new ReplicaError(
      "invalid_change",
      `The option always cannot replace or remove a whole ${held}, because this node may not know all of its ${parts}. Name the ${parts} with { ${example}, remove: […] }.`,
    );
  }
  throw new ReplicaError(
    "invalid_change",
    `The option always does not apply to ${held === "counter" ? "a counter" : "a custom merge type"}, whose concurrent writes are combined instead of replaced. Change this attribute in a separate call without the option.`,
  );
};

/** Returns `state` with the visible value of `part` written again under `changeId`. */
export const restated = (state: AttributeState, part: AttributePart, changeId: ChangeId): AttributeState => {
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
