import * as fc from "fast-check";
import { expect, it } from "vitest";
import { type DecimalSign, localNumber } from "./local-number.js";

it.each([
  ["12.5", "12.5", undefined, "12.5"],
  ["12,5", "ambiguous", "12.5", undefined],
  ["1,234", "ambiguous", "1.234", "1234"],
  ["1.234", "ambiguous", "1234", "1.234"],
  ["1.25", "1.25", undefined, "1.25"],
  ["133'883", "133883", "133883", "133883"],
  ["12E3", undefined, undefined, undefined],
  ["1.2E3", "1.2E3", undefined, "1.2E3"],
  ["1.234,5", "ambiguous", "1234.5", undefined],
  ["-1\u00a0234\u00a0567,25", "ambiguous", "-1234567.25", undefined],
  ["9007199254740993", "9007199254740993", "9007199254740993", "9007199254740993"],
  ["0123", undefined, undefined, undefined],
  ["+47", undefined, undefined, undefined],
  ["2024-01-31", undefined, undefined, undefined],
  ["31.01.2024", undefined, undefined, undefined],
])(
  "reads %s as %s by default, as %s with a decimal comma, and as %s with a decimal point",
  (cell, unknown, comma, point) => {
    expect([undefined, "comma", "point"].map((sign) => localNumber(cell, sign as DecimalSign))).toEqual([
      unknown,
      comma,
      point,
    ]);
  },
);

it.each([
  ["comma", "de-DE"],
  ["point", "en-US"],
] as const)("reads the numbers that a spreadsheet writes with a decimal %s", async (decimal, locale) => {
  const format = new Intl.NumberFormat(locale, { maximumFractionDigits: 4 });
  await fc.assert(
    fc.property(fc.integer({ min: -(10 ** 12), max: 10 ** 12 }), fc.nat(4), (integer, digits) => {
      const value = integer / 10 ** digits;
      expect(Number(localNumber(format.format(value), decimal))).toBe(value);
    }),
  );
});
