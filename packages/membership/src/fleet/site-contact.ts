import type { MemberKey } from "../member-key.js";
import type { Member } from "../members.js";
import { type CurrentHealth, REPORT_FRESH_MS } from "./current-health.js";
import type { Expectation } from "./setting.js";
import type { Heartbeat, Sighting, Sightings } from "./sightings.js";

/** A site's connection status, as observed by the full nodes. Times are in milliseconds since the Unix epoch. */
export interface SiteContact {
  /** Whether the site is connected to a full node. */
  readonly isOnline: boolean;
  /** Set if the site does not replicate, but has reported the reason within the last ten minutes. */
  readonly isStalled?: true;
  /** When a full node was last in contact with the site, or `undefined` if no contact has been recorded. */
  readonly lastSeenAtMs: number | undefined;
  /**
   * All writes that the site made before this time have reached a full node. The value is `undefined` if the site is
   * read-only or the time is unknown.
   */
  readonly writesArrivedUntilMs: number | undefined;
  /** The origin of the full node to which the site is or was last connected. */
  readonly follows: string | undefined;
  readonly version: string | undefined;
  /** The origins of the full nodes that are holding writes from the site until an operator accepts or rejects them. */
  readonly writesWaitingAt: readonly string[];
  /** How often the site is expected to connect, if an administrator has set an interval. */
  readonly expectEveryMs: number | undefined;
  /** Whether the site has been offline for longer than `expectEveryMs`. */
  readonly isOverdue: boolean;
  /** The site's latest health report. It is absent if this node has received no report since startup. */
  readonly health?: CurrentHealth | undefined;
}

/**
 * Full nodes exchange heartbeats every ten seconds. If a hub has sent no heartbeat for this long, its sites are no
 * longer assumed to be online.
 */
const HEARTBEAT_FRESH_MS = 60_000;

const isFresh = (heartbeat: Heartbeat | undefined, nowMs: number): boolean =>
  heartbeat !== undefined && Math.abs(nowMs - heartbeat.localAtMs) < HEARTBEAT_FRESH_MS;

export interface ContactSources {
  readonly sightings: Sightings;
  /** Returns the origin of a full node, and whether it is still a member. */
  readonly hubOf: (key: MemberKey) => { readonly origin: string | undefined; readonly isMember: boolean };
  readonly nowMs: number;
}

/**
 * Combines the status that each hub has recorded for a site. The hub to which the site is connected takes precedence.
 * If the site is offline, the hub that was most recently in contact with the site takes precedence.
 */
export const siteContact = (
  site: Member,
  expectation: Expectation | undefined,
  { sightings, hubOf, nowMs }: ContactSources,
): SiteContact => {
  const views = sightings
    .of(site.key)
    .map((one) => viewOf(one, sightings.heartbeatOf(one.hub), nowMs))
    .sort(latestFirst);
  const seen = views.filter(({ seenAtMs }) => seenAtMs > 0);
  const [latest] = seen;
  const waitingAt = views
    .filter(({ hasWaitingWrites }) => hasWaitingWrites)
    .map(({ hub }) => hubOf(hub))
    .flatMap(({ origin, isMember }) => (isMember && origin !== undefined ? [origin] : []));
  const isOnline = latest?.isOnline ?? false;
  const expectEveryMs = expectation?.everyMs || undefined;
  const silentSinceMs = latest?.seenAtMs ?? Math.max(site.joinedAtMs, expectation?.serial ?? 0);
  return {
    isOnline,
    lastSeenAtMs: latest?.seenAtMs,
    // Fall back to earlier hubs, because a site that has just switched hubs has not yet been in sync with its new hub.
    writesArrivedUntilMs: seen.find(({ inSyncAtMs }) => inSyncAtMs > 0)?.inSyncAtMs,
    follows: latest && hubOf(latest.hub).origin,
    version: seen.find(({ version }) => version !== "")?.version,
    writesWaitingAt: waitingAt.sort(),
    expectEveryMs,
    isOverdue: expectEveryMs !== undefined && !isOnline && nowMs - silentSinceMs > expectEveryMs,
  };
};

/** Counts the report of a site that cannot replicate as contact. */
export const withStalledReport = (contact: SiteContact, reportedAtMs: number, nowMs: number): SiteContact => {
  const { expectEveryMs = 0, isOnline, isOverdue, lastSeenAtMs = 0 } = contact;
  if (isOnline) return contact;
  const ageMs = nowMs - reportedAtMs;
  return {
    ...contact,
    ...(ageMs < REPORT_FRESH_MS && { isStalled: true }),
    lastSeenAtMs: Math.max(lastSeenAtMs, Math.min(reportedAtMs, nowMs)),
    isOverdue: isOverdue && ageMs > expectEveryMs,
  };
};

/**
 * Returns a copy of a site status record, with its online status and timestamps updated from the hub's latest
 * heartbeat.
 */
const viewOf = (sighting: Sighting, heartbeat: Heartbeat | undefined, nowMs: number): Sighting => {
  const confirmedAtMs = heartbeat?.atMs ?? sighting.atMs;
  return {
    ...sighting,
    isOnline: sighting.isOnline && isFresh(heartbeat, nowMs),
    seenAtMs: sighting.isOnline ? confirmedAtMs : sighting.seenAtMs,
    inSyncAtMs: sighting.isInSync ? confirmedAtMs : sighting.inSyncAtMs,
  };
};

/** Two hubs can both report a site as online if the previous hub has not yet noticed that the site disconnected. */
const latestFirst = (a: Sighting, b: Sighting): number =>
  Number(b.isOnline) - Number(a.isOnline) || (a.isOnline ? b.atMs - a.atMs : b.seenAtMs - a.seenAtMs);
