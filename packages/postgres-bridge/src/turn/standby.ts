// Decides whether a node on standby must report that no node runs the bridge.
import type { ServerUuid } from "@concordat/crdt";
import type { PartnerStatus } from "@concordat/replica";

/** How often the active bridge records a turn in PostgreSQL. */
const HEARTBEAT_MS = 15_000;

/** How long an owner that calls `run` may go without a turn before the nodes on standby report it. */
const SILENCE_MS_MAX = 60_000;

/** The limit for any other owner. Its application may call `catchUp` only once a day. */
const OCCASIONAL_SILENCE_MS_MAX = 25 * 3_600_000;

/** A recent turn of the active bridge, on PostgreSQL's clock. */
export interface Heartbeat {
  readonly server: ServerUuid;
  readonly atMs: number;
  /** Whether the turn was part of `run`, so that further turns are expected. */
  readonly isContinuous: boolean;
}

/** What a node on standby has read about the bridge's owner. All times are on PostgreSQL's clock. */
export interface Standby {
  readonly owner: ServerUuid | null;
  readonly heartbeat: Heartbeat | undefined;
  readonly nowMs: number;
  /** When this node first found itself on standby. */
  readonly sinceMs: number;
  /** Whether this node was restored from the owner's backup into an empty data directory. */
  readonly isFromOwnersBackup: boolean;
}

/** Returns the heartbeat to store after a turn. Most turns keep the last one, so that an idle bridge rarely writes. */
export const nextHeartbeat = (last: Heartbeat | undefined, turn: Heartbeat): Heartbeat => {
  const isSameKind = last?.server === turn.server && last.isContinuous === turn.isContinuous;
  return isSameKind && Math.abs(turn.atMs - last.atMs) < HEARTBEAT_MS ? last : turn;
};

/** Returns whether there is evidence that the owner no longer runs the bridge. */
export const isOwnerMissing = (
  standby: Standby,
  partners: readonly Pick<PartnerStatus, "peer" | "site">[],
): boolean => {
  const { heartbeat, isFromOwnersBackup, nowMs, owner, sinceMs } = standby;
  if (heartbeat) {
    const isContinuous = heartbeat.server === owner && heartbeat.isContinuous;
    if (nowMs - heartbeat.atMs > (isContinuous ? SILENCE_MS_MAX : OCCASIONAL_SILENCE_MS_MAX)) return true;
    if (heartbeat.atMs > sinceMs) return false;
  }
  // The last turn may be that of the node that this node has replaced. However, a backup can also seed a second node.
  const mayBePartner = partners.some(({ peer, site }) => !site && (peer === undefined || peer.serverUuid === owner));
  return isFromOwnersBackup && !mayBePartner;
};
