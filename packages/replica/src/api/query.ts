import type { Attributes, Entry } from "./entry.js";
import type { GivenValue } from "./given-value.js";
import type { ListOptions } from "./reading.js";

/**
 * Comparison operators for one attribute. A single value must satisfy all of them. For a set or an array, at least one
 * element must.
 */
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
  /** Matches a value that equals any of these values. */
  readonly in?: readonly V[];
  /** Matches strings that start with this prefix. */
  readonly startsWith?: string;
  readonly contains?: string;
}

/** A value to match exactly, or comparison operators. To match an object, write it as `{ eq: … }`. */
export type Condition<V = GivenValue> = V | ValueComparison<V>;

/**
 * Conditions by attribute, all of which must hold. The key `or` takes a list of such objects, at least one of which
 * must hold, unless the schema declares an attribute named `or`.
 */
export interface Where {
  readonly [attribute: string]: Condition<GivenValue | null> | readonly Where[] | undefined;
}

/** The options of `Replica.query`, `Replica.live` and `Replica.explain`. */
export interface QueryOptions<A = Attributes, W = Where, O = string> extends Omit<ListOptions<A>, "after"> {
  readonly where?: W | undefined;
  /**
   * The attribute to sort by. Entries without a value for it are omitted. Without an index that has this order, the
   * query scans all matches. Defaults to the first `ordered` attribute in `where` with a range, or to the order of
   * UUIDs.
   */
  readonly orderBy?: O | undefined;
  /** Sorts in descending order. */
  readonly reverse?: boolean | undefined;
  /** The `next` cursor of the previous page. The cursor stays valid when entries change. */
  readonly after?: string | undefined;
  /**
   * Words that must each occur in some value of the entry, ignoring case and accents. The search scans entries, so a
   * page may end early, as with `filter`. Entries after its `next` cursor have not been searched yet.
   */
  readonly search?: string | undefined;
}

/** One page of the result of a query. */
export interface QueryPage<A = Attributes> {
  readonly entries: readonly Entry<A>[];
  /** Pass this as `after` to get the next page. It is `undefined` on the last page. */
  readonly next: string | undefined;
}

/** Describes how a query would run. See `Replica.explain`. */
export interface QueryPlan {
  /** The attribute whose index is used, or `undefined` if the query scans all entries. */
  readonly index: string | undefined;
  /** The remaining attributes of the index, if it is a compound index. */
  readonly indexWith?: readonly string[];
  /** Attributes in `where` that the index covers. */
  readonly answered: readonly string[];
  /** Attributes in `where` that are checked on each entry found. */
  readonly tried: readonly string[];
  /** The attribute that the result is sorted by, or `uuid`. */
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

/** The current result of a live query, and how it differs from the previous result. */
export interface LiveResult<A = Attributes> {
  /** The complete result, in order. Each access returns a new array. */
  readonly entries: readonly Entry<A>[];
  /** The entries that entered the result. In the first result, this is every entry. */
  readonly added: readonly Entry<A>[];
  /** The entries whose values or positions changed. */
  readonly changed: readonly Entry<A>[];
  /** The last state of entries that left the result. */
  readonly removed: readonly Entry<A>[];
}
