import {
  asElsewhere,
  causalChangesOf,
  deletedAtOf,
  type EntryState,
  mergeEntry,
  rowsEndingWith,
  type ServerUuid,
  seenIn,
  withoutElsewhere,
} from "@concordat/crdt";
import type { SiteRights } from "@concordat/protocol";
import { isIn, placementOf } from "../database/area.js";
import type { Database } from "../database/database.js";
import { isDeparted } from "../database/departed-entry.js";
import { isBookkeeping } from "../database/receipt.js";
import { isHandingIn, isServerOf, SITE, type SiteState } from "../database/site-state.js";
import { fixedAttributeFor } from "./fixed-areas.js";

/*
 * A site keeps an entry that has left its areas as it keeps a deleted entry: hidden, with its values, until the purge.
 * The site can therefore return the entry to a hub that has been restored, or that lags behind the former hub. See
 * packages/replica/src/replication/site/README.md.
 */

type TimesByServer = Iterable<readonly [ServerUuid, number]>;

/** Returns whether a move can be the reason why `entry` has left a site that still has areas. */
export const mayHaveMovedAway = (database: Database, rights: SiteRights, entry: EntryState): boolean => {
  if (isHandingIn(rights) || isBookkeeping(entry) || fixedAttributeFor(database, entry) !== undefined) return false;
  // A copy does not say where an entry has gone, so the site's state of the entry may still name the site's area.
  const placement = placementOf(entry, rights.attribute);
  return placement.movedMicros > 0 || isIn(rights.reads, placement);
};

/** Hides `entry` until the purge reaches `nowMicros`. An entry that is already departed keeps its date. */
export const asDeparted = (entry: EntryState, nowMicros: number): EntryState => {
  if (isDeparted(entry)) return entry;
  const state = withoutElsewhere(entry);
  // `isElsewhere` needs the marker to be the oldest deletion.
  return asElsewhere(state, state.kind === "live" ? nowMicros : Math.min(nowMicros, deletedAtOf(state).ts - 1));
};

/** Merges a full node's changes into a site's entry. A departed entry stays hidden, whichever deletion arrives. */
export const mergeAtSite = (stored: EntryState, sent: EntryState): EntryState =>
  sent.kind === "tombstone" && stored.kind === "tombstone" && isDeparted(stored)
    ? asDeparted(mergeEntry(withoutElsewhere(stored), sent), deletedAtOf(stored).ts)
    : mergeEntry(stored, sent);

/**
 * Yields what a full node's version vector must cover to prove that the node has the site's changes to an entry. Those
 * include the changes that others have replaced.
 */
export function* proofsOfDelivery(database: Database, entry: EntryState): TimesByServer {
  for (const { changeId, context } of causalChangesOf(entry))
    for (const [server, ts] of [[changeId.server, changeId.ts] as const, ...context])
      yield [findSender(database, server, ts), ts];
}

/**
 * Returns the writer whose row proves the delivery of a change. No version vector covers a change that a site has
 * carried into a copy without vouching for it. The site's next writer has sent that change together with its own.
 */
const findSender = ({ site, state: { ruv } }: Database, server: ServerUuid, micros: number): ServerUuid => {
  if (site === undefined || !isServerOf(site.rights, server) || micros <= seenIn(ruv)(server)) return server;
  const later = [...rowsEndingWith(ruv, site.rights.tag)].filter(([, { seen }]) => seen > micros);
  return later.sort(([, one], [, other]) => one.seen - other.seen)[0]?.[0] ?? server;
};

/** Raises `bounds` to the site's own changes among `changes`. Returns `bounds` itself if it includes them all. */
export const raiseOwnBounds = (
  rights: SiteRights,
  bounds: SiteState["dropped"],
  changes: TimesByServer,
): SiteState["dropped"] => {
  const raised = new Map<ServerUuid, number>();
  for (const [server, ts] of changes)
    if (isServerOf(rights, server) && ts > (raised.get(server) ?? bounds[server] ?? 0)) raised.set(server, ts);
  return raised.size === 0 ? bounds : { ...bounds, ...Object.fromEntries(raised) };
};

/** Records that a site is purging departed entries, and so can no longer supply its own changes to them. */
export const observePurgedDepartures = (database: Database, entries: readonly EntryState[]): void => {
  if (database.site === undefined || entries.length === 0) return;
  const { departed = {}, dropped, rights } = database.site;
  const changes = entries.flatMap((entry) => [...proofsOfDelivery(database, entry)]);
  updateSite(database, {
    departed: raiseOwnBounds(rights, departed, changes),
    dropped: raiseOwnBounds(rights, dropped, changes),
  });
};

/**
 * Updates the site's state in memory now, and on disk with the next commit. If that commit fails, the site at worst
 * takes a change for missing that it still has.
 */
export const updateSite = (database: Database, changes: Partial<SiteState>): void => {
  database.site = { ...(database.site as SiteState), ...changes };
  database.writeWithNext(SITE.write(database.site));
};
