import type { ChangeId } from "./change-id.js";
import type { Lineage } from "./lineage.js";
import type { ServerUuid } from "./uuid.js";

/**
 * One row of a version vector. It records which of one server's changes a replica has received and purged. See
 * packages/replica/src/replication/README.md.
 */
export interface RuvRow {
  /**
   * All of the server's changes up to this timestamp (microseconds) have been applied or superseded on this replica.
   */
  readonly seen: number;
  /** The latest timestamp (microseconds) among the server's deletions and removals that this replica has purged. */
  readonly purged: number;
  readonly lineage: Lineage;
}

/** A version vector, which Kanidm calls the replication update vector (RUV). A missing row is treated as all zeros. */
export type Ruv = ReadonlyMap<ServerUuid, RuvRow>;

/** Returns the timestamp up to which a server's changes have been seen. */
export type Seen = (server: ServerUuid) => number;

/** Returns a function that looks up each server's `seen` timestamp in a version vector. */
export const seenIn =
  (ruv: Ruv): Seen =>
  (server) =>
    ruv.get(server)?.seen ?? 0;

/** Returns whether a change is newer than the timestamp that `seen` returns for the change's server. */
export const isUnseen = (changeId: ChangeId, seen: Seen): boolean => changeId.ts > seen(changeId.server);

/**
 * Returns whether a version vector covers no changes, as is the case for a new replica.
 *
 * @internal
 */
export const isEmptyRuv = (ruv: Ruv): boolean => {
  for (const row of ruv.values()) if (row.seen > 0) return false;
  return true;
};
