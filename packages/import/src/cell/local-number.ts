/**
 * The decimal separator. The other character may be used as a thousands separator.
 *
 * @internal
 */
export type DecimalSign = "comma" | "point";

/** Matches JSON-style numbers. Codes such as 0123, +47 or 12E3 do not match, and remain strings. */
const NUMBER = /^-?(?:0|[1-9]\d*)(?:\.\d+(?:e[+-]?\d+)?|e[+-]\d+)?$/i;

/** Additional thousands separators: no-break spaces and apostrophes. */
const GAPS = "\u00a0\u202f'’";
const THOUSANDS = new RegExp(`^-?[1-9]\\d{0,2}(?:[${GAPS}]\\d{3})+$`);
const GROUPED = {
  comma: new RegExp(`^-?(?:\\d{1,3}(?:[.${GAPS}]\\d{3})+|\\d+)(?:,\\d+)?$`),
  point: new RegExp(`^-?\\d{1,3}(?:[,${GAPS}]\\d{3})+(?:\\.\\d+)?$`),
};

/**
 * Converts a localised number to JSON notation. Returns `undefined` if the cell is not a number. Returns `"ambiguous"`
 * if `decimal` is unknown and the value depends on the locale, as with 12,5 or 1.234.
 */
export const localNumber = (cell: string, decimal: DecimalSign | undefined): string | undefined => {
  const isPlain = NUMBER.test(cell);
  if (isPlain && !cell.includes(".")) return cell;
  if (THOUSANDS.test(cell)) return cell.replace(/[^\d-]/g, "");
  if (decimal === undefined) {
    const isGrouped = GROUPED.comma.test(cell) || GROUPED.point.test(cell);
    if (isGrouped && /\D/.test(cell.slice(1)) && !/^-?0[^,]/.test(cell)) return "ambiguous";
    return isPlain ? cell : undefined;
  }
  if (!GROUPED[decimal].test(cell)) return isPlain && decimal === "point" ? cell : undefined;
  const digits = cell.replace(decimal === "comma" ? /[^\d,-]/g : /[^\d.-]/g, "").replace(",", ".");
  return NUMBER.test(digits) ? digits : undefined;
};
