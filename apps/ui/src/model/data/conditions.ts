import { type Filter, FilterError, parseFilter } from "@concordat/http-api/filter";
import type { Json } from "@concordat/http-api/json";
import { operatorWords } from "./column-filter.js";
import { OPERATORS, pathText } from "./filter-completion.js";
import { hasDecimalComma } from "./number-text.js";
import { periodOf } from "./period.js";
import { isObject, shownValue } from "./value.js";

/** One of the conditions that the listed entries must match. */
export interface Condition {
  /** The condition in filter syntax. */
  readonly text: string;
  /** The parsed condition, or `undefined` if it has a syntax error. */
  readonly filter: Filter | undefined;
}

/** Splits a filter into the conditions that are joined by a top-level `and`. */
export const conditionsOf = (filter: string | undefined): readonly Condition[] => {
  if (filter === undefined) return [];
  const parsed = parsedFilter(filter);
  if (parsed?.kind !== "and") return [{ text: filter, filter: parsed }];
  return parsed.filters.flatMap((one) => conditionsOf(filterText(one)));
};

/** Combines filters with `and`. */
export const joined = (...filters: readonly (string | undefined)[]): string | undefined => {
  const all = filters.flatMap(conditionsOf);
  if (all.length < 2) return all[0]?.text;
  return all.map(({ text, filter }) => (filter?.kind === "or" ? filterText(filter) : text)).join(" and ");
};

/** Returns whether the input is a filter rather than search text. A filter must parse and use only known attributes. */
export const isFilter = (typed: string, attributes: readonly string[]): boolean => {
  const parsed = parsedFilter(typed);
  return parsed !== undefined && pathsIn(parsed).every((path) => attributes.some((name) => isIn(path, name)));
};

const SYMBOLS: Readonly<Record<string, string>> = {
  ">": "gt",
  ">=": "ge",
  "<": "lt",
  "<=": "le",
  "=": "eq",
  "==": "eq",
  "!=": "ne",
  "<>": "ne",
};

const COMPARISON = /^(.+?)(?: *([<>=!]=|<>|[<>=]) *| +(eq|ne|gt|ge|lt|le) +)(.+)$/i;

/** Rewrites a number with a comma. Before three digits, the browser's locale decides what the comma means. */
const withDecimalPoint = (operand: string): string => {
  if (!hasDecimalComma() && /^-?[1-9]\d{0,2}(,\d{3})+(\.\d+)?$/.test(operand)) return operand.replaceAll(",", "");
  return operand.replace(/^(-?\d+),(\d+)$/, "$1.$2");
};

/**
 * Returns the filter that a search such as `price > 4` or `price gt 4,9` probably means, or `undefined` if the search
 * is no comparison.
 */
export const suggestFilter = (typed: string, attributes: readonly string[]): string | undefined => {
  const [, name = "", symbol = "", word = "", typedOperand = ""] = COMPARISON.exec(typed) ?? [];
  const attribute = attributes.find((one) => one.toLowerCase() === name.toLowerCase());
  if (attribute === undefined) return undefined;
  const start = `${pathText(attribute)} ${SYMBOLS[symbol] ?? word.toLowerCase()}`;
  const operand = withDecimalPoint(typedOperand);
  return isFilter(`${start} ${operand}`, attributes) ? `${start} ${operand}` : `${start} ${JSON.stringify(operand)}`;
};

/**
 * Returns the attributes that a filter reads. A dotted path is either the name of an attribute or the path of a value
 * nested inside an attribute.
 */
export const filteredAttributes = (filter: string | undefined): readonly string[] =>
  conditionsOf(filter)
    .flatMap((condition) => (condition.filter ? pathsIn(condition.filter) : []))
    .flatMap((path) => path.split(".").map((_, at, parts) => parts.slice(0, at + 1).join(".")));

/**
 * Returns whether a filter has a condition on referenced entries. With such a filter, a change to a referenced entry
 * can remove the referring entry from the results.
 */
