import { JsonError, parseJson } from "@concordat/http-api/json";

/**
 * Parses a JSON response. This avoids `JSON.parse` for input with escapes, because Node.js 24 and 26 misread some
 * escaped property names.
 */
export const parseAnswer = (text: string): unknown => {
  if (!text.includes("\\")) return JSON.parse(text);
  try {
    return parseJson(text);
  } catch (error) {
    // The response may contain a number that `parseJson` rejects because it would lose precision.
    if (error instanceof JsonError) return JSON.parse(text);
    throw error;
  }
};
