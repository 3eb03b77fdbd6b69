import { type ChangeId, conflictUuid, type EntryState, type Uuid } from "@concordat/crdt";
import { combinedRowOf, laterCountIn } from "../../database/combined-rows.js";
import { type CreationKey, creationKeyOf, numbersOfKey } from "../../database/creation-key.js";
import type { HistoryRecord } from "../../database/history-record.js";
import { combinedKey } from "../../database/key-space.js";
import { isCopy, lineNoteOf } from "../../database/line-note.js";
import { readStates, stateOf } from "../../database/stored-state.js";
import type { EntryDiff } from "../record/entry-diff.js";
import { type HeldEntry, heldEntryOf, readHeldEntry } from "./entry-log.js";
import type { HistoryLog } from "./history-log.js";

/*
 * An application may delete and create one UUID every day, and an entry may be restored any number of times. Each of
 * these operations adds a creation. This file finds the few creations that a page of the history needs.
 */

/** An entry with up to this many creations is simply read in full. */
const CREATIONS_READ_MAX = 8;

/**
 * For an entry with many creations, returns only the creations that a change affects. The result is a single creation,
 * or several concurrent copies. A copy contains all data from the earlier creations.
 */
export const creationsOfChange = async (
  log: HistoryLog,
  uuid: Uuid,
  record: HistoryRecord,
  { action, creations }: EntryDiff,
): Promise<EntryState[] | undefined> => {
  const row = await rowOfManyCreations(log, uuid);
  if (row === undefined) return undefined;
  const isNew = action === "created" || action === "returned";
  const found: EntryState[] = [];
  for (const key of isNew ? [creationKeyOf(record.changeId)] : creations) {
    const createdAt = isNew ? record.changeId : await changeIdOf(log, key, row);
    const uuids = createdAt ? [conflictUuid(uuid, createdAt), uuid] : [uuid];
    const stored = await readStates(log.database, uuids, log.snapshot);
    const creation = stored.find((one) => one && creationKeyOf(one.createdAt) === key);
    if (creation === undefined || (!isNew && creations.length > 1 && !isCopy(creation))) return undefined;
    found.push({ ...creation, uuid, conflictOf: undefined });
  }
  return found.length > 0 ? found : undefined;
};

/**
 * Reads enough of an entry to determine its kind and creation time. If the latest copy of a restored entry lists all
 * other creations, only that copy is read.
 */
export const readEntryOutline = async (log: HistoryLog, uuid: Uuid): Promise<HeldEntry> => {
  const row = await rowOfManyCreations(log, uuid);
  if (row === undefined) return readHeldEntry(log, uuid);
  const { later, extraLive, visible } = combinedRowOf(row);
  const latest = stateOf(log.database, visible);
  const members = membersNamedBy(latest);
  const derived = new Set(members.map((createdAt) => conflictUuid(uuid, createdAt)));
  if (extraLive > 0 || !later.every((one) => derived.has(one))) return readHeldEntry(log, uuid);
  const [first] = await readStates(log.database, [uuid], log.snapshot);
  const isOneLine = first !== undefined && derived.has(conflictUuid(uuid, first.createdAt));
  return isOneLine ? heldEntryOf(log, uuid, [latest]) : readHeldEntry(log, uuid);
};

const rowOfManyCreations = async ({ database, snapshot }: HistoryLog, uuid: Uuid): Promise<Uint8Array | undefined> => {
  const [row] = database.hasCombined ? await snapshot.getMany([combinedKey(uuid)]) : [];
  return row && laterCountIn(row) >= CREATIONS_READ_MAX ? row : undefined;
};

/** Finds the change ID of a creation, because a creation key contains only part of the server UUID. */
const changeIdOf = async (log: HistoryLog, key: CreationKey, row: Uint8Array): Promise<ChangeId | undefined> => {
  const [micros] = numbersOfKey(key);
  for await (const { records } of log.transactionsIn({ sinceMicros: micros, untilMicros: micros }))
    if (creationKeyOf(records[0].changeId) === key) return records[0].changeId;
  // Fall back to the stored entry. The history record may have expired, and no record is written for a copy that only
  // merges late writes.
  const members = membersNamedBy(stateOf(log.database, combinedRowOf(row).visible));
  return members.find((createdAt) => creationKeyOf(createdAt) === key);
};

const membersNamedBy = (creation: EntryState): ChangeId[] =>
  [creation, ...(lineNoteOf(creation)?.sources ?? [])].map(({ createdAt }) => createdAt);
