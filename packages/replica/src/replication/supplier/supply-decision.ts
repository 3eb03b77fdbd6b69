import {
  type DomainUuid,
  differingRows,
  diffRuv,
  PartedRuv,
  type Ruv,
  type Seen,
  type ServerUuid,
  seenIn,
} from "@concordat/crdt";
import type { DomainMismatch, Incremental, NoChanges, RefreshRequired, Unwilling } from "@concordat/protocol";
import type { Database } from "../../database/database.js";

/**
 * The maximum number of lagging servers that one reply lists. Truncating the list is safe, because a single lagging
 * server is enough to decline the request.
 */
const LAGS_MAX = 100_000;

/**
 * Chooses the reply to an `Incremental` request. Returns `undefined` if the reply should be a stream. See
 * packages/replica/src/replication/README.md.
 *
 * @param isOwedStream whether the consumer must get this node's version vector even if there are no changes.
 * @param held for a site, a version vector up to which the site has every change in its areas. Purging those
 * changes cannot make the site miss a deletion.
 */
export const decideIncremental = (
  request: Pick<Incremental, "domainUuid">,
  consumer: Ruv,
  { domainUuid, ruv }: { readonly domainUuid: DomainUuid; readonly ruv: Ruv },
  isOwedStream: boolean,
  held: Ruv = PartedRuv.EMPTY,
): DomainMismatch | NoChanges | RefreshRequired | Unwilling | undefined => {
  if (request.domainUuid !== domainUuid) return { type: "domain-mismatch", domainUuid };
  const difference = diffRuv(consumer, ruv);
  switch (difference.kind) {
    case "supply":
      return isOwedStream || isAhead(ruv, consumer) ? undefined : { type: "no-changes" };
    case "consumer-lags":
      if (difference.lags.every(({ server, purged }) => purged <= seenIn(held)(server))) return undefined;
      return { type: "refresh-required", lags: difference.lags.slice(0, LAGS_MAX) };
    case "supplier-lags":
    case "critical":
      return { type: "unwilling", reason: difference.kind, lags: difference.lags.slice(0, LAGS_MAX) };
    case "no-overlap":
      return { type: "unwilling", reason: "no-overlap", lags: [] };
  }
};

/**
 * Returns whether `consumer` lacks changes from any server other than `except`, including changes that are currently
 * being committed.
 */
export const hasNews = ({ pendingRuv }: Database, consumer: PartedRuv, except?: ServerUuid): boolean =>
  isAhead(pendingRuv, consumer, except);

const isAhead = (ruv: Ruv, consumer: Ruv, except?: ServerUuid): boolean => {
  const seen = seenIn(consumer);
  for (const [server, row] of differingRows(ruv, consumer))
    if (server !== except && row.seen > seen(server)) return true;
  return false;
};

/**
 * Returns whether a consumer with the version vector `theirs` has everything in this database. The result is false
 * while the database stores changes that its own version vector does not cover yet.
 *
 * @param shared a version vector that the consumer is known to cover. Parts that equal it are skipped.
 */
export const hasSeenAll = (theirs: Seen, { state }: Database, shared: Ruv = PartedRuv.EMPTY): boolean => {
  if (state.unclaimed.size > 0) return false;
  for (const [server, { seen }] of differingRows(state.ruv, shared)) if (seen > theirs(server)) return false;
  return true;
};
