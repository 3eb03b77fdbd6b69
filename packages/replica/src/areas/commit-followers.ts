/*
 * A write whose followers do not fit into its commit stores their UUIDs, and further commits write them. Each of those
 * commits leaves a valid database, but readers, partners and the caller wait for the last one. A child can therefore
 * still be deleted by its parent's change, which an undelete and the history rely on. After a crash or a failed commit,
 * partners may have received that change, so a background job completes the work with new changes.
 */
import { type ChangeId, deletedEntry, type Uuid } from "@concordat/crdt";
import { DeferredFollowers } from "../batch/deferred-followers.js";
import { ownChangeIn } from "../batch/own-change.js";
import { WriteBatch } from "../batch/write-batch.js";
import { type BackgroundJob, NOW } from "../database/background-job.js";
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
  return database.holdReads(async () => {
    const written = await commit();
    try {
      while (database.followers) await commitSome(database, database.followers, attribute, deferred.deletions);
    } catch {
      // The write itself is durable. The background job tries again, and logs its failures.
    }
    return written;
  });
};

/** Returns the job that writes the followers which no running write is waiting for. */
export const followersJob = (
  context: ReplicaContext & { readonly placing: () => string | undefined },
): BackgroundJob => ({
  needs: "list",
  dueAtMs: () => (context.database().followers && !context.live().readOnly ? NOW : undefined),
  step: (locked) => locked((database) => commitSome(database, database.followers as Followers, context.placing())),
  onFailure: (message, failures) =>
    context.log.debug("children_not_moved", `Could not move or delete children with their parent: ${message}`, {
      failures,
    }),
});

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
