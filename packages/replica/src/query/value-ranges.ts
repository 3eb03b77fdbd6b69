import { elementKey } from "@concordat/crdt";
import { compareKeys } from "@concordat/storage";
import { rangeOf, type ValueRange } from "../constraint/ordered-value.js";
import type { ParsedCondition } from "./parsed-condition.js";

/**
 * Returns disjoint ranges of sort keys that contain all matches of a condition. Each value of `in` and each prefix gets
 * a separate range, unless that would produce more than `most` ranges.
 */
export const rangesOf = (condition: ParsedCondition, most: number): ValueRange[] => {
  const { eq, in: some, prefixes } = condition;
  const parts =
    some?.map((one) => ({ eq: one })) ?? prefixes?.map((startsWith) => ({ startsWith, prefixes: undefined }));
  if (eq !== undefined || parts === undefined || parts.length > most) return [rangeOf(condition)];
  const ranges = parts.map((part) => rangeOf({ ...condition, ...part }));
  const filled = ranges.filter(({ from, to }) => compareKeys(from, to) < 0);
  return distinctBy(filled, ({ from }) => from);
};

/** Removes duplicate items, comparing them by their bytes. Long values with a common prefix have the same sort key. */
export const distinctBy = <T>(items: readonly T[], bytesOf: (item: T) => Uint8Array): T[] =>
  items.length < 2 ? [...items] : [...new Map(items.map((item) => [elementKey(bytesOf(item)), item])).values()];
