import { elementKey } from "@concordat/crdt";
import { compareKeys } from "@concordat/storage";
import { rangeOf, type ValueRange } from "../constraint/ordered-value.js";
import { REPLICA_LIMITS } from "../runtime/replica-limits.js";
import type { ParsedCondition } from "./parsed-where.js";

/**
 * Returns disjoint ranges of sort keys that contain all matches of a condition. Each value of `in` and each prefix gets
 * a separate range, unless that would produce more than `most` ranges.
 */
export const rangesOf = (condition: ParsedCondition, most: number = REPLICA_LIMITS.indexRangesMax): ValueRange[] => {
  const { eq, in: some, prefixes } = condition;
  const parts = some?.map((one) => ({ eq: one })) ?? prefixes?.map((startsWith) => ({ startsWith }));
  if (eq !== undefined || parts === undefined || parts.length > most) return [rangeOf(condition)];
  const ranges = parts.map((part) => rangeOf({ ...condition, ...part }));
  const filled = ranges.filter(({ from, to }) => compareKeys(from, to) < 0);
  return distinctBy(filled, ({ from }) => from);
};

/** Removes duplicate items, comparing them by their bytes. Long values with a common prefix have the same sort key. */
export const distinctBy = <T>(items: readonly T[], bytesOf: (item: T) => Uint8Array): T[] =>
  items.length < 2 ? [...items] : [...new Map(items.map((item) => [elementKey(bytesOf(item)), item])).values()];

/** Returns the Cartesian product of the lists. */
export const combinationsOf = <T>(lists: readonly (readonly T[])[]): T[][] =>
  lists.every(({ length }) => length === 1)
    ? [lists.map((list) => list[0] as T)]
    : lists.reduce<T[][]>((starts, list) => starts.flatMap((start) => list.map((item) => [...start, item])), [[]]);

export const combinationCount = (lists: readonly (readonly unknown[])[]): number =>
  lists.reduce((count, { length }) => count * length, 1);
