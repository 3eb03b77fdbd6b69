import type { DomainUuid, ServerUuid, Uuid } from "@concordat/crdt";
import type { BackupProgress, TaskOptions } from "./maintenance.js";
import type { RefreshProgress } from "./replica-status.js";

export interface RefreshOptions extends TaskOptions<RefreshProgress> {
  /** The partner's origin; optional if this node pulls from only one. */
  readonly from?: string | undefined;
  /** Takes only the partner's content, and passes what only this node has to `onDiscard`. */
  readonly discardLocalChanges?: boolean | undefined;
  /** Merges a partner's database of another domain with this one. Within a domain, local changes are always kept. */
  readonly keepLocalChanges?: boolean | undefined;
  /**
   * Whether entries that were deleted here, and that the partner has, are deleted there too or come back. Without a
   * decision, the outcome is `would-discard`.
   */
  readonly localDeletions?: "keep" | "undo" | undefined;
  /** Allows a refresh to discard changes without `onDiscard`. */
  readonly mayDiscard?: boolean | undefined;
}

export type RefreshOutcome =
  | {
      readonly kind: "refreshed";
      readonly origin: string;
      readonly entries: number;
      readonly bytes: number;
      /** The number of entries with discarded changes. */
      readonly discarded: number;
    }
  /** Only this node has changes of these entries, and the options do not decide about them. Nothing has changed. */
  | {
      readonly kind: "would-discard";
      readonly origin: string;
      readonly entries: number;
      readonly sample: readonly Uuid[];
      /** Set if the entries were deleted here and the partner has them: decide with `localDeletions`. */
      readonly deletions?: number;
    }
  /** The partner cannot supply a refresh now. */
  | { readonly kind: "refused"; readonly origin: string; readonly reason: string; readonly remedy: string };

export type RefusedRefresh = Extract<RefreshOutcome, { kind: "refused" }>;

export interface RestoreOptions extends TaskOptions<BackupProgress> {
  readonly backup: AsyncIterable<Uint8Array>;
  /** Discards changes that the backup does not have, unless a partner has them. */
  readonly discardLocalChanges?: boolean | undefined;
}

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
      /** Where the unreadable previous database was moved, and how to restore it. */
      readonly setAside?: string;
    }
  /** The backup lacks changes of these entries. Nothing has changed. */
  | { readonly kind: "would-discard"; readonly entries: number; readonly sample: readonly Uuid[] }
  /** The current database is unreadable, so that the loss is unknown. Nothing has changed. */
  | { readonly kind: "unreadable"; readonly reason: string }
  | { readonly kind: "refused"; readonly reason: string; readonly remedy: string };
