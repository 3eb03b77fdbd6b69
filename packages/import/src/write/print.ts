import { isJsonObject, type Json } from "@concordat/json";

/**
 * Returns a 30-bit hash of the concatenated pieces. The hash is long enough to detect a change, but too short to reveal
 * the value.
 */
export const hashOf = (...pieces: readonly string[]): number => {
  let one = 0x811c9dc5 | 0;
  let other = 0x9e3779b9 | 0;
  for (const text of pieces)
    for (let at = 0; at < text.length; at += 1) {
      const code = text.charCodeAt(at);
      one = Math.imul(one ^ code, 0x01000193);
      other = Math.imul(other ^ code ^ (one >>> 15), 0x85ebca6b);
    }
  return (one ^ (other >>> 13) ^ other) >>> 2;
};

export const shortHashOf = (...pieces: readonly string[]): string => hashOf(...pieces).toString(36);

/** Serialises JSON canonically, so that property order does not matter. */
export const textOf = (json: Json | undefined): string =>
  typeof json !== "object" ? (JSON.stringify(json) ?? "") : JSON.stringify(json, (_, value) => sorted(value));

export const isEqual = (one: Json | undefined, other: Json | undefined): boolean =>
  one === other || (typeof one === "object" && textOf(one) === textOf(other));

const sorted = (json: Json): Json =>
  isJsonObject(json) ? Object.fromEntries(Object.entries(json).sort(([one], [other]) => (one < other ? -1 : 1))) : json;

/**
 * Returns the same string for values that CSV cannot distinguish, such as 7 and "7", or sets in a different
 * order. Returns `undefined` for a missing value.
 */
export const looseText = (json: Json | undefined): string | undefined => {
  if (Array.isArray(json)) return json.map(textOf).sort().join();
  return json === null || json === undefined ? undefined : typeof json === "object" ? textOf(json) : String(json);
};
