import {
  claimedRows,
  type EntryState,
  newestChangesByServer,
  type Ruv,
  seenIn,
  type Uuid,
  uuidFromBytes,
} from "@concordat/crdt";
import { sentThrough } from "../../database/acknowledgements.js";
import type { Salvage } from "../../database/damage.js";
import type { Database } from "../../database/database.js";
import { isHistoryRecord } from "../../database/history-record.js";
import { mentionKeysOf } from "../../database/history-rows.js";
import { MENTIONS } from "../../database/key-space.js";
import { ownChangesOf } from "../../database/own-changes.js";
import { isBookkeeping } from "../../database/receipt.js";
import { storedEntryOf } from "../../database/rows.js";
import { feedPagesBetween, withSnapshot } from "../../database/snapshot-reads.js";
import { NO_FEED } from "./mark-salvaged.js";

/** Describes which of the changes that a partner or a backup lacks are also missing from a salvaged database. */
export interface Assessment {
  /** The entries that may have had such changes, and whose latest state is lost. */
  readonly unreadable: ReadonlySet<Uuid>;
  /** Whether `unreadable` is known to list all of those entries. */
  readonly isExact: boolean;
}

const NOTHING_LOST: Assessment = { unreadable: new Set(), isExact: true };

export const isLossless = ({ isExact, unreadable }: Assessment): boolean => isExact && unreadable.size === 0;

/**
 * Finds the writes that are lost if a salvaged database is merged into a copy with the version vector `theirs`. The
 * change feed serves as the list of the entries that should exist.
 */
export const assessSalvage = async (database: Database, salvage: Salvage, theirs: Ruv): Promise<Assessment> => {
  const { acknowledgements, state, store } = database;
  const lacking = [...claimedRows(theirs, state.ruv).keys()];
  // A deletion that only this node has purged looks like a gap, so the repair cannot keep it.
  const hasPurged =
    !database.site && lacking.some((server) => (state.ruv.get(server)?.purged ?? 0) > seenIn(theirs)(server));
  if (salvage.hasAllEntries) return { ...NOTHING_LOST, isExact: !hasPurged };
  if (salvage.hasVector && lacking.length === 0) return NOTHING_LOST;
  const { sent } = acknowledgements;
  const own = ownChangesOf(database);
  // The changes may have been sent to a different partner, or this partner may have been restored since.
  const hasAllSent = lacking.every((server) => sentThrough(sent, own, server) <= seenIn(theirs)(server));
  const after = hasAllSent ? sent.sequence : 0;
  const unreadable = new Set<Uuid>();
  await withSnapshot(store, async (snapshot) => {
    for await (const rows of feedPagesBetween(snapshot, after, NO_FEED - 1))
      for (const { entry, sequence, uuid } of rows)
        if (entry === undefined || storedEntryOf(entry).sequence < sequence) unreadable.add(uuidFromBytes<Uuid>(uuid));
  });
  // The feed does not list the entries that an earlier refresh has copied.
  return { unreadable, isExact: !hasPurged && hasAllSent && salvage.feedIntactAfter <= after };
};

/** Returns whether a salvaged entry may be merged into the repaired database. */
export const isTrustworthy = (database: Database, assessment: Assessment, state: EntryState): boolean => {
  if (hasRepublishedChanges(database, state)) return false;
  if (isLossless(assessment) || !isBookkeeping(state)) return true;
  // A receipt would stop a client from replaying a lost write, and a history record would let a revert undo one.
  const isLost = (key: Uint8Array): boolean =>
    assessment.unreadable.has(uuidFromBytes<Uuid>(key, MENTIONS.from.length));
  return assessment.isExact && isHistoryRecord(state) && ![...mentionKeysOf(state)].some(isLost);
};

/**
 * Returns whether `entry` is an outdated row with changes that this node has since republished under another server
 * UUID. Their increments would count twice.
 */
const hasRepublishedChanges = ({ damage, state, withdrawn }: Database, entry: EntryState): boolean =>
  !damage?.salvage?.hasAllEntries &&
  [...newestChangesByServer(entry)].some(
    ([server, ts]) =>
      ts > Math.max(withdrawn.get(server) ?? ts, seenIn(state.ruv)(server), state.uncovered.get(server) ?? 0),
  );
