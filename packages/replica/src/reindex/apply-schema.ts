import { type EntryState, sameBytes, type Uuid } from "@concordat/crdt";
import { readEntryKind, readLostUuid } from "@concordat/protocol";
import { expectRoom, type KeyRange, type Row, type Snapshot, type Store } from "@concordat/storage";
import { WriteBatch } from "../batch/write-batch.js";
import { hasValidators } from "../constraint/constraints.js";
import { withSurviving } from "../database/combined-rows.js";
import { CommitBuilder } from "../database/commit-builder.js";
import { NO_CONSTRAINTS } from "../database/constraint-index.js";
import type { Database } from "../database/database.js";
import { ALL_ENTRIES, ROWS_OF_SCHEMA, SPACES, uuidAtEnd } from "../database/key-space.js";
import { FORMER_ROWS, ROWS_DESCRIPTION } from "../database/meta.js";
import { storedEntryOf } from "../database/rows.js";
import { samplePages } from "../database/sample-pages.js";
import { freshPagesIn, pagesIn, pagesOf, removalsOfRows } from "../database/snapshot-reads.js";
import { stateOf } from "../database/stored-state.js";
import { REPLICA_LIMITS } from "../runtime/replica-limits.js";
import { allRowsOf, checkedRowsOf } from "../view/derived-rows.js";
import { nextAffected } from "./affected-entries.js";
import type { BuildProgress } from "./build-progress.js";
import { BulkRows } from "./bulk-rows.js";
import { bytesOf, storedIndexBytes, WRITTEN_SHARE } from "./index-space.js";
import { appliedOperations, reinterpretedAttributes, VIEWS, viewSchemaOf } from "./view-schema.js";

/**
 * Builds the index and constraint rows for the database's schema, unless they already exist. Entries whose visible
 * values may have changed are moved to the end of the change feed. This function reads every entry if the schema has
 * changed or has validators.
 *
 * The caller must hold the write lock, unless the database is not in use yet. Rejects with the abort reason if `signal`
 * is aborted.
 */
export const applySchema = async (database: Database, progress: BuildProgress, signal?: AbortSignal): Promise<void> => {
  const { store, index, state } = database;
  const { constraints } = index;
  if (database.storedEntries === 0) {
    for (const operation of appliedOperations(constraints)) database.writeWithNext(operation);
    return;
  }
  const description = await ROWS_DESCRIPTION.read(store);
  // An unfinished online change has already stored the new description.
  const isMade =
    description !== undefined && sameBytes(description, constraints.description) && !(await FORMER_ROWS.read(store));
  const before = await VIEWS.read(store);
  const attributes = reinterpretedAttributes(before ?? viewSchemaOf(NO_CONSTRAINTS), viewSchemaOf(constraints));
  if (isMade && attributes.size === 0) {
    if (hasValidators(constraints)) await checkEntries(database, signal);
    return;
  }
  await store.commit({ operations: [ROWS_DESCRIPTION.write(undefined), FORMER_ROWS.write(undefined)] });
  if (!isMade) await makeRows(database, progress, signal);
  // A database with an empty feed has no readers to notify.
  if (state.head.sequence > 0 && attributes.size > 0) {
    if (before) await moveEntriesWith(database, attributes);
    else await new CommitBuilder(database).endFeed().commit();
  }
  await store.commit({ operations: appliedOperations(constraints) });
};

/** Moves the entries that have one of `attributes` to the end of the feed, one page per commit. */
const moveEntriesWith = async (database: Database, attributes: ReadonlySet<string>): Promise<void> => {
  for await (const rows of freshPagesIn(database.store, ALL_ENTRIES)) {
    const builder = new CommitBuilder(database);
    for (const { value } of rows) {
      const state = stateOf(database, value, attributes);
      if (state.kind === "live" && [...attributes].some((name) => state.attributes.has(name)))
        builder.moveEntry(state.uuid, storedEntryOf(value));
    }
    await builder.commit();
  }
};

/**
 * Rebuilds all rows that are derived from the entries and the schema. The caller marks the rows as incomplete before
 * the rebuild and as complete after it, so that the work restarts after a crash. The caller must hold the write lock.
 * Rejects with the abort reason if `signal` is aborted.
 */
const makeRows = async (database: Database, progress: BuildProgress, signal?: AbortSignal): Promise<void> => {
  const { index, store } = database;
  await expectSpaceForRows(database);
  progress.start(database, "blocking");
  await removeRows(store, ROWS_OF_SCHEMA);
  const rows = new BulkRows(index);
  for await (const states of shownStates(database, index.constraints.named)) {
    signal?.throwIfAborted();
    for (const state of states) rows.add(state);
    await rows.flushIfFull(store);
    progress.observePage(database, states.filter(({ kind }) => kind === "live").length);
  }
  await rows.finish(store, [], signal);
  await joinCreations(database, signal);
};

