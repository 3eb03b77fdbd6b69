import { type EntryState, isElsewhere, isUnseen, newestChangesByServer, seenIn, type Uuid } from "@concordat/crdt";
import type { WriteBatch } from "../../batch/write-batch.js";
import { isIn, placementOf } from "../../database/area.js";
import { listOf } from "../../database/area-rows.js";
import type { Holes } from "../../database/holes.js";
import { isServerOf } from "../../database/site-state.js";
import { SitePermissions } from "./site-permissions.js";
import type { KnownSite } from "./site-rights.js";

/**
 * Returns the lost entries that a hub may request from a site. They were in an area that the site may write, according
 * to the hub's own rows. A site must neither learn of other entries nor decide their content.
 */
export const returnableBy = (
  { writes = [] }: { readonly writes?: readonly string[] | undefined },
  { named }: Holes,
): Uuid[] => {
  const lists = new Set(writes.map((area) => listOf(area)));
  return named.filter(({ list }) => list !== undefined && lists.has(list)).map(({ uuid }) => uuid);
};

/**
 * Selects the fetched entries that the site could also have created. Any change that the hub's version vector does not
 * cover must be the site's own. The entries must be loaded in `batch`.
 */
export const acceptedFromSite = async (
  site: KnownSite,
  batch: WriteBatch,
  holes: Holes,
  states: readonly EntryState[],
): Promise<EntryState[]> => {
  const seen = seenIn(batch.database.state.ruv);
  const permissions = await SitePermissions.load(site, batch, () => 0, states);
  const accepted: EntryState[] = [];
  for (const state of states) {
    // The lost entry had one creation. Any other creation arrives with a later pull, which checks it as usual.
    if (isElsewhere(state) || isUnseen(state.createdAt, (server) => holes.need[server] ?? 0)) continue;
    const isWritable = isIn(site.writes, placementOf(state, site.attribute));
    const isOwn = [...newestChangesByServer(state)].every(
      ([server, ts]) => ts <= seen(server) || isServerOf(site, server),
    );
    if (isWritable && isOwn && (await permissions.allows(undefined, state))) accepted.push(state);
  }
  // If several creations qualify, the hub cannot tell which of them it has lost.
  return accepted.filter((state) => accepted.every((other) => other === state || nameOf(other) !== nameOf(state)));
};

const nameOf = ({ conflictOf, uuid }: EntryState): Uuid => conflictOf ?? uuid;
