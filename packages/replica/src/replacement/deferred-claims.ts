import { claimedRows, type Ruv, type RuvRow, rowsEndingWith, type Seen, type ServerUuid } from "@concordat/crdt";
import type { Database } from "../database/database.js";
import type { DeferredClaims, SiteState } from "../database/site-state.js";

/** A site's own version vector rows, and the changes that a copy must have before its vector may include them. */
export interface OwnClaims {
  readonly rows: Ruv;
  readonly neededMicros: ReadonlyMap<ServerUuid, number>;
}

/** Returns the claims that the site's last copy has deferred, unless the site's changes may have been altered since. */
export const findDeferredClaims = ({ serverUuid, site }: Database): DeferredClaims | undefined =>
  site?.deferred?.serverUuid === serverUuid ? site.deferred : undefined;

/** Combines the site's own rows in `ruv` with the claims that an `earlier` copy has deferred. */
export const collectOwnClaims = (site: SiteState, ruv: Ruv, earlier: DeferredClaims | undefined): OwnClaims => {
  const current = new Map(rowsEndingWith(ruv, site.rights.tag));
  const deferred = new Map<ServerUuid, RuvRow>();
  for (const { at, hash, seen, server } of earlier?.rows ?? [])
    deferred.set(server, { seen, purged: 0, lineage: { at, hash: BigInt(hash) } });
  const rows = new Map([...current, ...claimedRows(current, deferred)]);
  const neededMicros = new Map(earlier?.neededMicros);
  for (const [server, { purged }] of rows)
    neededMicros.set(server, Math.max(neededMicros.get(server) ?? 0, site.dropped[server] ?? 0, purged));
  return { rows, neededMicros };
};

/** Returns whether a full node has all changes among the claims that the site cannot supply. */
export const isClaimable = ({ neededMicros }: OwnClaims, theirs: Seen): boolean =>
  [...neededMicros].every(([server, micros]) => theirs(server) >= micros);

/**
 * Returns the claims to store in the copy with this server UUID. The changes that the full node has are left out,
 * because the copy's version vector and `SiteState.dropped` account for them.
 */
export const deferClaims = (claims: OwnClaims, theirs: Seen, serverUuid: ServerUuid): DeferredClaims => ({
  serverUuid,
  rows: [...claims.rows]
    .filter(([server, { seen }]) => seen > theirs(server))
    .map(([server, { lineage, seen }]) => ({ server, seen, at: lineage.at, hash: String(lineage.hash) })),
  neededMicros: [...claims.neededMicros].filter(([server, micros]) => micros > theirs(server)),
});
