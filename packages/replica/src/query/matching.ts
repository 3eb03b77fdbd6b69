import type { Value } from "@concordat/crdt";
import { PlainValues, readValue } from "@concordat/protocol";
import { compareKeys } from "@concordat/storage";
import type { Attributes, Entry } from "../api/entry.js";
import type { EntryKind } from "../api/entry-kinds.js";
import { storedValue } from "../api/given-value.js";
import { elementsOf, isAmong, isSameValue } from "../constraint/indexed-values.js";
import { orderedValue } from "../constraint/ordered-value.js";
import { RECORD_OFFSET } from "../database/rows.js";
import { inOneBuffer } from "../read/one-buffer.js";
import { actualValue, ownOf } from "../view/kind-view.js";
import { compareValues, type OrderPosition } from "./order-position.js";
import type { ParsedQuery } from "./parsed-query.js";
import type { ParsedCondition, ParsedTest, ParsedWhere } from "./parsed-where.js";

/**
 * Returns an entry's sort position in the result, or `undefined` if it does not match the conditions. The filter is not
 * applied.
 *
 * @param found the `orderBy` value under which an index found the entry, if that value is known to match.
 */
export const positionInResult = (
  entry: Pick<Entry, "attributes" | "uuid">,
  query: ParsedQuery,
  found?: Uint8Array,
): OrderPosition | undefined => {
  const { attributes, uuid } = entry;
  const { conditions, orderBy } = query;
  for (const condition of conditions)
    if (condition.attribute !== orderBy && !isMatching(attributes, condition)) return undefined;
  for (const test of query.tests) if (!passes(attributes, test)) return undefined;
  // When sorting by UUID, the entry itself serves as its position.
  if (orderBy === undefined) return entry as OrderPosition;
  const condition = conditions.find(({ attribute }) => attribute === orderBy);
  // Without a condition on it, a placeholder sorts where it is displayed.
  const visible = condition ? actualValue(attributes, orderBy) : ownOf(attributes, orderBy);
  if (found && visible !== undefined && !Array.isArray(visible)) return { value: found.slice(), uuid };
  const values = matchingValues(visible, condition ?? { attribute: orderBy }).map(orderedValue);
  if (values.length === 0) return undefined;
  // An entry with several values sorts by whichever comes first in the requested direction.
  return { value: values.reduce((best, one) => (compareKeys(one, best) < 0 !== query.reverse ? one : best)), uuid };
};

/**
 * Creates a quick test that rules out an entry from its stored row, by decoding only the queried attributes. Most
 * scanned entries do not match, and building one takes ten times as long. Returns `undefined` if no condition can be
 * tested this way.
 */
export const rowRejection = (
  { of, orderBy }: ParsedQuery,
  conditions: readonly ParsedCondition[],
): ((row: Uint8Array) => boolean) | undefined => {
  if (conditions.length === 0) return undefined;
  const asked = new Map(
    conditions.flatMap((condition) => {
      const { attribute } = condition;
      const { stored = attribute } = of?.attributes.get(attribute) ?? {};
      return attribute === orderBy || isMetByNone(of, condition) ? [] : [[stored, condition] as const];
    }),
  );
  if (asked.size === 0) return undefined;
  const found = new PlainValues(asked.keys());
  const inOrder = found.names.map((name) => asked.get(name) as (typeof conditions)[number]);
  return (row) => {
    if (!found.find(inOneBuffer(row), RECORD_OFFSET, row.length)) return false;
    return inOrder.some((condition, at) => {
      if (found.values[at] === 0) return true;
      const value = readValue(row.subarray(found.values[at], found.ends[at]));
      return !Array.isArray(value) && !meets(value, condition);
    });
  };
};

export const matchesWhere = (attributes: Attributes, { conditions, tests }: ParsedWhere): boolean => {
  for (const condition of conditions) if (!isMatching(attributes, condition)) return false;
  for (const test of tests) if (!passes(attributes, test)) return false;
  return true;
};

const passes = (attributes: Attributes, test: ParsedTest): boolean => {
  if (test.kind === "or") return test.branches.some((branch) => matchesWhere(attributes, branch));
  const visible = actualValue(attributes, test.attribute);
  const values = visible === undefined ? [] : elementsOf(storedValue(visible));
  if (test.kind === "present") return values.some(isNotEmpty) === test.isPresent;
  return !values.some((value) => test.values.some((other) => isSameValue(value, other)));
};

/** Follows `pr` of SCIM filters (RFC 7644), so that `present` means the same in the library and in the HTTP API. */
const isNotEmpty = (value: Value | null): boolean => {
  if (typeof value === "string" || value instanceof Uint8Array) return value.length > 0;
  return value !== null && (typeof value !== "object" || Object.keys(value).length > 0);
};

const isMatching = (attributes: Attributes, condition: ParsedCondition): boolean => {
  const visible = actualValue(attributes, condition.attribute);
  if (typeof visible === "string" || typeof visible === "number") return meets(visible, condition);
  return matchingValues(visible, condition).length > 0;
};

/** Returns the values that satisfy a condition. Each element of an array is tested separately. */
const matchingValues = (visible: Value | undefined, condition: ParsedCondition): readonly Value[] =>
  visible === undefined ? [] : elementsOf(storedValue(visible)).filter((value) => meets(value, condition));

/** Returns whether an entry without a value satisfies `condition` through the attribute's default. */
export const isMetByNone = (of: EntryKind | undefined, condition: ParsedCondition): boolean => {
  const instead = of?.attributes.get(condition.attribute)?.default;
  return instead !== undefined && meets(instead, condition);
};

/** Whether `condition` would match the placeholder for a missing value, under which indexes list such entries. */
export const isMetByPlaceholder = (of: EntryKind | undefined, condition: ParsedCondition): boolean => {
  const { absent, default: instead } = of?.attributes.get(condition.attribute) ?? {};
  return instead === undefined && absent !== undefined && meets(absent, condition);
};

const meets = (value: Value, { eq, in: some, gt, gte, lt, lte, startsWith, contains }: ParsedCondition): boolean =>
  (eq === undefined || isSameValue(value, eq)) &&
  (some === undefined || isAmong(value, some)) &&
  (gt === undefined || compareValues(value, gt) > 0) &&
  (gte === undefined || compareValues(value, gte) >= 0) &&
  (lt === undefined || compareValues(value, lt) < 0) &&
  (lte === undefined || compareValues(value, lte) <= 0) &&
  (startsWith === undefined || (typeof value === "string" && value.startsWith(startsWith))) &&
  (contains === undefined || (typeof value === "string" && value.includes(contains)));
