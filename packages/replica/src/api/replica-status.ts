import type { DomainUuid, Ruv, ServerUuid } from "@concordat/crdt";
import type { AttributeRules } from "@concordat/protocol";
import type { PartnerType } from "./partner.js";
import type { SiteOptions, SiteStatus } from "./site.js";

/** The state of one moment, from memory. */
export interface ReplicaStatus {
  readonly domainUuid: DomainUuid;
  readonly serverUuid: ServerUuid;
  /**
   * The UUID in the change IDs of new local writes. It equals `serverUuid` at first, and changes when the node cannot
   * rule out that its disk was rolled back or copied, as after a reboot.
   */
  readonly writerUuid?: ServerUuid;
  /** Whether local writes are refused. */
  readonly readOnly: boolean;
  readonly ruv: Ruv;
  readonly totals: Totals;
  /** @deprecated Always absent: the rules of a domain are one list. */
  readonly rules?: AttributeRules | undefined;
  readonly partners: readonly PartnerStatus[];
  readonly refresh: RefreshProgress | undefined;
  /** Set while this node has changes too far in the future for partners. */
  readonly stampedAhead?: StampedAhead;
  /** Why there are no indexes at the moment, as on a full disk: they are made as soon as that ends. */
  readonly indexProblem?: string;
  /** Set if this replica holds only a part of the data. */
  readonly site?: SiteStatus;
  /** Set while this node lists conflicts of the kind `waiting`. It follows a change after a short delay. */
  readonly waitingWrites?: WaitingWrites;
  /** Set if this node has noticed since it started that its disk was rolled back or copied. */
  readonly rollback?: Rollback;
  /** Set once the version vector has reached a quarter of its maximum size. */
  readonly serverLimit?: ServerLimit;
}

/** A rollback of this node's disk, as revealed by a partner. Times are in microseconds since the Unix epoch. */
export interface Rollback {
  readonly noticedAtMicros: number;
  /** The partner that revealed the rollback. */
  readonly origin: string;
  /** The time of the newest write that this node had made and that its disk no longer had. */
  readonly lostUntilMicros: number;
  /** The number of entries for which partners have returned lost writes so far. */
  readonly recoveredEntries: number;
  readonly message: string;
}

/** How close the version vector is to its maximum size. It has one row for each writer UUID that was ever used. */
export interface ServerLimit {
  /** The number of rows. */
  readonly servers: number;
  /** The number of rows that this node and all of its partners support. */
  readonly serversMax: number;
  /** Whether this node has stopped taking new writer UUIDs. Replication continues, without rollback protection. */
  readonly isReached: boolean;
  readonly message: string;
  readonly remedy: string;
}

/** Changes that partners refuse until their time has come. */
export interface StampedAhead {
  /** The latest of them, in microseconds since the Unix epoch. */
  readonly untilMicros: number;
  /** What happened, in one sentence. */
  readonly message: string;
  readonly remedy: string;
  /** What resolves it: this node, setting a clock, or time. */
  readonly mendedBy: "itself" | "clocks" | "time";
}

export interface Totals {
  readonly liveEntries: number;
  readonly tombstones: number;
  readonly recordBytes: number;
}

export type LinkState =
  | "never-connected"
  /** The partner opens the connections itself, and does not at the moment. */
  | "away"
  /** This node has everything that the partner had at the last pull. */
  | "in-sync"
  | "catching-up"
  | "refreshing"
  /** `allow-pull`: this node pulls nothing from the partner. */
  | "supply-only"
  /** From `pausePartner` until `resumePartner`. */
  | "paused"
  | "unreachable"
  | "certificate-refused"
  | "certificate-not-pinned"
  | "certificate-expired"
  | "certificate-missing"
  | "name-not-resolved"
  | "domain-mismatch"
  | "refresh-required"
  | "unwilling"
  | "critical"
  | "no-overlap"
  | "clock-skew"
  | "duplicate-server-uuid"
  /** This node has no room for the partner's changes. */
  | "storage-full"
  | "protocol-error";

/** Details of a `LinkState`. */
export type LinkReason =
  /** `unwilling`: the partner has not seen deletions that this node has purged. */
  | "partner-lags"
  /** `unwilling`: the partner's own content is being replaced. */
  | "partner-refreshing"
  /** `unwilling`: the partner is empty. */
  | "partner-empty"
  /** `unwilling`: the partner's operator has paused replication with this node. */
  | "paused-there"
  /** `certificate-expired`: this node's own certificate is not valid now. */
  | "own-certificate"
  /** `clock-skew`: some changes are in the future although the clocks agree. */
  | "stamped-ahead"
  /** `protocol-error`: the partner is a site, and gives changes that it may not make. */
  | "left-out";

