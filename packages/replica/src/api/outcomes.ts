// The outcomes of the calls that can fail with `ReplicaError.outcome`.
import type { DomainUuid, ServerUuid, Uuid } from "@concordat/crdt";
import type { ComparisonOutcome } from "./comparison.js";
import type { PurgeOutcome } from "./maintenance.js";
import type { PullOutcome } from "./pull-outcome.js";

/** The outcome of `Replica.waitFor`. A failed call throws, with its outcome in `ReplicaError.outcome`. */
export type WaitOutcome =
  | { readonly kind: "seen" }
  /**
   * The wait timed out. For each server in `missing`, this replica lacks changes up to the time `seen`, in
   * microseconds.
   */
  | { readonly kind: "timeout"; readonly missing: readonly { readonly server: ServerUuid; readonly seen: number }[] };

/** The outcome of `Replica.waitUntilSent`. A failed call throws, with its outcome in `ReplicaError.outcome`. */
export type SentOutcome = { readonly kind: "sent" } | { readonly kind: "timeout" };

/** The outcome of `Replica.refresh`. A failed call throws, with its outcome in `ReplicaError.outcome`. */
export type RefreshOutcome =
  | {
      readonly kind: "refreshed";
      readonly origin: string;
      readonly entries: number;
      readonly bytes: number;
      /** The number of entries with discarded changes. */
      readonly discarded: number;
    }
  /**
   * These entries have changes that exist only on this node, and the options do not say what to do with them. Nothing
   * was changed.
   */
  | {
      readonly kind: "would-discard";
      readonly origin: string;
      readonly entries: number;
      readonly sample: readonly Uuid[];
      /**
       * The number of entries that were deleted here but exist on the partner. Set `localDeletions` to choose what
       * happens to them.
       */
      readonly deletions?: number;
    }
  /** The refresh is not possible at the moment. `reason` says why, and `remedy` says what to do. */
  | { readonly kind: "refused"; readonly origin: string; readonly reason: string; readonly remedy: string };

/**
 * The outcome of `Replica.restore` and `restoreStorage`. A failed call throws, with its outcome in
 * `ReplicaError.outcome`.
 */
export type RestoreOutcome =
  | {
      readonly kind: "restored";
      /** When the backup was made, in microseconds since the Unix epoch. */
      readonly createdAtMicros: number;
      readonly domainUuid: DomainUuid;
      readonly serverUuid: ServerUuid;
      readonly entries: number;
      readonly bytes: number;
      /** The number of entries with changes that the backup does not have. */
      readonly discarded: number;
      /**
       * The attributes whose schema has changed since the backup, and has now been reset, as in `product.price`. A
       * partner that has the changes sends them again. The restore of a damaged database keeps its schema.
       */
      readonly resetAttributes?: readonly string[];
      /**
       * True if the backup comes from a node that had partners, and replaces no database of the same cluster. Unless
       * this node has an identity that those partners know, it must join again.
       */
      readonly hadPartners?: boolean;
      /**
       * True if the backup's node has run the PostgreSQL bridge, but this node has not. A restore does not transfer the
       * bridge, so call `bridge.takeOver(db)` if this node replaces that node.
       */
      readonly needsBridgeTakeover?: boolean;
      /** Where the unreadable previous database was moved, and how to restore it. */
      readonly setAside?: string;
    }
  /** These entries have changes that the backup lacks. Nothing was changed. */
  | { readonly kind: "would-discard"; readonly entries: number; readonly sample: readonly Uuid[] }
  /** The current database is unreadable, so it is unknown what the restore would discard. Nothing was changed. */
  | { readonly kind: "unreadable"; readonly reason: string }
  | { readonly kind: "refused"; readonly reason: string; readonly remedy: string };

/** The outcome of `Replica.compact`. A failed call throws, with its outcome in `ReplicaError.outcome`. */
export type CompactOutcome =
  | {
      readonly kind: "compacted";
      /** The number of entries, including tombstones. */
      readonly entries: number;
      /** The size of all keys and values. */
      readonly bytes: number;
      /** The other databases in the storage that were kept because they cannot be read. */
      readonly unreadable: readonly string[];
    }
  | { readonly kind: "refused"; readonly reason: string; readonly remedy: string };

/** All outcomes of each call, by the outcome with which the call resolves. */
export interface Outcomes {
  readonly seen: WaitOutcome;
  readonly sent: SentOutcome;
  readonly refreshed: RefreshOutcome;
  readonly restored: RestoreOutcome;
  readonly compacted: CompactOutcome;
  readonly "up-to-date": PullOutcome;
  readonly applied: PullOutcome;
  readonly purged: PurgeOutcome;
  readonly compared: ComparisonOutcome;
}

export type Success = { readonly kind: keyof Outcomes };

/** The outcome with which a call resolves. The call's other outcomes are in `ReplicaError.outcome`. */
export type Succeeded<Outcome> = Extract<Outcome, Success>;

/** The outcome of a call that has failed. */
export type FailedOutcome = Exclude<Outcomes[keyof Outcomes], Success>;
