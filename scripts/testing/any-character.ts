import * as fc from "fast-check";

/**
 * Generates any Unicode character. `unit: "binary"` generates the same characters, but first builds a table of them,
 * which takes seconds.
 */
export const anyCharacter = fc
  .integer({ min: 0, max: 0x10ffff })
  .filter((code) => code < 0xd800 || code > 0xdfff)
  .map((code) => String.fromCodePoint(code));
