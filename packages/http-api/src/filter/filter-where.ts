import type { Schema, ValueComparison } from "@concordat/replica";
import type { Comparison, Filter } from "./filter.js";
import { isStorable, spellingsOf } from "./filter-plan.js";

/**
 * Extracts the indexable conditions that every entry matching `filter` must meet. Only the first comparison on each
 * attribute is used, because different array elements may satisfy the others.
 */
export const filterWhere = (filter: Filter, schema: Schema): Readonly<Record<string, ValueComparison>> => {
  if (filter.kind === "and")
    return Object.assign({}, ...filter.filters.map((part) => filterWhere(part, schema)).reverse());
  if (filter.kind !== "compare") return {};
  const { path, operator, operand } = filter;
  const name = COMPARISONS[operator];
  const rules = !path.includes(".") && Object.hasOwn(schema, path) ? schema[path] : undefined;
  const isEqual = name === "eq" && (rules?.index === true || rules?.reference === true);
  const isIndexed =
    rules !== undefined && (rules.ordered === true || isEqual || (name === "eq" && isInCompound(path, schema)));
  if (name === undefined || !isIndexed || !isStorable(operand)) return {};
  if (typeof operand === "string" && (name === "eq" || name === "startsWith") && spellingsOf(operand).length > 1)
    return {};
  // From these characters upwards, code unit order differs from code point order.
  if (typeof operand === "string" && name !== "eq" && /[\ud800-\uffff]/.test(operand)) return {};
  return { [path]: { [name]: operand } };
};

const isInCompound = (attribute: string, schema: Schema): boolean =>
  Object.entries(schema).some(([name, { indexWith }]) => indexWith && [name, ...indexWith].includes(attribute));

const COMPARISONS: Readonly<Partial<Record<Comparison, keyof ValueComparison>>> = {
  eq: "eq",
  gt: "gt",
  ge: "gte",
  lt: "lt",
  le: "lte",
  sw: "startsWith",
};
