import { type EntryState, sameBytes, type Uuid } from "@concordat/crdt";
import { readEntryKind, readLostUuid } from "@concordat/protocol";
import { expectRoom, type KeyRange, type Row, type Snapshot, type Store } from "@concordat/storage";
import { CommitBuilder } from "../../database/commit-builder.js";
import { NO_CONSTRAINTS } from "../../database/constraint-index.js";
import type { Database } from "../../database/database.js";
import { ALL_ENTRIES, ROWS_OF_SCHEMA, SPACES, uuidAtEnd } from "../../database/key-space.js";
import { FORMER_ROWS, ROWS_DESCRIPTION } from "../../database/meta.js";
import { storedEntryOf } from "../../database/rows.js";
import { type Pages, pagesIn, pagesOf, removalsOfRows, withSnapshot } from "../../database/snapshot-reads.js";
import { stateOf } from "../../database/stored-state.js";
import { withShown } from "../../database/united-rows.js";
import { REPLICA_LIMITS } from "../../runtime/replica-limits.js";
import { hasValidators } from "../../schema/constraint/constraints.js";
import { allRowsOf, checkedRowsOf } from "../../schema/view/derived-rows.js";
import { WriteBatch } from "../write/write-batch.js";
import { BulkRows } from "./bulk-rows.js";
import { appliedOperations, attributesSeenAnew, VIEWS, viewSchemaOf } from "./view-schema.js";

/**
 * Makes the rows of the database's constraints, unless it has them, and puts entries that may look different now at the
 * end of the feed. O(entries) if the schema changes, or has validators. Call it in the writer's turn, or before the
 * database is served.
 *
 * Rejects with the reason of `signal`.
 */
export const applySchema = async (database: Database, signal?: AbortSignal): Promise<void> => {
  const { store, index, state } = database;
  const { constraints } = index;
  if (database.storedEntries === 0) {
    for (const operation of appliedOperations(constraints)) database.writeWithNext(operation);
    return;
  }
  const description = await ROWS_DESCRIPTION.read(store);
  const isMade = description !== undefined && sameBytes(description, constraints.description);
  const before = await VIEWS.read(store);
  const attributes = attributesSeenAnew(before ?? viewSchemaOf(NO_CONSTRAINTS), viewSchemaOf(constraints));
  if (isMade && attributes.size === 0) {
    if (hasValidators(constraints)) await checkEntries(database, signal);
    return;
  }
  await store.commit({ operations: [ROWS_DESCRIPTION.write(undefined), FORMER_ROWS.write(undefined)] });
  if (!isMade) await makeRows(database, signal);
  // A database without a feed has no followers.
  if (state.head.sequence > 0 && attributes.size > 0) {
    if (before) await moveEntriesWith(database, attributes);
    else await new CommitBuilder(database).endFeed().commit();
  }
  await store.commit({ operations: appliedOperations(constraints) });
};

/** Moves the entries that have one of `attributes`, one page per commit. */
const moveEntriesWith = async (database: Database, attributes: ReadonlySet<string>): Promise<void> => {
  for await (const rows of entryPages(database)) {
    const builder = new CommitBuilder(database);
    for (const { value } of rows) {
      const state = stateOf(database, value, attributes);
      if (state.kind === "live" && [...attributes].some((name) => state.attributes.has(name)))
        builder.moveEntry(state.uuid, value);
    }
    await builder.commit();
  }
};

/**
 * Makes all rows anew that follow from entries and the schema. The caller marks them as incomplete before, and as
 * complete afterwards: a crash begins the work again. Call it in the writer's turn. O(entries).
 *
 * Rejects with the reason of `signal`.
 */
const makeRows = async (database: Database, signal?: AbortSignal): Promise<void> => {
  const { index, store } = database;
  await expectRoomForRows(database);
  await removeRows(store, ROWS_OF_SCHEMA);
  const rows = new BulkRows(index);
  for await (const states of shownStates(database, index.constraints.named)) {
    signal?.throwIfAborted();
    for (const state of states) rows.add(state);
    await rows.makeRoom(store);
  }
  await rows.finish(store, [], signal);
  await joinCreations(database, signal);
};

/** Asks before the present rows go, whose room is used again. Judges by the first entries. */
export const expectRoomForRows = async (database: Database, index = database.index): Promise<void> => {
  const { state, store } = database;
  for await (const states of shownStates(database, index.constraints.named)) {
    const ofEntry = bytesOf(states.flatMap((one) => allRowsOf(one, index))) / states.length;
    const neededBytes = WRITTEN_SHARE * ofEntry * state.totals.liveEntries;
    const isKnownToFit = await expectRoom(store, neededBytes, "building the indexes", true).then(
      () => true,
      () => false,
    );
    if (isKnownToFit) return;
    let presentBytes = 0;
    for (const range of ROWS_OF_SCHEMA) for await (const rows of pagesIn(store, range)) presentBytes += bytesOf(rows);
    return expectRoom(store, Math.max(0, neededBytes - presentBytes), "building the additional indexes", true);
  }
};

/** The last of the sorted runs writes half of all pages again, before the former ones are free. */
const WRITTEN_SHARE = 1.5;

/** What a row takes in a store beside its key and its value, in pages that are not full. */
const ROW_BYTES = 40;

const bytesOf = (rows: readonly Row[]): number =>
  rows.reduce((sum, { key, value }) => sum + key.length + value.length + ROW_BYTES, 0);

/** Says anew which entries the schema does not accept: its validators may have changed. */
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
 * Writes the later creations of each uuid again: what readers see of them together follows from that, as from any
 * write. Neither a copy nor a database of released versions has it.
 */
const joinCreations = async (database: Database, signal: AbortSignal | undefined): Promise<void> => {
  const later: Uuid[] = [];
  let hasLive = false;
  for await (const rows of entryPages(database)) {
    for (const { key, value } of rows) {
      const { record } = storedEntryOf(value);
      if (readLostUuid(record) === undefined) continue;
      later.push(uuidAtEnd(key));
      hasLive ||= readEntryKind(record) === "live";
    }
  }
  if (later.length === 0) return;
  // Followers know them as entries of their own.
  if (hasLive && !database.hasUnited && database.state.head.sequence > 0)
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

/** The one entry that readers see of each uuid, in pages; of most, only the attributes `named`. */
export async function* shownStates(database: Database, named: ReadonlySet<string>): AsyncGenerator<EntryState[]> {
  const scan: Snapshot["scan"] = (range, limits) => withShown(database, (shown) => shown.scan(range, limits));
  for await (const rows of pagesOf({ scan }, ALL_ENTRIES))
    yield rows.map(({ value }) => stateOf(database, value, named));
}

/** Uses a snapshot for each page: an embedded store cannot reuse space while an older snapshot is open. */
const entryPages = ({ store }: Database): Pages =>
  pagesOf({ scan: (range, limits) => withSnapshot(store, (stored) => stored.scan(range, limits)) }, ALL_ENTRIES);
