import { plainCell, quoted } from "../cell/cell.js";
import { option } from "./printed-option.js";

/** The `--null` options, divided by their scope. */
export interface NullMarkers {
  /** The markers for all columns, or `undefined` if the defaults apply. */
  readonly ofFile: readonly string[] | undefined;
  /** The additional markers of single columns, by column name. */
  readonly byColumn: ReadonlyMap<string, readonly string[]>;
  /** A warning for each option that looks like `COLUMN=STRING`, but names no column. */
  readonly notes: readonly string[];
}

/** Parses the `--null` options. An option applies to one column if it starts with the column's name and `=`. */
export const parseNullMarkers = (options: readonly string[] | undefined, names: readonly string[]): NullMarkers => {
  const ofFile: string[] = [];
  const byColumn = new Map<string, readonly string[]>();
  const named = names.filter((name) => name !== "");
  for (const given of options ?? []) {
    const column =
      named.find((name) => given.startsWith(`${name}=`)) ??
      named.find((name) => given.toLowerCase().startsWith(`${name.toLowerCase()}=`));
    if (column === undefined) ofFile.push(given);
    else byColumn.set(column, [...(byColumn.get(column) ?? []), given.slice(column.length + 1)]);
  }
  const notes = ofFile
    .filter((given) => given.indexOf("=") > 0)
    .map((given) => `--null ${quoted(given)} names no column, so it applies to cells with exactly that content.`);
  return { ofFile: ofFile.length > 0 || byColumn.size === 0 ? options && ofFile : undefined, byColumn, notes };
};

/** Returns the option that reads a cell as empty. It names the column, because only that form covers quoted cells. */
export const nullOption = (column: string, cell: string): string => option("--null", `${column}=${plainCell(cell)}`);

/** Returns advice if a rejected value is one that SQL databases write for "unknown" or "never". */
export const markerRemedy = (column: string, value: unknown): string | undefined =>
  typeof value === "string" && SQL_MARKER.test(value)
    ? `If ${quoted(value)} stands for no value in a CSV file, add ${nullOption(column, value)}`
    : undefined;

/** Matches a spelling of null, PostgreSQL's infinite dates, and MySQL's dates with a zero month or day. */
const SQL_MARKER = /^(?:null$|\\N$|[+-]?infinity$|\d{4}-(?:00-\d\d|\d\d-00)\b)/i;
