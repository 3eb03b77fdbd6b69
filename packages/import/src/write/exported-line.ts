import type { Verdict } from "./cell-verdict.js";
import type { ImportedLine } from "./entry-life.js";

/** The write that produced the current value of an attribute, set element or map key. */
export interface LastWrite {
  readonly micros: number;
  readonly isCreation: boolean;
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
  if (!(micros > since)) return "taken";
  // An entry that was created after the export is a copy, whose values may be older or newer than the line.
  if (line === undefined) return isCreation ? "contested" : "kept";
  if (line.since === since) return !line.isEdit || isOfFile ? "taken" : "contested";
  if (isOfRun) return line.since < since ? "taken" : "kept";
  // A later line is no proof of a later value, because its node may not have had this line's write.
  return line.since < since && !line.isNewWrite ? "taken" : "contested";
};
