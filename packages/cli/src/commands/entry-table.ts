import type { EntryJson } from "@concordat/http-api/json";
import { printable } from "../terminal/printable.js";
import { columnWidths, formatTable, totalWidth, truncated } from "../terminal/table.js";
import { jsonText } from "./json-text.js";

/** Entries formatted for a terminal. */
export interface EntryTable {
  readonly lines: readonly string[];
  /** The attributes that have no column, because the terminal is too narrow. */
  readonly omitted: readonly string[];
  /** Whether any value was shortened. */
  readonly isTruncated: boolean;
}

/** A column is never narrowed below this width to make space for another column. */
const COLUMN_WIDTH_MIN = 12;

/**
 * Formats entries as a table that is at most `width` characters wide, with the full UUID first and one column per
 * attribute. The most common attributes come first. Long values are shortened, and attributes that still do not fit are
 * omitted.
 *
 * @param first an attribute that goes before all others, such as the one that the entries are sorted by
 */
export const entryTable = (entries: readonly EntryJson[], width: number, first?: string): EntryTable => {
  const names = attributeNames(entries, first);
  // Every column needs at least three characters, so there is no point in formatting more attributes than this.
  const candidates = names.slice(0, Math.floor(width / 3));
  const rows = [
    ["UUID", ...candidates.map(printable)],
    ...entries.map((entry) => [entry.uuid, ...candidates.map((name) => cellOf(entry, name))]),
  ];
  const natural = columnWidths(rows);
  const widths = fittedWidths(natural, width);
  const fitted = rows.map((row) => widths.map((columnWidth, column) => truncated(row[column] ?? "", columnWidth)));
  return {
    lines: formatTable(fitted),
    omitted: names.slice(widths.length - 1),
    isTruncated: widths.some((columnWidth, column) => columnWidth < (natural[column] ?? 0)),
  };
};

const attributeNames = (entries: readonly EntryJson[], first: string | undefined): string[] => {
  const counts = new Map<string, number>();
  for (const { attributes, unread } of entries)
    for (const name of Object.keys({ ...attributes, ...unread })) counts.set(name, (counts.get(name) ?? 0) + 1);
  if (first !== undefined && counts.has(first)) counts.set(first, entries.length + 1);
  return [...counts].sort(([, one], [, other]) => other - one).map(([name]) => name);
};

const cellOf = ({ attributes, unread = {} }: EntryJson, name: string): string => {
  if (Object.hasOwn(unread, name)) return "(unread)";
  if (!Object.hasOwn(attributes, name)) return "";
  const value = attributes[name];
  // Quotes and escapes are needed only where a string would otherwise be invisible or break the line.
  const isPlain = typeof value === "string" && value !== "" && value === printable(value).trim();
  return isPlain ? value : printable(jsonText(value));
};

/** Returns the widths of the columns that fit. The first column, which holds the UUID, is never narrowed. */
const fittedWidths = ([uuidWidth = 0, ...others]: readonly number[], width: number): number[] => {
  const narrowed = (count: number, limit: number): number[] => [
    uuidWidth,
    ...others.slice(0, count).map((one) => Math.min(one, limit)),
  ];
  let count = others.length;
  while (count > 0 && totalWidth(narrowed(count, COLUMN_WIDTH_MIN)) > width) count -= 1;
  let limit = width;
  while (limit > COLUMN_WIDTH_MIN && totalWidth(narrowed(count, limit)) > width) limit -= 1;
  return narrowed(count, limit);
};
