// PostgreSQL owns the attributes in the view, so an operator has nothing to decide about their conflicts. Such
// conflicts arise if somebody edits an entry on another node, or if a value returns that the bridge's node has lost in
// a restore.

import type { Uuid } from "@concordat/crdt";
import { type Attributes, type Conflict, type Replica, ReplicaError } from "@concordat/replica";
import { kindsInForce } from "@concordat/replica/sync";
import { listAncestorKinds } from "../turn/kind-entries.js";

/** A row of the view. */
export interface ViewRow {
  readonly uuid: Uuid;
  readonly kind: string;
  readonly attributes: Attributes;
}

/**
 * Merges the creations of one UUID, and returns whether the entry had any conflict. After a restore, a site can return
 * an entry that the bridge has meanwhile created again for another site.
 */
export const mergeCopies = async (db: Replica, uuid: Uuid): Promise<boolean> => {
  const { conflicts } = await db.conflicts({ uuid });
  for (const { id, resolutions } of conflicts)
    if (resolutions.includes("merge")) await db.resolveConflict(id, { action: "merge" });
  return conflicts.length > 0;
};

/** Drops the writes that have lost to PostgreSQL. Call it only after making the entry equal to its row. */
export const resolveOwnedConflicts = async (db: Replica, row: ViewRow): Promise<void> => {
  for (const conflict of (await db.conflicts({ uuid: row.uuid })).conflicts)
    if (isOwned(db, row, conflict))
      await db.resolveConflict(conflict.id, { action: "keep-winner" }).catch((error: unknown) => {
        // The entry has changed again, so the change feed will return it.
        if (!(error instanceof ReplicaError && error.code === "conflict_not_found")) throw error;
      });
};

/** Returns whether PostgreSQL owns everything that `keep-loser` could bring back. */
const isOwned = (db: Replica, { attributes, kind }: ViewRow, conflict: Conflict): boolean => {
  const { byName } = kindsInForce(db);
  const declared = byName.get(kind)?.attributes;
  const isInView = (stored: string | undefined): boolean =>
    Object.keys(attributes).some((name) => declared?.get(name)?.stored === stored);
  if (conflict.kind === "overwrite") return isInView(conflict.attribute);
  if (conflict.kind !== "deletion") return false;
  // The entry has outlived the deletion of another creation, and its row says that it exists.
  if (conflict.resolutions.includes("delete")) return true;
  // `keep-loser` also undeletes the children.
  if ([...byName.keys()].some((name) => listAncestorKinds(db, name, "cascade").includes(kind))) return false;
  // A shop's write can join the conflict until the resolution has the write lock, so the listed values are not enough.
  if (![...(declared?.values() ?? [])].every(({ stored }) => isInView(stored))) return false;
  const names = conflict.losers.flatMap((loser) => Object.keys({ ...loser.attributes, ...loser.unread }));
  return names.every((name) => name === "kind" || isInView(name));
};
