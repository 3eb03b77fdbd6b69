import type { Json, JsonObject } from "@concordat/json";
import { jsonIn, readCell } from "../cell/cell.js";
import type { DecimalSign } from "../cell/local-number.js";
import { memberOf, valueAt } from "./cells.js";
import type { ColumnReference, UnmatchedKey } from "./import-request.js";
import { isDnName, normalizeDn } from "./normalize-dn.js";
import { looseText, textOf } from "./print.js";

/** A foreign key, with the values that it may stand for. */
export interface ForeignKey {
  /** The key as it is written in the file. */
  readonly text: string;
  /** The values to look for, in groups. A group is used only if no entry has a value from an earlier group. */
  readonly readings: readonly (readonly Json[])[];
  /** Whether the key is a number such as 1.000, in a file whose decimal separator is unknown. */
  readonly needsDecimal: boolean;
}

export interface KeyedRow {
  readonly attributes: JsonObject;
  readonly isPart?: boolean | undefined;
}

/** Returns the foreign keys in a row's cell. An array has one key for each element. */
export const foreignKeysIn = (
  { attributes, isPart }: KeyedRow,
  { column, attribute }: ColumnReference,
  decimal: DecimalSign | undefined,
): ForeignKey[] =>
  [memberOf(attributes, column) ?? null].flat().flatMap((json: Json) => {
    if (json === null) return [];
    const text = keyText(json);
    // Only a CSV cell has to be parsed, because the values of the other formats have types.
    const parsed = isPart && typeof json === "string" ? parseKeyCell(text, decimal) : [];
    // Tools such as pandas write 7 as 7.0 if the column has empty cells.
    const plain = text.replace(/^(-?\d+)\.0+$/, "$1");
    const isOtherNumber = parsed.some((value) => typeof value === "number" && String(value) !== plain);
    const readings = [[comparableKey(attribute, json)], parsed, isOtherNumber ? [] : valuesSpelled(plain)];
    return { text, readings, needsDecimal: parsed.length > 1 };
  });

/** Returns the numbers or the boolean that a cell would be stored as, with each possible decimal separator. */
const parseKeyCell = (cell: string, known: DecimalSign | undefined): Json[] => {
  const signs: readonly DecimalSign[] = known ? [known] : ["comma", "point"];
  const values = signs
    .map((decimal) => readCell(cell, { isText: false, decimal, hasTruths: false }))
    .flatMap(({ type, json }) => (type === "number" || type === "boolean" ? [json] : []));
  return distinctValues(values);
};

/** Returns a string, and the number or boolean that has exactly the same spelling. */
const valuesSpelled = (text: string): Json[] => {
  const value = /^(?:-?\d[\d.]*(?:e[+-]\d+)?|true|false)$/.test(text) ? jsonIn(text) : undefined;
  return value !== undefined && keyText(value) === text ? [text, value] : [text];
};

export const distinctValues = (values: readonly Json[]): Json[] => [
  ...new Map(values.map((json) => [textOf(json), json])).values(),
];

/** Formats a key without regard to its type. A 64-bit integer becomes its digits. */
export const keyText = (json: Json): string => looseText(memberOf(json, "$integer") ?? json) ?? "";

/** Returns the key by which a reference can name this row or entry, if there is one. */
export const targetKeyIn = (attributes: JsonObject, { kind, attribute }: ColumnReference): Json | undefined => {
  const key = attributes.kind === kind ? valueAt(attributes, attribute) : undefined;
  return key === undefined ? undefined : comparableKey(attribute, key);
};

const comparableKey = (attribute: string, json: Json): Json => (isDnName(attribute) ? normalizeDn(json) : json);

export const unmatchedWords = ({ reference, key, isAmbiguous, cause, duplicates }: UnmatchedKey): string => {
  const { column, kind, attribute } = reference;
  const subject = `${column} is ${JSON.stringify(key.slice(0, 60))}`;
  if (cause === "decimal") return `${subject}, whose value depends on the decimal separator.`;
  const entries = duplicates ? `: ${duplicates.join(", ")}` : "";
  return `${subject}, but ${isAmbiguous ? "more than one" : "no"} ${kind} has that ${attribute}${entries}.`;
};
