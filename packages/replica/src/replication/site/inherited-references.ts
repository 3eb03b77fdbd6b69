import { type EntryState, ruvSummary, type Uuid } from "@concordat/crdt";
import { hasReusableUuid } from "../../batch/reusable-uuid.js";
import type { WriteBatch } from "../../batch/write-batch.js";
import { referencesOf } from "../../constraint/ruled-values.js";
import { isRead } from "./site-permissions.js";
import type { KnownSite } from "./site-rights.js";

/**
 * Returns the new entries among a site's `states` that would inherit a reference to an earlier entry with the same
 * UUID. `save` avoids such a UUID, but a site knows neither the references in other areas nor the purged entries.
 *
 * There was no earlier entry if this node has no tombstone, and the reference is newer than every purged deletion. The
 * reference has then only been written before its target, for example because a device has resent the creation.
 *
 * @param batch has the `states` loaded.
 */
export const findHeirs = async (
  site: KnownSite,
  batch: WriteBatch,
  states: readonly EntryState[],
): Promise<ReadonlySet<Uuid>> => {
  const { constraints } = batch.database.index;
  const { newestPurged } = ruvSummary(batch.database.state.ruv);
  /** For each new UUID, the time before which a reference may mean an earlier entry. */
  const inheritedMicros = new Map<Uuid, number>();
  for (const state of constraints.referring.length > 0 ? states : []) {
    if (state.kind !== "live" || !hasReusableUuid(state)) continue;
    const uuid = state.conflictOf ?? state.uuid;
    // A site that has the tombstone can reuse the UUID only on purpose.
    const isUnknown = (one: EntryState): boolean => one.kind === "tombstone" && !isRead(site, one);
    const [earlier, { ts }] = [batch.creationsOf(uuid), state.createdAt];
    if (batch.held(state) || !earlier.every(isUnknown)) continue;
    inheritedMicros.set(uuid, earlier.length > 0 ? ts : Math.min(ts, newestPurged + 1));
  }
  const heirs = new Set<Uuid>();
  if (inheritedMicros.size === 0) return heirs;
  await batch.visit(await batch.referrersOf([...inheritedMicros.keys()]), (referrer) => {
    for (const { changeId, target } of isRead(site, referrer) ? [] : referencesOf(referrer, constraints))
      if (target && changeId.ts < (inheritedMicros.get(target) ?? 0)) heirs.add(target);
  });
  return heirs;
};
