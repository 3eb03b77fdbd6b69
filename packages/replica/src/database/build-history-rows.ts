import { CommitBuilder } from "./commit-builder.js";
import type { Database } from "./database.js";
import { mentionKeysOf, NO_HISTORY, totalsWith } from "./history-rows.js";
import { MENTIONS, NOTHING } from "./key-space.js";
import { RECORD_RANGE } from "./record-uuid.js";
import { storedEntryOf } from "./rows.js";
import { freshPagesIn, removalsOfRows } from "./snapshot-reads.js";
import { stateOfRecord } from "./stored-state.js";

/**
 * Builds the mention rows (the index from entries and transactions to history records) and the history totals, if they
 * are outdated. The caller must hold the write lock,
 * unless the database is not serving requests yet.
 */
export const buildHistoryRows = async (database: Database): Promise<void> => {
  if (database.state.history) return;
  const { store } = database;
  for await (const rows of freshPagesIn(store, MENTIONS, ROWS_PER_COMMIT))
    await store.commit({ operations: removalsOfRows(rows) });
  let totals = NO_HISTORY;
  for await (const rows of freshPagesIn(store, RECORD_RANGE, ROWS_PER_COMMIT)) {
    const keys = rows.flatMap(({ value }) => {
      const { record } = storedEntryOf(value);
      const state = stateOfRecord(database, record);
      totals = totalsWith(totals, state, record.length, 1);
      return mentionKeysOf(state);
    });
    await store.commit({ operations: keys.map((key) => ({ key, value: NOTHING })) });
  }
  await new CommitBuilder(database).setHistory(totals).commit();
};

const ROWS_PER_COMMIT = 8_192;
