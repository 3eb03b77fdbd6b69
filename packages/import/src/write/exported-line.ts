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
  /** The exported line from which the value was imported. `replaced` is the value that the import overwrote. */
  readonly line: ImportedLine | undefined;
  readonly replaced: Json | undefined;
}

/**
 * When an exported line differs from its entry, uses timestamps to determine whether a cell was changed in the file or
 * in the database. A value's timestamp is normally the time at which it was written. For an imported value, the
 * timestamp of the exported line is used instead.
 */
export const verdictByTime = (since: number, { file }: Cell, write: LastWrite): Verdict => {
  const { micros, isCreation, line, replaced, isOfFile } = write;
  if (!(micros > since)) return "taken";
  // A value that was written when the entry was created on this node also came from an export.
  if (line === undefined) return isCreation ? "taken" : "kept";
  if (line.since > since) return "kept";
  if (line.since < since || !line.isEdit) return "taken";
  if (isEqual(file, replaced)) return "kept";
  return isOfFile ? "taken" : "contested";
};

/**
 * Returns whether a cell indicates that the export was edited. This is the case if the cell differs from a stored value
 * that either predates the export or was imported from another edited copy of it. It is also the case if the cell
 * equals a value that was written after the export, unless a revert wrote that value.
 */
export const showsEdit = (since: number, { file, here }: Cell, write: LastWrite): boolean => {
  const { micros, isCreation, line, replaced } = write;
  if (isEqual(file, here)) return file !== undefined && micros > since && !isCreation && line?.isEdit !== false;
  return !(micros > since) || (line?.since === since && !(line.isEdit && isEqual(file, replaced)));
};
