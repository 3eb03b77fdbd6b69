import type { Value } from "@concordat/crdt";
import { valueToJson } from "@concordat/json";
import { type Attributes, searchTest } from "@concordat/replica";
import type { Comparison, Filter, FilterOperand } from "./filter.js";

/**
 * Compiles a filter to a predicate on attributes.
 *
 * An array matches if any element matches. A value of a different type than the operand does not match. `ne` negates
 * `eq`, so it does match such a value, and also a missing one. Like `unique`, the operators `eq`, `ne`, `co`, `sw` and
 * `ew` ignore differences in Unicode normalisation. The other operators compare strings by UTF-16 code units.
 */
export const filterPredicate = (filter: Filter): ((attributes: Attributes) => boolean) => {
  switch (filter.kind) {
    case "and": {
      const parts = filter.filters.map(filterPredicate);
      return (attributes) => parts.every((part) => part(attributes));
    }
    case "or": {
      const parts = filter.filters.map(filterPredicate);
      return (attributes) => parts.some((part) => part(attributes));
    }
    case "not": {
      const part = filterPredicate(filter.filter);
      return (attributes) => !part(attributes);
    }
    case "present":
      return isPresent(filter.path);
    case "search":
      return searchTest(filter.words);
    case "compare":
      return comparison(filter.path, filter.operator, filter.operand);
  }
};

type Predicate = (attributes: Attributes) => boolean;

const isPresent =
  (path: string): Predicate =>
  (attributes) =>
    someValue(attributes, path, isNotEmpty);

/** The `pr` operator requires a non-empty value (RFC 7644). */
const isNotEmpty = (value: Value | null): boolean => {
  if (value === null) return false;
  if (typeof value === "string" || value instanceof Uint8Array) return value.length > 0;
  return typeof value !== "object" || Object.keys(value).length > 0;
};

const comparison = (path: string, operator: Comparison, operand: FilterOperand): Predicate => {
  if (operator === "ne") {
    const equal = comparison(path, "eq", operand);
    return (attributes) => !equal(attributes);
  }
  if (operand === null) {
    const present = isPresent(path);
    return (attributes) => !present(attributes);
  }
  const matches = typeof operand === "string" ? stringTest(operator, operand) : orderTest(operator, operand);
  return (attributes) => someValue(attributes, path, matches);
};

const stringTest = (operator: Comparison, operand: string): ((value: Value) => boolean) => {
  const wanted = operand.normalize();
  const text = (test: (found: string) => boolean) => (value: Value) =>
    typeof value === "string" && test(value.normalize());
  switch (operator) {
    case "eq":
      return text((found) => found === wanted);
    case "co":
      return text((found) => found.includes(wanted));
    case "sw":
      return text((found) => found.startsWith(wanted));
    case "ew":
      return text((found) => found.endsWith(wanted));
    default:
      return orderTest(operator, operand);
  }
};

type Scalar = string | number | bigint | boolean;

const orderTest = (operator: Comparison, operand: Scalar): ((value: Value) => boolean) => {
  const holds = ORDERS[operator];
  const comparable = isNumeric(operand)
    ? isNumeric
    : (value: Value): value is Scalar => typeof value === typeof operand;
  return (value) => comparable(value) && holds?.(value, operand) === true;
};

/** The comparison functions. They avoid `===` so that numbers and bigints compare by value. */
const ORDERS: Partial<Record<Comparison, (left: Scalar, right: Scalar) => boolean>> = {
  eq: (left, right) => !(left < right) && !(left > right),
  gt: (left, right) => left > right,
  ge: (left, right) => left >= right,
  lt: (left, right) => left < right,
  le: (left, right) => left <= right,
};

const isNumeric = (value: Value): value is number | bigint => typeof value === "number" || typeof value === "bigint";

/**
 * Returns whether any value at `path` passes the test, checking arrays element by element. An attribute whose name
 * contains dots takes precedence over a path into a map.
 */
const someValue = (container: Attributes, path: string, test: (value: Value) => boolean): boolean => {
  if (Object.hasOwn(container, path)) return someElement(container[path] as Value, test);
  for (let dot = path.indexOf("."); dot >= 0; dot = path.indexOf(".", dot + 1)) {
    const name = path.slice(0, dot);
    if (!Object.hasOwn(container, name)) continue;
    const rest = path.slice(dot + 1);
    if (someElement(container[name] as Value, (value) => isMap(value) && someValue(value, rest, test))) return true;
  }
  return false;
};

const someElement = (value: Value, test: (value: Value) => boolean): boolean =>
  Array.isArray(value) ? (value as readonly Value[]).some((one) => test(plain(one))) : test(plain(value));

/** Converts a date to a string. A typed schema returns `Date` objects, but clients see and compare strings. */
const plain = (value: Value): Value => ((value as unknown) instanceof Date ? (valueToJson(value) as string) : value);

const isMap = (value: Value | null): value is Attributes =>
  typeof value === "object" && value !== null && !Array.isArray(value) && !(value instanceof Uint8Array);
