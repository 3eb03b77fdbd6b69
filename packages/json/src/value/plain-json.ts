import { BACKSLASH } from "./characters.js";
import type { Json, JsonObject } from "./json.js";

/** The maximum nesting depth of arrays and objects. An entry's values may use 16 of these levels. */
export const JSON_DEPTH_MAX = 64;

/**
 * The fast path for `parseJson`. It uses `JSON.parse`, is twice as fast, and handles most input. Returns `undefined` if
 * the input is malformed or too deeply nested, or if it contains a number that may be rounded, a duplicate property
 * name, a property name with a backslash, or an escape that may be an unpaired surrogate.
 */
export const plainJson = (text: string): Json | undefined => {
  if (text.includes("\\u")) return undefined;
  let json: Json;
  try {
    json = JSON.parse(text);
  } catch {
    return undefined;
  }
  // `JSON.parse` keeps only the last of two properties with the same name, so a duplicate leaves fewer strings in the
  // result than in the source text.
  return 2 * stringsIn(json, 0) === quotesIn(text) ? json : undefined;
};

/** Counts the property names and strings in `json`. Returns NaN if any part of it may differ from the source text. */
const stringsIn = (json: Json, depth: number): number => {
  if (typeof json === "string") return 1;
  if (typeof json === "number") return isExact(json) ? 0 : Number.NaN;
  if (typeof json !== "object" || json === null) return 0;
  if (depth === JSON_DEPTH_MAX) return Number.NaN;
  let count = 0;
  if (Array.isArray(json)) for (const item of json as readonly Json[]) count += stringsIn(item, depth + 1);
  else
    for (const name in json)
      count += isNameSure(name) ? 1 + stringsIn((json as JsonObject)[name] as Json, depth + 1) : Number.NaN;
  return count;
};

/**
 * Returns whether a parsed name is certain to match the source. In Node.js 24 and 26, `JSON.parse` confuses some
 * escaped names, such as "\n", with an earlier name that ends in a backslash
 * (https://github.com/nodejs/node/issues/63785).
 */
const isNameSure = (name: string): boolean => !name.includes("\\");

const isExact = (number: number): boolean =>
  Number.isSafeInteger(number) || (Number.isFinite(number) && !Number.isInteger(number));

/** Counts the quotes that open or close a string. */
const quotesIn = (text: string): number => {
  let count = 0;
  for (let at = text.indexOf('"'); at >= 0; at = text.indexOf('"', at + 1)) if (!isEscaped(text, at)) count += 1;
  return count;
};

const isEscaped = (text: string, at: number): boolean => {
  let before = at - 1;
  while (text.charCodeAt(before) === BACKSLASH) before -= 1;
  return (at - before) % 2 === 0;
};
