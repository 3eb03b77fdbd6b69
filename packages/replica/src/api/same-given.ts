import { type ElementKey, elementKey, sameBytes, type Value } from "@concordat/crdt";
import { encodeValue } from "@concordat/protocol";
import { storedValue } from "./given-value.js";

/**
 * Returns a string that is equal for values that are stored alike, such as a date and its string. The elements of a set
 * are sorted by this key. It throws for a value that cannot be stored.
 */
export const keyOfGiven = (given: unknown): ElementKey => elementKey(encodeValue(storedValue(given) as Value));

/** Returns whether `given` equals the stored `value`. `undefined` never equals anything. */
export const isSameGiven = (value: Value | undefined, given: unknown): boolean => {
  if (value === undefined || given === undefined) return false;
  try {
    return sameBytes(encodeValue(value), encodeValue(storedValue(given) as Value));
  } catch {
    return false;
  }
};

/** Returns the elements of `some` that are not among `others`. */
export const without = <T>(some: readonly T[], others: readonly T[]): T[] => {
  const keys = new Set(others.map(keyOfGiven));
  return some.filter((element) => !keys.has(keyOfGiven(element)));
};
