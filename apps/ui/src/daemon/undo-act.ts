import type { DoneAct } from "../model/data/done-acts.js";
import type { DataApi } from "./data-api.js";
import { undoImport } from "./import-api.js";

export const CHANGED = "someone else has changed the data in the meantime";

/** The error cause that marks a failed undo as not worth retrying. */
export const SPENT = Symbol("spent");

/** Undoes an action, and returns the number of entries that were skipped. */
export const undoAct = async (api: DataApi, { undoing }: DoneAct): Promise<number> => {
  if (undoing.kind === "none") throw new Error("the action cannot be undone", { cause: SPENT });
  if (undoing.kind === "write-back") return undoing.write();
  if (undoing.kind === "import") return (await undoImport(undoing.id)).left;
  const { returned, changed, deleted, skipped, skippedEntries } = await api.revert(undoing, { isPlan: false });
  if (skipped === 0 || returned + changed + deleted > 0) return skipped;
  const [first] = skippedEntries;
  throw new Error(first === undefined || first.reason === "changed-since" ? CHANGED : first.message, {
    cause: SPENT,
  });
};
