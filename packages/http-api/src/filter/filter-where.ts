import type { Schema, ValueComparison } from "@concordat/replica";
import type { Comparison, Filter } from "./filter.js";
import { isStorable, spellingsOf } from "./filter-plan.js";

type Conditions = Readonly<Record<string, ValueComparison>>;

/**
 * Extracts the indexable conditions that every entry matching `filter` must meet.
 *
 * @param isOfKind whether the entries are read through a kind, which guarantees the declared types.
 */
export const filterWhere = (filter: Filter, schema: Schema, isOfKind: boolean): Conditions => {
  if (filter.kind === "compare") return conditionOf(filter, schema);
  if (filter.kind !== "and") return {};
  const where = new Map<string, ValueComparison>();
  for (const part of filter.filters)
    for (const [name, condition] of Object.entries(filterWhere(part, schema, isOfKind))) {
      // Different elements of an array may satisfy two comparisons, so only a single value has to meet both.
      const { merge = "register", type } = schema[name] ?? {};
      const hasOneValue = isOfKind && merge === "register" && typeof type === "string" && type !== "json";
      if (hasOneValue || !where.has(name)) where.set(name, { ...condition, ...where.get(name) });
    }
  return Object.fromEntries(where);
};

const conditionOf = (
  { path, operator, operand }: Filter & { readonly kind: "compare" },
  schema: Schema,
): Conditions => {
  const name = COMPARISONS[operator];
  const rules = !path.includes(".") && Object.hasOwn(schema, path) ? schema[path] : undefined;
  if (name === undefined || rules === undefined || !isStorable(operand)) return {};
  const isEqual = name === "eq" && (rules.index === true || rules.reference === true);
  if (rules.ordered !== true && !isEqual && !isInCompound(path, schema)) return {};
  if (typeof operand !== "string") return { [path]: { [name]: operand } };
  if ((name === "eq" || name === "startsWith") && spellingsOf(operand).length > 1) return {};
  // From these characters upwards, code unit order differs from code point order.
  if (name !== "eq" && /[\ud800-\uffff]/.test(operand)) return {};
  const isDateBound = rules.type === "date" && name !== "eq" && name !== "startsWith";
  const condition = isDateBound ? dateBound(name, operand) : { [name]: operand };
  return condition ? { [path]: condition } : {};
};

/**
 * A filter compares a date with its operand as strings, while `where` first converts the operand to a date. Returns a
 * bound for which the two agree, if there is one.
 */
const dateBound = (name: keyof ValueComparison, operand: string): ValueComparison | undefined => {
  const date = new Date(operand);
  const stored = Number.isNaN(date.getTime()) ? undefined : date.toISOString();
  if (stored === operand) return { [name]: operand };
  // A day sorts directly before its midnight.
  if (stored === `${operand}T00:00:00.000Z`) return name === "gt" || name === "gte" ? { gte: stored } : { lt: stored };
  return undefined;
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
