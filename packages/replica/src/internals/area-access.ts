import type { Replica } from "../api/replica.js";
import { AREA } from "../api/site.js";
import { internalsOf } from "./internals-of.js";

/**
 * Counts the entries in each area. Entries that no site receives are counted under `undefined`. A full node that uses
 * `attribute` for its areas reads one stored count per area. Any other node reads all entries.
 */
export const countAreas = (replica: Replica, attribute = AREA): Promise<Map<string | undefined, number>> =>
  internalsOf(replica).countAreas(attribute);

/**
 * Returns whether the replica stores any attribute values, including hidden values that a site keeps until it has sent
 * them.
 *
 * @internal
 */
export const holdsValues = (replica: Replica): Promise<boolean> => internalsOf(replica).holdsValues();

/**
 * Returns the name of the attribute that stores an entry's area, or `undefined` if the cluster uses no areas.
 *
 * @internal
 */
export const areaAttributeOf = (replica: Replica): string | undefined => internalsOf(replica).areaAttribute();

/**
 * Returns the areas of a site, or `undefined` on a full node. Unlike `status()`, this is cheap enough for every
 * request.
 */
export const siteAreasOf = (replica: Replica): Readonly<Record<"reads" | "writes", readonly string[]>> | undefined =>
  internalsOf(replica).queries.database.site?.rights;

/** Returns whether the replica is becoming a site, and has not copied its areas yet. */
export const awaitsSiteCopy = (replica: Replica): boolean => {
  const { memberLinks, queries } = internalsOf(replica);
  const { hasReplicated, site } = queries.database;
  return memberLinks.awaitsFirstCopy() || (memberLinks.isJoiningAsSite && site === undefined && !hasReplicated);
};

/** Returns the kinds whose entries may move, or `undefined` if all may, because the cluster has no sites. */
export const listMovableKinds = (replica: Replica): readonly string[] | undefined => {
  const kinds = internalsOf(replica).sites.movableKinds();
  return kinds && [...kinds];
};
