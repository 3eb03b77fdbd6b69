import type { Json } from "../json/json.js";
import type { Cell, Verdict } from "./cells.js";
import type { ImportedLine } from "./entry-life.js";
import { isEqual } from "./print.js";

/** The write that brought what stands at a place. */
export interface LastWrite {
  readonly micros: number;
  readonly isCreation: boolean;
  /** Whether an earlier import of the file at hand made it. */
  readonly isOfFile: boolean;
  /** The exported line that an import took it from, and the value that this replaced. */
  readonly line: ImportedLine | undefined;
  readonly replaced: Json | undefined;
}

/**
 * Who has changed a cell in which an exported line differs from its entry. A value counts from when it was written,
 * but one that came from an export, from the time of that.
 */
export const verdictByTime = (since: number, { file }: Cell, write: LastWrite): Verdict => {
  const { micros, line, replaced, isOfFile } = write;
  if (!(micros > since)) return "taken";
  if (line === undefined || line.since > since) return "kept";
  if (line.since < since || !line.isEdit) return "taken";
  if (isEqual(file, replaced)) return "kept";
  return isOfFile ? "taken" : "contested";
};

/** Whether a line has a value that the entry got after the export, and not by being put back. */
export const showsEdit = (since: number, { file, here }: Cell, { micros, isCreation, line }: LastWrite): boolean =>
  file !== undefined && isEqual(file, here) && micros > since && !isCreation && line?.isEdit !== false;
