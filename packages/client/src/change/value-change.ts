import { type Json, type JsonObject, mapMembers, valueToJson } from "@concordat/json/portable";
import {
  type AttributeChange,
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
import { decodeValue } from "../api/decode-value.js";
import type { ValueChange } from "../api/messages.js";
import { elementsOf, keyOf } from "./prediction.js";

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
  given: AttributeChange,
  had: Value | undefined,
  { rules }: EntryAttribute,
  isNew: boolean,
): ValueChange => {
  if (rules.type === "file") throw invalid("A transaction cannot write a file. Call putFile() or deleteFile().");
  const change = storable(given, rules);
  const isOperation = (...names: string[]): boolean =>
    !isNew &&
    isRecord(change) &&
    Object.keys(change).length > 0 &&
    Object.keys(change).every((one) => names.includes(one));
  const members = change as Attributes;
  switch (rules.merge) {
    case undefined:
    case "register":
      if (rules.type === undefined && (isOperation("add", "remove") || isOperation("increment")))
        throw invalid("The attribute is a register, so it needs a plain value.");
      return withSeen({ merge: "register", value: change === undefined ? undefined : valueToJson(change) }, had);
    case "set":
      return setChange(isOperation("add", "remove") ? members : elementsBetween(had, change ?? []));
    case "map":
      return withSeen(mapChange(isOperation("set", "remove") ? members : keysBetween(had, change ?? {})), had);
    case "counter": {
      const whole = change ?? 0;
      const difference = typeof whole === "number" ? whole - (typeof had === "number" ? had : 0) : undefined;
      const increment = isOperation("increment") ? members.increment : difference;
      const assignment = !isNew && !isOperation("increment") && { isAssigned: true };
      if (Number.isSafeInteger(increment)) return { merge: "counter", increment: increment as number, ...assignment };
      throw invalid("A counter must be written as an integer. modify also accepts { increment: n }.");
    }
    default:
      throw invalid("A client cannot write a custom merge type. Write the attribute on the server.");
  }
};

/**
 * Returns the change with `seen` set to the values that the change overwrites. The server rejects the change if the
 * server's values are different.
 */
export const withSeen = (change: ValueChange, had: Value | undefined): ValueChange => {
  if (change.merge === "register" && !change.isDefault)
    return { ...change, seen: had === undefined ? undefined : valueToJson(had) };
  if (change.merge !== "map") return change;
  const isNamed = ([key]: [string, unknown]): boolean => Object.hasOwn(change.set, key) || change.remove.includes(key);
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
 * Returns one change that has the effect of two consecutive changes. Its `seen` must be set afterwards. Changes of
 * different merge types cannot be combined, so the later one must not have been computed from the earlier one.
 */
export const combinedChange = (earlier: ValueChange, later: ValueChange): ValueChange => {
  if (earlier.merge === "counter" && later.merge === "counter")
    return { ...earlier, ...later, increment: earlier.increment + later.increment };
  if (earlier.merge === "register" && later.merge === "register")
    return { ...later, isDefault: earlier.isDefault && later.isDefault };
  if (earlier.merge === "set" && later.merge === "set")
    return {
      ...later,
      add: [...without(earlier.add, later.remove), ...later.add],
      remove: [...without(earlier.remove, later.add), ...later.remove],
    };
  if (earlier.merge !== "map" || later.merge !== "map") return later;
  const kept = Object.entries(earlier.set).filter(([key]) => !later.remove.includes(key));
  return {
    ...later,
    set: { ...Object.fromEntries(kept), ...later.set },
    remove: [...without(earlier.remove, Object.keys(later.set)), ...later.remove],
  };
};

export const isSameValue = (value: Value | undefined, given: AttributeChange): boolean =>
  value === given || isSameGiven(value, given);

export const memberOf = <T>(members: Readonly<Record<string, T>> | undefined, name: string): T | undefined =>
  members && Object.hasOwn(members, name) ? members[name] : undefined;

export const storedValueOf = (entry: Entry | undefined, name: string): Value | undefined =>
  memberOf(entry?.attributes, name);

/** Rejects values that a node cannot store, such as NaN, and drops properties that are `undefined`. */
export const storable = (given: AttributeChange, rules: EntryAttribute["rules"]): Value | undefined => {
  if (given === undefined) return undefined;
  // Do not run validators here. The prediction and the server each run them, and must apply a transform only once.
  const change = storedChange(given, rules, (_, part) => part);
  encodeValue(change as Value);
  return withoutUndefined(change) as Value;
};

const withoutUndefined = (value: unknown): unknown => {
  if (Array.isArray(value)) return value.map(withoutUndefined);
  if (!isRecord(value)) return value;
  const members = Object.entries(value).filter(([, member]) => member !== undefined);
  return mapMembers(Object.fromEntries(members), withoutUndefined);
};

const setChange = ({ add = [], remove = [] }: Attributes): ValueChange => {
  if (!Array.isArray(add) || !Array.isArray(remove)) throw invalid("`add` and `remove` must be arrays.");
  return { merge: "set", add: add.map(valueToJson), remove: remove.map(valueToJson) };
};

const mapChange = (change: Attributes): ValueChange => {
  // In the parameter list of an arrow function, Hermes would read `set` as the start of a setter.
  const { set = {}, remove = [] } = change;
  const areKeys = Array.isArray(remove) && remove.every((key) => typeof key === "string");
  if (!isRecord(set) || !areKeys) throw invalid("`set` must be an object, and `remove` must be an array of keys.");
  return { merge: "map", set: jsonOf(set as Attributes), remove, seen: {} };
};

const elementsBetween = (had: Value | undefined, whole: Value): Attributes => {
  if (!Array.isArray(whole)) throw invalid("A set must be written as an array. modify also accepts { add, remove }.");
  const before = elementsOf(had);
  return { add: without(whole, before), remove: without(before, whole) };
};

const without = <T extends Value | Json>(some: readonly T[], others: readonly T[]): T[] => {
  const keys = new Set((others as readonly Value[]).map(keyOf));
  return some.filter((element) => !keys.has(keyOf(element as Value)));
};

const keysBetween = (had: Value | undefined, whole: Value): Attributes => {
  if (!isRecord(whole)) throw invalid("A map must be written as an object. modify also accepts { set, remove }.");
  const before = keysOf(had);
  const isChanged = ([key, value]: [string, Value]): boolean =>
    !Object.hasOwn(before, key) || keyOf(before[key] as Value) !== keyOf(value);
  return {
    set: Object.fromEntries(Object.entries(whole as Attributes).filter(isChanged)),
    remove: Object.keys(before).filter((key) => !Object.hasOwn(whole, key)),
  };
};

const keysOf = (map: Value | undefined): Attributes => (isRecord(map) ? (map as Attributes) : {});

const jsonOf = (values: Attributes): JsonObject => mapMembers(values, (value): Json => valueToJson(value));

const invalid = (message: string): ReplicaError => new ReplicaError("invalid_change", message);
