import { isDate } from "@concordat/replica/portable/internal";
import { contentOf, isPlainObject, isSameList, type Members } from "./content.js";

/**
 * Returns a value that equals `next`, and that shares each unchanged part with `former` (structural sharing). Neither
 * argument is modified. The parts are compared by content, so a part that the application has edited is replaced.
 */
export const reuseUnchanged = <T>(former: unknown, next: T): T => reuse(former, next, new Map()) as T;

/** @param done the replacements so far. With them, an entry in `changed` stays the same object as in `entries`. */
const reuse = (former: unknown, next: unknown, done: Map<unknown, unknown>): unknown => {
  if (typeof next !== "object" || former === next) return next;
  if (done.has(next)) return done.get(next);
  // This ends the recursion in a circular structure.
  done.set(next, next);
  let result: unknown = next;
  if (Array.isArray(next) && Array.isArray(former)) result = reuseElements(former, next, done);
  else if (isPlainObject(next) && isPlainObject(former)) result = reuseMembers(former, next, done);
  else if (isDate(next) && isDate(former) && next.getTime() === former.getTime()) result = former;
  else if (next instanceof Uint8Array && former instanceof Uint8Array && isSameList(former, next)) result = former;
  done.set(next, result);
  return result;
};

const reuseElements = (former: unknown[], next: unknown[], done: Map<unknown, unknown>): unknown[] => {
  const byKey = new Map(former.map((element) => [keyOf(element), element]));
  const elements = next.map((element, at) => {
    const key = keyOf(element);
    return reuse(key === keyOf(former[at]) ? former[at] : byKey.get(key), element, done);
  });
  return isSameList(former, elements) ? former : elements;
};

const reuseMembers = (former: Members, next: Members, done: Map<unknown, unknown>): Members => {
  const names = Object.keys(next);
  const values = names.map((name) => reuse(Object.hasOwn(former, name) ? former[name] : undefined, next[name], done));
  if (isSameList(Object.keys(former), names) && isSameList(Object.values(former), values)) return former;
  return Object.fromEntries(names.map((name, at) => [name, values[at]]));
};

/** Identifies an entry, a rejected transaction or a row of totals, so that it is recognized at another position. */
const keyOf = (element: unknown): unknown => {
  if (!isPlainObject(element)) return undefined;
  const key = element.uuid ?? element.id ?? element.group;
  return typeof key === "object" ? contentOf(key).map(String).join() : key;
};
