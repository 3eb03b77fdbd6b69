import type { AttributeRulesJson, Json, JsonObject } from "@concordat/http-api/json";
import { formatTime } from "../quantity.js";
import { isDay } from "./period.js";
import { changedKeys, isEqual, isObject, isTagged, ownValue, shownValue, UUID } from "./value.js";

export type FieldType = "text" | "number" | "boolean" | "time" | "day" | "reference" | "set" | "map" | "json";

export const FIELD_TYPES: Readonly<Record<FieldType, string>> = {
  text: "text",
  number: "number",
  boolean: "yes or no",
  time: "time",
  day: "day",
  reference: "entry",
  set: "set",
  map: "map",
  json: "JSON",
};

/** The form field for one attribute. */
export interface Field {
  readonly name: string;
  readonly type: FieldType;
  readonly text: string;
  /**
   * The types that the user can choose from. If the schema fixes the type, only that type is offered, plus JSON for a
   * set.
   */
  readonly types: readonly FieldType[];
  /** Whether the attribute has no value. An empty field is then omitted instead of being written as an empty string. */
  readonly isUnset?: boolean;
}

/**
 * Creates the form field for an attribute. If there is neither a value nor a declared type, the type is inferred from
 * `example`, a value from another entry.
 */
export const fieldOf = (
  name: string,
  value: Json | undefined,
  rules: AttributeRulesJson | undefined,
  example?: Json,
): Field => {
  const declared = typeOf(value ?? example, rules);
  // A value that was written before the attribute became a map may have any shape.
  const type = declared === "map" && value !== undefined && (!isObject(value) || isTagged(value)) ? "json" : declared;
  const isFixed = rules !== undefined && (rules.type !== undefined || rules.merge !== "register" || !!rules.reference);
  const types = isFixed ? [type, ...(type === "set" ? (["json"] as const) : [])] : FREE_TYPES;
  return { name, type, types, ...(value === undefined ? { text: "", isUnset: true } : { text: textOf(value, type) }) };
};

const FREE_TYPES: readonly FieldType[] = ["text", "number", "boolean", "time", "json"];

const typeOf = (
  value: Json | undefined,
  { merge, type, format, reference }: Partial<AttributeRulesJson> = {},
): FieldType => {
  if (merge === "counter") return "number";
  if (merge === "set" || merge === "map") return merge;
  if (merge !== undefined && merge !== "register") return "json";
  if (type === "date") return "time";
  if (format === "day") return "day";
  if (type === "integer" || type === "number" || type === "boolean") return type === "boolean" ? type : "number";
  if (reference) return "reference";
  if (type === "string" || type === "uuid") return "text";
  if (type !== undefined || value === undefined) return type === undefined ? "text" : "json";
  if (typeof value === "string") return shownValue(value).type === "time" ? "time" : "text";
  if (typeof value === "boolean") return "boolean";
  return shownValue(value).type === "number" ? "number" : "json";
};

/** Formats a value for an input field. Times have the same format as elsewhere in the web UI. */
export const textOf = (value: Json, type: FieldType): string => {
  if (type === "map") return JSON.stringify(Object.entries(value ?? {}).map(([key, one]) => mapRowOf(key, one)));
  if (type === "json" || type === "set") return JSON.stringify(value, undefined, 2);
  if (type === "time" && typeof value === "string" && !Number.isNaN(Date.parse(value))) return formatTime(value);
  return typeof value === "object" ? shownValue(value).text : String(value);
};

/** The result of parsing a field: its JSON value, or a validation error. */
export type Reading = { readonly value: Json } | { readonly problem: string };

export const readField = ({ type, text }: Pick<Field, "type" | "text">): Reading => {
  switch (type) {
    case "text":
      return { value: text };
    case "boolean":
      return text === "true" || text === "false" ? { value: text === "true" } : { problem: "Choose yes or no." };
    case "number":
      return readNumber(plainNumber(text.trim()));
    case "reference":
      return UUID.test(text) ? { value: text } : { problem: "Choose an entry from the search results." };
    case "time": {
      const time = timeOf(text.trim());
      const isTime = !Number.isNaN(time.getTime());
      return isTime ? { value: time.toISOString() } : { problem: "Enter a time such as 2026-12-24 18:00." };
    }
    case "day":
      return isDay(text.trim()) ? { value: text.trim() } : { problem: "Enter a day such as 2026-12-24." };
    case "map":
      return readMap(mapRowsIn(text));
    case "set":
    case "json":
      try {
        const value = JSON.parse(text) as Json;
        return hasNull(value) ? { problem: NO_NULL } : { value };
      } catch (error) {
        return { problem: `Invalid JSON: ${error instanceof Error ? error.message : error}` };
      }
  }
};

/** One key-value pair of a map, as edited in the form. A map field stores its rows as JSON in its `text`. */
export interface MapRow extends Pick<Field, "type" | "text"> {
  readonly key: string;
}

export const MAP_ROW_TYPES: readonly FieldType[] = ["text", "number", "boolean", "json"];

export const mapRowsIn = (text: string): readonly MapRow[] => JSON.parse(text || "[]");

/** Creates a row with the simplest field type that preserves the value exactly. */
const mapRowOf = (key: string, value: Json): MapRow => {
  const type = MAP_ROW_TYPES.find((one) => canBe(value, one)) ?? "json";
  return { key, type, text: textOf(value, type) };
};

