import type { Json } from "@concordat/json";
import type { Verdict } from "./cell-verdict.js";
import type { Cell } from "./cells.js";
import type { ImportedLine } from "./entry-life.js";
import { isEqual } from "./print.js";

/** The write that produced the current value of an attribute, set element or map key. */
export interface LastWrite {
  readonly micros: number;
  readonly isCreation: boolean;
  /** Whether an earlier import of the same file made the write. */
  readonly isOfFile: boolean;
  /** The exported line from which an import took the value. `replaced` is the value that the import overwrote. */
  readonly line: ImportedLine | undefined;
  readonly replaced: Json | undefined;
}

/**
 * Uses timestamps to decide whether the file or the database changed a cell, when an exported line differs from its
 * entry. A value dates from when it was written, but an imported value dates from the time of its export.
 */
export const verdictByTime = (since: number, { file }: Cell, write: LastWrite): Verdict => {
  const { micros, isCreation, line, replaced, isOfFile } = write;
  if (!(micros > since)) return "taken";
  // A value that dates from the entry's creation on this node also came from an export.
  if (line === undefined) return isCreation ? "taken" : "kept";
  if (line.since > since) return "kept";
  if (line.since < since || !line.isEdit) return "taken";
  if (isEqual(file, replaced)) return "kept";
  return isOfFile ? "taken" : "contested";
};

/**
 * Returns whether a cell shows that the export was edited. That is the case if the cell differs from a value that
 * predates the export, or from another edit. It is also the case if the cell equals a value that the entry received
 * after the export, other than by a revert.
 */
export const showsEdit = (since: number, { file, here }: Cell, write: LastWrite): boolean => {
  const { micros, isCreation, line, replaced } = write;
  if (isEqual(file, here)) return file !== undefined && micros > since && !isCreation && line?.isEdit !== false;
  return !(micros > since) || (line?.since === since && !(line.isEdit && isEqual(file, replaced)));
};
