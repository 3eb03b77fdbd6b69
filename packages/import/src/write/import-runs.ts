import type { Replica } from "@concordat/replica";
import { forEachNote } from "./each-note.js";
import { changeNamed, isReverted, type OfChange } from "./entry-life.js";
import { followReverts } from "./follow-reverts.js";
import { withNotes } from "./import-notes.js";
import type { ImportSummary } from "./run-notes.js";

/** Lists the recorded imports, including undone ones, newest first. An import that was reverted counts as undone. */
export const listImports = async (replica: Replica): Promise<readonly ImportSummary[]> => {
  await followReverts(replica);
  return withNotes(replica, ({ runs }) =>
    [...runs.values()].sort((one, other) => (timeOf(one) < timeOf(other) ? 1 : -1)),
  );
};

const timeOf = ({ startedAt, wroteAt = startedAt }: ImportSummary): string => wroteAt;

/**
 * Discards the undo data (the replaced values) of imports that are older than `ms`. The hashes of imported rows are
 * kept for as long as their entries exist.
 */
export const forgetImports = async (replica: Replica, ms: number): Promise<void> => {
  for (const summary of await listImports(replica)) {
    const { id, undoneAt } = summary;
    if (Date.parse(undoneAt ?? timeOf(summary)) > ms) continue;
    // Changing the forms first keeps the short notes short. The notes of an undone import are all rewritten instead.
    if (!undoneAt) await withNotes(replica, (notes) => notes.forgetForms(id, "undo data"));
    const times = await withNotes(replica, (notes) => notes.revertsOf(id));
    await forEachNote(replica, await withNotes(replica, (notes) => notes.writtenBy(id)), (_notes, _uuid, note) => {
      if (undoneAt && !Object.values(note.makers).includes(id))
        note.listed = note.listed.filter(({ run }) => run !== id);
      if (undoneAt) note.edits = note.edits?.filter(({ run }) => run !== id);
      const isKept = ({ change, run }: OfChange): boolean => run !== id || !isReverted(note, change);
      [note.listed, note.edits] = [note.listed.filter(isKept), note.edits?.filter(isKept)];
      note.reverted = note.reverted?.filter((change) => !times.has(changeNamed(change).ts));
      delete note.lines?.[id];
      for (const [life, maker] of Object.entries(note.makers)) if (maker === id) delete note.makers[life];
      for (const [place, changes] of Object.entries(note.places)) {
        for (const [change, { run }] of Object.entries(changes))
          if (run === id || Number.parseInt(change, 10) <= ms * 1_000) delete changes[change];
        if (Object.keys(changes).length === 0) delete note.places[place];
      }
      note.counted = note.counted.filter(({ run }) => run !== id);
    });
    await withNotes(replica, async (notes) => {
      if (undoneAt) await notes.forgetForms(id, "all");
      await notes.forgetRun(id);
    });
  }
};
