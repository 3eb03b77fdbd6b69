import { type Json, type JsonObject, mapMembers, valueToJson } from "@concordat/json/portable";
import {
  type AttributeEdit,
  type Attributes,
  type Entry,
  type EntryAttribute,
  encodeValue,
  isRecord,
  isSameGiven,
  ReplicaError,
  storedChange,
  type Value,
} from "@concordat/replica/portable";
import {
  differenceOf,
  isOnly,
  operationOf,
  outputOf,
  untransformed,
  without,
} from "@concordat/replica/portable/internal";
import { decodeValue } from "../api/decode-value.js";
import type { ValueChange } from "../api/messages.js";
import { findStrippedMembers } from "../api/stripped-members.js";
import { elementsOf } from "./prediction.js";

/**
 * Converts a value that the application has written into the change that the server applies. A complete value for a
 * set, map or counter is converted to a delta from `had`, so that it merges with other users' changes.
 *
 * @param had the stored value that is currently visible on the client.
 * @param isNew whether the entry is being created. If so, every input is treated as a complete value, as in the
 * library.
 * @throws ReplicaError `invalid_change`.
 */
export const valueChangeOf = (
  given: AttributeEdit,
  had: Value | undefined,
  attribute: EntryAttribute,
  isNew: boolean,
): ValueChange => {
  const change = mergedChangeOf(given, had, attribute, isNew);
  const stripped = findStrippedMembers(change, attribute, outputOf);
  return stripped ? { ...change, stripped: [...new Set(stripped.map(({ pointer }) => pointer))] } : change;
};

const mergedChangeOf = (
  given: AttributeEdit,
  had: Value | undefined,
  { rules }: EntryAttribute,
  isNew: boolean,
): ValueChange => {
  if (rules.type === "file") throw invalid("A transaction cannot write a file. Call putFile() or deleteFile().");
  const change = storable(given, rules);
  const { merge = "register" } = rules;
  if (merge === "map" && !isNew) expectMapValues(given);
  if (merge === "register") {
    if (!isNew && rules.type === undefined && (isOnly(given, "add", "remove") || isOnly(given, "increment")))
      throw invalid("The attribute is a register, so it needs a plain value.");
    return withSeen({ merge, value: change === undefined ? undefined : valueToJson(change) }, had);
  }
  if (typeof merge !== "string")
    throw invalid("A client cannot write a custom merge type. Write the attribute on the server.");
  // An operation whose members are all undefined has become `{}` in `change`, which would empty a map.
  const operation = isNew ? undefined : (operationOf(change, merge) ?? operationOf(given, merge));
  const before = merge === "set" ? elementsOf(had) : merge === "counter" && typeof had !== "number" ? 0 : had;
  const parts = operation ?? differenceOf(before, change ?? EMPTY[merge], merge);
  // The caller has converted a count to its number.
  if (parts === undefined || "count" in parts || ("increment" in parts && !Number.isSafeInteger(parts.increment)))
    throw invalid(WRONG_SHAPE[merge]);
  if ("add" in parts) return { merge: "set", add: parts.add.map(valueToJson), remove: parts.remove.map(valueToJson) };
  if ("set" in parts) return withSeen({ merge: "map", set: jsonOf(parts.set), remove: parts.remove, seen: {} }, had);
  return { merge: "counter", increment: parts.increment, ...(!isNew && !operation && { isAssigned: true }) };
};

/** `storable` drops `undefined`, so the key would silently keep its value. */
const expectMapValues = (given: AttributeEdit): void => {
  const operation = operationOf(given, "map");
  const members = operation && "set" in operation ? Object.entries(operation.set) : [];
  const [key] = members.find(([, value]) => value === undefined) ?? [];
  if (key !== undefined)
    throw invalid(`The key ${JSON.stringify(key)} is set to undefined. To remove a key, list it in { remove: […] }.`);
};

const EMPTY = { set: [], map: {}, counter: 0 };

const WRONG_SHAPE = {
  set: "A set must be written as an array. modify also accepts { add, remove }.",
  map: "A map must be written as an object. modify also accepts { set, remove }.",
  counter: "A counter must be written as an integer. modify also accepts { increment: n } and { count: n }.",
};

/**
 * Returns the change with `seen` set to the values that the change overwrites. The server rejects the change if the
 * server's values are different.
 */
