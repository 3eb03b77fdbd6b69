import type { Seen } from "@concordat/crdt";
import { type Begin, type FeedPlace, NOTHING_SCANNED, type SiteRights } from "@concordat/protocol";
import { isCompleteFor } from "../../database/area-feed-state.js";
import { changesInLists, entriesInLists, listsOf, sizeOfAreas } from "../../database/area-reads.js";
import { MOVED_LIST } from "../../database/area-rows.js";
import type { Database } from "../../database/database.js";
import type { StatedSnapshot } from "../../database/stated-snapshot.js";
import { departuresFrom, partForSite } from "../site/part-for-site.js";
import type { KnownSite } from "../site/site-rights.js";
import type { FeedPart } from "./feed-stream.js";

/**
 * Chooses the rows that a stream to a site reads, and the records that it sends. Until the area feed is complete, the
 * stream reads the rows of all areas. It sends the same records either way.
 *
 * @param seen the site's version vector, or `undefined` for a copy.
 */
export const siteFeed = (
  database: Database,
  { areaFeed, snapshot }: StatedSnapshot,
  site: KnownSite,
  { sequence, scanned }: FeedPlace,
  seen: Seen | undefined,
): Pick<FeedPart, "changed" | "departures" | "scan" | "select"> => {
  const selection = {
    select: partForSite(database, site, seen),
    departures: seen ? undefined : departuresFrom(database, site),
  };
  if (!isCompleteFor(areaFeed, site.attribute)) return selection;
  const own = listsOf(site.reads);
  const withMoved = [...own, MOVED_LIST];
  return {
    ...selection,
    changed: changesInLists(snapshot, withMoved, sequence),
    scan: entriesInLists(snapshot, seen ? withMoved : own, scanned === NOTHING_SCANNED ? undefined : scanned),
  };
};

/** Returns the size of a site's copy, or `undefined` until the area feed is complete. */
export const sizeOfCopy = async (
  { areaFeed, snapshot }: StatedSnapshot,
  { attribute, reads }: SiteRights,
): Promise<Begin["estimate"] | undefined> =>
  isCompleteFor(areaFeed, attribute) ? sizeOfAreas(snapshot, reads) : undefined;
