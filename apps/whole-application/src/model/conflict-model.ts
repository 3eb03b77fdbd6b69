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
 * Returns whether a site's write has to wait for an operator. That is the case if the site has given another parent to a
 * child that is no longer in its areas, or has created an entry again that has been outside them.
 */
export const predictsWaiting = (ledger: Ledger, { held, offered, site, uuid }: WaitingWrite): boolean => {
  const { createdOn, creations, reparentedOn } = ledger.entry(uuid);
  const isForeign = (area: string): boolean => !site.rights.writes.includes(area);
  if (createdOn.has(site.name) && creations > 1) return ledger.areasOf(uuid).some(isForeign);
  if (held === undefined || offered === undefined) return false;
  return parentUuidOf(offered) !== parentUuidOf(held) && reparentedOn.has(site.name) && isForeign(areaOf(held));
};

/**
 * Returns whether a hub may keep two entries for one UUID. The entry must have been created twice, and must have moved. A
 * site's creation that merely repeats a client's `create` is no reason, unless the hub cannot verify the move.
 */
export const predictsSplit = (ledger: Ledger, uuid: string): boolean => {
  const { createdOn, creations, hasRelayedMove, isSaved, modifiedOn, restoredOn } = ledger.entry(uuid);
  if (creations + restoredOn.size < 2 || new Set(ledger.areasOf(uuid)).size < 2) return false;
  const sites = [...createdOn].filter((name) => name.startsWith("site"));
  return hasRelayedMove || sites.some((name) => isSaved || modifiedOn.has(name));
};
