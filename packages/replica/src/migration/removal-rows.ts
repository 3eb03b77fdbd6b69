import { liveCreations, purgeableSince, sameBytes } from "@concordat/crdt";
import { encodeEntry, readPlainEntry } from "@concordat/protocol";
import type { Operation, Row } from "@concordat/storage";
import { WriteBatch } from "../batch/write-batch.js";
import { combinedRowOf } from "../database/combined-rows.js";
import type { Database } from "../database/database.js";
import { isInHole } from "../database/holes.js";
import { intactStateOf } from "../database/intact-state.js";
import { ALL_ENTRIES, entryKey, NOTHING, purgeKey, SPACES, uuidAtEnd } from "../database/key-space.js";
import { storedEntryOf } from "../database/rows.js";
import { estimateRebuildBytes } from "../reindex/index-space.js";
import { invalidateIndexes } from "./invalidate-indexes.js";
import type { MigrationStep } from "./migration-step.js";
import { stepOverRows } from "./step-over-rows.js";

/*
 * Version 1.5 and earlier purged the removals of registers, and did not purge a set or a map that had a hidden note.
 * Their purge rows therefore differ from those that `purgeableSince` gives.
 */

/** The disk space of a purge row, in pages that are half full. */
const PURGE_ROW_BYTES = 80;

/** Adds the purge rows that are missing. */
export const ADD_PURGE_ROWS: MigrationStep = {
  name: "add-purge-rows",
  // Counting the missing rows would take another pass over all entries. A tombstone already has its row.
  estimateBytes: ({ state }) => state.totals.liveEntries * PURGE_ROW_BYTES,
  run: (database, context) =>
    stepOverRows(database, context, ALL_ENTRIES, async (rows) => {
      const keys = rows.flatMap(({ value }) => purgeKeyOf(database, value) ?? []);
      const stored = await database.store.getMany(keys);
      const missing = keys.filter((_, at) => stored[at] === undefined);
      await commit(
        database,
        missing.map((key) => ({ key, value: NOTHING })),
      );
    }),
};

/** Removes the purge rows that do not match their entries. */
export const REMOVE_PURGE_ROWS: MigrationStep = {
  name: "remove-purge-rows",
  run: (database, context) =>
    stepOverRows(database, context, SPACES.purge, async (rows) => {
      const entries = await database.store.getMany(rows.map(({ key }) => entryKey(uuidAtEnd(key))));
      const isOutdated = ({ key }: Row, at: number): boolean => {
        const entry = entries[at];
        return entry !== undefined && !sameBytes(key, purgeKeyOf(database, entry) ?? NOTHING);
      };
      await commit(
        database,
        rows.filter(isOutdated).map(({ key }) => ({ key, value: undefined })),
      );
    }),
};

/**
 * Makes the replica rebuild the rows of the UUIDs that have several creations, if any of them may be outdated. Earlier
 * versions combined defaults and counters in another way, and listed no conflict for a deletion that missed a creation.
 */
export const CHECK_COMBINED_ROWS: MigrationStep = {
  name: "check-combined-rows",
  // The earlier steps that cause a rebuild concern the same entries, and one rebuild serves them all.
  estimateBytes: (database) => (database.hasCombined ? estimateRebuildBytes(database.store) : 0),
  run: (database, context) =>
    stepOverRows(database, context, SPACES.together, async (page) => {
      const rows = page.filter(({ key }) => !isInHole(database, uuidAtEnd(key)));
      const batch = new WriteBatch(database);
      await batch.load(rows.map(({ key }) => uuidAtEnd(key)));
      const isOutdated = ({ key, value }: Row): boolean => {
        const [visible, creations] = [batch.visible(uuidAtEnd(key)), batch.creationsOf(uuidAtEnd(key))];
        if (visible?.kind !== "live") return false;
        const { record } = storedEntryOf(combinedRowOf(value).visible);
        const isPartlyDeleted = liveCreations(creations).length < creations.length;
        return isPartlyDeleted || !sameBytes(record, encodeEntry(visible, database.table.indexOf));
      };
      if (rows.some(isOutdated)) await invalidateIndexes(database);
    }),
};

/** Returns the key of the purge row that a stored entry needs, if any. Most entries are plain, and are not decoded. */
const purgeKeyOf = (database: Database, row: Uint8Array): Uint8Array | undefined => {
  const { record } = storedEntryOf(row);
  const state = readPlainEntry(record, database.table.servers) ? undefined : intactStateOf(database, record);
  const since = state && purgeableSince(state);
  return state && since !== undefined ? purgeKey(since, state.uuid) : undefined;
};

const commit = async ({ store }: Database, operations: readonly Operation[]): Promise<void> => {
  if (operations.length > 0) await store.commit({ operations });
};
