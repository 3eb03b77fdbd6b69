import { type Uuid, uuidFromBytes, wellFormedEntry } from "@concordat/crdt";
import type { KeyRange, Row } from "@concordat/storage";
import type { Log } from "../api/ports.js";
import { WriteBatch } from "../batch/write-batch.js";
import type { Database } from "../database/database.js";
import { isInHole } from "../database/holes.js";
import { SPACES, uuidAtEnd } from "../database/key-space.js";
import { jsonRow } from "../database/meta.js";
import { invalidateIndexes } from "./invalidate-indexes.js";
import type { MigrationStep } from "./migration-step.js";
import { stepOverRows } from "./step-over-rows.js";

/*
 * Version 0.6.0 stored some restored copies with an invalid causal context. Partners reject such a record, so no other
 * node has it, and its change IDs can stay. The fault affects only the entries that have had several creations.
 */

/** Versions 1.2 to 1.5 stored 2 in this row once they had made the repair. */
const COPIES_CHECKED = jsonRow<unknown>("copies-checked");

const repairStep = (name: string, range: KeyRange, uuidOf: (row: Row) => Uuid): MigrationStep => ({
  name,
  async run(database, context) {
    if ((await COPIES_CHECKED.read(database.store)) === 2) return undefined;
    return stepOverRows(database, context, range, (rows) => {
      // A partner returns the entries in holes, and no partner has a malformed one.
      const uuids = rows.map(uuidOf).filter((uuid) => !isInHole(database, uuid));
      return repairEntries(database, uuids, context.log);
    });
  },
});

/** Repairs the UUIDs that have several creations. */
export const REPAIR_COMBINED_ENTRIES = repairStep("combined-entries", SPACES.together, ({ key }) => uuidAtEnd(key));

/** Repairs the UUIDs whose earlier creations have been purged. */
export const REPAIR_DERIVED_ENTRIES = repairStep("derived-entries", SPACES.derived, ({ value }) =>
  uuidFromBytes<Uuid>(value),
);

const repairEntries = async (database: Database, uuids: readonly Uuid[], log: Log): Promise<void> => {
  const batch = new WriteBatch(database);
  await batch.load(uuids);
  const malformed = uuids
    .flatMap((uuid) => batch.creationsOf(uuid))
    .filter((state) => wellFormedEntry(state) !== state);
  if (malformed.length === 0) return;
  await invalidateIndexes(database);
  // Staging a state makes it well-formed.
  for (const state of malformed) batch.stage(state);
  if (batch.writes) await batch.commit();
  for (const uuid of new Set(malformed.map(({ conflictOf, uuid }) => conflictOf ?? uuid)))
    log.warn(
      "entry_repaired",
      `Repaired entry ${uuid}, which an earlier version had stored in a form that partners reject.`,
      {
        uuid,
      },
    );
};
