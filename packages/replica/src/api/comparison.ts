import type { DomainUuid, Uuid } from "@concordat/crdt";
import type { TaskOptions } from "./maintenance.js";

/** The result of `Replica.compareWith`. */
export type ComparisonOutcome =
  | ({ readonly kind: "compared" } & Comparison)
  /** The partner's version does not support comparisons. */
  | { readonly kind: "unsupported"; readonly origin: string; readonly software: string }
  | { readonly kind: "domain-mismatch"; readonly origin: string; readonly domainUuid: DomainUuid };

/** The result of a completed comparison with a partner. */
export interface Comparison {
  readonly origin: string;
  /** The number of entries on this node, without tombstones. */
  readonly entriesHere: number;
  readonly entriesThere: number;
  /** The entries that differ, sorted by UUID. */
  readonly differences: readonly Difference[];
  /** Whether `differences` lists every difference. It is false if the comparison stopped at `differencesMax`. */
  readonly complete: boolean;
  readonly bytesSent: number;
  readonly bytesReceived: number;
}

/** An entry that differs between this replica and the partner. */
export interface Difference {
  readonly uuid: Uuid;
  readonly where: "only-here" | "only-there" | "different";
  /**
   * The attributes that differ, or `undefined` if they are unknown. The list is empty if only the entry's metadata
   * differs.
   */
  readonly attributes: readonly string[] | undefined;
  /** A harmless explanation for the difference, or `undefined` if none was found. */
  readonly explained: Explanation | undefined;
}

/** A harmless reason why an entry differs between two replicas. */
export type Explanation =
  /** The partner has a change to the entry that this replica has not pulled yet. */
  | "not-pulled-here"
  | "not-pulled-there"
  /** One side has purged data that the other side has not purged yet. */
  | "purged";

/** Options for `Replica.compareWith`. */
export interface CompareOptions extends TaskOptions<CompareProgress> {
  /** The comparison stops after this many differences. The default is 1,000. */
  readonly differencesMax?: number | undefined;
}

/** The progress of a comparison with a partner. */
export interface CompareProgress {
  /** The number of the partner's entries that have been compared so far. */
  readonly entries: number;
  /** The estimated total, which is the number of entries on this replica. */
  readonly entriesTotal: number;
}
