import {
  type AttributeState,
  type ChangeId,
  compareChangeIds,
  type ElementKey,
  elementKey,
  type RegisterState,
  type SetElement,
  sameValue,
  type Value,
  visibleKind,
} from "@concordat/crdt";
import { encodeValue } from "@concordat/protocol";
import type { AttributeChange } from "../api/entry.js";
import { operationOf } from "../api/parsed-change.js";
import type { AttributeWrite, WriteAttribute } from "../batch/write-attribute.js";
import { withKeys, withPlainValue } from "../merge-type/merge-type-writes.js";
import { visibleState } from "../merge-type/visible-state.js";
import { visibleValue } from "../merge-type/visible-value.js";
import { hasLostValues, isWithheld } from "../view/visible-conflicts.js";

/** A register, or some elements of a set, or some keys of a map. */
export type AttributePart =
  | { readonly merge: "register" }
  | { readonly merge: "set"; readonly elements: readonly Value[] }
  | { readonly merge: "map"; readonly keys: readonly string[] };

/**
 * Adapts `write`, so that it also stores the fields that a change names but does not alter. The write then wins over
 * earlier writes that have yet to arrive. A field with a listed conflict is left alone, because the write would resolve
 * that conflict unnoticed. Such an earlier write then joins the conflict.
 */
export const restating =
  (write: WriteAttribute): WriteAttribute =>
  (state, change, context) => {
    const written = write(state, change, context);
    const part = partNamedBy(change, context);
    if (part === undefined || (part.merge === "register" && (written !== state || !isRestatable(state))))
      return written;
    return restated(written, part, context.changeId);
  };

/** A whole set or map, a counter and a custom merge type name no part, and are compared with the stored value. */
const partNamedBy = (change: AttributeChange, { merge, held = merge }: AttributeWrite): AttributePart | undefined => {
  const operation = operationOf(change, held);
  if (operation && "add" in operation) return { merge: "set", elements: [...operation.add, ...operation.remove] };
  if (operation && "set" in operation)
    return { merge: "map", keys: [...Object.keys(operation.set), ...operation.remove] };
  return held === "register" ? { merge: "register" } : undefined;
};

/** The stored value may be a set, a map or a counter that only other nodes declare. */
const isRestatable = (state: AttributeState | undefined): boolean =>
  state === undefined ||
  (visibleKind(visibleState(state, undefined)) === "register" &&
    !isDisputed(state.register) &&
    !hasLostValues(state, "register"));

const isDisputed = (register: RegisterState | undefined): boolean =>
  register?.siblings.some(({ value }) => !sameValue(value, register.value)) ?? false;

/** Returns `state` with the visible value of `part` written again under `changeId`. An element or a key with a conflict is left alone. */
export const restated = (
  state: AttributeState | undefined,
  part: AttributePart,
  changeId: ChangeId,
): AttributeState | undefined => {
  // The current value may be stored under a former merge type.
  const visible = visibleState(state ?? {}, part.merge);
  const isOwn = (field: { readonly changeId: ChangeId } | undefined): boolean =>
    field !== undefined && compareChangeIds(field.changeId, changeId) === 0;
  switch (part.merge) {
    case "register": {
      const value = visibleValue(visible, undefined);
      return isOwn(state?.register)
        ? state
        : withPlainValue(state ?? {}, value === undefined ? value : encodeValue(value), changeId);
    }
    case "map": {
      const keys = part.keys.filter(
        (key) => !isOwn(state?.map?.keys.get(key)) && !isDisputed(visible.map?.keys.get(key)),
      );
      return withKeys(
        state,
        keys.map((key) => ({ key, value: visible.map?.keys.get(key)?.value, changeId })),
      );
    }
    case "set": {
      let elements: Map<ElementKey, SetElement> | undefined;
      for (const key of part.elements.map((element) => elementKey(encodeValue(element)))) {
        const element = visible.set?.elements.get(key);
        if (isOwn(state?.set?.elements.get(key)) || (element && isWithheld(element))) continue;
        elements ??= new Map(state?.set?.elements);
        elements.set(key, { changeId, present: element?.present ?? false });
      }
      return elements ? { ...state, set: { elements } } : state;
    }
  }
};
