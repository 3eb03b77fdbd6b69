// The JSON forms of values and conditions, from docs/reference/http-api.md and docs/reference/queries.md.
import type { Condition, Where } from "../model/calls.js";
import { isPlainObject, isSame, leavesOf, mapValues, memberOf, type Values } from "../model/values.js";

/** JSON has neither NaN nor infinity. */
export const hasJsonForm = (value: unknown): boolean =>
  leavesOf(value).every((leaf) => typeof leaf !== "number" || Number.isFinite(leaf));

export const toJson = (value: unknown): unknown => {
  if (value === null) return { $object: null };
  if (value instanceof Date) return value.toISOString();
  if (value instanceof Uint8Array) return { $bytes: Buffer.from(value).toString("base64") };
  if (Number.isInteger(value) && !Number.isSafeInteger(value)) return { $double: String(value) };
  if (Array.isArray(value)) return value.map(toJson);
  if (!isPlainObject(value)) return value;
  return looksLikeWrapper(value) ? { $object: mapValues(value, toJson) } : mapValues(value, toJson);
};

const looksLikeWrapper = (value: Values): boolean => Object.keys(value).some((key) => key.startsWith("$"));

/** Returns whether a value has an object that JSON must wrap. A merge patch cannot address that object's members. */
export const needsWrapper = (value: unknown): boolean =>
  isPlainObject(value) && (looksLikeWrapper(value) || Object.values(value).some(needsWrapper));

/** Returns the smallest JSON Merge Patch that turns `current` into `wanted`. */
export const toMergePatch = (current: unknown, wanted: unknown): unknown => {
  if (wanted === undefined) return null;
  if (!isPlainObject(current) || !isPlainObject(wanted)) return toJson(wanted);
  return Object.fromEntries(
    Object.keys({ ...current, ...wanted })
      .filter((key) => !isSame(memberOf(current, key), memberOf(wanted, key)))
      .map((key) => [key, toMergePatch(memberOf(current, key), memberOf(wanted, key))]),
  );
};

/** Filters have no operand for bytes. */
export const hasFilterForm = (where: Where): boolean => leavesOf(where).every((leaf) => !(leaf instanceof Uint8Array));

const OPERATORS: Readonly<Record<string, string>> = { gte: "ge", lte: "le", startsWith: "sw", contains: "co" };

/** @param operandOf converts an operand of the named attribute. */
export const toFilter = (where: Where, operandOf: (name: string, operand: unknown) => unknown): string => {
  const termOf = (name: string, operator: string, operand: unknown): string => {
    if (operator === "present") return operand ? `${name} pr` : `not (${name} pr)`;
    if (operator === "where") return `${name}[${toFilter(operand as Where, (_, inner) => inner)}]`;
    if (operator === "in") return (operand as unknown[]).map((one) => termOf(name, "eq", one)).join(" or ");
    return `${name} ${OPERATORS[operator] ?? operator} ${JSON.stringify(operandOf(name, operand))}`;
  };
  return Object.entries(where)
    .flatMap(([name, condition]) =>
      Array.isArray(condition)
        ? condition.map((alternative) => toFilter(alternative, operandOf)).join(" or ")
        : Object.entries(condition as Condition).map(([operator, operand]) => termOf(name, operator, operand)),
    )
    .map((term) => `(${term})`)
    .join(" and ");
};
