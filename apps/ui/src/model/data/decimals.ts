import type { Json } from "@concordat/http-api/json";
import { shownValue } from "./value.js";

const DECIMALS_MAX = 4;

/**
 * Returns the number of decimal places needed to align the values, or `undefined` if any value is not a number. Numbers
 * with very many decimal places are ignored, and are shown unchanged.
 */
export const decimalsOf = (values: readonly (Json | undefined)[]): number | undefined => {
  const shown = values.filter((value) => value !== undefined).map((value) => shownValue(value));
  if (shown.length === 0 || shown.some(({ type }) => type !== "number")) return undefined;
  const counts = shown.map(({ text }) => /\.(\d+)$/.exec(text)?.[1]?.length ?? 0);
  return Math.max(0, ...counts.filter((count) => count <= DECIMALS_MAX));
};

/** Appends zeros to a number until it has `decimals` decimals. It never rounds, and leaves other text unchanged. */
export const withDecimals = (text: string, decimals = 0): string => {
  const [, whole, fraction = ""] = /^(-?\d+)(?:\.(\d+))?$/.exec(text) ?? [];
  return whole === undefined || fraction.length >= decimals ? text : `${whole}.${fraction.padEnd(decimals, "0")}`;
};

/** Returns the length in characters of the longest number among the values, once their decimals are aligned. */
export const numberWidthOf = (values: readonly (Json | undefined)[]): number => {
  const decimals = decimalsOf(values);
  const numbers = values.map((value) => shownValue(value ?? "")).filter(({ type }) => type === "number");
  return Math.max(0, ...numbers.map(({ text }) => withDecimals(text, decimals).length));
};
