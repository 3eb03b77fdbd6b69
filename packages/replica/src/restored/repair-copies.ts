import { type Uuid, uuidFromBytes, wellFormedEntry } from "@concordat/crdt";
import type { Log } from "../api/ports.js";
import { messageOf } from "../api/replica-error.js";
import { WriteBatch } from "../batch/write-batch.js";
import type { Database } from "../database/database.js";
import { SPACES, uuidAtEnd } from "../database/key-space.js";
import { jsonRow } from "../database/meta.js";
import { freshPagesIn } from "../database/snapshot-reads.js";
import { REPLICA_LIMITS } from "../runtime/replica-limits.js";

/** Records that the restored entries have been checked. Every later write is well-formed. */
const COPIES_CHECKED = jsonRow<true>("copies-checked");

/**
 * Repairs the restored copies that version 0.6.0 stored with an invalid causal context. Partners reject such a record,
 * so no other node has it, and its change IDs can stay. The check runs once per database, and reads only the entries
 * that have had several creations.
 *
 * The caller must hold the write lock, unless the database is not in use yet. This function never rejects, because a
 * database must open even if its disk is full.
 */
export const repairCopies = async (database: Database, log: Log): Promise<void> => {
  if (!database.hasCombined || database.index.rows !== "whole") return;
  try {
    if (await COPIES_CHECKED.read(database.store)) return;
    for await (const uuids of uuidsCreatedAgain(database))
      for (const uuid of await repairEntries(database, uuids))
        log.warn(
          "entry_repaired",
          `Repaired entry ${uuid}, which an earlier version had stored in a form that partners reject.`,
          { uuid },
        );
    database.writeWithNext(COPIES_CHECKED.write(true));
  } catch (error) {
    log.warn(
      "entry_repair_failed",
      `Could not check the restored entries, and will try again at the next start: ${messageOf(error)}`,
    );
  }
};

/** Yields the UUIDs that have several creations, and then those whose earlier creations have been purged. */
async function* uuidsCreatedAgain({ store }: Database): AsyncGenerator<Uuid[]> {
  const { entriesReadMax } = REPLICA_LIMITS;
  for await (const rows of freshPagesIn(store, SPACES.together, entriesReadMax))
    yield rows.map(({ key }) => uuidAtEnd(key));
  for await (const rows of freshPagesIn(store, SPACES.derived, entriesReadMax))
    yield rows.map(({ value }) => uuidFromBytes<Uuid>(value));
}

/** Stages the malformed creations again, which makes them well-formed. Returns the UUIDs of their entries. */
const repairEntries = async (database: Database, uuids: readonly Uuid[]): Promise<ReadonlySet<Uuid>> => {
  const batch = new WriteBatch(database);
  await batch.load(uuids);
  const malformed = uuids
    .flatMap((uuid) => batch.creationsOf(uuid))
    .filter((state) => wellFormedEntry(state) !== state);
  for (const state of malformed) batch.stage(state);
  if (batch.writes) await batch.commit();
  return new Set(malformed.map(({ conflictOf, uuid }) => conflictOf ?? uuid));
};
