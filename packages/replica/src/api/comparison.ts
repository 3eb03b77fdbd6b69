import type { DomainUuid, Uuid } from "@concordat/crdt";
import type { TaskOptions } from "./maintenance.js";

export type ComparisonOutcome =
  | ({ readonly kind: "compared" } & Comparison)
  /** The partner's version does not support comparisons. */
  | { readonly kind: "unsupported"; readonly origin: string; readonly software: string }
  | { readonly kind: "domain-mismatch"; readonly origin: string; readonly domainUuid: DomainUuid };

export interface Comparison {
  readonly origin: string;
  /** Without the tombstones that a purge will remove, unless a partner of an earlier version counts them. */
  readonly entriesHere: number;
  readonly entriesThere: number;
  /** Sorted by uuid. */
  readonly differences: readonly Difference[];
  /** Whether `differences` has all of them. */
  readonly complete: boolean;
  readonly bytesSent: number;
  readonly bytesReceived: number;
}

export interface Difference {
  readonly uuid: Uuid;
  readonly where: "only-here" | "only-there" | "different";
  /** Differing attributes; `undefined` if unknown, empty if only the entry itself differs. */
  readonly attributes: readonly string[] | undefined;
  /** A harmless cause; `undefined` if there is none. */
  readonly explained: Explanation | undefined;
}

export type Explanation =
  /** The partner has a change of the entry that this replica has yet to pull. */
  | "not-pulled-here"
  | "not-pulled-there"
  /** One side has purged what the other has yet to purge. */
  | "purged";

export interface CompareOptions extends TaskOptions<CompareProgress> {
  /** Stops after this many differences; defaults to 1,000. */
  readonly differencesMax?: number | undefined;
}

export interface CompareProgress {
  /** The partner's entries so far. */
  readonly entries: number;
  /** An estimate: this replica's number of entries. */
  readonly entriesTotal: number;
}
