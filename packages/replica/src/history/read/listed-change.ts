import { type ChangeId, conflictUuid, type EntryState, newestChangeOfEntry, type Uuid } from "@concordat/crdt";
import type { RecordedChange } from "../../api/history.js";
import { laterCountIn } from "../../database/combined-rows.js";
import { type CreationKey, creationKeyOf, numbersOfKey } from "../../database/creation-key.js";
import type { HistoryRecord } from "../../database/history-record.js";
import { combinedKey } from "../../database/key-space.js";
import { readStates } from "../../database/stored-state.js";
import { isCopy } from "../../restored/line-note.js";
import type { EntryDiff } from "../record/entry-diff.js";
import { changeView } from "./change-view.js";
import { type EntryLog, type HeldEntry, heldEntryOf, readEntryLog, readHeldEntry, recordedPart } from "./entry-log.js";
import type { HistoryLog } from "./history-log.js";
import { valuesAt } from "./past-entry.js";

/** An entry with up to this many creations is simply read whole. */
const CREATIONS_READ_MAX = 8;

/**
 * Converts what `record` says about an entry. The values of a creation or deletion come from the entry's timeline.
 *
 * An application may delete and create one UUID every day. For such an entry, only the creation that the change
 * concerns is read, with the records from its lifetime.
 */
export const listedChange = async (
  log: HistoryLog,
  uuid: Uuid,
  record: HistoryRecord,
  change: EntryDiff,
): Promise<RecordedChange> => {
  const creation = (await hasManyCreations(log, uuid)) ? await creationOf(log, uuid, record, change) : undefined;
  const entry = creation ? heldEntryOf(log, uuid, [creation]) : await readHeldEntry(log, uuid);
  const { content, rules } = entry;
  if (change.action === "changed" || content === undefined)
    return changeView(entry.uuid, recordedPart(change, rules), rules);
  const entryLog = await (creation ? readCreationLog(log, entry, creation) : readEntryLog(log, entry));
  return changeView(entry.uuid, recordedPart(change, rules), rules, valuesAt(entryLog, content, record.changeId.ts));
};

const hasManyCreations = async ({ database, snapshot }: HistoryLog, uuid: Uuid): Promise<boolean> => {
  const [row] = database.hasCombined ? await snapshot.getMany([combinedKey(uuid)]) : [];
  return row !== undefined && laterCountIn(row) >= CREATIONS_READ_MAX;
};

/** Returns the only creation that a change concerns. A restored copy does not count, because it continues others. */
const creationOf = async (
  log: HistoryLog,
  uuid: Uuid,
  record: HistoryRecord,
  { action, creations }: EntryDiff,
): Promise<EntryState | undefined> => {
  const isNew = action === "created" || action === "returned";
  const [key, ...others] = isNew ? [creationKeyOf(record.changeId)] : creations;
  if (key === undefined || others.length > 0) return undefined;
  const createdAt = isNew ? record.changeId : await changeIdOf(log, key);
  const stored = await readStates(
    log.database,
    createdAt ? [conflictUuid(uuid, createdAt), uuid] : [uuid],
    log.snapshot,
  );
  const creation = stored.find((one) => one && creationKeyOf(one.createdAt) === key);
  return creation && !isCopy(creation) ? { ...creation, uuid, conflictOf: undefined } : undefined;
};

/** Finds the change ID of a creation in the record of its transaction, because a key has only part of the server. */
const changeIdOf = async (log: HistoryLog, key: CreationKey): Promise<ChangeId | undefined> => {
  const [micros] = numbersOfKey(key);
  for await (const { records } of log.transactionsIn({ sinceMicros: micros, untilMicros: micros }))
    if (creationKeyOf(records[0].changeId) === key) return records[0].changeId;
  return undefined;
};

const readCreationLog = async (log: HistoryLog, entry: HeldEntry, creation: EntryState): Promise<EntryLog> => {
  const lifetime = { sinceMicros: creation.createdAt.ts + 1, untilMicros: newestChangeOfEntry(creation).ts };
  const entryLog = await readEntryLog(log, entry, lifetime);
  const key = creationKeyOf(creation.createdAt);
  // A change that created the entry again names this creation too, but has written only to the next one.
  const changes = entryLog.changes.filter(({ action, creations }) => action !== "returned" && creations.includes(key));
  return { ...entryLog, changes };
};
