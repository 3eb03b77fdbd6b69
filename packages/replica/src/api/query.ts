import type { Attributes, Entry } from "./entry.js";
import type { GivenValue } from "./given-value.js";
import type { ListOptions } from "./reading.js";

/** One value of the attribute must satisfy all comparisons; of a set or array, one element. */
export interface ValueComparison<V = GivenValue> {
  readonly eq?: V;
  readonly gt?: V;
  readonly gte?: V;
  readonly lt?: V;
  readonly lte?: V;
  /** Equal to one of these values. */
  readonly in?: readonly V[];
  /** For texts. */
  readonly startsWith?: string;
  readonly contains?: string;
}

/** An equal value or comparisons. Write an object as `{ eq: … }`. */
export type Condition<V = GivenValue> = V | ValueComparison<V>;

/** By attribute; all conditions must hold. */
export type Where = Readonly<Record<string, Condition<GivenValue | null> | undefined>>;

export interface QueryOptions<A = Attributes, W = Where, O = string> extends Omit<ListOptions<A>, "after"> {
  readonly where?: W | undefined;
  /**
   * An `ordered` attribute; entries without it are left out. Defaults to the first attribute in `where` with a range,
   * or to the order of uuids.
   */
  readonly orderBy?: O | undefined;
  /** Descending. */
  readonly reverse?: boolean | undefined;
  /** `next` of the previous page. Stays valid when entries change. */
  readonly after?: string | undefined;
  /**
   * Words that an entry has in any of its values, without regard to capitals and accents. Reads entry by entry, so that
   * a page may end as with `filter`: what is behind its `next` was not searched yet.
   */
  readonly search?: string | undefined;
}

export interface QueryPage<A = Attributes> {
  readonly entries: readonly Entry<A>[];
  /** For `after`; `undefined` on the last page. */
  readonly next: string | undefined;
}

export interface QueryPlan {
  /** The attribute whose index is used; `undefined` for a scan of all entries. */
  readonly index: string | undefined;
  /** Attributes in `where` that the index covers. */
  readonly answered: readonly string[];
  /** Attributes in `where` that are checked on each entry found. */
  readonly tried: readonly string[];
  /** The attribute that sorts the result, or `uuid`. */
  readonly orderBy: string;
  /** Whether the entries of the index are few, and are sorted after reading them all. */
  readonly sorts: boolean;
}

/** The result of a live query, and its changes since the last one. */
export interface LiveResult<A = Attributes> {
  /** The whole result in order. Each access makes a copy. */
  readonly entries: readonly Entry<A>[];
  /** New entries; at first all. */
  readonly added: readonly Entry<A>[];
  /** Entries with new values or positions. */
  readonly changed: readonly Entry<A>[];
  /** The last state of entries that left the result. */
  readonly removed: readonly Entry<A>[];
}