export const followsReferences = (filter: string | undefined): boolean => {
  const follows = (one: Filter): boolean =>
    "filters" in one ? one.filters.some(follows) : one.kind === "not" ? follows(one.filter) : one.kind === "reference";
  return conditionsOf(filter).some((condition) => condition.filter && follows(condition.filter));
};

const isIn = (path: string, name: string): boolean => path === name || path.startsWith(`${name}.`);

const pathsIn = (filter: Filter): readonly string[] => {
  if (filter.kind === "and" || filter.kind === "or") return filter.filters.flatMap(pathsIn);
  if (filter.kind === "not") return pathsIn(filter.filter);
  return "path" in filter ? [filter.path] : [];
};

/** Returns the syntax error in a filter, or `undefined` if the filter is valid. */
export const mistakeIn = (filter: string): string | undefined => {
  try {
    parseFilter(filter);
    return undefined;
  } catch (error) {
    if (error instanceof FilterError) return error.message;
    throw error;
  }
};

const parsedFilter = (text: string): Filter | undefined =>
  mistakeIn(text) === undefined ? parseFilter(text) : undefined;

/** Formats a parsed filter in filter syntax. */
export const filterText = (filter: Filter): string => {
  switch (filter.kind) {
    case "and":
    case "or":
      return `(${filter.filters.map(filterText).join(` ${filter.kind} `)})`;
    case "not":
      return `not ${filterText(filter.filter).replace(/^(?!\()(.*)$/s, "($1)")}`;
    case "present":
      return `${pathText(filter.path)} pr`;
    case "compare":
      return `${pathText(filter.path)} ${filter.operator} ${operandText(filter.operand)}`;
    case "reference":
      return `${pathText(filter.path)}[${filterText(filter.filter)}]`;
    case "meta":
      return `@${filter.field} ${filter.operator} ${operandText(filter.operand)}`;
    case "search":
      return filter.words;
  }
};

const operandText = (operand: unknown): string =>
  typeof operand === "bigint" ? String(operand) : JSON.stringify(operand);

/** Describes a condition in plain words. `nameOf` returns the display name for a UUID in the condition. */
export const conditionWords = ({ text, filter }: Condition, nameOf: (value: string) => string | undefined): string => {
  if (filter?.kind === "present") return `${filter.path} ${OPERATORS.pr}`;
  if (filter?.kind === "reference" && ["compare", "present"].includes(filter.filter.kind))
    return `${filter.path} → ${conditionWords({ text, filter: filter.filter }, nameOf)}`;
  if (filter?.kind === "meta" && filter.field !== "uuid")
    return conditionWords({ text, filter: { ...filter, kind: "compare", path: `@${filter.field}` } }, nameOf);
  if (filter?.kind !== "compare") return text;
  const { path, operator, operand } = filter;
  if (operand === null) return `${path} ${operator === "eq" ? "has no value" : OPERATORS.pr}`;
  if (typeof operand !== "string") return `${path} ${OPERATORS[operator]} ${operand}`;
  const shown = shownValue(operand);
  return `${path} ${operatorWords(operator, shown.type === "time" || periodOf(operand) !== undefined)} ${nameOf(operand) ?? shown.text}`;
};

/**
 * Builds a condition that tests whether an attribute equals or contains `value`. Returns `undefined` if the filter
 * syntax cannot express this test.
 */
export const conditionFor = (name: string, value: Json): string | undefined => {
  if (isObject(value)) return typeof value.$integer === "string" ? `${pathText(name)} eq ${value.$integer}` : undefined;
  if (Array.isArray(value)) return value.length === 1 ? conditionFor(name, value[0] as Json) : undefined;
  return `${pathText(name)} eq ${JSON.stringify(value)}`;
};

/**
 * Adds a condition on the kind. The condition goes last, because the node uses the first indexed condition, and the
 * kind is the least selective.
 */
export const ofKind = (kind: string | undefined, filter: string | undefined): string | undefined =>
  joined(filter, kind === undefined ? undefined : conditionFor("kind", kind));
