// Predicts the conflicts that a hub lists by design, because it does not trust a site's claims about other areas.
import type { Ledger } from "./ledger.js";
import type { Rights } from "./rights.js";
import { areaOf, parentUuidOf, type Row } from "./row.js";

/** A site's write that a hub has stored without applying it. */
export interface WaitingWrite {
  readonly site: { readonly name: string; readonly rights: Rights };
  readonly uuid: string;
  /** The entry on the hub, unless the write creates it. */
  readonly held: Row | undefined;
  /** The entry as the write would leave it, unless the write deletes it. */
  readonly offered: Row | undefined;
}

/**
 * Returns whether a site's write has to wait for an operator. That is the case if the site has given another parent to
 * a child that is no longer in its areas, or has created an entry again that has been outside them. A site
 * also returns the changes of a lost hub, which wait if they are in an area that the site only reads.
 */
export const predictsWaiting = (ledger: Ledger, write: WaitingWrite): boolean => {
  if (fetchesEntry(ledger, write)) return true;
  const { held, offered, site, uuid } = write;
  const { createdOn, creations, hasOutlivedHub, reparentedOn } = ledger.entry(uuid);
  const isForeign = (area: string): boolean => !site.rights.writes.includes(area);
  if (hasOutlivedHub) return ledger.areasOf(uuid).some(isForeign);
  if (createdOn.has(site.name) && creations > 1) return ledger.areasOf(uuid).some(isForeign);
  if (!reparentedOn.has(site.name)) return false;
  // A conflict shows neither the parent nor the area of a deleted entry.
  if (held === undefined) return offered === undefined && ledger.areasOf(uuid).some(isForeign);
  if (offered === undefined || !isForeign(areaOf(held))) return false;
  // A resend can assign the same parent again, which would also bring the child back to the site's area.
  return parentUuidOf(offered) !== parentUuidOf(held) || !isForeign(areaOf(offered));
};

/** Returns whether a site has made or relayed a move of another area's entry into an area that the site reads. */
const fetchesEntry = (ledger: Ledger, { held, offered, site: { name, rights }, uuid }: WaitingWrite): boolean => {
  const { deletions, hasRelayedMove, movedOn } = ledger.entry(uuid);
  // A conflict does not show the area of a deleted entry.
  const areasOf = (row: Row | undefined): string[] => (row ? [areaOf(row)] : deletions > 0 ? ledger.areasOf(uuid) : []);
  const sources = areasOf(held).filter((area) => !rights.writes.includes(area));
  const targets = areasOf(offered).filter((area) => rights.reads.includes(area));
  return (hasRelayedMove || movedOn.has(name)) && sources.some((from) => targets.some((to) => to !== from));
};

/**
 * Returns whether a hub may keep two entries for one UUID. The entry must have been created twice, and must have moved.
 * A site's creation that merely repeats a client's `create` is no reason, unless the hub cannot verify the move.
 */
export const predictsSplit = (ledger: Ledger, uuid: string): boolean => {
  const { createdOn, creations, hasRelayedMove, isSaved, modifiedOn } = ledger.entry(uuid);
  if (creations < 2 || new Set(ledger.areasOf(uuid)).size < 2) return false;
  const sites = [...createdOn].filter((name) => name.startsWith("site"));
  return hasRelayedMove || sites.some((name) => isSaved || modifiedOn.has(name));
};

/**
 * Returns whether a site may reject a write to an entry in its own area. The site has created the entry again, and also
 * reads the first creation in an area that it may not write. That lasts until an operator accepts the site's creation.
 */
export const predictsReadOnly = (ledger: Ledger, { name, rights }: WaitingWrite["site"], uuid: string): boolean => {
  const { createdOn, creations } = ledger.entry(uuid);
  const isReadOnly = (area: string): boolean => rights.reads.includes(area) && !rights.writes.includes(area);
  return creations > 1 && createdOn.has(name) && ledger.areasOf(uuid).some(isReadOnly);
};

/**
 * Returns whether an entry may outlive its deletion, which is then listed as a conflict. A site's deletion of one
 * creation does not apply to another creation that is outside the site's areas.
 */
export const predictsSurvival = (ledger: Ledger, uuid: string): boolean => {
  const { creations, hasMissedCreation } = ledger.entry(uuid);
  return creations > 1 && hasMissedCreation && new Set(ledger.areasOf(uuid)).size > 1;
};
