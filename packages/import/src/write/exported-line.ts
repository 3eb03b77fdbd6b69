import type { Json } from "@concordat/json";
import type { Verdict } from "./cell-verdict.js";
import type { Cell } from "./cells.js";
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
  const { micros, isCreation, line, replaced, isOfFile } = write;
  if (!(micros > since)) return "taken";
  // What it has had since it was made here came from an export, too.
  if (line === undefined) return isCreation ? "taken" : "kept";
  if (line.since > since) return "kept";
  if (line.since < since || !line.isEdit) return "taken";
  if (isEqual(file, replaced)) return "kept";
  return isOfFile ? "taken" : "contested";
};

/**
 * Whether a cell shows that its export is not as it was written: it differs from an older value, or from another edit,
 * or it equals a value that the entry got after the export, and not by being put back.
 */
export const showsEdit = (since: number, { file, here }: Cell, write: LastWrite): boolean => {
  const { micros, isCreation, line, replaced } = write;
  if (isEqual(file, here)) return file !== undefined && micros > since && !isCreation && line?.isEdit !== false;
  return !(micros > since) || (line?.since === since && !(line.isEdit && isEqual(file, replaced)));
};
