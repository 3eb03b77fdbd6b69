import { quoted } from "../cell/cell.js";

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
  for (const option of options ?? []) {
    const column =
      named.find((name) => option.startsWith(`${name}=`)) ??
      named.find((name) => option.toLowerCase().startsWith(`${name.toLowerCase()}=`));
    if (column === undefined) ofFile.push(option);
    else byColumn.set(column, [...(byColumn.get(column) ?? []), option.slice(column.length + 1)]);
  }
  const notes = ofFile
    .filter((option) => option.indexOf("=") > 0)
    .map((option) => `--null ${quoted(option)} names no column, so it applies to cells with exactly that content.`);
  return { ofFile: ofFile.length > 0 || byColumn.size === 0 ? options && ofFile : undefined, byColumn, notes };
};
