// Every undo, revert and resolution is reported from here, with what the node has answered.
import type { JsonObject, RevertOutcomeJson, SchemaJson } from "@concordat/http-api/json";
import { shortUuid } from "@concordat/http-api/names";
import { labelOf } from "../model/data/columns.js";
import { listed } from "../model/data/decision.js";
import { type DoneAct, type LeftEntries, recordedAct } from "../model/data/done-acts.js";
import type { EntryChange } from "../model/data/entry-change.js";
import { skipText } from "../model/data/transaction-text.js";
import { listUniqueNames } from "../model/data/unique-values.js";
import { isEqual } from "../model/data/value.js";
import { formatCount, formatEntries } from "../model/quantity.js";
import { sentence } from "../model/sentence.js";
import type { DataApi, Resolved } from "./data-api.js";
import { findEntryNames, withEntryNames } from "./entry-names.js";
import { undoImport } from "./import-api.js";

export const CHANGED = "someone else has changed the data in the meantime";

/** The error cause that marks a failed undo as not worth retrying. */
export const SPENT = Symbol("spent");

/** Undoes an action, and returns the entries that it could not undo completely. */
export const undoAct = async (api: DataApi, { undoing }: DoneAct): Promise<LeftEntries> => {
  if (undoing.kind === "none") throw new Error("the action cannot be undone", { cause: SPENT });
  if (undoing.kind === "write-back") return undoing.write();
  if (undoing.kind === "revert") return leftBy(await api.revert(undoing, { isPlan: false }));
  const { removed, restored, left, skippedEntries = [], isPartial } = await undoImport(undoing.id);
  const isNothingUndone = removed + restored === 0;
  const notes = [
    ...(isNothingUndone ? [] : [`Deleted ${formatEntries(removed)} and restored values in ${formatCount(restored)}.`]),
    ...(isPartial ? ["The history may lack the first rows of the import, which the undo then did not cover."] : []),
  ];
  return { count: left, examples: skippedEntries, isNothingUndone, notes };
};

/** Returns the entries that a revert has skipped. */
export const leftBy = (outcome: RevertOutcomeJson): LeftEntries => ({
  count: outcome.skipped,
  examples: outcome.skippedEntries,
  isNothingUndone: outcome.returned + outcome.changed + outcome.deleted === 0,
});

/** Reports an undo. */
export const describeUndo = async (api: DataApi, act: DoneAct, left: LeftEntries): Promise<string> => {
  // An earlier attempt whose response was lost, or another user, may have undone the action.
  const [complete, partial] = left.isNothingUndone
    ? ["Nothing was left to undo", "Could not undo"]
    : ["Undone", "Partly undone"];
  const verdict = `${left.count === 0 ? complete : partial}: ${act.words}.`;
  return [verdict, ...(left.notes ?? []), ...(await describeLeft(api, left, act.changes))].join(" ");
};

const ENTRIES_NAMED = 3;

/** Returns the sentences that name the entries that an undo or a revert has kept, and say why. */
export const describeLeft = async (
  api: DataApi,
  left: LeftEntries,
  known: readonly EntryChange[] = [],
): Promise<readonly string[]> => {
  const examples = left.examples.slice(0, ENTRIES_NAMED);
  const uuids = examples.map(({ uuid }) => uuid);
  const changes = known.length > 0 ? known : await findLastChanges(api, uuids);
  const entries = await findEntryNames(api, uuids, changes);
  const sentences = examples.map(async (example) => {
    const { name = shortUuid(example.uuid), exists } = entries.get(example.uuid) ?? {};
    if (!("reason" in example)) {
      const change = known.find(({ uuid }) => uuid === example.uuid);
      return `“${name}” ${stateOf(exists, change)}.`;
    }
    // The node's message also names the entry that has the reference.
    if (example.reason === "referenced") return withEntryNames(api, example.message, changes);
    const isStillDeleted = exists === false && example.reason === "rejected";
    const text = isStillDeleted ? `is still deleted. ${sentence(example.message)}` : skipText(example);
    return `“${name}” ${await withEntryNames(api, text, changes)}`;
  });
  const moreCount = left.count - examples.length;
  return [
    ...(await Promise.all(sentences)),
    ...(moreCount > 0 ? [`Values in ${formatEntries(moreCount)} were also skipped.`] : []),
  ];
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

/**
 * Creates the undo record for the resolution of a conflict. A revert does not bring a conflict back, so a resolution
 * that has changed no value cannot be undone.
 *
 * @param source the values that the resolution was to copy or to restore
 */
export const resolutionAct = async (
  api: DataApi,
  schema: SchemaJson,
  words: string,
  { transactionId: id, uuid }: Resolved,
  source: JsonObject | undefined,
): Promise<DoneAct> => {
  // The resolution has succeeded, so a failed read is no error.
  const [plan, read] = await Promise.all([
    id === undefined ? id : api.revert({ transactions: [id] }, { isPlan: true }).catch(() => undefined),
    uuid === undefined || source === undefined ? undefined : api.entry(uuid).catch(() => undefined),
  ]);
  const stored = read?.entry.attributes;
  const dropped =
    source && stored ? listUniqueNames(schema, source).filter((name) => !isEqual(source[name], stored[name])) : [];
  const warning =
    read && dropped.length > 0
      ? `“${labelOf(read.entry, schema)}” was saved without its ${listed(dropped)}, because another entry has the same unique value.`
      : undefined;
  const act = plan && leftBy(plan).isNothingUndone ? undefined : recordedAct(words, id);
  return { words, changes: [], undoing: { kind: "none" }, ...act, warning };
};
