import type { Reading } from "./reading.js";

/** Returns whether the browser's locale writes 1,5 instead of 1.5. */
export const hasDecimalComma = (): boolean => (1.5).toLocaleString().includes(",");

/**
 * Formats a number so that `parseNumber` returns it unchanged. Where a point separates thousands, 1.125 would be
 * ambiguous, so three decimals are padded to four.
 */
export const formatNumber = (number: number): string =>
  /\.\d{3}$/.test(String(number)) && hasDecimalComma() ? `${number}0` : String(number);

const WITH_POINT = /^(-?(?:\d+|[1-9]\d{0,2}([,\s'’])\d{3}(?:\2\d{3})*))(?:\.(\d+))?(e[+-]?\d+)?$/i;
const WITH_COMMA = /^(-?(?:\d+|[1-9]\d{0,2}([.\s'’])\d{3}(?:\2\d{3})*))(?:,(\d+))?(e[+-]?\d+)?$/i;
/** Indian grouping, as in 12,34,567.5, where only the last group has three digits. */
const WITH_LAKHS = /^(-?[1-9]\d?(,)(?:\d\d,)+\d{3})(?:\.(\d+))?$/;

/**
 * Parses a number with either decimal separator. Input that has two readings, such as 1,250, is accepted only if its
 * separator is the decimal separator of the browser's locale.
 */
export const parseNumber = (text: string): Reading => {
  const point = readDigits(WITH_POINT, text) ?? readDigits(WITH_LAKHS, text);
  const comma = readDigits(WITH_COMMA, text);
  const [local, foreign] = hasDecimalComma() ? [comma, point] : [point, comma];
  if (local !== undefined && !local.includes(".") && foreign?.includes("."))
    return { problem: `${text} is ambiguous. Enter ${local} or ${formatNumber(Number(foreign))}.` };
  const digits = local ?? foreign;
  if (digits === undefined) return { problem: "Enter a number such as 12 or 1.5." };
  const number = Number(digits);
  if (!Number.isFinite(number)) return { problem: "The number is too large." };
  if (!Number.isInteger(number) || Number.isSafeInteger(number)) return { value: number };
  // A large integer is sent as a string, so that it is not rounded.
  return { value: /^-?\d+$/.test(digits) ? { $integer: String(BigInt(digits)) } : { $double: String(number) } };
};

/** Converts a number in one notation to JavaScript's notation. */
const readDigits = (notation: RegExp, text: string): string | undefined => {
  const [, whole, thousandsSeparator, fraction, exponent = ""] = notation.exec(text) ?? [];
  if (whole === undefined || (thousandsSeparator && exponent)) return undefined;
  return `${whole.replace(/[^\d-]/g, "")}${fraction === undefined ? "" : `.${fraction}`}${exponent}`;
};
