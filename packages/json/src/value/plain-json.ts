import { BACKSLASH } from "./characters.js";
import type { Json, JsonObject } from "./json.js";

/** The deepest nesting of arrays and objects. An entry's values may use 16 levels of it. */
export const JSON_DEPTH_MAX = 64;

/**
 * Parses a text that `JSON.parse` reads as `parseJson` does, in half the time. Most texts are of this kind. `undefined`
 * for others: malformed, nested too deep, with a number that may be rounded, a name that occurs twice or has a
 * backslash, or an escape that may be half of a surrogate pair.
 */
export const plainJson = (text: string): Json | undefined => {
  if (text.includes("\\u")) return undefined;
  let json: Json;
  try {
    json = JSON.parse(text);
  } catch {
    return undefined;
  }
  // Of two members with one name, only the last is left.
  return 2 * stringsIn(json, 0) === quotesIn(text) ? json : undefined;
};

/** The number of names and texts in `json`; NaN if something in it may differ from the text. */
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
 * `JSON.parse` of Node.js 24 and 26 takes some names with an escape, such as "\n", for an earlier name that ends in a
 * backslash (https://github.com/nodejs/node/issues/63785). So only a name without a backslash is surely what was
 * written.
 */
const isNameSure = (name: string): boolean => !name.includes("\\");

const isExact = (number: number): boolean =>
  Number.isSafeInteger(number) || (Number.isFinite(number) && !Number.isInteger(number));

/** The number of quotes that begin or end a string. */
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
