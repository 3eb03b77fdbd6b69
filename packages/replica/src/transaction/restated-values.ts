import {
  type AttributeState,
  type ChangeId,
  compareChangeIds,
  type ElementKey,
  elementKey,
  type SetElement,
  type Value,
  visibleKind,
} from "@concordat/crdt";
import { encodeValue } from "@concordat/protocol";
import type { AttributeEdit } from "../api/entry.js";
import { operationOf } from "../api/parsed-change.js";
import type { AttributeWrite, WriteAttribute } from "../batch/write-attribute.js";
import { asKeptLosers, keepLosers } from "../merge-type/kept-losers.js";
import { withKeys, withPlainValue } from "../merge-type/merge-type-writes.js";
import { soleTypeOf } from "../merge-type/sole-type.js";
import { visibleState } from "../merge-type/visible-state.js";
import { visibleValue } from "../merge-type/visible-value.js";
import { overwritesAmong } from "../view/visible-conflicts.js";

/** A register, or some elements of a set, or some keys of a map. */
export type AttributePart =
  | { readonly merge: "register" }
  | { readonly merge: "set"; readonly elements: readonly Value[] }
  | { readonly merge: "map"; readonly keys: readonly string[] };

/**
 * Adapts `write`, so that it also stores the fields that a change names but does not alter. The write then wins over
 * earlier writes that have yet to arrive.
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
const partNamedBy = (change: AttributeEdit, { merge, held = merge }: AttributeWrite): AttributePart | undefined => {
  const operation = operationOf(change, held);
  if (operation && "add" in operation) return { merge: "set", elements: [...operation.add, ...operation.remove] };
  if (operation && "set" in operation)
    return { merge: "map", keys: [...Object.keys(operation.set), ...operation.remove] };
  return held === "register" ? { merge: "register" } : undefined;
};

/** The stored value may be a set, a map or a counter that only other nodes declare. */
const isRestatable = (state: AttributeState | undefined): boolean =>
  state === undefined || visibleKind(visibleState(state, undefined)) === "register";

/**
 * Returns `state` with the visible value of `part` written again under `changeId`. The conflicts of a register or a map
 * key stay listed. The removal of a withheld element does end its conflict, because that element is no longer in doubt.
 */
export const restated = (
  state: AttributeState | undefined,
  part: AttributePart,
  changeId: ChangeId,
): AttributeState | undefined => {
  // The current value may be stored under a former merge type.
  const visible = visibleState(state ?? {}, part.merge);
  const isOwn = (field: { readonly changeId: ChangeId } | undefined): boolean =>
    field !== undefined && compareChangeIds(field.changeId, changeId) === 0;
  const keepingLosers = (written: AttributeState, keys: readonly (string | undefined)[]): AttributeState => {
    const conflicts = state && !soleTypeOf(state) ? overwritesAmong("", state, part.merge) : [];
    const losers = conflicts.flatMap(({ key, losers }) => (keys.includes(key) ? asKeptLosers(losers, key) : []));
    return keepLosers(written, losers, changeId);
  };
  switch (part.merge) {
    case "register": {
      if (isOwn(state?.register)) return state;
      const value = visibleValue(visible, undefined);
      const written = withPlainValue(state ?? {}, value === undefined ? value : encodeValue(value), changeId);
      return keepingLosers(written, [undefined]);
    }
    case "map": {
      const keys = part.keys.filter((key) => !isOwn(state?.map?.keys.get(key)));
      if (keys.length === 0) return state;
      const writes = keys.map((key) => ({ key, value: visible.map?.keys.get(key)?.value, changeId }));
      return keepingLosers(withKeys(state ?? {}, writes), keys);
    }
    case "set": {
      let elements: Map<ElementKey, SetElement> | undefined;
      for (const key of part.elements.map((element) => elementKey(encodeValue(element)))) {
        if (isOwn(state?.set?.elements.get(key))) continue;
        elements ??= new Map(state?.set?.elements);
        elements.set(key, { changeId, present: visible.set?.elements.get(key)?.present ?? false });
      }
      return elements ? { ...state, set: { elements } } : state;
    }
  }
};
