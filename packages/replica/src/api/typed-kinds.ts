import type { Uuid } from "@concordat/crdt";
import type { GivenDate } from "./date-value.js";
import type { Entry } from "./entry.js";
import type { LiveResult, QueryOptions, QueryPage, QueryPlan } from "./query.js";
import type { Replica } from "./replica.js";
import type {
  Committed,
  CreateOptions,
  ModifyOptions,
  ReturnOptions,
  Transaction,
  WriteOptions,
} from "./transaction.js";
import type { ConditionOf, KindAttributes, KindChanges, NewKindAttributes, ShownOf } from "./typed-attributes.js";

/** Conditions by attribute, all of which must hold. `or` takes alternatives, unless the kind has an attribute `or`. */
export type KindWhere<K> = {
  readonly [N in keyof K | "or"]?: N extends keyof K ? ConditionOf<K[N]> : readonly KindWhere<K>[];
};

/** All references, with their names: `"order.product"`. Filtered for each kind, since to make them takes longer. */
type References<All> = {
  [Q in keyof All & string]: {
    [N in keyof All[Q] & string]: All[Q][N] extends { readonly reference: infer T }
      ? { readonly target: T; readonly name: `${Q}.${N}` }
      : never;
  }[keyof All[Q] & string];
}[keyof All & string];

type Referring<All, Name> = Extract<References<All>, { readonly target: Name }>["name"];

/**
 * The references whose entries a query brings along: its own, and those of others to its entries, as in
 * `"order.product"`.
 */
export type KindInclude<K, All = unknown, Name = never> = {
  readonly [N in keyof K | Referring<All, Name> as N extends keyof K
    ? K[N] extends { readonly reference: string }
      ? N
      : never
    : N]?: true;
};

export interface KindQuery<K, I = KindInclude<K>> extends Pick<QueryOptions, "search" | "reverse" | "limit" | "after"> {
  readonly where?: KindWhere<K> | undefined;
  /** The attribute to sort by. Defaults to the first `ordered` one in `where` with a range, or to the order of UUIDs. */
  readonly orderBy?: keyof K | undefined;
  /** Brings along the entries to which these attributes refer, or that refer to an entry of the result. */
  readonly include?: I | undefined;
}

type TargetOf<All, R> = R extends { readonly reference: infer T extends keyof All }
  ? Entry<KindAttributes<All[T]>>
  : never;

/** The entries to which the asked attributes refer, `undefined` where there is none now; and those that refer to it. */
export type Included<All, K, I> = {
  readonly [N in keyof I & keyof K]: K[N] extends { readonly merge: "set" }
    ? readonly TargetOf<All, K[N]>[]
    : TargetOf<All, K[N]> | undefined;
} & {
  readonly [N in Exclude<keyof I, keyof K>]: N extends `${infer Q extends keyof All & string}.${string}`
    ? readonly Entry<KindAttributes<All[Q]>>[]
    : never;
};

type NamesOf<K, Shown> = { [N in keyof K]: ShownOf<K[N]> extends Shown ? N : never }[keyof K];
type PartOf<V> = V extends readonly (infer E)[] ? E : V;

export interface TotalOptions<K, B> extends Pick<QueryOptions, "search"> {
  readonly where?: KindWhere<K> | undefined;
  /** Gives a total for each value of this attribute, and for those without one under `undefined`. */
  readonly by?: B | undefined;
}

/** A total, or one for each value of `B`. */
type TotalBy<K, B, T, None = never> = [B] extends [keyof K]
  ? [B] extends [never]
    ? T | None
    : ReadonlyMap<PartOf<ShownOf<K[B]>> | undefined, T>
  : T | None;

/** Groups the entries by the calendar day, week or month of a date. */
export interface PeriodGrouping<N = string> {
  readonly attribute: N;
  /** A day is named "2026-01-31" and a month "2026-01". A week is named by the date of its Monday. */
  readonly per: "day" | "week" | "month";
  /** An IANA time zone, such as "Europe/Zurich". Defaults to UTC. */
  readonly timeZone?: string | undefined;
}

type GroupingOf<K> = keyof K | PeriodGrouping<NamesOf<K, GivenDate | readonly GivenDate[]>>;

export interface TotalsOptions<K, N, B> extends Pick<QueryOptions, "search"> {
  readonly where?: KindWhere<K> | undefined;
  /** The attribute of which `sum`, `min` and `max` are computed. Without it, entries are only counted. */
  readonly of?: N | undefined;
  /** The attributes and calendar periods to group by. */
  readonly by?: B | readonly B[] | undefined;
}

/** The totals of one group of entries. */
export interface TotalsRow<K, N, B> {
  /** The group's value for each attribute in `by`. It is `undefined` for the entries that have none. */
  readonly group: {
    readonly [G in B as G extends PeriodGrouping<infer A extends keyof K> ? A : G & keyof K]:
      | (G extends keyof K ? PartOf<ShownOf<K[G]>> : string)
      | undefined;
  };
  readonly count: number;
  /** `undefined` unless all values of `of` are numbers. */
  readonly sum: [N] extends [never]
    ? undefined
    : [N] extends [NamesOf<K, number | readonly number[]>]
      ? number
      : number | undefined;
  readonly min: PartOf<ShownOf<K[N & keyof K]>> | undefined;
  readonly max: PartOf<ShownOf<K[N & keyof K]>> | undefined;
}

export interface KindEntry<All, K, I = unknown> extends Entry<KindAttributes<K>> {
  readonly included: Included<All, K, I>;
}

export interface KindPage<All, K, I> extends Pick<QueryPage, "next"> {
  readonly entries: readonly KindEntry<All, K, I>[];
}

