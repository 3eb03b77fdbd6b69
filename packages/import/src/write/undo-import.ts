import { actingAs, type Replica, type RevertOutcome, type Uuid } from "@concordat/replica";
import { recordedWriteAt } from "@concordat/replica/internal";
import { forEachNote } from "./each-note.js";
import { importedWritesIn } from "./entry-life.js";
import { followReverts } from "./follow-reverts.js";
import { importActor, notesUndoActor, undoActor } from "./import-actor.js";
import { type ImportNotes, withNotes } from "./import-notes.js";
import { listImports } from "./import-runs.js";
import { findLaterFiles } from "./later-imports.js";
import { undoFromNotes } from "./undo-from-notes.js";

/** The result of undoing an import. */
export interface UndoAnswer {
  /** The number of entries created by the import that the undo removed. */
  readonly removed: number;
  /** The number of entries whose previous values were restored. */
  readonly restored: number;
  /**
   * The number of entries that were not fully reverted, because they were changed or deleted after the import, or
   * because reverting them would violate the schema.
   */
  readonly left: number;
  /** The first few entries that were not fully reverted. */
  readonly examples: readonly Uuid[];
  /**
   * The files of later imports that may have the same rows, oldest first. Import them again, because the undo also
   * removes the values that they only repeated. The field is absent if there are none.
   */
  readonly laterFiles?: readonly string[];
}

const EXAMPLES_MAX = 10;

/**
 * Undoes an import. Restores every attribute, set element and map key that the import wrote to its previous value,
 * unless it has been modified since. An entry that the import created is deleted, unless others have written to it or
 * refer to it. It is safe to rerun after an interruption.
 *
 * The undo is a revert of whatever the history has recorded, so that no node can revert those transactions again. The
 * import's notes undo only the rest.
 */
export const undoImport = async (replica: Replica, id: Uuid): Promise<UndoAnswer> => {
  const laterFiles = findLaterFiles(await listImports(replica), id);
  const { recorded, unrecorded, hasOtherUndone } = await withNotes(replica, async (notes) => {
    notes.noteUndoing(id);
    const hasOtherUndone = [...notes.runs.keys()].some((run) => run !== id && notes.isUndone(run));
    return { ...(await splitByHistory(notes, id)), hasOtherUndone };
  });
  const outcome = recorded.size > 0 ? await revertImport(replica, id) : NOTHING_REVERTED;
  const skipped = new Set(outcome.skippedEntries.map(({ uuid }) => uuid));
  // The unrecorded part of the import may be what blocked the revert of an entry.
  const rest = new Set(unrecorded.size > 0 ? [...unrecorded, ...skipped] : []);
  // A revert uncovers the previous values, which may come from an import that was undone while this one hid them.
  await forEachNote(replica, hasOtherUndone ? recorded : [], (notes, uuid, note) => {
    if (!note.isTakenBack && importedWritesIn(note).some(({ run }) => run !== id && notes.isUndone(run)))
      rest.add(uuid);
  });
  const noted = await undoFromNotes(actingAs(replica, notesUndoActor(id)), rest, id);
  await withNotes(replica, (notes) => notes.noteUndone(id));

  // An entry that both steps have written counts once.
  const isReverted = (uuid: Uuid): boolean => recorded.has(uuid) && !skipped.has(uuid);
  const repeated = [...noted.removed, ...noted.restored].filter(isReverted).length;
  const left = [...new Set([...skipped, ...[...noted.left].filter((uuid) => !isReverted(uuid))])].filter(
    (uuid) => !noted.removed.has(uuid),
  );
  return {
    removed: outcome.deleted + noted.removed.size,
    restored: Math.max(0, outcome.changed + outcome.returned - repeated) + noted.restored.size,
    left: left.length,
    examples: left.slice(0, EXAMPLES_MAX),
    ...(laterFiles.length > 0 && { laterFiles }),
  };
};

type Reverted = Pick<RevertOutcome, "changed" | "deleted" | "returned" | "skippedEntries">;

const NOTHING_REVERTED: Reverted = { changed: 0, deleted: 0, returned: 0, skippedEntries: [] };

const revertImport = async (replica: Replica, id: Uuid): Promise<Reverted> => {
  // `bytesMax` ends the list of changes, but not the list of skipped entries.
  const options = { entriesMax: Number.POSITIVE_INFINITY, bytesMax: 1, evenIfOff: true };
  const outcome = await actingAs(replica, undoActor(id)).revert({ by: importActor(id) }, options);
  await followReverts(replica);
  return outcome;
};

/** Returns the entries for which the history has a record of the import, and those for which a record is missing. */
const splitByHistory = async (notes: ImportNotes, id: Uuid): Promise<Record<"recorded" | "unrecorded", Set<Uuid>>> => {
  const [recorded, unrecorded] = [new Set<Uuid>(), new Set<Uuid>()];
  for await (const { micros, uuids } of notes.transactionsOf(id)) {
    const covered = new Set((await recordedWriteAt(notes.transaction, micros, importActor(id)))?.entries());
    for (const uuid of uuids()) (covered.has(uuid) ? recorded : unrecorded).add(uuid);
  }
  return { recorded, unrecorded };
};
