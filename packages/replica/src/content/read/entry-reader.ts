import type { Uuid } from "@concordat/crdt";
import { PlainValues } from "@concordat/protocol";
import { uuidArgument } from "../../api/arguments.js";
import type { Entry, Lookup } from "../../api/entry.js";
import type { EntryKind } from "../../api/entry-kinds.js";
import type { Clock } from "../../api/ports.js";
import type { DeclaredMerges } from "../../database/constraint-index.js";
import type { Database } from "../../database/database.js";
import { ALL_ENTRIES, entryKey } from "../../database/key-space.js";
import { LentSnapshot } from "../../database/lent-snapshot.js";
import { RECORD_OFFSET } from "../../database/rows.js";
import { pagesOf } from "../../database/snapshot-reads.js";
import { reading, readStates, stateOf } from "../../database/stored-state.js";
import { type RowSource, shownIn, shownRows } from "../../database/united-rows.js";
import { masksAnything } from "../../schema/constraint/constraints.js";
import { masksOf } from "../../schema/constraint/mask.js";
import { liveView, lookupView } from "../../schema/view/entry-view.js";
import { listedView } from "../../schema/view/kind-view.js";
import { plainEntryView } from "../../schema/view/plain-entry-view.js";

/** The most frequent read: avoids all work for constraints that the schema does not have. */
export const readEntry = async (database: Database, uuid: Uuid): Promise<Entry | undefined> => {
  const { store } = database;
  const wanted = uuidArgument(uuid);
  if (!store.readNow || masksAnything(database.index.constraints) || database.hasUnited)
    return (await readEntries(database, [wanted]))[0];
  return store.readNow(entryKey(wanted), (buffer, length) => unmaskedView(database, buffer, length, wanted));
};

/** The live entry in a row, without a mask: the first `length` bytes of `buffer`, of which it keeps none. */
export const unmaskedView = (
  database: Database,
  buffer: Uint8Array | undefined,
  length = buffer?.length,
  uuid?: Uuid,
  of?: EntryKind,
): Entry | undefined => {
  if (buffer === undefined) return undefined;
  const { index, table } = database;
  const { merges } = index.constraints;
  const plain = reading(() => plainEntryView(merges, table.servers, buffer, RECORD_OFFSET, length, uuid, of));
  if (plain !== undefined) return plain ?? undefined;
  return listedView(liveView(stateOf(database, buffer.slice(0, length)), merges), of);
};

export const readLookup = async (database: Database, uuid: Uuid): Promise<Lookup> => {
  const [state] = await readStates(database, [uuidArgument(uuid)], shownRows(database));
  const [mask] = await masksOf(database, database.store, [state]);
  return lookupView(state, database.index.constraints.merges, mask);
};

export const readEntries = async (database: Database, uuids: readonly Uuid[]): Promise<(Entry | undefined)[]> => {
  const values = await shownRows(database).getMany(uuids.map((uuid) => entryKey(uuidArgument(uuid))));
  return storedViews(database, database.store, values);
};

/** `undefined` for an entry that is not live. */
export const storedViews = async (
  database: Database,
  source: RowSource,
  values: readonly (Uint8Array | undefined)[],
  of?: EntryKind,
): Promise<(Entry | undefined)[]> => {
  const { constraints } = database.index;
  if (!masksAnything(constraints))
    return values.map((value) => unmaskedView(database, value && inOneBuffer(value), value?.length, undefined, of));
  const states = values.map((value) => value && stateOf(database, value));
  const masks = await masksOf(database, source, states);
  return states.map((state, at) => listedView(liveView(state, constraints.merges, masks[at]), of));
};

const ONE_BUFFER = new Uint8Array(4_096);

/** To copy a short row takes less time than the `DataView` that its reader would make for it. */
const inOneBuffer = (row: Uint8Array): Uint8Array => {
  if (row.length > ONE_BUFFER.length) return row;
  ONE_BUFFER.set(row);
  return ONE_BUFFER;
};

/** @throws ReplicaError `read_expired`. */
export async function* allEntries(database: Database, clock: Clock): AsyncGenerator<Entry> {
  for await (const { lent, values } of lentPages(database, clock)) {
    for (const entry of await storedViews(database, lent.snapshot, values)) {
      if (entry) yield entry;
      lent.renew();
    }
  }
}

/** The rows of all entries of one moment, for a reader who has to renew `lent`. */
async function* lentPages(database: Database, clock: Clock) {
  const lent = new LentSnapshot(shownIn(database, await database.store.snapshot()), clock);
  try {
    for await (const rows of pagesOf(lent.snapshot, ALL_ENTRIES))
      yield { lent, values: rows.map(({ value }) => value) };
  } finally {
    await lent.close();
  }
}

/** Takes entries one after the other, from their records where it can. */
export interface EntryVisitor {
  /**
   * Called with the validated record in `bytes` from `start` to `end`, of which it keeps nothing. Returns false to get
   * the entry itself. Readers see all that is in the record.
   */
  record(bytes: Uint8Array, start: number, end: number): boolean;
  entry(entry: Entry): void;
}

/**
 * Passes all live entries of one moment to `visitor`, sorted by uuid. Pauses after each page until the caller asks for
 * more. @throws ReplicaError `read_expired`.
 */
export async function* visitEntries(database: Database, clock: Clock, visitor: EntryVisitor): AsyncGenerator<void> {
  for await (const { lent, values } of lentPages(database, clock)) {
    if (masksAnything(database.index.constraints)) {
      for (const entry of await storedViews(database, lent.snapshot, values)) if (entry) visitor.entry(entry);
    } else {
      const isAsStored = shownAsStored(database.index.constraints.merges);
      for (const value of values) {
        if (isAsStored(value) && visitor.record(value, RECORD_OFFSET, value.length)) continue;
        const entry = unmaskedView(database, value);
        if (entry) visitor.entry(entry);
      }
    }
    yield;
    lent.renew();
  }
}

/** Tells the rows of entries apart that may have values which the schema has in a set, map or counter. */
const shownAsStored = (merges: DeclaredMerges): ((row: Uint8Array) => boolean) => {
  const merged = new PlainValues([...merges].filter(([, kind]) => typeof kind === "string").map(([name]) => name));
  return (row) =>
    merged.names.length === 0 ||
    (merged.find(row, RECORD_OFFSET, row.length) && merged.values.every((value) => value === 0));
};
