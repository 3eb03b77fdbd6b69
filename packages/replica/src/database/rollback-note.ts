import { claimedRows, type ServerUuid } from "@concordat/crdt";
import type { Database } from "./database.js";
import { localNoteOperations, readLocalNotes } from "./local-notes.js";

const NAME = "rolled back";

/** The key for all writers. It is used when a restore cannot read the database that it replaces. */
const ANY_WRITER = "*";

/** For each writer, the time in microseconds up to which restores have deliberately discarded its changes. */
type RollbackNote = Record<string, number>;

/** Records in a local note which changes a restore discards, so that offline clients cannot replay them. */
export const recordRollback = async (
  replaced: Database | undefined,
  restored: Database,
  nowMicros: number,
): Promise<void> => {
  const note = await readNote(restored);
  if (replaced?.domainUuid === restored.domainUuid)
    for (const [server, { seen }] of claimedRows(restored.state.ruv, replaced.state.ruv))
      note[server] = Math.max(seen, note[server] ?? 0);
  else note[ANY_WRITER] = nowMicros;
  await restored.store.commit({ operations: localNoteOperations(new Map([[NAME, JSON.stringify(note)]])) });
};

/** Returns a function that gives the time up to which a writer's changes were rolled back, or 0. */
export const readRollbacks = async (database: Database): Promise<(server: ServerUuid) => number> => {
  const note = await readNote(database);
  return (server) => Math.max(note[server] ?? 0, note[ANY_WRITER] ?? 0);
};

/** Returns the time of the newest change that was rolled back, or 0. */
export const readNewestRollback = async (database: Database): Promise<number> =>
  Object.values(await readNote(database)).reduce((newest, micros) => Math.max(newest, micros), 0);

const readNote = async ({ store }: Database): Promise<RollbackNote> =>
  JSON.parse((await readLocalNotes(store, [NAME]))[0] ?? "{}");
