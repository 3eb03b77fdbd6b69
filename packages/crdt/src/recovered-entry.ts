import type { AttributeState } from "./attribute-state.js";
import type { ChangeId } from "./change-id.js";
import { changesBeyond } from "./changes-beyond.js";
import { conflictUuid } from "./conflict-uuid.js";
import { DuplicateChangeError } from "./duplicate-change-error.js";
import { type EntryState, newestChangeOfEntry, newestChangesByServer } from "./entry-state.js";
import { losesUpdates } from "./joined-entry.js";
import { asConflict, mergeEntry, sameCreation, underOtherUuid } from "./merge-entry.js";
import { withoutMarks } from "./purge-entry.js";
import { reannouncedEntry } from "./reannounce-entry.js";
import { renewedRemovals } from "./renewed-removals.js";
import { isUnseen, type Seen } from "./ruv.js";
import type { ServerUuid, Uuid } from "./uuid.js";

/** The information about the replica that `recoveredStates` needs. */
export interface RecoveryContext {
  /**
   * The changes that this replica has seen. For a server UUID that was withdrawn after a fork, this includes only the
   * changes up to the fork point.
   */
  readonly seen: Seen;
  readonly changeId: ChangeId;
  /**
   * The latest acceptable timestamp, in microseconds. An entry with later changes is recovered as a copy with a new
   * UUID.
   */
  readonly changeMicrosMax: number;
  /** Returns the visible attributes of the discarded entry, as if `changeId` had written them. */
  readonly shownCopy: () => ReadonlyMap<string, AttributeState>;
}

/**
 * Returns the UUIDs whose states `recoveredStates` needs in order to recover `discarded`.
 *
 * @internal
 */
export const placesOfRecovery = (discarded: EntryState): readonly Uuid[] => {
  const again = announcedAgain(discarded);
  const places = [discarded, underOtherUuid(discarded), again, asConflict(again)].map(({ uuid }) => uuid);
  return [...new Set([...places, uuidOfCopy(discarded)])];
};

/**
 * Returns the states to write in order to recover a discarded entry. The result is empty if nothing is missing, or if
 * the entry was replaced by a writer that had already seen it.
 *
 * Recovered changes keep their timestamps, and are assigned the same IDs on every node and in every attempt. Recovery
 * therefore never overwrites a newer value or counts an increment twice.
 *
 * @param held The existing states for the UUIDs from `placesOfRecovery`.
 *
 * @internal
 */
export const recoveredStates = (
  discarded: EntryState,
  held: readonly EntryState[],
  context: RecoveryContext,
): readonly EntryState[] => {
  const { changeMicrosMax, seen } = context;
  if (newestChangeOfEntry(discarded).ts > changeMicrosMax) return copied(discarded, held, context);
  const same = held.find((state) => sameCreation(state, discarded));
  if (same) return withLacking(same, discarded, context);
  if (isUnseen(discarded.createdAt, seen)) return placed(discarded, held);
  // The entry was deleted and purged. Every node's version vector already covers its changes, so they need new change
  // IDs in order to replicate.
  if (!losesUpdates(discarded, seen)) return [];
  const again = announcedAgain(discarded);
  const before = held.find((state) => sameCreation(state, again));
  if (before === undefined) return placed(again, held);
  const merged = mergeUnlessContradictory(before, { ...again, uuid: before.uuid, conflictOf: before.conflictOf });
  return merged === before ? [] : [merged];
};

const withLacking = (
  same: EntryState,
  discarded: EntryState,
  { changeId, seen }: RecoveryContext,
): readonly EntryState[] => {
  const { uuid, conflictOf } = same;
  // Skip the changes that this replica has already seen. They are either still present, or were replaced, removed or
  // purged.
  const lacking = changesBeyond({ ...discarded, uuid, conflictOf }, seen);
  const merged = lacking ? mergeUnlessContradictory(same, lacking) : same;
  if (merged === same) return [];
  // Keep the original change IDs of removals, because a removal with a later ID would override newer writes.
  if (merged.kind === "live") return [merged];
  // Give the deletion a new change ID. No version vector will cover the old ID, so the deletion could otherwise never
  // be purged.
  const isNew = same.kind === "live";
  const isDue = (deletion: ChangeId): boolean => deletion.ts < changeId.ts && (isNew || isUnseen(deletion, seen));
  return [renewedRemovals(merged, isDue, changeId)];
};

/**
 * Stores a state under its original UUID, or as a conflict entry if that UUID is already in use. The commit later
 * assigns the original UUID to the oldest entry.
 */
const placed = (state: EntryState, held: readonly EntryState[]): readonly EntryState[] => {
  const uuid = state.conflictOf ?? state.uuid;
  const own: EntryState = { ...state, uuid, conflictOf: undefined };
  return [held.some((one) => one.uuid === uuid) ? asConflict(own) : own];
};

/**
 * Reissues an entry's changes under derived server UUIDs, keeping their timestamps. Removals are dropped, because they
 * could never be purged.
 */
const announcedAgain = (discarded: EntryState): EntryState => {
  let again: EntryState = withoutMarks({ ...discarded, kind: "live" }) ?? discarded;
  for (const from of newestChangesByServer(again).keys()) {
    const to = conflictUuid(from, { ts: 0, server: from }) as ServerUuid;
    again = reannouncedEntry(again, { from, after: 0, to, baseOf: () => undefined }) ?? again;
  }
  return { ...again, uuid: discarded.conflictOf ?? discarded.uuid, conflictOf: undefined };
};

/** Recovers an entry as a copy with a new change ID, because partners would reject its future timestamps. */
const copied = (
  discarded: EntryState,
  held: readonly EntryState[],
  { changeId, shownCopy }: RecoveryContext,
): readonly EntryState[] => {
  const uuid = uuidOfCopy(discarded);
  if (discarded.kind === "tombstone" || held.some((state) => state.uuid === uuid)) return [];
  return [{ kind: "live", uuid, createdAt: changeId, conflictOf: undefined, attributes: shownCopy() }];
};

/**
 * Derives the UUID of a copy. The derivation is applied twice, because a conflict entry may already use the result of
 * applying it once.
 */
const uuidOfCopy = (discarded: EntryState): Uuid => {
  const newest = newestChangeOfEntry(discarded);
  return conflictUuid(conflictUuid(discarded.uuid, newest), newest);
};

const mergeUnlessContradictory = (held: EntryState, discarded: EntryState): EntryState => {
  try {
    return mergeEntry(held, discarded);
  } catch (error) {
    if (error instanceof DuplicateChangeError) return held;
    throw error;
  }
};
