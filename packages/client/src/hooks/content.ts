import { isDate } from "@concordat/replica/portable/internal";

export type Members = Readonly<Record<string, unknown>>;

/** Returns whether `value` is an object literal, even if it comes from another realm. */
export const isPlainObject = (value: unknown): value is Members => {
  if (typeof value !== "object" || value === null) return false;
  return Object.getPrototypeOf(Object.getPrototypeOf(value) ?? Object.prototype) === null;
};

/** Each marker starts the content of one type of object. No value of an application can be mistaken for a marker. */
const [DATE, BYTES, ARRAY, OBJECT] = [Symbol(), Symbol(), Symbol(), Symbol()];

/**
 * Flattens the dates, byte arrays, arrays and plain objects in a value into one list. Any other value is listed as it
 * is. The list is a snapshot, so it stays the same if the application modifies the value afterwards.
 */
export const contentOf = (value: unknown): readonly unknown[] => {
  const content: unknown[] = [];
  const ancestors: unknown[] = [];
  const add = (part: unknown): void => {
    if (isDate(part)) content.push(DATE, part.getTime());
    else if (part instanceof Uint8Array) content.push(BYTES, part.join());
    else if (ancestors.includes(part) || !(Array.isArray(part) || isPlainObject(part))) content.push(part);
    else {
      const members = Array.isArray(part) ? part : Object.entries(part).sort(byName);
      content.push(Array.isArray(part) ? ARRAY : OBJECT, members.length);
      ancestors.push(part);
      for (const member of members) add(member);
      ancestors.pop();
    }
  };
  add(value);
  return content;
};

const byName = ([one]: readonly [string, unknown], [other]: readonly [string, unknown]): number =>
  one < other ? -1 : 1;

/** Compares two lists element by element, as React compares dependencies. */
export const isSameList = (one: ArrayLike<unknown>, other: ArrayLike<unknown>): boolean => {
  if (one.length !== other.length) return false;
  for (let at = 0; at < one.length; at += 1) if (!Object.is(one[at], other[at])) return false;
  return true;
};
