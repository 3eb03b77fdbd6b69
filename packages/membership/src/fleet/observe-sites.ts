import type { MemberKey } from "../member-key.js";
import type { Member } from "../members.js";
import { type Heartbeat, type Sighting, type Sightings, VERSION_LENGTH_MAX } from "./sightings.js";

/**
 * The state of a full node's link to a site. Times are in milliseconds since the Unix epoch.
 *
 * @internal
 */
export interface SiteLink {
  readonly isOnline: boolean;
  /** When the node was last in contact with the site, if known. */
  readonly heardAtMs?: number | undefined;
  /** Whether the node has received all of the site's writes, and would be notified of a new write immediately. */
  readonly isInSync: boolean;
  /** When the node was last up to date with the site's writes, if known. */
  readonly inSyncAtMs?: number | undefined;
  readonly version?: string | undefined;
  readonly hasWaitingWrites: boolean;
}

/**
 * Records the state of a hub's links at the time of `heartbeat`. A new status record (`Sighting`) is created only for
 * sites whose state has changed.
 */
export const observeSites = (
  sightings: Sightings,
  heartbeat: Heartbeat,
  sites: readonly Member[],
  linkOf: (site: Member) => SiteLink | undefined,
): void => {
  const { hub, atMs } = heartbeat;
  const previousAtMs = sightings.heartbeatOf(hub)?.atMs ?? 0;
  for (const site of sites) {
    const before = sightings.get(site.key, hub) ?? unseen(hub, site.key);
    const link = linkOf(site) ?? endedLink(before, previousAtMs);
    const { isOnline, heardAtMs = 0, isInSync, inSyncAtMs = 0, version, hasWaitingWrites } = link;
    const seenAtMs = Math.max(heardAtMs, inSyncAtMs, before.isOnline ? previousAtMs : before.seenAtMs);
    const next: Sighting = {
      ...before,
      isOnline,
      seenAtMs: isOnline ? 0 : Math.floor(seenAtMs),
      isInSync,
      inSyncAtMs: isInSync ? 0 : Math.floor(inSyncAtMs),
      version: isOnline || seenAtMs > 0 ? (version ?? before.version).slice(0, VERSION_LENGTH_MAX) : "",
      hasWaitingWrites,
    };
    // The time must increase even if the hub's clock has been set back.
    if (!isSame(next, before)) sightings.take({ ...next, atMs: Math.max(atMs, before.atMs + 1) });
  }
  sightings.setHeartbeat(heartbeat);
};

/** Returns the state to record for a link that no longer exists, for example because the node is shutting down. */
const endedLink = ({ isInSync, inSyncAtMs, hasWaitingWrites }: Sighting, lastAtMs: number): SiteLink => ({
  isOnline: false,
  isInSync: false,
  inSyncAtMs: isInSync ? lastAtMs : inSyncAtMs,
  hasWaitingWrites,
});

const unseen = (hub: MemberKey, site: MemberKey): Sighting => ({
  hub,
  site,
  atMs: 0,
  isOnline: false,
  seenAtMs: 0,
  isInSync: false,
  inSyncAtMs: 0,
  version: "",
  hasWaitingWrites: false,
});

const isSame = (a: Sighting, b: Sighting): boolean =>
  a.isOnline === b.isOnline &&
  a.seenAtMs === b.seenAtMs &&
  a.isInSync === b.isInSync &&
  a.inSyncAtMs === b.inSyncAtMs &&
  a.version === b.version &&
  a.hasWaitingWrites === b.hasWaitingWrites;
