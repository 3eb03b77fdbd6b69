import type { DomainUuid, ServerLag, ServerUuid } from "@concordat/crdt";
import type { UnwillingReason } from "@concordat/protocol";

/** The result of a pull. Connection failures are thrown instead. */
export type PullOutcome =
  | { readonly kind: "up-to-date" }
  | { readonly kind: "applied"; readonly entries: number }
  | { readonly kind: "domain-mismatch"; readonly domainUuid: DomainUuid }
  | { readonly kind: "refresh-required"; readonly lags: readonly ServerLag[] }
  | { readonly kind: "unwilling"; readonly reason: UnwillingReason; readonly lags: readonly ServerLag[] }
  /** This database was rolled back or copied. It applies no changes until it has a new server UUID. */
  | { readonly kind: "forked"; readonly evidence: ForkEvidence }
  /**
   * The pull became obsolete: the database was replaced, another pull from this supplier finished first, or a purge ran
   * after the request.
   */
  | { readonly kind: "superseded" };

/**
 * Evidence that this replica's history has forked, so that one server UUID has two histories. See
 * packages/replica/src/replacement/README.md.
 */
export interface ForkEvidence {
  /**
   * With `other-history`, the partner has changes that were made under this server's UUID but are missing from this
   * database. With `same-server`, the partner has the same server UUID as this node.
   */
  readonly kind: "other-history" | "same-server";
  /** The server UUID or writer UUID whose history has forked. */
  readonly server: ServerUuid;
  readonly partner: ServerUuid;
  /**
   * The time of the newest change by `server` on this node, in microseconds. `theirsMicros` is the corresponding time
   * on the partner, or 0 if `kind` is `same-server`.
   */
  readonly oursMicros: number;
  readonly theirsMicros: number;
  /** An upper bound on the time of the fork point, in microseconds. */
  readonly partedBeforeMicros: number;
}
