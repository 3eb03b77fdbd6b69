/** Thrown by a rejoin that would have to remove more entries than one commit should hold in memory. */
export class RejoinTooLarge extends Error {}

/**
 * How a link catches up after this node has missed purged deletions.
 *
 * - `limited`: by a rejoin, unless that rejoin finds too many deletions.
 * - `refresh`: by a refresh that keeps the local changes. The swap of the databases removes all entries atomically.
 * - `unlimited`: by a rejoin of any size, because a refresh was rejected or did not fit on the disk.
 */
export interface RejoinPlan {
  method: "limited" | "refresh" | "unlimited";
}
