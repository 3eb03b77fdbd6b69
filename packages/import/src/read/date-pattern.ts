import { DEFAULT_NULLS, quoted, readCell } from "../cell/cell.js";
import { BARE_NUMBER_REMEDY, isBareNumber } from "../cell/date-cell.js";
import { TIME_SUFFIX } from "../cell/timestamp.js";
import { UnclearFile } from "./import-options.js";
import { markerRemedy } from "./null-option.js";

/** The date format of one column. */
export interface DatePattern {
  readonly column: string;
  /** The order of day, month and year, and the separator between them, such as `DD/MM/YYYY`. */
  readonly pattern: string;
}

const PATTERNS = /^(?:DD([-./]?)MM\1YYYY|MM([-./]?)DD\2YYYY|YYYY([-./]?)MM\3DD)$/;

/** Parses the value of a `--date` option. Throws `UnclearFile` if the value is malformed. */
export const parseDatePattern = (option: string): DatePattern => {
  const at = option.lastIndexOf("=");
  const pattern = option.slice(at + 1).toUpperCase();
  if (at > 0 && PATTERNS.test(pattern)) return { column: option.slice(0, at), pattern };
  throw new UnclearFile(
    `the option --date ${quoted(option)} is not of the form COLUMN=PATTERN`,
    "Use the form --date issued=DD/MM/YYYY. " +
      "The order can also be MM/DD/YYYY or YYYY/MM/DD, and the separator can be a dot or a hyphen, or omitted.",
  );
};

/**
 * Returns a function that converts a cell of the column `name` to an ISO date, or to null if the cell is empty. The
 * function throws `UnclearFile` for any other cell.
 */
export const dateReader = (name: string, pattern: string, nulls = DEFAULT_NULLS): ((cell: string) => string | null) => {
  const [convert, convertIso] = [dateConverter(pattern), dateConverter("YYYY-MM-DD")];
  return (cell) => {
    const { json } = readCell(cell, { isText: true, decimal: undefined, hasTruths: false, nulls });
    // An export writes ISO dates, so an edited export may mix ISO dates with dates in the given pattern.
    const day = json === null ? null : (convert(String(json)) ?? convertIso(String(json)));
    if (day !== undefined) return day;
    throw new UnclearFile(
      `has ${quoted(cell)}, which is not a date of the form ${pattern} (column ${quoted(name)})`,
      markerRemedy(name, json) ??
        (isBareNumber(json) ? BARE_NUMBER_REMEDY : "Correct the cell, or the pattern in --date."),
    );
  };
};

/**
 * Returns a function that converts a date to ISO format (YYYY-MM-DD), and keeps any time of day that follows the date.
 * The function returns `undefined` if the text does not fit the pattern, or if the day does not exist.
 */
const dateConverter = (pattern: string): ((text: string) => string | undefined) => {
  const digits = /[-./]/.test(pattern) ? "\\d{1,2}" : "\\d{2}";
  const parts = pattern
    .replaceAll(".", "\\.")
    .replace("YYYY", "(?<year>\\d{4})")
    .replace("MM", `(?<month>${digits})`)
    .replace("DD", `(?<day>${digits})`);
  const expression = new RegExp(
    `^${parts}(?:[ T](?<hour>[01]?\\d|2[0-3])(?<rest>(?::[0-5]\\d){1,2}${TIME_SUFFIX.source}))?$`,
  );
  return (text) => {
    const { year, month = "", day = "", hour, rest, offset } = expression.exec(text.trim())?.groups ?? {};
    const iso = `${year}-${month.padStart(2, "0")}-${day.padStart(2, "0")}`;
    // Check the day, because `Date` rolls an invalid date such as 30 February over into March.
    if (year === undefined || new Date(iso).getUTCDate() !== Number(day)) return undefined;
    // A time with an offset is an instant, which is written in ISO 8601 as an export writes it.
    return hour === undefined ? iso : `${iso}${offset ? "T" : " "}${hour.padStart(2, "0")}${rest}`;
  };
};
