import { printable } from "./printable.js";

/** The cells of a table. The first row is the header, if the table has one. */
export type Rows = readonly (readonly string[])[];

const GAP = "  ";

/**
 * Aligns rows in columns.
 *
 * @param width the width of the terminal. Columns that do not fit are printed below their row, as in `tableRows`.
 */
export const formatTable = (rows: Rows, width?: number): string[] => tableRows(rows, width).flat();

/**
 * Aligns rows in columns, and returns the lines of each row separately.
 *
 * If the table is wider than `width`, its last columns move to indented lines below each row, labelled with their
 * headers. No cell is truncated, so IDs and origins can still be copied.
 */
export const tableRows = (rows: Rows, width = Number.POSITIVE_INFINITY): string[][] => {
  const widths = columnWidths(rows);
  let inlineCount = widths.length;
  while (inlineCount > 1 && totalWidth(widths.slice(0, inlineCount)) > width) inlineCount -= 1;

  const labels = rows[0]?.slice(inlineCount).map((header) => header.toLowerCase()) ?? [];
  return rows.map((row, index) => {
    const cells = row.slice(0, inlineCount).map((cell, column) => cell.padEnd(widths[column] ?? 0));
    const moved = index === 0 ? [] : row.slice(inlineCount);
    const below = moved.flatMap((cell, column) => (cell === "" ? [] : indented(`${labels[column]}: ${cell}`, width)));
    return [cells.join(GAP).trimEnd(), ...below];
  });
};

/**
 * Aligns rows in columns with exactly one line per row, for a summary list whose details are available from another
 * command. Cells may be untrusted text.
 *
 * @param expendable the headers of the columns to omit, in this order, while the table is wider than `width`. If that
 * is not enough, the lines are truncated. The first cell is never truncated, so that it can be copied.
 * @param width the width of the terminal. Without it, nothing is left out, because a script may search the output.
 */
export const fittedTable = (rows: Rows, expendable: readonly string[], width = Number.POSITIVE_INFINITY): string[] => {
  let kept = rows.map((row) => row.map(printable));
  for (const header of expendable) {
    if (totalWidth(columnWidths(kept)) <= width) break;
    const omitted = kept[0]?.indexOf(header);
    kept = kept.map((row) => row.filter((_, column) => column !== omitted));
  }
  return formatTable(kept).map((line, index) => truncated(line, Math.max(width, (kept[index]?.[0]?.length ?? 0) + 2)));
};

/** Returns the length of the longest cell in each column. */
export const columnWidths = (rows: Rows): number[] => {
  const count = rows.reduce((most, row) => Math.max(most, row.length), 0);
  return Array.from({ length: count }, (_, column) =>
    rows.reduce((widest, row) => Math.max(widest, row[column]?.length ?? 0), 0),
  );
};

/** Returns the width of a table with these columns, including the gaps between them. */
export const totalWidth = (widths: readonly number[]): number =>
  widths.reduce((sum, width) => sum + width, 0) + GAP.length * (widths.length - 1);

/**
 * Wraps text at spaces. A word that is longer than a line is not broken. If `width` is undefined, nothing is wrapped.
 *
 * @param prefix the start of the first line
 * @param indent the start of the following lines
 */
export const wrapped = (text: string, width: number | undefined, prefix = "", indent = prefix): string[] => {
  const [first = "", ...words] = text.split(" ");
  const lines: string[] = [];
  let line = `${prefix}${first}`;
  for (const word of words) {
    if (width === undefined || line.length + 1 + word.length <= width) line += ` ${word}`;
    else {
      lines.push(line);
      line = `${indent}${word}`;
    }
  }
  return [...lines, line];
};

/** Wraps text that belongs to the table row above it. */
export const indented = (text: string, width: number | undefined): string[] => wrapped(text, width, "  ", "    ");

/** Shortens text to at most `width` UTF-16 code units, ending it with an ellipsis. Never splits a surrogate pair. */
export const truncated = (text: string, width: number): string =>
  text.length <= width ? text : `${text.slice(0, width - 1).replace(/[\ud800-\udbff]$/, "")}…`;