/**
 * Checks that there is enough disk space for the new indexes, before the old ones are removed. The space that the old
 * indexes occupy counts as available. The size is estimated from a sample of the entries.
 */
export const expectSpaceForRows = async (database: Database, index = database.index): Promise<void> => {
  const { state, store } = database;
  const { former } = database.index.constraints;
  const affected = former && (await nextAffected(database, former));
  if (affected?.total !== undefined) return expectSpaceForSome(database, index, affected.rows, affected.total);
  const ofEntry = await sampleIndexBytes(database, index);
  if (ofEntry === undefined) return;
  const neededBytes = WRITTEN_SHARE * ofEntry * state.totals.liveEntries;
  const isKnownToFit = await expectRoom(store, neededBytes, "building the indexes", true).then(
    () => true,
    () => false,
  );
  if (isKnownToFit) return;
  const presentBytes = await storedIndexBytes(store);
  return expectRoom(store, Math.max(0, neededBytes - presentBytes), "building the additional indexes", true);
};

/** Returns the average size of an entry's rows under `index`, or `undefined` if the database has no entries. */
const sampleIndexBytes = (database: Database, index: Database["index"]): Promise<number | undefined> =>
  withSurviving(database, async (visible) => {
    let [bytes, count] = [0, 0];
    for await (const rows of samplePages(visible, database.state.clockMicros)) {
      const states = rows.map(({ value }) => stateOf(database, value, index.constraints.named));
      bytes += bytesOf(states.flatMap((one) => allRowsOf(one, index)));
      count += rows.length;
      if (count >= REPLICA_LIMITS.pageRowsMax) break;
    }
    return count > 0 ? bytes / count : undefined;
  });

/** Checks the disk space for an index change that affects only `total` entries, of which `rows` are a sample. */
const expectSpaceForSome = async (
  database: Database,
  next: Database["index"],
  rows: readonly Row[],
  total: number,
): Promise<void> => {
  const { index, store } = database;
  const states = rows.map(({ value }) => stateOf(database, value, index.constraints.named));
  const bytesUnder = (rules: typeof index): number => bytesOf(states.flatMap((state) => allRowsOf(state, rules)));
  const sampledBytes = WRITTEN_SHARE * bytesUnder(next) - bytesUnder(index);
  if (sampledBytes > 0)
    await expectRoom(store, (sampledBytes / states.length) * total, "building the additional indexes", true);
};

/** Recomputes which entries are invalid, because the application's validators may have changed. */
const checkEntries = async (database: Database, signal?: AbortSignal): Promise<void> => {
  const { index, store } = database;
  await removeRows(store, [SPACES.invalid]);
  for await (const states of shownStates(database, index.constraints.named)) {
    signal?.throwIfAborted();
    const operations = states.flatMap((state) => checkedRowsOf(state, index));
    if (operations.length > 0) await store.commit({ operations });
  }
};

const removeRows = async (store: Store, ranges: readonly KeyRange[]): Promise<void> => {
  for (const range of ranges)
    for await (const rows of pagesIn(store, range)) await store.commit({ operations: removalsOfRows(rows) });
};

/**
 * Rebuilds the combined entry of every UUID that was created more than once, by rewriting every creation after the
 * first. Combined entries are missing from databases that were copied from a partner, and may be outdated after a
 * migration.
 */
const joinCreations = async (database: Database, signal: AbortSignal | undefined): Promise<void> => {
  const later: Uuid[] = [];
  let hasLive = false;
  for await (const rows of freshPagesIn(database.store, ALL_ENTRIES)) {
    for (const { key, value } of rows) {
      const { record } = storedEntryOf(value);
      if (readLostUuid(record) === undefined) continue;
      later.push(uuidAtEnd(key));
      hasLive ||= readEntryKind(record) === "live";
    }
  }
  if (later.length === 0) return;
  // Change feed readers have seen these creations as separate entries, so they must restart from the beginning.
  if (hasLive && !database.hasCombined && database.state.head.sequence > 0)
    await new CommitBuilder(database).endFeed().commit();
  for (let start = 0; start < later.length; start += REPLICA_LIMITS.entriesReadMax) {
    signal?.throwIfAborted();
    const batch = new WriteBatch(database);
    const uuids = later.slice(start, start + REPLICA_LIMITS.entriesReadMax);
    await batch.load(uuids);
    for (const state of uuids.flatMap((uuid) => batch.current(uuid) ?? [])) batch.stage(state);
    await batch.commit();
  }
};

/** Yields the combined entry of each UUID, in pages. For most entries, only the attributes in `named` are decoded. */
export async function* shownStates(database: Database, named: ReadonlySet<string>): AsyncGenerator<EntryState[]> {
  const scan: Snapshot["scan"] = (range, limits) => withSurviving(database, (visible) => visible.scan(range, limits));
  for await (const rows of pagesOf({ scan }, ALL_ENTRIES))
    yield rows.map(({ value }) => stateOf(database, value, named));
}