export interface PartnerStatus {
  readonly origin: string;
  readonly type: PartnerType;
  /** Set if the partner is a site. */
  readonly site?: SiteOptions;
  readonly state: LinkState;
  readonly reason?: LinkReason;
  /** What happened, in one sentence. */
  readonly message: string;
  /** `undefined` if there is nothing to do. */
  readonly remedy: string | undefined;
  readonly connected: boolean;
  /** Wall clock, in microseconds since the Unix epoch. */
  readonly lastAttemptAtMicros: number | undefined;
  readonly lastPullAtMicros: number | undefined;
  /** Changed entries since the replica was opened. */
  readonly entriesApplied: number;
  readonly bytesReceived: number;
  /** Attempts since the last success. */
  readonly failures: number;
  /** Complete pulls, and failed or refused attempts, since the link began. */
  readonly pulls: number;
  readonly failuresTotal: number;
  /** When an operator paused the partner. */
  readonly pausedSinceMicros?: number;
  /**
   * The beginning of this link: the start of the node, or the last change of the partner's settings or certificates.
   */
  readonly linkedAtMicros?: number;
  /** The partner's last request to this node. */
  readonly lastSuppliedAtMicros: number | undefined;
  /** `undefined` if nothing is pulled, or nothing is known yet. */
  readonly lag: Lag | undefined;
  /**
   * `undefined` if nothing is supplied, or before the partner's first request. The value survives a restart, unless the
   * partner is a site.
   */
  readonly behindBy: BehindBy | undefined;
  /** The version vector in the partner's last request since the replica was opened. Do not modify it. */
  readonly acknowledgedRuv: Ruv | undefined;
  /** Whether the partner has all changes by this node, from whichever source; absent if unknown. */
  readonly hasOwnChanges?: boolean;
  /** @deprecated Always left out. */
  readonly lagServers?: readonly ServerUuid[];
  /** The running pull. */
  readonly catchingUp: CatchingUp | undefined;
  /**
   * When a refresh will become necessary unless this node pulls again: `changelogMaxAgeMs` after the last pull. Wall
   * clock, in microseconds; `undefined` without a pull.
   */
  readonly forcedRefreshAtMicros: number | undefined;
  /** `undefined` before the partner's first hello. */
  readonly peer: Peer | undefined;
}

/** What a partner has and this node lacks. */
export interface Lag {
  /** The age of the oldest change known to be missing, by its author's clock; 0 if there is none. */
  readonly seconds: number;
  /**
   * The maximum age of unknown missing changes. Equals `seconds` while a connection waits for changes; `undefined` if
   * this node never had everything.
   */
  readonly secondsMax: number | undefined;
  /** The maximum number of missing entries; `undefined` if unknown. */
  readonly changes: number | undefined;
}

/** What this node has and a partner has not acknowledged. The partner may have it from another node. */
export interface BehindBy {
  /** The age of the oldest such change, by its author's clock; 0 if there is none. */
  readonly seconds: number;
  /** The maximum number of such entries. */
  readonly changes: number;
}

export interface CatchingUp extends Omit<RefreshProgress, "origin"> {
  /** `undefined` before the first entry. */
  readonly secondsLeft: number | undefined;
}

/** From the partner's last hello, on a connection of either direction. */
export interface Peer {
  readonly serverUuid: ServerUuid;
  readonly domainUuid: DomainUuid;
  /** The name and version of its program, as the partner sent it. */
  readonly software: string;
  /** Negative if the partner's clock was behind. */
  readonly clockAheadMicros: number;
  /** The same at present, if this node's clock was set since. */
  readonly clockAheadNowMicros?: number;
  readonly saidAtMicros: number;
  /** The largest number of servers that the partner supports in a domain. */
  readonly serversMax?: number;
  /** By attribute, its rules. Only some earlier versions say them. */
  readonly rules?: AttributeRules;
}

export interface RefreshProgress {
  readonly origin: string;
  readonly entries: number;
  readonly entriesEstimate: number;
  readonly bytes: number;
  readonly bytesEstimate: number;
}

/** The writes of sites that a full node may not apply, and keeps until somebody accepts or rejects them. */
export interface WaitingWrites {
  /** The number of entries that the writes would change. */
  readonly entries: number;
  /** The origins of the sites that sent them, sorted. */
  readonly sites: readonly string[];
}
