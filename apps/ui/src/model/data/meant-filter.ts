import type { Filter } from "@concordat/http-api/filter";
import type { SchemaJson } from "@concordat/http-api/json";
import { declaredNameOf, rulesOf, schemaFor } from "./columns.js";
import { conditionsOf, filterText, joined } from "./conditions.js";
import { periodOf } from "./period.js";
import { readField } from "./read-field.js";
import { UUID } from "./value.js";

/** How the table displays an attribute, if that differs from the stored value. */
export type Display =
  | { readonly as: "time" | "day" }
  /** A reference, which is displayed as this attribute of its target. */
  | { readonly as: "name"; readonly attribute: string; readonly isNumber: boolean };

export type DisplayOf = (path: string) => Display | undefined;

/** Returns how the attributes of a kind are displayed, based on the schema alone. */
export const declaredDisplay =
  (schema: SchemaJson, kind: string | undefined): DisplayOf =>
  (path) => {
    const rules = rulesOf(schemaFor(schema, kind), path);
    if (rules?.type === "date") return { as: "time" };
    if (rules?.format === "day") return { as: "day" };
    const target = rules?.target === undefined ? undefined : schemaFor(schema, rules.target);
    const attribute = target && declaredNameOf(target);
    if (target === undefined || attribute === undefined) return undefined;
    return { as: "name", attribute, isNumber: ["integer", "number"].includes(rulesOf(target, attribute)?.type ?? "") };
  };

/**
 * Translates a filter on displayed values into a filter on stored values. A local date, minute or second matches that
 * whole period. A reference is compared by the name of its target.
 */
export const meantFilter = (filter: string | undefined, displayOf: DisplayOf): string | undefined => {
  const conditions = conditionsOf(filter);
  const texts = conditions.map(({ text, filter: parsed }) => {
    const meant = parsed && filterText(translated(parsed, displayOf));
    return parsed === undefined || meant === filterText(parsed) ? text : meant;
  });
  return texts.every((text, at) => text === conditions[at]?.text) ? filter : joined(...texts);
};

/** Returns a validation error if a filter compares a time or a day with a string that could be misread. */
export const findTimeProblem = (filter: string, displayOf: DisplayOf): string | undefined => {
  const listProblems = (one: Filter | undefined): readonly string[] => {
    if (one?.kind === "and" || one?.kind === "or") return one.filters.flatMap(listProblems);
    if (one?.kind === "not") return listProblems(one.filter);
    if (one?.kind !== "compare" || typeof one.operand !== "string") return [];
    const type = displayOf(one.path)?.as;
    // A year or a month is compared with the start of the stored string.
    const isPart = ["co", "sw", "ew"].includes(one.operator) || /^\d{4}(-\d\d)?$/.test(one.operand);
    if (type === undefined || type === "name" || isPart) return [];
    const reading = readField({ type, text: one.operand });
    return "problem" in reading ? [`${one.path}: ${reading.problem}`] : [];
  };
  return conditionsOf(filter).flatMap((condition) => listProblems(condition.filter))[0];
};

type Comparing = Extract<Filter, { readonly kind: "compare" }>;

const translated = (filter: Filter, displayOf: DisplayOf): Filter => {
  if (filter.kind === "and" || filter.kind === "or")
    return { ...filter, filters: filter.filters.map((one) => translated(one, displayOf)) };
  if (filter.kind === "not") return { ...filter, filter: translated(filter.filter, displayOf) };
  if (filter.kind === "meta") return filter.field === "uuid" ? filter : overPeriod(filter);
  // `displayOf` does not describe the attributes of a referenced entry, so only conditions on that entry's metadata are
  // translated.
  if (filter.kind === "reference") return { ...filter, filter: translated(filter.filter, () => undefined) };
  if (filter.kind !== "compare") return filter;
  const display = displayOf(filter.path);
  if (display?.as === "name") return byName(filter, display);
  return display?.as === "time" ? overPeriod(filter) : filter;
};

const overPeriod = (filter: Extract<Filter, { readonly kind: "compare" | "meta" }>): Filter => {
  const period = typeof filter.operand === "string" ? periodOf(filter.operand) : undefined;
  if (period === undefined) return filter;
  const from = (operand: string): Filter => ({ ...filter, operator: "ge", operand });
  const before = (operand: string): Filter => ({ ...filter, operator: "lt", operand });
  const during: Filter = { kind: "and", filters: [from(period.start), before(period.end)] };
  const meanings: Partial<Record<Comparing["operator"], Filter>> = {
    eq: during,
    ne: { kind: "not", filter: during },
    ge: from(period.start),
    gt: from(period.end),
    le: before(period.end),
    lt: before(period.start),
  };
  return meanings[filter.operator] ?? filter;
};

const byName = (filter: Comparing, { attribute, isNumber }: Extract<Display, { readonly as: "name" }>): Filter => {
  const { path, operator, operand } = filter;
  if (operand === null || (typeof operand === "string" && UUID.test(operand))) return filter;
  // Negate the equality test, so that a condition such as "is not Ann" also matches entries without a reference.
  if (operator === "ne")
    return { kind: "not", filter: byName({ ...filter, operator: "eq" }, { as: "name", attribute, isNumber }) };
  const isDigits = isNumber && typeof operand === "string" && /^-?\d{1,15}$/.test(operand);
  // Substring operators do not apply to numbers, so "contains" becomes an equality test.
  const ofNumber =
    isDigits &&
    ({ operand: Number(operand), operator: ["co", "sw", "ew"].includes(operator) ? "eq" : operator } as const);
  return { kind: "reference", path, filter: { ...filter, path: attribute, ...ofNumber } };
};