const readMap = (rows: readonly MapRow[]): Reading => {
  const values = new Map<string, Json>();
  for (const { key, ...row } of rows.filter(({ key, text }) => key !== "" || text !== "")) {
    if (key === "") return { problem: "Enter a key for every value." };
    if (values.has(key)) return { problem: `The key “${key}” occurs twice.` };
    const reading = readField(row);
    if ("problem" in reading) return { problem: `${key}: ${reading.problem}` };
    values.set(key, reading.value);
  }
  return { value: Object.fromEntries(values) };
};

/**
 * Rebases a field that the user has edited, after someone else has changed the stored value from `before` to `now`. For
 * a map, the other person's changes are applied to every key that the user has not edited.
 */
export const rebasedField = (field: Field, before: Json | undefined, now: Json | undefined): Field => {
  const reading = readField(field);
  if (field.type !== "map" || !("value" in reading) || !isObject(reading.value)) return field;
  const values = new Map(Object.entries(isObject(now) ? now : {}));
  for (const key of changedKeys(before, reading.value)) {
    const typed = ownValue(reading.value, key);
    if (typed === undefined) values.delete(key);
    else values.set(key, typed);
  }
  return { ...field, text: textOf(Object.fromEntries(values), "map") };
};

/**
 * Parses a time in the browser's time zone, unless the input specifies a zone. A date without a time means local
 * midnight.
 */
const timeOf = (text: string): Date => new Date(/^\d{4}-\d\d-\d\d$/.test(text) ? `${text}T00:00` : text);

const NO_NULL = 'null is not a value. Omit it, or write {"$object": null} to store a null inside a JSON document.';

/** Returns whether the value contains a null, which a merge patch would treat as a removal. */
const hasNull = (json: Json): boolean =>
  json === null || (typeof json === "object" && !isNullOfDocument(json) && Object.values(json).some(hasNull));

const isNullOfDocument = (json: Json): boolean => isObject(json) && isTagged(json) && json.$object === null;

/**
 * The decimal separator of the user's locale. It determines whether input such as 1,234 or 1.234 is read as a decimal
 * or as a number with a thousands separator.
 */
const DECIMAL_SIGN = (1.5).toLocaleString().includes(",") ? "," : ".";

/** Converts a number that may have thousands separators or a decimal comma to JSON syntax. */
export const plainNumber = (text: string, decimalSign = DECIMAL_SIGN): string => {
  const compact = text.replace(/(?<=\d)[\s'’](?=\d{3}(?!\d))/g, "");
  const signs = compact.match(/[.,]/g) ?? [];
  const last = signs.at(-1);
  if (last === undefined) return compact;
  const isGrouped = /^-?\d{1,3}(?:[.,]\d{3})+(?:[.,]\d*)?$/.test(compact);
  const areEqual = signs.every((sign) => sign === last);
  // A separator that occurs more than once is a thousands separator. A single separator followed by three digits is
  // also a thousands separator, unless it is the locale's decimal separator.
  const isThousands = isGrouped && areEqual && (signs.length > 1 || last !== decimalSign);
  if (isThousands) return compact.replaceAll(last, "");
  if (areEqual && signs.length > 1) return text;
  return compact.replaceAll(last === "," ? "." : ",", "").replace(last, ".");
};

/**
 * Parses a number. Integers that are too large for a JavaScript number are sent as strings, so that they are not
 * rounded.
 */
const readNumber = (text: string): Reading => {
  if (!/^-?\d+(\.\d+)?([eE][+-]?\d+)?$/.test(text)) return { problem: "Enter a number such as 12 or 1.5." };
  const number = Number(text);
  if (!Number.isFinite(number)) return { problem: "The number is too large." };
  if (!Number.isInteger(number) || Number.isSafeInteger(number)) return { value: number };
  return { value: /^-?\d+$/.test(text) ? { $integer: text } : { $double: text } };
};

export type ReadForm =
  | { readonly kind: "read"; readonly attributes: JsonObject }
  | { readonly kind: "wrong"; readonly problems: ReadonlyMap<string, string> };

/**
 * Parses all fields of a form. An unedited field keeps its original value from `shown`, because its text may be less
 * precise than that value.
 */
export const readForm = (fields: readonly Field[], shown: JsonObject = {}): ReadForm => {
  const problems = new Map<string, string>();
  const attributes: [string, Json][] = [];
  for (const field of fields) {
    const before = Object.hasOwn(shown, field.name) ? shown[field.name] : undefined;
    const isSame = before !== undefined && textOf(before, field.type) === field.text;
    const reading: Reading = isSame && canBe(before, field.type) ? { value: before } : readField(field);
    if (field.name.trim() === "") problems.set(field.name, "Enter a name for the attribute.");
    else if ("problem" in reading) problems.set(field.name, reading.problem);
    else attributes.push([field.name, reading.value]);
  }
  return problems.size > 0 ? { kind: "wrong", problems } : { kind: "read", attributes: Object.fromEntries(attributes) };
};

/**
 * Returns whether a field of this type can represent `value`. If not, switching the field to this type is treated as an
 * edit, even though the text is unchanged.
 */
const canBe = (value: Json, type: FieldType): boolean => {
  const reading = readField({ type, text: textOf(value, type) });
  return type === "time" ? typeof value === "string" : "value" in reading && isEqual(reading.value, value);
};
