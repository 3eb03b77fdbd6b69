import type { EntryAttribute, Value } from "@concordat/replica/portable";
import {
  hasOneValue,
  isMissing,
  isRangeExact,
  type MemorySearch,
  MISSING,
  mayBeTruncated,
  soughtValues,
  truncatedKey,
  valueRangesOf,
} from "@concordat/replica/portable/internal";
import { ALL_KEYS, type KeyRange, LAST_KEY } from "./page-tree.js";
import type { PageRef } from "./pages.js";
import { SEPARATOR, sortKeyOf, textOfSortKey } from "./stored-index.js";

/* Translates conditions and sort orders into ranges of keys in a stored index. */

type Condition = MemorySearch["where"]["conditions"][number];
export type Page = NonNullable<MemorySearch["page"]>;

/** The lists of `in` conditions on several attributes are multiplied only up to this many combinations. */
const PREFIXES_MAX = 10_000;

/** A walk reads a page of entries for each prefix. */
const WALKED_PREFIXES_MAX = 32;

/** How some conditions narrow down one index. */
export interface IndexWay {
  readonly root: PageRef;
  /** The possible starts of a key, from the conditions that list values. */
  readonly prefixes: readonly string[];
  /** The attributes that follow the prefixes in a key. */
  readonly rest: readonly EntryAttribute[];
  /** The condition on the first of those attributes. */
  readonly bound: Condition | undefined;
  /** The conditions that the way uses. */
  readonly used: readonly Condition[];
}

export const wayThrough = (
  root: PageRef,
  attributes: readonly EntryAttribute[],
  conditions: readonly Condition[],
): IndexWay => {
  const used: Condition[] = [];
  let prefixes = [""];
  for (const [at, { name }] of attributes.entries()) {
    const condition = conditions.find(({ attribute }) => attribute === name);
    const values = condition && soughtValues(condition);
    // Equal objects can have different sort keys.
    const bound = values?.some(isObject) ? undefined : condition;
    if (bound) used.push(bound);
    if (!bound || !values || (at > 0 && prefixes.length * values.length > PREFIXES_MAX))
      return { root, prefixes, rest: attributes.slice(at), bound, used };
    const keys = [...new Set(values.map(sortKeyOf))];
    prefixes = prefixes.flatMap((prefix) => keys.map((key) => prefix + key + SEPARATOR));
  }
  return { root, prefixes, rest: [], bound: undefined, used };
};

/** Returns ranges that together contain all matches. */
export const rangesOf = ({ bound, prefixes }: IndexWay): KeyRange[] =>
  prefixes.flatMap((prefix) => (bound ? rangesOfCondition(bound) : [ALL_KEYS]).map((range) => within(prefix, range)));

/** Returns whether the ranges of a way contain nothing but the keys that meet its conditions. */
export const isExact = ({ bound, used }: IndexWay): boolean =>
  used.every((condition) => {
    const { attribute: _, ...operands } = condition;
    if (condition === bound) return isRangeExact(condition);
    return Object.keys(operands).length === 1 && soughtValues(condition)?.every((eq) => isRangeExact({ eq }));
  });

/** Returns whether a way lists the entries of each prefix in the order of the page's first sort key. */
export const isInOrder = ({ prefixes, rest: [next] }: IndexWay, { keys: [key] }: Page): boolean =>
  prefixes.length <= WALKED_PREFIXES_MAX && key?.name === next?.name && !key?.collation && !key?.read;

/** Returns how many of the page's sort keys a way follows, given that it follows the first one. */
export const sortedCountOf = ({ rest }: IndexWay, { isBackward, keys, of }: Page): number => {
  // Entries without a value come last in both directions, so only an ascending walk can follow several keys.
  const first = keys.findIndex(
    ({ collation, name, read, reverse }, at) =>
      name !== rest[at]?.name || collation || read || reverse || isBackward || !hasOneValue(of, name),
  );
  return Math.max(first < 0 ? keys.length : first, 1);
};

/** Returns whether the entries with the same value for the first sort key are in the order of the page too. */
export const hasOrderedTies = ({ rest }: IndexWay, { keys }: Page): boolean => rest.length <= 1 && keys.length <= 1;

/** Returns the ranges that follow the page's cursor within one prefix, in the order of the page. */
export const orderedRangesOf = (way: IndexWay, prefix: string, page: Page): KeyRange[] => {
  const { after, isBackward, missing, reverse } = page;
  if (way.rest.length === 0) return [within(prefix, rangeAfter({ ...ALL_KEYS, reverse }, after?.uuid))];
  const cut = (range: KeyRange): KeyRange => {
    if (after?.value === undefined) return range;
    let start = "";
    for (const value of [after.value, ...(after.later ?? [])].slice(0, sortedCountOf(way, page))) {
      start += textOfSortKey(truncatedKey(value)) + SEPARATOR;
      if (mayBeTruncated(value)) break;
    }
    if (hasOrderedTies(way, page) && !mayBeTruncated(after.value)) return rangeAfter(range, start + after.uuid);
    return rangeAfter(range, range.reverse ? start + LAST_KEY : start);
  };
  const missingKey = textOfSortKey(MISSING);
  const ascending = way.bound ? rangesOfCondition(way.bound) : [{ from: "", to: missingKey }];
  const valued = (reverse ? ascending.reverse() : ascending).map((range) => ({ ...range, reverse }));
  const valueless = [{ from: missingKey, to: LAST_KEY, reverse: isBackward }];
  // Entries without a value come last in both directions, and therefore first on the way back.
  const all: KeyRange[][] = isBackward ? [valueless, valued] : [valued, valueless];
  const first = after ? all.indexOf(isMissing(after.value) ? valueless : valued) : 0;
  return all.slice(first).flatMap((ranges, at) => {
    if (ranges === valueless && (way.bound || missing === "omit")) return [];
    return ranges.map((range) => within(prefix, at === 0 ? cut(range) : range));
  });
};

/** Returns the part of a range that a walk reaches from `key` on. */
export const rangeAfter = (range: KeyRange, key: string | undefined): KeyRange => {
  if (key === undefined) return range;
  if (range.reverse) return key < range.to ? { ...range, to: key } : range;
  return key > range.from ? { ...range, from: key } : range;
};

/** Returns disjoint ranges in ascending order. */
const rangesOfCondition = (condition: Condition): KeyRange[] =>
  valueRangesOf(condition, condition.prefixes?.length ?? 0)
    .map(({ from, to }) => ({ from: textOfSortKey(from), to: textOfSortKey(to) }))
    .sort((one, other) => (one.from < other.from ? -1 : 1));

const within = (prefix: string, range: KeyRange): KeyRange => ({
  ...range,
  from: prefix + range.from,
  to: prefix + range.to,
});

const isObject = (value: Value): boolean => typeof value === "object" && value !== null && !ArrayBuffer.isView(value);
