// Decides whether a node on standby knows of a node that runs the bridge.
import type { ServerUuid } from "@concordat/crdt";
import type { PartnerStatus } from "@concordat/replica";

/** How often the active bridge records a turn in PostgreSQL. */
const HEARTBEAT_MS = 15_000;

/** How long the active bridge may go without a turn before the nodes on standby report it. */
const SILENCE_MS_MAX = 60_000;

/** A recent turn of the active bridge, on PostgreSQL's clock. Bridges before 1.3 record none. */
export interface Heartbeat {
  readonly server: ServerUuid;
  readonly atMs: number;
}

/** What a node on standby has read about the bridge's owner. All times are on PostgreSQL's clock. */
export interface Standby {
  readonly owner: ServerUuid | null;
  readonly heartbeat: Heartbeat | undefined;
  readonly nowMs: number;
  /** When this node first found itself on standby. */
  readonly sinceMs: number;
}

/** Returns the heartbeat to store after a turn. Most turns keep the last one, so that an idle bridge rarely writes. */
export const nextHeartbeat = (last: Heartbeat | undefined, server: ServerUuid, nowMs: number): Heartbeat =>
  last?.server === server && Math.abs(nowMs - last.atMs) < HEARTBEAT_MS ? last : { server, atMs: nowMs };

/** Returns whether the owner is known to run the bridge. */
export const isOwnerRunning = (
  { heartbeat, nowMs, owner, sinceMs }: Standby,
  partners: readonly Pick<PartnerStatus, "connected" | "isPulling" | "peer" | "site">[],
): boolean => {
  const fullNodes = partners.filter(({ site }) => site === undefined);
  // An owner without a heartbeat has only just taken over, or runs an earlier release.
  if (heartbeat?.server !== owner)
    return fullNodes.some(({ connected, isPulling, peer }) => (connected || isPulling) && peer?.serverUuid === owner);
  if (nowMs - heartbeat.atMs > SILENCE_MS_MAX) return false;
  // An earlier heartbeat may be the last one of the node that this node has replaced.
  return heartbeat.atMs > sinceMs || fullNodes.some(({ peer }) => peer === undefined || peer.serverUuid === owner);
};
