import { type AttributeState, elementBytes, type RegisterState, type SetElement } from "@concordat/crdt";
import { readValue } from "@concordat/protocol";
import type { AttributeSchema } from "../api/schema.js";
import { ACCEPTS, isValueType, type ValueTypeName } from "../api/value-type.js";
import { WRITE_PLANS } from "../runtime/write-plans.js";

/** An element of a set, or the register of a map's key. */
export type Part = SetElement | RegisterState;

export type Parts = ReadonlyMap<string, Part>;

export const hasValue = (part: Part): boolean => ("present" in part ? part.present : part.value !== undefined);

/** Returns the parts of an attribute that consists only of a large set, or only of a large map. */
export const largePartsOf = (state: AttributeState | undefined): Parts | undefined => {
  const parts = state?.set?.elements ?? state?.map?.keys;
  if (parts === undefined || parts.size < WRITE_PLANS.largePartsMin || !WRITE_PLANS.areEnabled) return undefined;
  const { register, set, map, counter, named } = state as AttributeState;
  return register || counter || named || (set && map) ? undefined : parts;
};

/** Several steps of a write ask for the same difference, so the last one is remembered while both states exist. */
const differences = /* @__PURE__ */ new WeakMap<Parts, WeakMap<Parts, readonly string[]>>();

/**
 * Returns the keys whose parts differ between two states of a large set or map, or `undefined` for any other states.
 * Parts are compared by identity, so an equal copy counts as changed. The keys of `after` come first, in their order.
 */
export const changedKeys = (
  before: AttributeState | undefined,
  after: AttributeState | undefined,
): readonly string[] | undefined => {
  const had = largePartsOf(before);
  const has = had && largePartsOf(after);
  if (had === undefined || has === undefined || !before?.set !== !after?.set) return undefined;
  if (had === has) return [];
  const known = differences.get(has)?.get(had);
  if (known) return known;
  const keys: string[] = [];
  let keptCount = 0;
  has.forEach((part, key) => {
    const former = had.get(key);
    if (former) keptCount += 1;
    if (former !== part) keys.push(key);
  });
  if (keptCount < had.size) for (const key of had.keys()) if (!has.has(key)) keys.push(key);
  differences.set(has, new WeakMap([[had, keys]]));
  return keys;
};

/** Returns the parts with the given keys, in the order of `keys`. */
export const pickParts = <P>(parts: ReadonlyMap<string, P>, keys: Iterable<string>): Map<string, P> => {
  const picked = new Map<string, P>();
  for (const key of keys) {
    const part = parts.get(key);
    if (part !== undefined) picked.set(key, part);
  }
  return picked;
};

/** The type that all values of a large set or map were last found to have. */
const checkedTypes = /* @__PURE__ */ new WeakMap<Parts, ValueTypeName>();

/**
 * Returns whether an attribute is a large set or map of the declared merge type, and all its values have the declared
 * type. The result is false for any other attribute, even if that attribute is valid.
 *
 * @param keys if given, only these parts are checked.
 */
export const largePartsFit = (
  state: AttributeState | undefined,
  { merge, type }: Pick<AttributeSchema, "merge" | "type">,
  keys?: readonly string[],
): boolean => {
  const parts = largePartsOf(state);
  if (parts === undefined || merge !== (state?.set ? "set" : "map")) return false;
  if (!isValueType(type) || type === "json" || checkedTypes.get(parts) === type) return true;
  const accepts = ACCEPTS[type];
  const usualKeys = USUAL_ELEMENT_KEYS[type];
  let isFit = true;
  (keys ? pickParts(parts, keys) : parts).forEach((part, key) => {
    if ("present" in part) isFit &&= !part.present || usualKeys?.test(key) || accepts(readValue(elementBytes(key)));
    else isFit &&= part.value === undefined || accepts(readValue(part.value));
  });
  if (isFit && keys === undefined) checkedTypes.set(parts, type);
  return isFit;
};

/** Recognizes the usual set elements without decoding them. See "Values" in spec/protocol.md. */
const USUAL_ELEMENT_KEYS: Partial<Record<ValueTypeName, RegExp>> = {
  string: /^[\xa0-\xbf\xd9-\xdb]/,
  uuid: /^\xd9\x24[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}$/,
};
