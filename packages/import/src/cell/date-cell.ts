/** Matches a string that starts with an ISO date. */
export const ISO_DATE = /^\d{4}-\d\d-\d\d(?:[ T]\d|$)/;

/** Matches the dates with separators that `--date` can convert, such as 03/04/2026 and 2026.04.03. */
export const LOCAL_DATE = /^(?:\d\d?[-./]\d\d?[-./]\d{4}|\d{4}[./]\d\d?[./]\d\d?)(?:[ T]\d|$)/;

/** Matches the dates without separators that `--date` can convert, such as 20260403. */
export const COMPACT_DATE = /^\d{8}(?:[ T]\d|$)/;

/** Matches the dates that `--date` cannot convert, because they have a month's name or a year with two digits. */
export const DISPLAY_DATE =
  /^(?:\d\d?[-./]\d\d?[-./]\d\d|(?:\d\d?[-. ]+\p{L}{3,10}|\p{L}{3,10}\.? \d\d?)[-., ]+(?:\d\d){1,2})(?:,? \d|$)/u;

/** Returns whether a value is a number that no date pattern fits, such as 45658 or 45,658.25. */
export const isBareNumber = (value: unknown): boolean =>
  BARE_NUMBER.test(String(value)) && !COMPACT_DATE.test(String(value));

const BARE_NUMBER = /^\s*-?\d+(?:[.,'’\s]\d{3})*(?:[.,]\d+)?\s*$/;

export const BARE_NUMBER_REMEDY =
  "A spreadsheet saves a date as a serial number if its cell has lost the date format. Format the column as dates, and save the file again.";

/** Returns whether a column's cells are mostly dates, apart from any bare numbers. */
export const areDates = (cells: readonly string[]): boolean => {
  const dates = cells.filter((cell) => ISO_DATE.test(cell) || LOCAL_DATE.test(cell));
  return dates.length > 0 && 2 * dates.length > cells.filter((cell) => !isBareNumber(cell)).length;
};
