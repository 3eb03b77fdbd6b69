import { sameBytes, type Uuid, uuidFromBytes, wellFormedEntry } from "@concordat/crdt";
import { encodeEntry } from "@concordat/protocol";
import type { Log } from "../api/ports.js";
import { messageOf } from "../api/replica-error.js";
import { WriteBatch } from "../batch/write-batch.js";
import { combinedRowOf } from "../database/combined-rows.js";
import type { Database } from "../database/database.js";
import { combinedKey, SPACES, uuidAtEnd } from "../database/key-space.js";
import { jsonRow } from "../database/meta.js";
import { storedEntryOf } from "../database/rows.js";
import { freshPagesIn } from "../database/snapshot-reads.js";
import { REPLICA_LIMITS } from "../runtime/replica-limits.js";

/** Records that the entries have been checked. Versions up to 1.1 stored `true`, and made only the first repair. */
const COPIES_CHECKED = jsonRow<true | typeof CHECK_VERSION>("copies-checked");

const CHECK_VERSION = 2;

/**
 * Repairs the restored copies that version 0.6.0 stored with an invalid causal context. Partners reject such a record,
 * so no other node has it, and its change IDs can stay. Also rebuilds the combined entries in which version 1.1 and
 * earlier left out a part of a counter. The check runs once per database, and reads only the entries that have had
 * several creations.
 *
 * The caller must hold the write lock, unless the database is not in use yet. This function never rejects, because a
 * database must open even if its disk is full.
 */
export const repairCopies = async (database: Database, log: Log): Promise<void> => {
  if (!database.hasCombined || database.index.rows !== "whole") return;
  try {
    if ((await COPIES_CHECKED.read(database.store)) === CHECK_VERSION) return;
    for await (const uuids of uuidsCreatedAgain(database))
      for (const uuid of await repairEntries(database, uuids))
        log.warn(
          "entry_repaired",
          `Repaired entry ${uuid}, which an earlier version had stored in a form that partners reject.`,
          { uuid },
        );
    database.writeWithNext(COPIES_CHECKED.write(CHECK_VERSION));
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

/**
 * Stages the malformed creations again, which makes them well-formed, and rebuilds outdated combined entries. Returns
 * the UUIDs of the malformed entries.
 */
const repairEntries = async (database: Database, uuids: readonly Uuid[]): Promise<ReadonlySet<Uuid>> => {
  const batch = new WriteBatch(database);
  await batch.load(uuids);
  const malformed = uuids
    .flatMap((uuid) => batch.creationsOf(uuid))
    .filter((state) => wellFormedEntry(state) !== state);
  for (const state of malformed) batch.stage(state);
  const rows = await database.store.getMany(uuids.map(combinedKey));
  for (const [at, uuid] of uuids.entries()) {
    const [row, visible, [first]] = [rows[at], batch.visible(uuid), batch.creationsOf(uuid)];
    if (!row || !visible || !first) continue;
    const { record } = storedEntryOf(combinedRowOf(row).visible);
    // Storing any creation again rebuilds the combined entry and its index rows.
    if (!sameBytes(record, encodeEntry(visible, database.table.indexOf))) batch.stage(first);
  }
  if (batch.writes) await batch.commit();
  return new Set(malformed.map(({ conflictOf, uuid }) => conflictOf ?? uuid));
};
