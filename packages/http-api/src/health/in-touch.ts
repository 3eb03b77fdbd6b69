import { isWriterOf, type LinkState, type PartnerStatus, type ReplicaStatus } from "@concordat/replica";

/** The link states in which this node cannot be assumed to be up to date. */
const APART: ReadonlySet<LinkState> = new Set([
  "refresh-required",
  "no-overlap",
  "domain-mismatch",
  "duplicate-server-uuid",
  "refreshing",
]);

/**
 * Returns whether this node was fully up to date with some partner within the tombstone lifetime. If so, it cannot have
 * missed a deletion that the partner has purged.
 */
export const isInTouch = ({ partners }: Pick<ReplicaStatus, "partners">): boolean => partners.some(isRecent);

const isRecent = ({ state, reason, lag, lastPullAtMicros, forcedRefreshAtMicros }: PartnerStatus): boolean => {
  if (APART.has(state) || reason === "partner-lags" || lag?.secondsMax === undefined) return false;
  if (lastPullAtMicros === undefined || forcedRefreshAtMicros === undefined) return false;
  return lag.secondsMax * 1_000_000 <= forcedRefreshAtMicros - lastPullAtMicros;
};

/** Returns whether this node has no entries and has never received a change. */
export const isNew = ({ serverUuid, ruv, partners, totals }: ReplicaStatus): boolean =>
  totals.liveEntries === 0 &&
  partners.every(({ lastPullAtMicros }) => lastPullAtMicros === undefined) &&
  !hasOtherWriters({ serverUuid, ruv });

/**
 * Returns whether the version vector has changes from another node. Stops at the first match, because a version vector
 * can have millions of rows.
 */
const hasOtherWriters = ({ serverUuid, ruv }: Pick<ReplicaStatus, "serverUuid" | "ruv">): boolean => {
  for (const [server, { seen }] of ruv) if (seen > 0 && !isWriterOf(serverUuid, server)) return true;
  return false;
};
