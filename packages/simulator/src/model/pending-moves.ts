import { type EntryState, mergeEntry, sameCreation } from "@concordat/crdt";

/**
 * Returns the entries of a site that it keeps after a hub's disk was lost. The hub may just have sent a move. The site
 * then erases the entry, because the hub has confirmed that it holds all of the entry's changes.
 *
 * @param lost The entries that were on the hub's disk.
 */
export const withoutPendingMoves = (site: readonly EntryState[], lost: readonly EntryState[]): EntryState[] =>
  site.filter((state) => !lost.some((atHub) => isMovedAt(atHub, state)));

const isMovedAt = (atHub: EntryState, atSite: EntryState): boolean =>
  atHub.uuid === atSite.uuid &&
  sameCreation(atHub, atSite) &&
  areaMicrosOf(atHub) > areaMicrosOf(atSite) &&
  mergeEntry(atHub, atSite) === atHub;

const areaMicrosOf = ({ attributes }: EntryState): number => attributes.get("area")?.register?.changeId.ts ?? 0;
