// PostgreSQL owns the published entries, so an operator has nothing to decide about their conflicts. Such conflicts
// arise if somebody edits an entry on another node, or if a value returns that the bridge's node has lost in a restore.

import type { Uuid } from "@concordat/crdt";
import { type Attributes, type Conflict, type Entry, type Replica, ReplicaError } from "@concordat/replica";
import { kindsInForce } from "@concordat/replica/sync";
import { findKind, listAncestorKinds } from "../turn/kind-entries.js";
import type { Turn } from "../turn/turn.js";

/** What the view says about an entry. An entry without a row has only its UUID. */
interface Published {
  readonly uuid: Uuid;
  readonly kind?: string | undefined;
  readonly attributes?: Attributes;
}

/**
 * Merges the creations of one UUID, and returns whether the entry had any conflict. After a restore, a site can return
 * an entry that the bridge has meanwhile created again for another site.
 */
export const mergeCopies = async (db: Replica, { kind, uuid }: Published): Promise<boolean> => {
  const { conflicts } = await db.conflicts({ uuid });
  for (const { id, resolutions } of conflicts)
    if (kind !== undefined && resolutions.includes("merge")) await db.resolveConflict(id, { action: "merge" });
  return conflicts.length > 0;
};

/** Drops the writes that have lost to PostgreSQL. Call it only after making the entry equal to its row. */
export const resolveOwnedConflicts = async (turn: Turn, item: Published): Promise<void> => {
  const { db } = turn;
  for (const conflict of (await db.conflicts({ uuid: item.uuid })).conflicts)
    if (isOwned(turn, item, conflict))
      await db.resolveConflict(conflict.id, { action: "keep-winner" }).catch((error: unknown) => {
        // The entry has changed again, so the change feed will return it.
        if (!(error instanceof ReplicaError && error.code === "conflict_not_found")) throw error;
      });
};

const isOwned = (
  { db, published, tables }: Turn,
  { attributes = {}, kind }: Published,
  conflict: Conflict,
): boolean => {
  if (conflict.kind === "deletion") {
    // If somebody else has deleted the entry, `keep-loser` also undeletes the children that the shops own.
    const isParent = (name: string) => kind !== undefined && listAncestorKinds(db, name, "cascade").includes(kind);
    if (Object.keys(tables).some(isParent)) return false;
    const deleted = { attributes: conflict.losers[0]?.attributes ?? {} } as Entry;
    return findKind(db, deleted, published) !== undefined;
  }
  if (conflict.kind !== "overwrite" || kind === undefined) return false;
  const declared = kindsInForce(db).byName.get(kind)?.attributes;
  return Object.keys(attributes).some((name) => declared?.get(name)?.stored === conflict.attribute);
};
