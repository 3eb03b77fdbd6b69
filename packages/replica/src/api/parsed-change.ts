import type { Value } from "@concordat/crdt";
import type { Attributes } from "./entry.js";
import { isRecord } from "./is-record.js";
import { ReplicaError } from "./replica-error.js";
import { keyOfGiven, without } from "./same-given.js";

/** An operation on a set, a map or a counter, with all of its members. */
export type ParsedChange =
  | { readonly add: readonly Value[]; readonly remove: readonly Value[] }
  | { readonly set: Attributes; readonly remove: readonly string[] }
  | { readonly increment: number }
  | { readonly count: number };

/**
 * Returns the operation that a `modify` describes, or `undefined` if `change` is a complete value. Members that are
 * `undefined` count, because `{ remove: undefined }` changes nothing, whereas `{}` empties a map.
 *
 * @throws ReplicaError `invalid_change` for a malformed operation.
 */
export const operationOf = (change: unknown, merge: unknown): ParsedChange | undefined => {
  if (merge === "set" && isOnly(change, "add", "remove")) {
    const { add = [], remove = [] } = change;
    if (Array.isArray(add) && Array.isArray(remove)) return { add, remove };
    throw invalid("`add` and `remove` must be arrays.");
  }
  if (merge === "map" && isOnly(change, "set", "remove")) {
    const { set = {}, remove = [] } = change;
    const areKeys = Array.isArray(remove) && remove.every((key) => typeof key === "string");
    if (isRecord(set) && areKeys) return { set: set as Attributes, remove };
    throw invalid("`set` must be an object, and `remove` must be an array of keys.");
  }
  if (merge !== "counter" || !isOnly(change, "increment", "count")) return undefined;
  const { count, increment } = change;
  if (count !== undefined && increment !== undefined)
    throw invalid("Pass either `count` or `increment`, but not both.");
  if (Number.isSafeInteger(increment)) return { increment: increment as number };
  if (Number.isSafeInteger(count)) return { count: count as number };
  throw invalid(`The ${Object.hasOwn(change, "count") ? "count" : "increment"} of a counter must be an integer.`);
};

/**
 * Returns the number in `{ count }`, or `undefined` for any other change to a counter.
 *
 * @throws ReplicaError `invalid_change` for a malformed operation.
 */
export const countIn = (change: unknown): number | undefined => {
  const operation = operationOf(change, "counter");
  return operation && "count" in operation ? operation.count : undefined;
};

/** Returns whether a call names one number and nothing else. For a counter, that number is a count. */
export const isLoneNumber = (changes: object): boolean => {
  const values = Object.values(changes);
  return values.length === 1 && typeof values[0] === "number";
};

/**
 * Returns whether `change` is meant as an operation, even if it is malformed. A map whose key `set` or `remove` has
 * another type, such as `{ set: 1 }`, is a complete value.
 */
export const isOperation = (change: unknown, merge: unknown): boolean => {
  if (merge !== "map") return (merge === "set" || merge === "counter") && isRecord(change);
  return isOnly(change, "set", "remove") && isRecord(change.set ?? {}) && Array.isArray(change.remove ?? []);
};

/** Returns the operation that turns `had` into `whole`, or `undefined` if `whole` does not fit the merge type. */
export const differenceOf = (had: unknown, whole: unknown, merge: unknown): ParsedChange | undefined => {
  if (merge === "counter") return typeof whole === "number" ? { increment: whole - Number(had ?? 0) } : undefined;
  if (merge === "set" && Array.isArray(whole)) {
    const before = Array.isArray(had) ? had : [];
    return { add: without(whole, before), remove: without(before, whole) };
  }
  if (merge !== "map" || !isRecord(whole)) return undefined;
  const [before, after] = [membersOf(had), membersOf(whole)];
  const changed = [...after].filter(
    ([key, value]) => !before.has(key) || keyOfGiven(value) !== keyOfGiven(before.get(key)),
  );
  return { set: Object.fromEntries(changed), remove: [...before.keys()].filter((key) => !after.has(key)) };
};

/** Returns whether `value` is a non-empty object that has no members other than `names`. */
export const isOnly = (value: unknown, ...names: string[]): value is Readonly<Record<string, unknown>> => {
  const own = isRecord(value) ? Object.keys(value) : [];
  return own.length > 0 && own.every((name) => names.includes(name));
};

const membersOf = (map: unknown): ReadonlyMap<string, Value> =>
  new Map(Object.entries(isRecord(map) ? (map as Attributes) : {}).filter(([, value]) => value !== undefined));

const invalid = (message: string): ReplicaError => new ReplicaError("invalid_change", message);
