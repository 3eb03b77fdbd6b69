import { problemOfError } from "@concordat/json";
import type { Replica, Uuid } from "@concordat/replica";
import type { EntryNote } from "./entry-life.js";
import { type ImportNotes, type ImportSummary, withNotes } from "./import-notes.js";

export const STEP_ENTRIES = 500;

/** Lists the recorded imports, including undone ones, newest first. */
export const listImports = (replica: Replica): Promise<readonly ImportSummary[]> =>
  withNotes(replica, ({ runs }) => [...runs.values()].sort((one, other) => (timeOf(one) < timeOf(other) ? 1 : -1)));

const timeOf = ({ startedAt, wroteAt = startedAt }: ImportSummary): string => wroteAt;

/**
 * Runs `work` on each entry and its note, using one transaction per batch.
 *
 * @param onRefused receives each entry whose change the schema rejects. The batch is then retried without that entry.
 */
export const forEachNote = async (
  replica: Replica,
  uuids: Iterable<Uuid>,
  work: (notes: ImportNotes, uuid: Uuid, note: EntryNote) => void | Promise<void>,
  onRefused?: (uuid: Uuid) => void,
): Promise<void> => {
  for (const rest = [...uuids]; rest.length > 0; ) {
    const some = rest.splice(-STEP_ENTRIES);
    let current: Uuid | undefined;
    await withNotes(replica, async (notes) => {
      await notes.load(some);
      for (current of some) await work(notes, current, await notes.of(current));
      current = undefined;
    }).catch((error: unknown) => {
      const refused: Uuid = current ?? Object(error).entry;
      if (!onRefused || !some.includes(refused) || problemOfError(error).status >= 500) throw error;
      onRefused(refused);
      rest.push(...some.filter((uuid) => uuid !== refused));
    });
  }
};

/**
 * Discards the undo data (the replaced values) of imports that are older than `ms`. The hashes of imported rows are
 * kept for as long as their entries exist.
 */
export const forgetImports = async (replica: Replica, ms: number): Promise<void> => {
  for (const summary of await listImports(replica)) {
    const { id, undoneAt } = summary;
    if (Date.parse(undoneAt ?? timeOf(summary)) > ms) continue;
    await forEachNote(replica, await withNotes(replica, (notes) => notes.writtenBy(id)), (_notes, _uuid, note) => {
      if (undoneAt && !Object.values(note.makers).includes(id))
        note.listed = note.listed.filter(({ run }) => run !== id);
      if (undoneAt) note.edits = note.edits?.filter(({ run }) => run !== id);
      delete note.lines?.[id];
      for (const [life, maker] of Object.entries(note.makers)) if (maker === id) delete note.makers[life];
      for (const [place, changes] of Object.entries(note.places)) {
        for (const [change, { run }] of Object.entries(changes))
          if (run === id || Number.parseInt(change, 10) <= ms * 1_000) delete changes[change];
        if (Object.keys(changes).length === 0) delete note.places[place];
      }
      note.counted = note.counted.filter(({ run }) => run !== id);
    });
    await withNotes(replica, (notes) => notes.forgetRun(id));
  }
};
