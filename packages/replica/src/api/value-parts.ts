import { isRecord } from "./is-record.js";
import { keyOfGiven } from "./same-given.js";

/** The names of the members that lead to a part of a value. `null` stands for any element of an array. */
export type Path = readonly (string | null)[];

/** Returns a string that is equal for equal values. It is empty for `undefined`, or if the value cannot be stored. */
export const keyOf = (value: unknown): string => {
  try {
    return value === undefined ? "" : keyOfGiven(value);
  } catch {
    return "";
  }
};

/** Identifies a part by its path and its content. An element's position does not count, because an edit may move it. */
export const idOf = (path: Path, value: unknown): string => JSON.stringify(path) + keyOf(value);

export const memberOf = (value: unknown, name: string): unknown =>
  isRecord(value) && Object.hasOwn(value, name) ? value[name] : undefined;
