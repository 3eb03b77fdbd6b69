import type { Json } from "@concordat/http-api/json";
import { type Field, type Input, isUnedited, type MapRow, mapRowsIn } from "./field.js";
import { parseNumber } from "./number-text.js";
import type { Reading } from "./reading.js";
import { isDay, parseTime } from "./time-text.js";
import { isObject, isTagged, UUID } from "./value.js";

/** Returns the value of an input. An unedited input is not parsed, because its text may be inexact. */
export const readField = (input: Input): Reading => {
  const { type, text, original, problem } = input;
  if (problem !== undefined) return { problem };
  if (original && isUnedited(input)) return { value: original.value };
  switch (type) {
    case "text":
      return { value: withLineEndsOf(original?.text ?? "", text) };
    case "boolean":
      return text === "true" || text === "false" ? { value: text === "true" } : { problem: "Choose yes or no." };
    case "number": {
      const reading = parseNumber(text.trim());
      const isFraction = "value" in reading && typeof reading.value === "number" && !Number.isInteger(reading.value);
      return input.isCounter && isFraction ? { problem: "A counter has no decimals. Enter a whole number." } : reading;
    }
    case "reference":
      return UUID.test(text) ? { value: text } : { problem: "Choose an entry from the search results." };
    case "time":
      return parseTime(text.trim());
    case "day":
      return isDay(text.trim()) ? { value: text.trim() } : { problem: "Enter a day such as 2026-12-24." };
    case "map":
      return readMap(mapRowsIn(text));
    case "file":
    case "set":
    case "json":
      return parseJson(text);
  }
};

/** Parses the input that adds to a set. A JSON array yields all of its elements. */
export const readElements = (
  { type, types }: Pick<Field, "type" | "types">,
  typed: string,
): Reading<readonly Json[]> => {
  const text = typed.trim();
  if (text === "") return { value: [] };
  const list = parseJson(text);
  if ("value" in list && Array.isArray(list.value)) return { value: list.value };
  const element = readField({ type: type === "json" && !text.startsWith("{") ? "text" : type, text });
  if ("value" in element) return { value: [element.value] };
  // A set without a declared type can mix words with other values.
  return types.includes("text") && /\p{L}/u.test(text) ? { value: [text] } : element;
};

/** A text area reports every line break as LF, even if the stored string has CRLF. */
const withLineEndsOf = (original: string, text: string): string =>
  original.includes("\r\n") && !/(?<!\r)\n/.test(original) ? text.replace(/\r?\n/g, "\r\n") : text;

const readMap = (rows: readonly MapRow[]): Reading => {
  const values = new Map<string, Json>();
  for (const { key, hasEmptyKey, ...row } of rows) {
    const lacksKey = key === "" && !hasEmptyKey;
    if (lacksKey && row.text === "") continue;
    if (lacksKey) return { problem: "Enter a key for every value." };
    if (values.has(key)) return { problem: `The key “${key}” occurs twice.` };
    const reading = readField(row);
    if ("problem" in reading) return { problem: `${key}: ${reading.problem}` };
    values.set(key, reading.value);
  }
  return { value: Object.fromEntries(values) };
};

const parseJson = (text: string): Reading => {
  try {
    const value = JSON.parse(text) as Json;
    return hasNull(value) ? { problem: NO_NULL } : { value };
  } catch (error) {
    return { problem: `Invalid JSON: ${error instanceof Error ? error.message : error}` };
  }
};

const NO_NULL = 'null is not a value. Omit it, or write {"$object": null} to store a null inside a JSON document.';

/** Returns whether the value contains a null, which a merge patch would treat as a removal. */
const hasNull = (json: Json): boolean =>
  json === null || (typeof json === "object" && !isNullOfDocument(json) && Object.values(json).some(hasNull));

const isNullOfDocument = (json: Json): boolean => isObject(json) && isTagged(json) && json.$object === null;
