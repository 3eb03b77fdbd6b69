import { MEMBERS_MAX } from "../limits.js";
import type { MemberKey } from "../member-key.js";

/**
 * A record of one site's connection status, as observed by one full node (the hub). The record does not change as long
 * as the site remains either offline, or online and in sync. Times are in milliseconds since the Unix epoch on the
 * hub's clock.
 *
 * @internal
 */
export interface Sighting {
  readonly hub: MemberKey;
  readonly site: MemberKey;
  /** When this record last changed. Of two records from the same hub, the later one wins. */
  readonly atMs: number;
  /** Whether the site was connected at the hub's latest heartbeat. */
  readonly isOnline: boolean;
  /**
   * For an offline site, when the hub was last in contact with it. The value is 0 if the site is online or has never
   * connected.
   */
  readonly seenAtMs: number;
  /** Whether the hub had received all of the site's writes as of its latest heartbeat. */
  readonly isInSync: boolean;
  /**
   * When the hub was last up to date with the site's writes. The value is 0 if `isInSync` is set or the time is
   * unknown.
   */
  readonly inSyncAtMs: number;
  /** The site's version, or an empty string if it is unknown. */
  readonly version: string;
  readonly hasWaitingWrites: boolean;
}

/**
 * The last time at which a hub confirmed that all of its site status records (sightings) were current.
 *
 * @internal
 */
export interface Heartbeat {
  readonly hub: MemberKey;
  /** The time on the hub's clock. */
  readonly atMs: number;
  /** The same moment on this node's clock, which is used to determine whether the heartbeat is recent. */
  readonly localAtMs: number;
}

/**
 * The stored form of a `Sightings` object.
 *
 * @internal
 */
export interface SightingList {
  readonly sightings: readonly Sighting[];
  readonly heartbeats: readonly Heartbeat[];
}

/**
 * The maximum number of site status records (sightings). The limit is high enough for every site to have connected to
 * sixteen hubs.
 */
export const SIGHTINGS_MAX = 16 * MEMBERS_MAX;

/** The maximum length of a version string. The limit is needed because the site supplies the string. */
export const VERSION_LENGTH_MAX = 64;

interface Row {
  readonly sighting: Sighting;
  readonly sequence: number;
}

/**
 * Stores the latest connection status (sighting) that each hub has recorded for each site. Changes have sequence
 * numbers, so that a peer can request only newer changes.
 */
export class Sightings {
  readonly #bySite = new Map<MemberKey, Map<MemberKey, Row>>();
  readonly #heartbeats = new Map<MemberKey, Heartbeat>();
  #sequence = 0;
  #size = 0;

  constructor(stored?: SightingList) {
    for (const sighting of stored?.sightings ?? []) this.take(sighting);
    for (const heartbeat of stored?.heartbeats ?? []) this.setHeartbeat(heartbeat);
  }

  /** The sequence number of the latest change. */
  get sequence(): number {
    return this.#sequence;
  }

  get heartbeats(): readonly Heartbeat[] {
    return [...this.#heartbeats.values()];
  }

  heartbeatOf(hub: MemberKey): Heartbeat | undefined {
    return this.#heartbeats.get(hub);
  }

  setHeartbeat(heartbeat: Heartbeat): void {
    this.#heartbeats.set(heartbeat.hub, heartbeat);
  }

  get(site: MemberKey, hub: MemberKey): Sighting | undefined {
    return this.#bySite.get(site)?.get(hub)?.sighting;
  }

  of(site: MemberKey): readonly Sighting[] {
    return [...(this.#bySite.get(site)?.values() ?? [])].map(({ sighting }) => sighting);
  }

  /** Returns the site status records that have changed since the given sequence number. */
  since(sequence: number): readonly Sighting[] {
    const changed: Sighting[] = [];
    if (sequence === this.#sequence) return changed;
    for (const rows of this.#bySite.values())
      for (const row of rows.values()) if (row.sequence > sequence) changed.push(row.sighting);
    return changed;
  }

  /** Stores a site status record if it is newer than the existing record for the same site and hub. */
  take(sighting: Sighting): void {
    const { hub, site, atMs } = sighting;
    const known = this.get(site, hub);
    if (known === undefined ? this.#size >= SIGHTINGS_MAX : atMs <= known.atMs) return;
    if (known === undefined) this.#size += 1;
    this.#sequence += 1;
    const rows = this.#bySite.get(site) ?? new Map<MemberKey, Row>();
    this.#bySite.set(site, rows.set(hub, { sighting, sequence: this.#sequence }));
  }

  forgetSite(site: MemberKey): void {
    this.#size -= this.#bySite.get(site)?.size ?? 0;
    this.#bySite.delete(site);
  }
}
