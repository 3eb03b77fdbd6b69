/*
 * A partner that is offline can hold its own creation of a UUID that the other nodes have deleted and purged. A full
 * node therefore keeps a local note of each such UUID, until it has been in sync with all partners. If an older
 * creation arrives meanwhile, the node repeats the deletion in a creation of its own, so that every node lists the
 * conflict. After a year, only a trace of the UUID is left. See ./README.md.
 */
import {
  deletedAtOf,
  deletedEntry,
  type EntryState,
  isUnseen,
  ruvSummary,
  seenIn,
  writtenRegister,
} from "@concordat/crdt";
import { decodeText, encodeText } from "@concordat/protocol";
import type { Operation } from "@concordat/storage";
import { KIND } from "../api/entry-kinds.js";
import { ownChangeIn } from "../batch/own-change.js";
import { hasReusableUuid } from "../batch/reusable-uuid.js";
import type { WriteBatch } from "../batch/write-batch.js";
import { placementOf } from "../database/area.js";
import { areaAttributeOf } from "../database/area-attribute.js";
import type { Database } from "../database/database.js";
import { localNoteKey, localNotesFrom } from "../database/key-space.js";
import { readLocalNotes } from "../database/local-notes.js";
import { isBookkeeping } from "../database/receipt.js";
import { firstPageOf, pagesIn } from "../database/snapshot-reads.js";
import { REPLICA_LIMITS } from "../runtime/replica-limits.js";

const PREFIX = "missed deletion ";

/** A partner that never returns must not keep a UUID on the disk permanently. This is one year after the purge. */
const KEPT_MICROS_MAX = 365 * 86_400 * 1_000_000;

/** A trace has no area. It stands for all expired notes whose UUIDs end with the same byte. */
type Note = readonly [deletedMicros: number, area?: string | null];

/** Whether a database has notes. It spares an ordinary pull the search. */
const HAS_NOTES = new WeakMap<Database, boolean>();

/** Adds the notes for the tombstones that `batch` purges, unless every partner has delivered its older creations. */
export const rememberMissedDeletions = (batch: WriteBatch, purged: readonly EntryState[]): void => {
  const { database, localNotes } = batch;
  if (database.site || purged.length === 0) return;
  const settledMicros = settledMicrosOf(database);
  for (const one of purged) {
    if (one.kind === "live" || deletedAtOf(one).ts <= settledMicros) continue;
    if (one.attributes.size === 0 || isBookkeeping(one) || !hasReusableUuid(one)) continue;
    const note: Note = [deletedAtOf(one).ts, areaOf(database, one)];
    localNotes.set(nameOf(one), JSON.stringify(note));
    HAS_NOTES.set(database, true);
  }
};

/** Lists each creation that `batch` has received after the purge of a deletion which has missed it. */
export const listMissedDeletions = async (batch: WriteBatch): Promise<void> => {
  const { database } = batch;
  if (database.site || !batch.writes || !(await hasNotes(database))) return;
  const seen = seenIn(database.state.ruv);
  const arrivals = batch
    .replaced()
    .flatMap(([uuid, stored]) => (!stored && batch.current(uuid)) || [])
    .filter((one) => one.kind === "live" && isUnseen(one.createdAt, seen) && hasReusableUuid(one));
  if (arrivals.length === 0) return;
  const names = arrivals.map(nameOf);
  const notes = await readLocalNotes(database.store, names);
  const traces = await readLocalNotes(database.store, names.map(nameOfTrace));
  for (const [at, arrival] of arrivals.entries()) {
    const [[deletedMicros, area], [tracedMicros]] = [parseNote(notes[at]), parseNote(traces[at])];
    const isNoted = deletedMicros > arrival.createdAt.ts && area === areaOf(database, arrival);
    if (!isNoted && tracedMicros <= arrival.createdAt.ts) continue;
    await batch.load([arrival.uuid]);
    // Another node may have repeated the deletion already.
    if (batch.creationsOf(batch.nameOf(arrival.uuid)).some(({ kind }) => kind === "tombstone")) continue;
    const tombstone = repeatedDeletion(batch, arrival);
    await batch.loadFor([tombstone]);
    batch.add(tombstone);
  }
};

/**
 * Returns the operations that remove some of the notes which no partner needs any more, and that replace the expired
 * notes with traces.
 */
export const forgetMissedDeletions = async (database: Database, throughMicros: number): Promise<Operation[]> => {
  const operations: Operation[] = [];
  if (!(await hasNotes(database))) return operations;
  const settledMicros = settledMicrosOf(database);
  const traces = new Map<string, number>();
  for await (const rows of pagesIn(database.store, localNotesFrom(PREFIX))) {
    for (const { key, value } of rows) {
      const [deletedMicros, area] = parseNote(decodeText(value, 0, value.length));
      const isExpired = area !== undefined && deletedMicros <= throughMicros - KEPT_MICROS_MAX;
      if (isExpired || deletedMicros <= settledMicros) operations.push({ key, value: undefined });
      if (!isExpired || deletedMicros <= settledMicros) continue;
      const name = nameOfTrace(decodeText(key, key.length - 2, key.length));
      traces.set(name, Math.max(deletedMicros, traces.get(name) ?? 0));
    }
    if (operations.length >= REPLICA_LIMITS.purgedEntriesMax) break;
  }
  if (operations.length > 0) HAS_NOTES.delete(database);
  const stored = await readLocalNotes(database.store, [...traces.keys()]);
  for (const [at, [name, micros]] of [...traces].entries()) {
    const trace: Note = [Math.max(micros, parseNote(stored[at])[0])];
    operations.push({ key: localNoteKey(name), value: encodeText(JSON.stringify(trace)) });
  }
  return operations;
};

const parseNote = (text = "[0]"): Note => JSON.parse(text) as Note;

const nameOfTrace = (nameOfNote: string): string => `${PREFIX}trace ${nameOfNote.slice(-2)}`;

/** Returns the time up to which this node has the creations of all its partners. */
const settledMicrosOf = ({ pullTimes, suppliers }: Database): number => {
  const awaited = suppliers.all.filter((one) => one.state !== "forgotten");
  const synced = awaited.map((one) => (one.state === "pulled" ? one.atMicros : 0));
  return Math.min(pullTimes.oldestWholeMicros, ...synced);
};

const hasNotes = async (database: Database): Promise<boolean> => {
  if (ruvSummary(database.state.ruv).newestPurged === 0) return false;
  if (!HAS_NOTES.has(database)) {
    const { rows } = await firstPageOf(database.store, localNotesFrom(PREFIX), 1);
    HAS_NOTES.set(database, rows.length > 0);
  }
  return HAS_NOTES.get(database) === true;
};

/** Returns a new creation that is deleted at once. Its kind and its area let the same readers receive it. */
const repeatedDeletion = (batch: WriteBatch, { attributes, conflictOf, uuid }: EntryState): EntryState => {
  const changeId = ownChangeIn(batch)();
  const copied = [KIND, areaAttributeOf(batch.database)].flatMap((name) => {
    const value = attributes.get(name)?.register?.value;
    return value ? [[name, { register: writtenRegister(undefined, changeId, value) }] as const] : [];
  });
  const creation = { uuid: conflictOf ?? uuid, conflictOf: undefined, createdAt: changeId };
  return deletedEntry({ kind: "live", ...creation, attributes: new Map(copied) }, changeId);
};

const nameOf = ({ conflictOf, uuid }: EntryState): string => PREFIX + (conflictOf ?? uuid);

const areaOf = (database: Database, entry: EntryState): string | null =>
  placementOf(entry, areaAttributeOf(database)).area ?? null;
