import { isDate, isDateText, storedDateText } from "../api/date-value.js";
import { type EntryKind, type EntryKinds, kindNamed } from "../api/entry-kinds.js";
import { isRecord } from "../api/is-record.js";
import type { Mistakes } from "../api/mistakes.js";
import type { Where } from "../api/query.js";
import type { Schema } from "../api/schema.js";
import { rollsOver, type WrittenAttribute } from "../api/value-mistakes.js";

/** The schema against which a condition is judged. */
interface JudgedSchema {
  readonly declared: EntryKinds;
  readonly querySchema: Schema;
}

/**
 * Reports the parts of a condition that do not mean what they seem to. The condition must have been validated.
 *
 * @throws ReplicaError `invalid_argument` under `strict`.
 */
export const judgeWhere = (mistakes: Mistakes, where: Where, of: EntryKind | undefined, all: JudgedSchema): void => {
  const schema = of ? of.schema : all.querySchema;
  if (Object.getPrototypeOf(where) !== Object.prototype || Object.getOwnPropertySymbols(where).length > 0)
    judgeKeys(mistakes, where, schema, of?.name);
  for (const attribute of Object.keys(where)) {
    const condition = where[attribute];
    const rules = schema[attribute];
    if (rules?.type === "date") judgeDates(mistakes, condition, { kind: of?.name, attribute });
    else if (typeof condition !== "object") continue;
    else if (attribute === "or" && !rules && Array.isArray(condition))
      for (const branch of condition) judgeWhere(mistakes, branch, of, all);
    else if (attribute === "$meta" && !rules && isRecord(condition))
      for (const [field, one] of Object.entries(condition)) {
        if (field !== "uuid") judgeDates(mistakes, one, { kind: of?.name, attribute: field });
      }
    else if (rules?.reference && isRecord(condition) && "where" in condition && isRecord(condition.where))
      judgeWhere(mistakes, condition.where as Where, of && kindNamed(all.declared, of.targets.get(attribute)), all);
  }
};

const judgeKeys = (mistakes: Mistakes, where: object, schema: Schema, kind: string | undefined): void => {
  const isEmpty = Object.keys(where).length === 0;
  const symbols = Object.getOwnPropertySymbols({ ...where }).filter((symbol) => symbol !== Symbol.toStringTag);
  // The class of a condition may have getters that are not meant as conditions.
  const inherited = inheritedKeys(where).filter((key) => isEmpty || Object.hasOwn(schema, key));
  const [key] = [...symbols, ...inherited.filter((one) => !Object.hasOwn(where, one))];
  if (key === undefined) return;
  const message = `A condition ignores inherited keys and symbols, such as ${String(key)}, and so matches more entries. Pass a plain object.`;
  mistakes.report({ name: "ignored_condition", kind, message });
};

/** Returns the names of the values and getters that an object inherits. */
const inheritedKeys = (object: object): string[] => {
  const prototype: object | null = Object.getPrototypeOf(object);
  if (prototype === null) return [];
  const members = Object.entries(Object.getOwnPropertyDescriptors(prototype));
  const own = members.filter(([key, { value }]) => key !== "__proto__" && typeof value !== "function");
  return [...own.map(([key]) => key), ...inheritedKeys(prototype)];
};

const judgeDates = (mistakes: Mistakes, condition: unknown, compared: WrittenAttribute): void => {
  for (const [operator, operands] of Object.entries(isRecord(condition) ? condition : { eq: condition }))
    for (const operand of [operands].flat()) judgeDateOperand(mistakes, compared, operator, operand);
};

/**
 * Reports an operand that is compared with dates, but is not a date.
 *
 * @throws ReplicaError `invalid_argument` under `strict`.
 */
export const judgeDateOperand = (
  mistakes: Mistakes,
  compared: WrittenAttribute,
  operator: string,
  operand: unknown,
): void => {
  const isBound = /^[gl]te?$/.test(operator);
  const isValid =
    typeof operand === "string"
      ? !rollsOver(operand) && (!isBound || isDateBound(operator, operand))
      : !isBound || isDate(operand);
  if (isValid) return;
  mistakes.report({
    name: "invalid_date_bound",
    ...compared,
    message: `The condition on ${JSON.stringify(compared.attribute)} compares dates with "${String(operand).slice(0, 60)}", which is not a date. Use a Date, or a string such as "2026-01-31" or "2026-01-31T09:00:00Z".`,
  });
};

/** A year or a month sorts before all of its dates, so it is correct where its start is meant. */
const isDateBound = (operator: string, text: string): boolean =>
  isDateText(storedDateText(text)) ||
  ((operator === "gte" || operator === "lt") && /^\d{4}(-0[1-9]|-1[0-2])?$/.test(text));

/**
 * Reports an `async` filter at once, and returns a filter that also reports any other function that returns a promise.
 *
 * @throws ReplicaError `invalid_argument` under `strict`. The returned function throws the same error.
 */
export const judgeFilter = <E>(
  mistakes: Mistakes,
  filter: (entry: E) => boolean,
  kind: string | undefined,
): ((entry: E) => boolean) => {
  if (typeof filter !== "function") return filter;
  const report = (): void =>
    mistakes.report({
      name: "async_filter",
      kind,
      message:
        "A filter that returns a promise accepts every entry. Load the data before the query, and return true or false.",
    });
  if (Object(filter)[Symbol.toStringTag] === "AsyncFunction") report();
  return (entry) => {
    const verdict: unknown = filter(entry);
    if (typeof verdict === "object" && typeof Object(verdict).then === "function") report();
    return verdict as boolean;
  };
};
