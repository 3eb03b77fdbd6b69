import type { Value } from "@concordat/crdt";
import type { Schema } from "@concordat/replica";
import type { Filter, FilterOperand } from "./filter.js";

/** An indexed attribute value that every entry matching a filter must have. */
export interface IndexedValue {
  readonly attribute: string;
  readonly value: Value;
}

/** Returns the first required `eq` comparison on an indexed attribute. Without one, all entries have to be scanned. */
export const indexedValueOf = (filter: Filter, schema: Schema): IndexedValue | undefined => {
  if (filter.kind === "and") return filter.filters.flatMap((part) => indexedValueOf(part, schema) ?? [])[0];
  if (filter.kind !== "compare" || filter.operator !== "eq") return undefined;
  const { path, operand } = filter;
  return isIndexed(schema, path) && isStorable(operand) ? { attribute: path, value: operand } : undefined;
};

/** Returns whether an index covers the path. A name with dots could be a path into a map, which no index covers. */
const isIndexed = (schema: Schema, path: string): boolean => {
  if (path.includes(".") || !Object.hasOwn(schema, path)) return false;
  const { index, ordered, reference } = schema[path] ?? {};
  return index === true || ordered === true || reference === true;
};

/** Returns the attributes that a filter may read, or `undefined` if it searches all of them. */
export const attributesOfFilter = (filter: Filter): readonly string[] | undefined => {
  if (filter.kind === "search") return undefined;
  if (filter.kind === "not") return attributesOfFilter(filter.filter);
  // Each dot of a path is either part of the attribute's name or leads into its value.
  if ("path" in filter) return filter.path.split(".").map((_, at, parts) => parts.slice(0, at + 1).join("."));
  const parts = filter.filters.map(attributesOfFilter);
  return parts.includes(undefined) ? undefined : (parts.flat() as string[]);
};

/** Returns whether an attribute could hold the operand. Null means a missing value, so it cannot be stored. */
export const isStorable = (operand: FilterOperand): operand is Exclude<FilterOperand, null> => {
  if (typeof operand === "string") return !HALF_OF_A_PAIR.test(operand);
  if (typeof operand === "bigint")
    return BigInt.asIntN(64, operand) === operand || BigInt.asUintN(64, operand) === operand;
  return operand !== null;
};

const HALF_OF_A_PAIR = /\p{Surrogate}/u;

/** Returns the Unicode normalisation forms of a string. They look the same, but an index stores them separately. */
export const spellingsOf = (text: string): readonly string[] => [
  ...new Set([text, text.normalize("NFC"), text.normalize("NFD")]),
];
