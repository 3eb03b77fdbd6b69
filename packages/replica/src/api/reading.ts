import type { Uuid } from "@concordat/crdt";
import type { Attributes, Entry } from "./entry.js";
import type { GivenValue } from "./given-value.js";

/** Options for `Replica.list`. */
export interface ListOptions<A = Attributes> {
  readonly after?: Uuid | undefined;
  /** The maximum number of entries on a page. It must be a positive integer. By default, all entries are returned. */
  readonly limit?: number | undefined;
  /** Keeps only the entries for which this function returns true. */
  readonly filter?: EntryFilter<A> | undefined;
}

/**
 * A predicate on entries. It is declared as a method so that a typed replica is assignable to the untyped `Replica`.
 */
export type EntryFilter<A = Attributes> = { accepts(entry: Entry<A>): boolean }["accepts"];

/** Options for `Replica.find`. */
export interface FindOptions extends ListOptions {
  readonly attribute: string;
  readonly value: GivenValue | null;
}

/** One page of entries, sorted by UUID. */
export interface EntryPage<A = Attributes> {
  readonly entries: readonly Entry<A>[];
  /** Pass this as `after` to get the next page. It is `undefined` on the last page. */
  readonly next: Uuid | undefined;
  /** Set if disk damage may have removed matches. Only a replica with `partialResults` returns such a page. */
  readonly isIncomplete?: true;
}

/**
 * A stream of changes to entries. To maintain a copy of the data, store `position`, read all entries, and then apply
 * the changes. To resume later, pass the last position as `after`.
 */
export interface ChangeFeed<A = Attributes> extends AsyncIterable<Change<A>> {
  /** The position of the last change that was yielded, or the start of the feed if no change has been yielded yet. */
  readonly position: string;
}

/** Options for `Replica.changes`. */
export interface ChangesOptions {
  /** Resumes after this position. Use the position of the last change that you processed, or `ChangeFeed.position`. */
  readonly after?: string | undefined;
  /**
   * With `false`, the feed ends once it has caught up, instead of waiting for more changes. Use this to process changes
   * in batches, and store `ChangeFeed.position` with each batch.
   */
  readonly follow?: boolean | undefined;
  readonly signal?: AbortSignal | undefined;
}

/**
 * An event of the change feed. A `reset` means that the database was replaced or that `after` is too old. Read all
 * entries again, and then continue.
 */
export type Change<A = Attributes> =
  | {
      readonly kind: "put";
      readonly position: string;
      readonly uuid: Uuid;
      readonly attributes: A;
      readonly entry: Entry<A>;
    }
  | { readonly kind: "delete"; readonly position: string; readonly uuid: Uuid; readonly attributes?: undefined }
  | { readonly kind: "reset"; readonly position: string; readonly uuid?: undefined; readonly attributes?: undefined };

/** Options for `Replica.waitFor`. */
export interface WaitOptions {
  readonly timeoutMs?: number | undefined;
  readonly signal?: AbortSignal | undefined;
}

/** A summary of all data in a replica. See `Replica.digest`. */
export interface ContentDigest {
  readonly liveEntries: number;
  readonly tombstones: number;
  /** The hash of all entries, in hexadecimal. */
  readonly sha256: string;
}
