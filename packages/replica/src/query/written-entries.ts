import { type EntryState, elementKey, type Uuid } from "@concordat/crdt";
import { encodeIndexed, type IndexedValue, indexedBytes } from "../constraint/indexed-values.js";
import type { DeclaredMerges } from "../database/constraint-index.js";
import { hasSeveral } from "../view/entry-view.js";
import { FollowedQuery } from "./followed-query.js";
import { FollowedTotals } from "./followed-totals.js";
import type { GroupTotals } from "./group-totals.js";
import { isMetByNone } from "./matching.js";
import { hasOwnFilter, nameOfQuery, nameOfSearch, type ParsedQuery } from "./parsed-query.js";
import { soughtValues } from "./parsed-where.js";

type States = ReadonlyMap<Uuid, EntryState | undefined>;

/** The index key for an attribute with several concurrent values, any of which a kind might return. */
const SEVERAL = "" as IndexedValue;

/** A query with up to this many candidates examines them all, which costs less than following it. */
const FEW_CANDIDATES = 16;

/** Each write updates every followed query, so only this many of the latest queries are remembered. */
const FOLLOWED_MAX = 16;

/**
 * The entries that a transaction has written. This class indexes them for the transaction's queries, together with the
 * entries that earlier transactions in the batch have written.
 */
export class WrittenEntries extends Map<Uuid, EntryState> {
  /** For each attribute that has been queried, the entries that have or had each value. */
  readonly #byValue = new Map<string, Map<IndexedValue, Set<Uuid>>>();
  /** The latest queries by name, least recent first. A query is followed from its second use on. */
  readonly #queries = new Map<unknown, FollowedQuery | FollowedTotals | undefined>();
  #earlier: States | undefined;

  /**
   * @param stagedBefore returns the entries that the batch contained before this transaction.
   * @param prepare is called for each write, and returns the state to keep.
   */
  constructor(
    private readonly stagedBefore: () => States,
    private readonly merges: DeclaredMerges,
    private readonly prepare?: (uuid: Uuid, state: EntryState) => EntryState,
  ) {
    super();
  }

  override set(uuid: Uuid, given: EntryState): this {
    const state = this.prepare?.(uuid, given) ?? given;
    for (const [name, uuids] of this.#byValue) this.#observe(uuids, name, uuid, state);
    if (this.#queries.size > 0) for (const query of this.#queries.values()) query?.observeWrite(uuid);
    return super.set(uuid, state);
  }

  override clear(): void {
    this.#queries.clear();
    super.clear();
  }

  /** The entries written by earlier transactions in the same batch. These entries are also uncommitted. */
  get earlier(): States {
    this.#earlier ??= this.stagedBefore();
    return this.#earlier;
  }

  /** Returns the uncommitted state of an entry, whichever transaction has written it. */
  stateOf(uuid: Uuid): EntryState | undefined {
    return this.get(uuid) ?? this.earlier.get(uuid);
  }

  /** Returns whether the stored state of an entry is outdated. */
  replaces(uuid: Uuid): boolean {
    return this.has(uuid) || this.earlier.has(uuid);
  }

  /** An upper bound on the number of uncommitted entries. */
  get uncommittedCount(): number {
    return this.size + this.earlier.size;
  }

  uncommitted(): Uuid[] {
    return [...new Set([...this.earlier.keys(), ...this.keys()])];
  }

  /**
   * Returns the uncommitted entries that may match a query. Without this index, a transaction that looks up each entry
   * before writing it would take quadratic time.
   */
  soughtBy(query: ParsedQuery): Uuid[] {
    const groups = this.#narrowestGroups(query);
    return groups ? [...new Set(groups.flatMap((group) => [...group]))] : this.uncommitted();
  }

  /** Returns the results of a repeated query so far, or `undefined` if using `soughtBy` is cheaper. */
  follow(query: ParsedQuery): FollowedQuery | undefined {
    return this.#follow(query, "", () => new FollowedQuery(query, this.uncommitted()));
  }

  /** Like `follow`, for the totals that `totals` collects. */
  followTotals(query: ParsedQuery, totals: GroupTotals): FollowedTotals | undefined {
    const { name } = totals;
    return name ? this.#follow(query, name, () => new FollowedTotals(totals, this.uncommitted())) : undefined;
  }

  #follow<T extends FollowedQuery | FollowedTotals>(query: ParsedQuery, use: string, start: () => T): T | undefined {
    // The result of a function may depend on anything.
    if (this.uncommittedCount <= FEW_CANDIDATES || hasOwnFilter(query)) return undefined;
    if (query.keys.some(({ read, search }) => read && !search)) return undefined;
    const groups = this.#narrowestGroups(query);
    if (groups && sizeOf(groups) <= FEW_CANDIDATES) return undefined;
    const asked = nameOfQuery({ ...query, include: [], limit: undefined, after: undefined, filter: undefined });
    if (typeof asked !== "string") return undefined;
    const name = JSON.stringify([use, nameOfSearch(query), asked]);
    const known = this.#queries.get(name) as T | undefined;
    const followed = this.#queries.delete(name) ? (known ?? start()) : undefined;
    this.#queries.set(name, followed);
    if (this.#queries.size > FOLLOWED_MAX) this.#queries.delete(this.#queries.keys().next().value);
    return followed;
  }

  /** Returns the entries for each value of the equality condition that has the fewest candidates, if there is one. */
  #narrowestGroups({ conditions, of }: ParsedQuery): readonly ReadonlySet<Uuid>[] | undefined {
    let narrowest: readonly ReadonlySet<Uuid>[] | undefined;
    for (const condition of conditions) {
      const { attribute } = condition;
      const values = soughtValues(condition);
      const { stored = attribute } = of?.attributes.get(attribute) ?? {};
      if (values === undefined || isMetByNone(of, condition) || typeof this.merges.get(stored) === "object") continue;
      const showing = this.#showing(stored);
      const sought = [...values.map((value) => elementKey(encodeIndexed(value))), SEVERAL];
      const groups = sought.flatMap((value) => showing.get(value) ?? []);
      if (narrowest === undefined || sizeOf(groups) < sizeOf(narrowest)) narrowest = groups;
      if (sizeOf(narrowest) <= 1) break;
    }
    return narrowest;
  }

  #showing(name: string): ReadonlyMap<IndexedValue, ReadonlySet<Uuid>> {
    const known = this.#byValue.get(name);
    if (known) return known;
    const uuids = new Map<IndexedValue, Set<Uuid>>();
    for (const uuid of this.uncommitted()) this.#observe(uuids, name, uuid, this.stateOf(uuid));
    this.#byValue.set(name, uuids);
    return uuids;
  }

  #observe(uuids: Map<IndexedValue, Set<Uuid>>, name: string, uuid: Uuid, entry: EntryState | undefined): void {
    const state = entry?.attributes.get(name);
    const values = state && hasSeveral(state) ? [SEVERAL] : indexedBytes(state, this.merges.get(name)).map(elementKey);
    for (const value of values) uuids.set(value, (uuids.get(value) ?? new Set()).add(uuid));
  }
}

const sizeOf = (groups: readonly ReadonlySet<Uuid>[]): number => groups.reduce((sum, { size }) => sum + size, 0);