export const withSeen = (change: ValueChange, had: Value | undefined): ValueChange => {
  if (change.merge === "register" && !change.isDefault)
    return { ...change, seen: had === undefined ? undefined : valueToJson(had) };
  if (change.merge !== "map") return change;
  const removed = new Set(change.remove);
  const isNamed = ([key]: [string, unknown]): boolean => Object.hasOwn(change.set, key) || removed.has(key);
  return { ...change, seen: jsonOf(Object.fromEntries(Object.entries(keysOf(had)).filter(isNamed))) };
};

/** Returns whether a change overwrites a value in `had` that is neither the seen value nor the written value. */
export const overwritesUnseen = (change: ValueChange, had: Value | undefined): boolean => {
  const isUnseen = (value: Value | undefined, ...known: (Json | undefined)[]): boolean =>
    !known.some((json) => isSameValue(value, json === undefined ? json : decodeValue(json)));
  if (change.merge === "register") return isUnseen(had, change.seen, change.value);
  if (change.merge !== "map") return false;
  return [...Object.keys(change.set), ...change.remove].some((key) =>
    isUnseen(memberOf(keysOf(had), key), memberOf(change.seen, key), memberOf(change.set, key)),
  );
};

/**
 * Returns one change that has the effect of two consecutive changes. Each value keeps the `seen` of its first write.
 * Changes of different merge types cannot be combined, so the later one must not have been computed from the earlier one.
 */
export const combinedChange = (earlier: ValueChange, later: ValueChange): ValueChange => {
  if (earlier.merge === "counter" && later.merge === "counter") {
    const repeats = earlier.repeats && later.repeats && { repeats: [...earlier.repeats, ...later.repeats] };
    const assignment = earlier.value !== undefined && {
      value: later.value ?? earlier.value + later.increment,
      adjustment: earlier.adjustment,
      assignments: earlier.assignments,
    };
    return { ...earlier, ...later, ...repeats, ...assignment, increment: earlier.increment + later.increment };
  }
  if (earlier.merge === "register" && later.merge === "register")
    return { ...later, seen: earlier.seen, isDefault: earlier.isDefault && later.isDefault };
  const stripped = earlier.stripped && { stripped: [...new Set([...earlier.stripped, ...(later.stripped ?? [])])] };
  if (earlier.merge === "set" && later.merge === "set")
    return {
      ...later,
      ...stripped,
      add: [...without(earlier.add, later.remove), ...later.add],
      remove: [...without(earlier.remove, later.add), ...later.remove],
    };
  if (earlier.merge !== "map" || later.merge !== "map") return later;
  const removed = new Set(later.remove);
  const kept = Object.entries(earlier.set).filter(([key]) => !removed.has(key));
  const isFirstWrite = ([key]: [string, unknown]): boolean =>
    !Object.hasOwn(earlier.set, key) && !earlier.remove.includes(key);
  return {
    ...later,
    ...stripped,
    seen: { ...Object.fromEntries(Object.entries(later.seen).filter(isFirstWrite)), ...earlier.seen },
    set: { ...Object.fromEntries(kept), ...later.set },
    remove: [...without(earlier.remove, Object.keys(later.set)), ...later.remove],
  };
};

export const isSameValue = (value: Value | undefined, given: AttributeEdit): boolean =>
  value === given || isSameGiven(value, given);

export const memberOf = <T>(members: Readonly<Record<string, T>> | undefined, name: string): T | undefined =>
  members && Object.hasOwn(members, name) ? members[name] : undefined;

export const storedValueOf = (entry: Entry | undefined, name: string): Value | undefined =>
  memberOf(entry?.attributes, name);

/** Rejects values that a node cannot store, such as NaN, and drops properties that are `undefined`. */
export const storable = (given: AttributeEdit, rules: EntryAttribute["rules"]): Value | undefined => {
  if (given === undefined) return undefined;
  // Do not run validators here. The prediction and the server each run them, and must apply a transform only once.
  const change = storedChange(given, rules, untransformed);
  encodeValue(change as Value);
  return withoutUndefined(change) as Value;
};

const withoutUndefined = (value: unknown): unknown => {
  if (Array.isArray(value)) return value.map(withoutUndefined);
  if (!isRecord(value)) return value;
  const members = Object.entries(value).filter(([, member]) => member !== undefined);
  return mapMembers(Object.fromEntries(members), withoutUndefined);
};

const keysOf = (map: Value | undefined): Attributes => (isRecord(map) ? (map as Attributes) : {});

const jsonOf = (values: Attributes): JsonObject => mapMembers(values, (value): Json => valueToJson(value));

const invalid = (message: string): ReplicaError => new ReplicaError("invalid_change", message);
