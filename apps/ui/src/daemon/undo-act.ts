import type { RevertOutcomeJson } from "@concordat/http-api/json";
import { shortUuid } from "@concordat/http-api/names";
import { type DoneAct, type LeftEntries, recordedAct } from "../model/data/done-acts.js";
import type { EntryChange } from "../model/data/entry-change.js";
import { formatEntries } from "../model/quantity.js";
import { sentence } from "../model/sentence.js";
import type { DataApi } from "./data-api.js";
import { findEntryNames, withEntryNames } from "./entry-names.js";
import { undoImport } from "./import-api.js";

export const CHANGED = "someone else has changed the data in the meantime";

/** The error cause that marks a failed undo as not worth retrying. */
export const SPENT = Symbol("spent");

/** Undoes an action, and returns the entries that it could not undo completely. Rejects if a revert skips them all. */
export const undoAct = async (api: DataApi, { undoing, changes }: DoneAct): Promise<LeftEntries> => {
  if (undoing.kind === "none") throw new Error("the action cannot be undone", { cause: SPENT });
  if (undoing.kind === "write-back") return undoing.write();
  if (undoing.kind === "import") {
    const { removed, restored, left, examples } = await undoImport(undoing.id);
    return { count: left, examples: examples.map((uuid) => ({ uuid })), isNothingUndone: removed + restored === 0 };
  }
  const outcome = await api.revert(undoing, { isPlan: false });
  const examples = outcome.skippedEntries.map(({ uuid, reason, message }) => ({
    uuid,
    reason: reason === "changed-since" ? CHANGED : message,
  }));
  const isNothingUndone = !hasEffect(outcome);
  if (!isNothingUndone || outcome.skipped === 0) return { count: outcome.skipped, examples, isNothingUndone };
  throw new Error(await withEntryNames(api, examples[0]?.reason ?? CHANGED, changes), { cause: SPENT });
};

/**
 * Creates the undo record for the resolution of a conflict. A revert does not bring a conflict back, so a resolution
 * that has changed no value cannot be undone.
 */
export const resolutionAct = async (
  api: DataApi,
  words: string,
  id: string | undefined,
): Promise<DoneAct | undefined> => {
  if (id === undefined) return undefined;
  // The resolution has succeeded, so a failed preview is no error.
  const plan = await api.revert({ transactions: [id] }, { isPlan: true }).catch(() => undefined);
  return plan && !hasEffect(plan) ? { words, changes: [], undoing: { kind: "none" } } : recordedAct(words, id);
};

const hasEffect = ({ returned, changed, deleted }: RevertOutcomeJson): boolean => returned + changed + deleted > 0;

const ENTRIES_NAMED = 3;

/** Reports an undo. The report names the entries that were not undone, and says in which state they are. */
export const describeUndo = async (api: DataApi, act: DoneAct, left: LeftEntries): Promise<string> => {
  // An earlier attempt whose response was lost, or another user, may have undone the action.
  if (left.count === 0) return `${left.isNothingUndone ? "Nothing was left to undo" : "Undone"}: ${act.words}.`;
  const examples = left.examples.slice(0, ENTRIES_NAMED);
  const uuids = examples.map(({ uuid }) => uuid);
  const changes = act.changes.length > 0 ? act.changes : await findLastChanges(api, uuids);
  const entries = await findEntryNames(api, uuids, changes);
  const sentences = examples.map(async ({ uuid, reason }) => {
    const { name = shortUuid(uuid), exists } = entries.get(uuid) ?? {};
    const change = act.changes.find((one) => one.uuid === uuid);
    const state = stateOf(exists, change);
    return `“${name}” ${state}.${reason ? ` ${sentence(await withEntryNames(api, reason, changes))}` : ""}`;
  });
  const moreCount = left.count - examples.length;
  return [
    `${left.isNothingUndone ? "Could not undo" : "Partly undone"}: ${act.words}.`,
    ...(await Promise.all(sentences)),
    ...(moreCount > 0 ? [`The undo has also skipped values in ${formatEntries(moreCount)}.`] : []),
  ].join(" ");
};

const stateOf = (exists: boolean | undefined, change: EntryChange | undefined): string => {
  if (exists === false) return "is still deleted";
  return exists && change && change.before === undefined ? "still exists" : "has values that could not be restored";
};

/** Reads the last recorded change of each entry, because the page forgets the values of an action when it reloads. */
const findLastChanges = async (api: DataApi, uuids: readonly string[]): Promise<readonly EntryChange[]> => {
  const pages = await Promise.all(uuids.map((entry) => api.history({ entry, limit: 1 }).catch(() => undefined)));
  return pages
    .flatMap((page) => page?.transactions[0]?.entries ?? [])
    .map(({ uuid, before }) => ({ uuid, before: { attributes: before }, after: undefined }));
};