/** As `LiveResult`. An entry has also changed when one that it includes has. */
export type KindLiveResult<All, K, I> = { readonly [List in keyof LiveResult]: readonly KindEntry<All, K, I>[] };

type KeyRule = { readonly unique: true } | { readonly uniqueWith: readonly string[] };

/** The entries of one kind, in a transaction. Errors as those of `Transaction`. */
export interface KindWriter<All, K, Name = never> {
  create(attributes: NewKindAttributes<K>, options?: Pick<CreateOptions, "uuid" | "again" | "defaults">): Promise<Uuid>;
  /** Makes what the kind names equal to `attributes`, or creates the entry. The rest of it stays. */
  put(
    uuid: Uuid,
    attributes: NewKindAttributes<K>,
    options?: WriteOptions & ReturnOptions,
  ): Promise<"created" | "replaced">;
  modify(uuid: Uuid, changes: KindChanges<K>, options?: ModifyOptions): Promise<void>;
  delete(uuid: Uuid, options?: WriteOptions): Promise<void>;
  /**
   * Updates the entry that has the same unique key, or creates it (an upsert). The key is an attribute that is
   * `unique`, or one with `uniqueWith` together with the attributes that it lists. If `attributes` contains several
   * keys, `by` must name one. Two nodes that create the same key in the same area concurrently create one entry.
   *
   * @example
   * await db.kinds.order.save({ shop: "north", number: 1001, total: 480 });
   */
  save(
    attributes: NewKindAttributes<K>,
    options?: { readonly by?: { [N in keyof K]: K[N] extends KeyRule ? N : never }[keyof K] },
  ): Promise<Uuid>;
  /** Changes all entries that match, and resolves to their number. */
  modifyAll(where: KindWhere<K>, changes: KindChanges<K>): Promise<number>;
  deleteAll(where: KindWhere<K>): Promise<number>;
  /** `undefined` also for an entry of another kind, and for one that lacks what the kind requires. */
  get(uuid: Uuid): Promise<Entry<KindAttributes<K>> | undefined>;
  query<const I extends KindInclude<K, All, Name> = Readonly<Record<never, never>>>(
    options?: KindQuery<K, I>,
  ): Promise<KindPage<All, K, I>>;
  /** The first entry of a query. Of several with one unique value, the one that had it first. */
  first<const I extends KindInclude<K, All, Name> = Readonly<Record<never, never>>>(
    options?: KindQuery<K, I>,
  ): Promise<KindEntry<All, K, I> | undefined>;
  count(where?: KindWhere<K>): Promise<number>;
  /** How many entries have each value of an attribute; those without one are under `undefined`. */
  countBy<B extends keyof K>(attribute: B, where?: KindWhere<K>): Promise<TotalBy<K, B, number>>;
  /** Of the numbers in `attribute`. */
  sum<B extends keyof K = never>(
    attribute: NamesOf<K, number | readonly number[]>,
    options?: TotalOptions<K, B>,
  ): Promise<TotalBy<K, B, number>>;
  min<N extends keyof K, B extends keyof K = never>(
    attribute: N,
    options?: TotalOptions<K, B>,
  ): Promise<TotalBy<K, B, PartOf<ShownOf<K[N]>>, undefined>>;
  max<N extends keyof K, B extends keyof K = never>(
    attribute: N,
    options?: TotalOptions<K, B>,
  ): Promise<TotalBy<K, B, PartOf<ShownOf<K[N]>>, undefined>>;
  /**
   * Computes the count, sum, minimum and maximum of each group in one pass. The rows are sorted by group. Without `by`,
   * there is exactly one row.
   *
   * @example
   * await order.totals({ of: "cents", by: ["shop", { attribute: "placedAt", per: "day", timeZone: "Europe/Zurich" }] });
   * // [{ group: { shop: "north", placedAt: "2026-01-31" }, count: 2, sum: 1130, min: 480, max: 650 }]
   */
  totals<N extends keyof K = never, const B extends GroupingOf<K> = never>(
    options?: TotalsOptions<K, N, B>,
  ): Promise<readonly TotalsRow<K, N, B>[]>;
}

/** The entries of one kind. */
export interface KindOf<All, K, Name = never> extends KindWriter<All, K, Name> {
  /** The plan by which `query` would run now. Without an index, it reads all entries of the kind. */
  explain(options?: KindQuery<K>): Promise<QueryPlan>;
  /** The result of `query`, and then its changes, as `Replica.live`. */
  live<const I extends KindInclude<K, All, Name> = Readonly<Record<never, never>>>(
    options?: KindQuery<K, I>,
    signal?: AbortSignal,
  ): AsyncIterable<KindLiveResult<All, K, I>>;
  /**
   * Yields the result of `totals`, and then a new result whenever a local or replicated write changes it. Ends when
   * `signal` aborts or the replica closes.
   *
   * @example
   * for await (const rows of order.liveTotals({ of: "cents", by: "shop" }, signal)) render(rows);
   */
  liveTotals<N extends keyof K = never, const B extends GroupingOf<K> = never>(
    options?: TotalsOptions<K, N, B>,
    signal?: AbortSignal,
  ): AsyncIterable<readonly TotalsRow<K, N, B>[]>;
}

export interface KindTransaction<All> extends Transaction {
  readonly kinds: { readonly [K in keyof All]: KindWriter<All, All[K], K> };
}

/** A replica with kinds of entries: `KindReplica<typeof kinds>`. Its other calls take entries of every kind. */
export interface KindReplica<All> extends Replica {
  readonly kinds: { readonly [K in keyof All]: KindOf<All, All[K], K> };
  transact<T>(work: (transaction: KindTransaction<All>) => T | Promise<T>): Promise<Committed<T>>;
}
