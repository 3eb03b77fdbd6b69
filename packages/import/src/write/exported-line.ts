import { attributesToJson, type JsonObject } from "@concordat/json";
import type { Replica } from "@concordat/replica";
import type { Verdict } from "./cell-verdict.js";
import { type Cell, cellHashOf, nameOfCell } from "./cells.js";
import type { ImportedLine } from "./entry-life.js";
import type { ImportRow } from "./import-request.js";
import { shortHashOf } from "./print.js";
import { DECLINED, type Receipt } from "./receipts.js";
import { keyOf } from "./sheet-edits.js";

/** Returns the `source` of the receipts for an exported line. */
export const sourceOfLine = (since: number): string => shortHashOf(`line ${since}`);

export const nameOfLine = ({ uuid, since }: ImportRow): string => `${uuid} ${since}`;

/**
 * Reads from the history the values with which lines were exported, by `nameOfLine`. An entry that was copied from an
 * export has those values at its creation. The result omits a line whose entry is unchanged, or has no complete
 * history.
 */
export const readExportedValues = async (
  replica: Replica,
  rows: readonly ImportRow[],
): Promise<ReadonlyMap<string, JsonObject>> => {
  const values = new Map<string, JsonObject>();
  const lines = rows.filter(({ since }) => since !== undefined);
  if (lines.length === 0 || replica.status().history === undefined) return values;
  const entries = await replica.getMany(lines.map(({ uuid }) => uuid));
  for (const [at, line] of lines.entries()) {
    const [entry, since = 0] = [entries[at], line.since];
    if (entry === undefined || entry.modifiedAt.ts <= since) continue;
    const past = await replica.get(line.uuid, { at: { ts: Math.max(since, entry.createdAt.ts) } });
    // An entry of a kind that the history excludes has no past attributes.
    if (past?.isComplete && Object.keys(past.attributes).length > 0)
      values.set(nameOfLine(line), attributesToJson(past.attributes));
  }
  return values;
};

/** Returns the receipt for the edits of an exported line, and for the cells that the user has newly declined. */
export const lineReceiptOf = (
  uuid: string,
  { contested, isCopy, row, taken }: { row: ImportRow; isCopy: boolean } & Record<Verdict, readonly Cell[]>,
  earlier: readonly Receipt[],
  keepsChanges = false,
): Pick<Receipt, "source" | "cells"> | undefined => {
  if (row.since === undefined) return undefined;
  const source = sourceOfLine(row.since);
  const said = (cell: Cell, mark = "") => [keyOf(cell), mark + cellHashOf(uuid, nameOfCell(cell), cell.file)] as const;
  const declined = (keepsChanges ? contested : [])
    .map((cell) => said(cell, DECLINED))
    .filter(([key, text]) => !earlier.some((one) => one.source === source && one.cells[key] === text));
  const cells = [...(isCopy ? [] : taken.map((cell) => said(cell))), ...declined];
  return cells.length > 0 ? { source, cells: Object.fromEntries(cells) } : undefined;
};

/** The write that produced the current value of an attribute, set element or map key. */
export interface LastWrite {
  readonly micros: number;
  readonly isCreation: boolean;
  /** Whether the node that exported the line had received the write, provided that the write is older than the line. */
  readonly isSeen: () => boolean;
  /** Whether an earlier import of the same file made the write. */
  readonly isOfFile: boolean;
  readonly isOfRun: boolean;
  /** The exported line from which the value was imported. */
  readonly line: ImportedLine | undefined;
}

/**
 * When an exported line differs from its entry, uses timestamps to determine whether a cell was changed in the file or
 * in the database. A value's timestamp is normally the time at which it was written. For an imported value, the
 * timestamp of the exported line is used instead.
 */
export const verdictByTime = (since: number, write: LastWrite): Verdict => {
  const { micros, isCreation, line, isOfFile, isOfRun } = write;
  // An older write that the exporting node lacked looks exactly like an edit of the line.
  if (!(micros > since)) return write.isSeen() ? "taken" : "contested";
  // An entry that was created after the export is a copy, whose values may be older or newer than the line.
  if (line === undefined) return isCreation ? "contested" : "kept";
  if (line.since === since) return !line.isEdit || isOfFile ? "taken" : "contested";
  if (isOfRun) return line.since < since ? "taken" : "kept";
  // A later line is no proof of a later value, because its node may not have had this line's write.
  return line.since < since && !line.isNewWrite ? "taken" : "contested";
};
