import { formatCount } from "@concordat/system";

/** Describes a row whose number of cells differs from the header row. The result follows a line number. */
export const widthWords = (cells: number, columns: number): string =>
  `has ${formatCount(cells)} ${cells === 1 ? "cell" : "cells"}, but the file has ${formatCount(columns)} ${columns === 1 ? "column" : "columns"}`;

export const separatorRemedy = (separator: string): string =>
  `A value may contain an unquoted separator (${JSON.stringify(separator)}), which shifts the columns after it. Put such values in double quotes, or export the file again with quoting.`;

/**
 * Notices rows of unequal width. Omitted or additional empty cells at the end of a row are harmless, but they look the
 * same as an unquoted separator in a row whose last column is empty.
 */
export class RowWidths {
  #first: { readonly cells: number; readonly line: number } | undefined;
  #hasDiffered = false;

  /** Returns a description of the first row whose width differs from the rows before it. */
  observe(cells: number, line: number): string | undefined {
    this.#first ??= { cells, line };
    if (this.#hasDiffered || cells === this.#first.cells) return undefined;
    this.#hasDiffered = true;
    const comparison = cells > this.#first.cells ? "more" : "fewer";
    return `line ${formatCount(line)} has ${comparison} cells than line ${formatCount(this.#first.line)}`;
  }
}
