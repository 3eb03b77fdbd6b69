import type { Attributes, Entry } from "./entry.js";
import type { GivenValue } from "./given-value.js";
import type { ListOptions } from "./reading.js";

/** One value of the attribute must satisfy all comparisons; of a set or array, one element. */
export interface ValueComparison<V = GivenValue> {
  readonly eq?: V;
  /** Matches if no value equals this one. An entry without a value matches as well. */
  readonly ne?: V;
  /** Whether the attribute has a value. An empty string, array or object counts as no value. */
  readonly present?: boolean;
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

/**
 * Conditions by attribute, all of which must hold. The key `or` takes a list of such objects, at least one of which
 * must hold, unless the schema declares an attribute named `or`.
 */
export interface Where {
  readonly [attribute: string]: Condition<GivenValue | null> | readonly Where[] | undefined;
}

export interface QueryOptions<A = Attributes, W = Where, O = string> extends Omit<ListOptions<A>, "after"> {
  readonly where?: W | undefined;
  /**
   * The attribute to sort by. Entries without a value for it are omitted. Without an index that has this order, the
   * query scans all matches. Defaults to the first `ordered` attribute in `where` with a range, or to the order of UUIDs.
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
  /** The remaining attributes of the index, if it is a compound index. */
  readonly indexWith?: readonly string[];
  /** Attributes in `where` that the index covers. */
  readonly answered: readonly string[];
  /** Attributes in `where` that are checked on each entry found. */
  readonly tried: readonly string[];
  /** The attribute that sorts the result, or `uuid`. */
  readonly orderBy: string;
  /** Whether all matches are read and then sorted, because they are few or because no index has the order. */
  readonly sorts: boolean;
  /**
   * For a query of a kind, the rule that would make it faster, by attribute.
   *
   * @example
   * { shop: { indexWith: ["placedAt"] } }
   */
  readonly suggestedIndex?:
    | Readonly<
        Record<string, { readonly index?: true; readonly ordered?: true; readonly indexWith?: readonly string[] }>
      >
    | undefined;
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
