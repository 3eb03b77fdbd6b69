import { problemOfError } from "@concordat/json";
import type { Replica, Uuid } from "@concordat/replica";
import type { EntryNote } from "./entry-life.js";
import { type ImportNotes, withNotes } from "./import-notes.js";

export const STEP_ENTRIES = 500;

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
  for (const rest = [...uuids]; rest.length > 0;) {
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
