import type { Value } from "@concordat/crdt";
import { decodeValue, encodeValue } from "../messagepack/value.js";
import type { AttributeRules } from "./message.js";

/** The maximum encoded size of `Hello.rules`. A larger value is treated as absent. */
export const RULES_BYTES_MAX = 16_384;

/**
 * The maximum encoded size of a domain's schema, enough for about 10,000 attributes. A larger one is treated as absent.
 */
export const DOMAIN_RULES_BYTES_MAX = 1_048_576;

/**
 * Encodes schema options as an object with a string array per attribute. Returns `undefined` if the result is too
 * large.
 */
export const rulesBytes = (rules: AttributeRules | undefined): Uint8Array | undefined => {
  const bytes = rules && encodeValue(rules as Value);
  return bytes && bytes.length <= RULES_BYTES_MAX ? bytes : undefined;
};

/**
 * Decodes schema options. Invalid bytes yield `undefined` instead of an error, because the options are informational.
 */
export const rulesIn = (bytes: Uint8Array): AttributeRules | undefined => {
  try {
    const value = decodeValue(bytes);
    const isWhole = typeof value === "object" && !Array.isArray(value) && !(value instanceof Uint8Array);
    return isWhole && Object.values(value).every(areTexts) ? (value as AttributeRules) : undefined;
  } catch {
    return undefined;
  }
};

export const areTexts = (value: unknown): value is readonly string[] =>
  Array.isArray(value) && value.every((one) => typeof one === "string");
