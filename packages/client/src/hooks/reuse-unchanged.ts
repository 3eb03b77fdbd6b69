import { COUNTER_READINGS, isDate, keepReadings } from "@concordat/replica/portable/internal";
import { contentOf, isPlainObject, isSameList, type Members } from "./content.js";

/**
 * Returns a value that equals `next`, and that shares each unchanged part with `former` (structural sharing). Neither
 * argument is modified. A part that the application has edited is never shared, even if it now equals its successor,
 * because React has rendered its earlier content. Every value must therefore pass through this function, even the
 * first.
 */
export const reuseUnchanged = <T>(former: unknown, next: T): T => reuse(former, next, new Map()) as T;

/** The direct parts that each object had when the application received it. */
const RETURNED = new WeakMap<object, ArrayLike<unknown>>();

/** @param done the replacements so far. With them, an entry in `changed` stays the same object as in `entries`. */
const reuse = (former: unknown, next: unknown, done: Map<unknown, unknown>): unknown => {
  if (typeof next !== "object" || next === null) return next;
  if (done.has(next)) return done.get(next);
  // This ends the recursion in a circular structure.
  done.set(next, next);
  let result = next;
  if (Array.isArray(next)) result = reuseElements(Array.isArray(former) ? former : [], next, done);
  else if (isPlainObject(next))
    result = keepReadings(next, reuseMembers(isPlainObject(former) ? former : {}, next, done));
  else if (!isDate(next) && !(next instanceof Uint8Array)) return next;
  const parts = partsOf(result);
  if (isUnchanged(former, parts)) result = former;
  // An application's own iterable may yield an object again after it has edited that object.
  else if (!RETURNED.has(next) && isSameList(partsOf(next), parts)) result = next;
  RETURNED.set(result, parts);
  done.set(next, result);
  return result;
};

const isUnchanged = (former: unknown, parts: ArrayLike<unknown>): former is object =>
  typeof former === "object" &&
  former !== null &&
  isSameList(RETURNED.get(former) ?? parts, parts) &&
  isSameList(partsOf(former), parts);

/**
 * Lists an object's type and direct parts. A part that is never copied, such as a `Set`, is listed with its content.
 */
const partsOf = (value: object): ArrayLike<unknown> => {
  if (value instanceof Uint8Array) return new Uint8Array(value);
  if (!Array.isArray(value) && !isPlainObject(value)) return contentOf(value);
  const parts: unknown[] = Array.isArray(value)
    ? [Array, ...value]
    : [Object, ...Object.keys(value), ...Object.values(value), ...adjustmentsOf(value)];
  return parts.some(isInstance) ? parts.concat(parts.filter(isInstance).flatMap(contentOf)) : parts;
};

/** A counter that was assigned again has changed for a form, even if increments have brought back its value. */
const adjustmentsOf = (attributes: object): number[] =>
  [...(COUNTER_READINGS.get(attributes)?.values() ?? [])].map(({ adjustment }) => adjustment);

const isInstance = (part: unknown): boolean =>
  typeof part === "object" &&
  part !== null &&
  !(Array.isArray(part) || isPlainObject(part) || part instanceof Uint8Array);

const reuseElements = (former: unknown[], next: unknown[], done: Map<unknown, unknown>): unknown[] => {
  const byKey = new Map(former.map((element) => [keyOf(element), element]));
  return next.map((element, at) => {
    const key = keyOf(element);
    return reuse(key === keyOf(former[at]) ? former[at] : byKey.get(key), element, done);
  });
};

const reuseMembers = (former: Members, next: Members, done: Map<unknown, unknown>): Members =>
  Object.fromEntries(
    Object.keys(next).map((name) => [
      name,
      reuse(Object.hasOwn(former, name) ? former[name] : undefined, next[name], done),
    ]),
  );

/** Identifies an entry, a rejected transaction or a row of totals, so that it is recognized at another position. */
const keyOf = (element: unknown): unknown => {
  if (!isPlainObject(element)) return undefined;
  const key = element.uuid ?? element.id ?? element.group;
  return typeof key === "object" ? contentOf(key).map(String).join() : key;
};
