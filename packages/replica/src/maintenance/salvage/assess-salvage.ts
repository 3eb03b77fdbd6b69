import {
  type ChangeId,
  claimedRows,
  type EntryState,
  newestChangesByServer,
  type Ruv,
  type ServerUuid,
  seenIn,
  type Uuid,
  uuidFromBytes,
} from "@concordat/crdt";
import { sentThrough } from "../../database/acknowledgements.js";
import type { Salvage } from "../../database/damage.js";
import type { Database } from "../../database/database.js";
import { isHistoryRecord } from "../../database/history-record.js";
import { mentionKeysOf } from "../../database/history-rows.js";
import { type Holes, hasMissedPurge, unsharedChanges } from "../../database/holes.js";
import { commitsBefore, MENTIONS, numberOfKey } from "../../database/key-space.js";
import { ownChangesOf } from "../../database/own-changes.js";
import { isBookkeeping } from "../../database/receipt.js";
import { storedEntryOf } from "../../database/rows.js";
import { feedPagesBetween, firstPageOf, withSnapshot } from "../../database/snapshot-reads.js";
import { rangesOfUuids, subtractRanges } from "../../database/uuid-ranges.js";
import { isWriterOf } from "../../database/writer-uuid.js";
import { commitsAfter, historySince } from "../../lineage/own-history.js";
import { NO_FEED } from "./mark-salvaged.js";

/** Describes which of the changes that a partner or a backup lacks are also missing from a salvaged database. */
export interface Assessment {
  /** The entries that may have had such changes, and whose latest state is lost. */
  readonly unreadable: ReadonlySet<Uuid>;
  /** Whether `unreadable` is known to list all of those entries. */
  readonly isExact: boolean;
  /** A version vector that covers these changes also covers every lost change. It is absent if they are unknown. */
  readonly awaited?: readonly ChangeId[];
}

const NOTHING_LOST: Assessment = { unreadable: new Set(), isExact: true };

export const isLossless = ({ isExact, unreadable }: Assessment): boolean => isExact && unreadable.size === 0;

/** Assesses a database that is about to be replaced. Returns `undefined` if it is neither salvaged nor has holes. */
export const assessDamage = async (database: Database, theirs: Ruv): Promise<Assessment | undefined> => {
  const { damage, holes } = database;
  return damage?.salvage
    ? assessSalvage(database, damage.salvage, theirs)
    : holes && assessHoles(database, holes, theirs);
};

const assessHoles = ({ site, state }: Database, holes: Holes, theirs: Ruv): Assessment => {
  const awaited = unsharedChanges(holes, theirs);
  const unreadable = new Set(holes.named.map(({ uuid }) => uuid));
  // A removal that only this node has purged cannot be told from the damage, so the repair cannot keep it.
  if (!site && hasMissedPurge(theirs, state.ruv)) return { unreadable, isExact: false };
  if (awaited.length === 0) return NOTHING_LOST;
  return { unreadable, awaited, isExact: subtractRanges(holes.ranges, rangesOfUuids(unreadable)).length === 0 };
};

/**
 * Finds the writes that are lost if a salvaged database is merged into a copy with the version vector `theirs`. The
 * change feed serves as the list of the entries that should exist.
 */
const assessSalvage = async (database: Database, salvage: Salvage, theirs: Ruv): Promise<Assessment> => {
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
  const unshared = salvage.hasVector ? await findUnshared(database, salvage, theirs) : undefined;
  const sharedThrough =
    unshared?.reduce((least, { afterSequence }) => Math.min(least, afterSequence), NO_FEED - 1) ?? 0;
  const unreadable = new Set<Uuid>();
  let lastSequence = 0;
  await withSnapshot(store, async (snapshot) => {
    for await (const rows of feedPagesBetween(snapshot, Math.max(after, sharedThrough), NO_FEED - 1))
      for (const { entry, sequence, uuid } of rows) {
        if (entry !== undefined && storedEntryOf(entry).sequence >= sequence) continue;
        unreadable.add(uuidFromBytes<Uuid>(uuid));
        lastSequence = sequence;
      }
  });
  // The feed does not list the entries that an earlier refresh has copied.
  const isExact = !hasPurged && hasAllSent && salvage.feedIntactAfter <= after;
  // A lost entry that the feed does not name either precedes the feed, or was listed in a gap of the feed.
  const lostThrough = isExact ? lastSequence : Math.max(1, salvage.feedIntactAfter, lastSequence);
  const awaited = unshared?.filter(({ afterSequence }) => afterSequence < lostThrough);
  return { unreadable, isExact, ...(awaited && !hasPurged && { awaited: awaited.map(({ newest }) => newest) }) };
};

/** The changes of one server that a partner or a backup lacks. */
interface Unshared {
  readonly newest: ChangeId;
  /** An entry whose last change is at or before this feed number has none of these changes. */
  readonly afterSequence: number;
}

const findUnshared = async (database: Database, { hasCommits }: Salvage, theirs: Ruv): Promise<Unshared[]> => {
  const { ruv, uncovered } = database.state;
  const unshared: Unshared[] = [];
  for (const [server, ts] of uncovered)
    if (ts > seenIn(theirs)(server)) unshared.push({ newest: { server, ts }, afterSequence: 0 });
  for (const [server, { seen }] of claimedRows(theirs, ruv)) {
    const isRecorded = hasCommits && isWriterOf(database.serverUuid, server);
    const afterSequence = isRecorded ? await startOfCommitAfter(database, server, seenIn(theirs)(server)) : 0;
    unshared.push({ newest: { server, ts: seen }, afterSequence });
  }
  return unshared;
};

/** Returns a feed number that precedes the first commit of a local writer after `micros`, or 0 if none is known. */
const startOfCommitAfter = async (database: Database, writer: ServerUuid, micros: number): Promise<number> => {
  if ((await historySince(database, writer)) > micros + 1) return 0;
  for await (const { sequence } of commitsAfter(database, writer, micros)) {
    const [previous] = (await firstPageOf(database.store, { ...commitsBefore(sequence), reverse: true }, 1)).rows;
    return previous ? numberOfKey(previous.key) : 0;
  }
  return 0;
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
