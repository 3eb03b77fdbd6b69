/*
 * A write whose followers do not fit into its commit stores their UUIDs, and further commits write them. Each of those
 * commits leaves a valid database, but readers, partners and the caller wait for the last one. A child can therefore
 * still be deleted by its parent's change, which an undelete and the history rely on. After a crash or a failed commit,
 * partners may have received that change, so the work is completed with new changes. A replica does that before it
 * opens, or else in a background job.
 */
import { type ChangeId, deletedEntry, type Uuid } from "@concordat/crdt";
import { expectRoom, StorageError } from "@concordat/storage";
import { DeferredFollowers } from "../batch/deferred-followers.js";
import { ownChangeIn } from "../batch/own-change.js";
import { WriteBatch } from "../batch/write-batch.js";
import { type BackgroundJob, NOW } from "../database/background-job.js";
import { allows } from "../database/damage-state.js";
import type { Database } from "../database/database.js";
import type { Followers } from "../database/followers.js";
import type { ReplicaContext } from "../database/replica-context.js";
import { FAMILIES_PLACED, moveChildren } from "./keep-areas.js";
import { parentOf } from "./parents.js";

/**
 * Commits `batch`, and then the followers that it has deferred. The caller must hold the write lock.
 *
 * @param attribute the area attribute, if the cluster has sites.
 */
export const commitWithFollowers = (
  batch: WriteBatch,
  attribute: string | undefined,
  commit = (): Promise<number> => batch.commit(),
): Promise<number> => {
  const { database, deferred } = batch;
  if (deferred === undefined || deferred.isEmpty) return commit();
  return expectSpaceForDeletions(batch, deferred).then(() =>
    database.holdReads(async () => {
      const written = await commit();
      // The write itself is durable. The background job tries again, and logs its failures.
      await commitAll(database, attribute, deferred.deletions).catch(() => undefined);
      return written;
    }),
  );
};

/**
 * Writes the followers that an interrupted write has left, even on a read-only replica, which has accepted that write.
 * The caller must hold the write lock.
 */
export const completeFollowers = async (database: Database, attribute: string | undefined): Promise<void> => {
  if (database.followers && allows(database, "list")) await database.holdReads(() => commitAll(database, attribute));
};

/** Returns the job that writes the followers which no running write is waiting for. */
export const followersJob = (context: ReplicaContext, attribute: () => string | undefined): BackgroundJob => ({
  needs: "list",
  dueAtMs: () => (context.database().followers ? NOW : undefined),
  step: (locked) => locked((database) => completeFollowers(database, attribute())),
  onFailure: (message, failures) =>
    context.log.debug("children_not_moved", `Could not move or delete children with their parent: ${message}`, {
      failures,
    }),
});

/** A tombstone keeps its values, so deleting a child writes all of its files again. */
const expectSpaceForDeletions = (batch: WriteBatch, { deletions }: DeferredFollowers): Promise<void> => {
  const bytes = [...deletions.keys()].reduce((sum, uuid) => sum + batch.storedBytesOf(uuid), 0);
  return expectRoom(batch.database.store, bytes, "deleting the entry's children", true);
};

/** Writes all followers. If the storage fails before all children have moved, the database starts to reject reads. */
const commitAll = async (
  database: Database,
  attribute: string | undefined,
  changeIds?: ReadonlyMap<Uuid, ChangeId | undefined>,
): Promise<void> => {
  try {
    while (database.followers) await commitSome(database, database.followers, attribute, changeIds);
    database.unfinishedMove = undefined;
  } catch (error) {
    // A database with holes must keep supplying its partners, and the job does not run until the holes are filled.
    const isMoving = Boolean(database.followers?.moves.length) && allows(database, "list");
    database.unfinishedMove = isMoving && error instanceof StorageError ? unfinishedMove(error) : undefined;
    throw error;
  }
};

const unfinishedMove = (cause: StorageError): StorageError =>
  new StorageError(
    cause.code,
    `Reads are rejected until the node has moved all children to their parent's new area. The node retries automatically. Cause: ${cause.message}`,
    { cause },
  );

/** Writes as many followers as fit into one commit. */
const commitSome = async (
  database: Database,
  { deletions, moves, republications }: Followers,
  attribute: string | undefined,
  changeIds?: ReadonlyMap<Uuid, ChangeId | undefined>,
): Promise<void> => {
  const batch = new WriteBatch(database);
  const deferred = new DeferredFollowers(true);
  const ownChange = ownChangeIn(batch);
  batch.deferred = deferred;
  for (const uuid of await deferred.admit(batch, deletions, (one) => deferred.deletions.set(one, undefined))) {
    const child = batch.visible(uuid);
    const parent = parentOf(database, child);
    if (child === undefined || !parent?.cascades) continue;
    // After an interruption, the child may have a new parent, or its parent may have been restored.
    await batch.load([parent.uuid]);
    if (batch.visible(parent.uuid)?.kind !== "tombstone") continue;
    const changeId = changeIds?.get(uuid) ?? ownChange();
    const deleted = deletedEntry(child, changeId);
    batch.claims?.replace(uuid, child, deleted);
    batch.stageCombined(deleted, batch.encode(deleted), changeId);
  }
  if (attribute !== undefined) await moveChildren(batch, moves, attribute, ownChange);
  else if (moves.length > 0) batch.builder.addOperations([FAMILIES_PLACED.write(undefined)]);
  batch.republished = republications;
  await batch.commit();
};
