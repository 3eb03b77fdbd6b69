import {
  type AttributeState,
  type ChangeId,
  causalChangesOfAttribute,
  compareChangeIds,
  deletedAtOf,
  deletedWith,
  type EntryState,
  isElsewhere,
  type LiveEntry,
  RESTORED,
  restoredEntry,
  sameCreation,
  type Tombstone,
} from "@concordat/crdt";
import type { DeclaredMerges } from "../database/constraint-index.js";
import { visibleEntry } from "../merge-type/visible-state.js";
import { changedCreations } from "./changed-creations.js";

/** Returns the tombstones among `creations` that make up the restored entry `after`. One change has deleted them all. */
export const restoredTombstones = (creations: readonly EntryState[], after: EntryState): Tombstone[] =>
  deletedWith(creations.find((one) => sameCreation(one, after)) as Tombstone, creations).filter(
    (one) => !isElsewhere(one) && compareChangeIds(one.createdAt, deletedAtOf(one)) !== 0,
  );

/**
 * Distributes a restore over the stored `creations` of its UUID, and returns the creations that change.
 *
 * @param after the combined entry that the change `changeId` has restored, including its other writes.
 */
export const restoredCreations = (
  creations: readonly EntryState[],
  after: EntryState,
  changeId: ChangeId,
  merges: DeclaredMerges,
): EntryState[] => {
  const deleted = restoredTombstones(creations, after);
  if (deleted.length === 1) return deleted.map(({ uuid, conflictOf }) => ({ ...after, uuid, conflictOf }));
  const live = deleted.map((one) => restoredEntry(one, changeId, creations));
  const isWritten = ([name, state]: [string, AttributeState]): boolean =>
    name !== RESTORED &&
    [...causalChangesOfAttribute(state)].some((one) => compareChangeIds(one.changeId, changeId) === 0);
  const writes = { ...after, attributes: new Map([...after.attributes].filter(isWritten)) };
  const changed = changedCreations(live, visibleEntry(live, merges) as LiveEntry, writes, changeId, merges);
  return live.map((one) => changed.find((other) => sameCreation(one, other)) ?? one);
};
