import { elementKey, type Value } from "@concordat/crdt";
import { encodeValue } from "@concordat/protocol";
import { storedValue } from "../api/given-value.js";
import { isRecord } from "../api/is-record.js";
import { answered, issuesOf, type StandardSchema } from "../api/standard-schema.js";

/** A stored value, and the result of applying the schema's transform to it again. */
type StoredPart = readonly [stored: unknown, transformed: unknown];

/**
 * Applies the schema's transform to an edited object or array, but keeps the parts that the caller has passed back
 * unchanged. A stored value is already the transform's output, so `&amp;` would otherwise become `&amp;amp;`.
 *
 * A part is kept only if the edit has no influence on its output. A total that the transform computes from an edited
 * quantity is therefore still updated.
 *
 * @param held the stored values from which `given` may have been derived.
 */
export const transformedEdit = (schema: StandardSchema, given: unknown, held: readonly unknown[]): unknown => {
  const output = answered(schema, given);
  if (output === given || !(isRecord(given) || Array.isArray(given)) || held.length === 0) return output;
  const parts = held.map((stored): StoredPart => [stored, storedValue(answered(schema, stored))]);
  const [kept] = withStoredParts([storedValue(output)], [given], parts);
  return issuesOf(schema, kept).length === 0 ? kept : output;
};

/**
 * Replaces each value in `outputs`, or each nested part of such a value, with the stored value that it was derived
 * from. The three lists contain the values at one path. The values are compared by content, because a transform may
 * sort or filter an array.
 */
const withStoredParts = (
  outputs: readonly unknown[],
  given: readonly unknown[],
  parts: readonly StoredPart[],
): readonly unknown[] => {
  if (parts.length === 0) return outputs;
  const givenKeys = new Set(given.map(keyOf));
  const unchanged = new Map(
    parts.flatMap(([stored, after]) => (givenKeys.has(keyOf(stored)) ? [[keyOf(after), stored]] : [])),
  );
  return outputs.map((output) => {
    const key = keyOf(output);
    if (key !== undefined && unchanged.has(key)) return unchanged.get(key);
    if (Array.isArray(output)) return withStoredParts(output, given.filter(Array.isArray).flat(), elementsOf(parts));
    if (!isRecord(output)) return output;
    const members = Object.entries(output).map(([name, value]) => {
      const memberOf = (one: unknown): unknown => (isRecord(one) && Object.hasOwn(one, name) ? one[name] : undefined);
      const inner = parts.map(([stored, after]): StoredPart => [memberOf(stored), memberOf(after)]);
      return [
        name,
        withStoredParts(
          [value],
          given.map(memberOf),
          inner.filter(([stored]) => stored !== undefined),
        )[0],
      ];
    });
    return Object.fromEntries(members);
  });
};

const elementsOf = (parts: readonly StoredPart[]): StoredPart[] =>
  parts.flatMap(([stored, after]) =>
    Array.isArray(stored) && Array.isArray(after) && stored.length === after.length
      ? stored.map((element, at): StoredPart => [element, after[at]])
      : [],
  );

/** Returns a comparison key that is the same for equal values, or `undefined` for a value that cannot be stored. */
const keyOf = (value: unknown): string | undefined => {
  try {
    return value === undefined ? undefined : elementKey(encodeValue(value as Value));
  } catch {
    return undefined;
  }
};
