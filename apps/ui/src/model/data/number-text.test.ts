import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { formatNumber, parseNumber } from "./number-text.js";

describe.each([
  [".", ","],
  [",", "."],
])("numbers in a locale with the decimal separator %s", (own, other) => {
  beforeEach(() => void vi.spyOn(Number.prototype, "toLocaleString").mockReturnValue(`1${own}5`));
  afterEach(() => void vi.restoreAllMocks());

  it.each([
    ["12", 12],
    ["9.90", 9.9],
    ["9,90", 9.9],
    ["0.125", 0.125],
    ["0,125", 0.125],
    [`1${own}234`, 1.234],
    ["1,234.5", 1234.5],
    ["1.234,5", 1234.5],
    ["1 234 567", 1234567],
    ["-1'234.50", -1234.5],
    ["1,234,567", 1234567],
    ["12,34,567.5", 1234567.5],
    ["-1,00,000", -100000],
    ["1,23,45,67,890", 1234567890],
  ])("parses %s as %d", (text, value) => {
    expect(parseNumber(text)).toEqual({ value });
  });

  it.each([
    `1${other}234`,
    `-12${other}000`,
    "1.2.3",
    "1,2.5",
    "0.125.000",
    "1 2",
    "12,34,56",
    "123,45,678",
    "1,23,456,789",
    "0x10",
  ])("rejects %s with an example", (text) => {
    expect(parseNumber(text)).toEqual({ problem: expect.stringMatching(/Enter .*\d/) });
  });

  it.each([0.125, 1.125, -999.999, 1234.567, 1250, 1.25, 1.125e-7])(
    "reads %d back after any digit was edited",
    (number) => {
      const text = formatNumber(number);
      expect(Number(text)).toBe(number);
      for (const { index } of text.matchAll(/\d/g))
        for (const digit of "0123456789") {
          const edited = text.slice(0, index) + digit + text.slice(index + 1);
          expect(parseNumber(edited), edited).toEqual({ value: Number(edited) });
        }
    },
  );
});
