import type { Uuid, Value } from "@concordat/crdt";
import { compareKeys } from "@concordat/storage";
import type { Entry } from "../api/entry.js";
import type { EntryAttribute, EntryKind } from "../api/entry-kinds.js";
import { storedValue } from "../api/given-value.js";
import { elementsOf } from "../constraint/indexed-values.js";
import { longSortKey } from "../constraint/ordered-value.js";
import { normalForm } from "../constraint/unicode-spellings.js";
import { firstIndex } from "../runtime/first-index.js";
import { conditionOn, sortValue } from "./matching.js";
import { compareInOrder, isMissing, type OrderPosition } from "./order-position.js";
import type { ParsedOrder } from "./parsed-order.js";
import type { ParsedQuery } from "./parsed-query.js";
import { type ParsedWhere, soughtValues } from "./parsed-where.js";
import { hasOneValue } from "./single-values.js";

/** A search among the entries of one kind. */
export interface MemorySearch {
  readonly where: ParsedWhere;
  /** If it is set, only the matches on this query's page, and the first match after that page, have to be found. */
  readonly page?: ParsedQuery | undefined;
}

/** Receives an entry that may match a search, and returns whether it does. */
export type AcceptEntry = (entry: Entry) => boolean;

/** Reads the rows in which an owner keeps its entries. Decoding one value is much cheaper than decoding an entry. */
export interface RowReader<Row> {
  storedOf(row: Row, storedName: string): Value | undefined;
  entryOf(row: Row): Entry;
}

/** All entries of the kind, or those that share a value. */
type Group = Pick<ReadonlySet<Uuid>, "size"> & { keys(): Iterable<Uuid> };

interface SortedGroup {
  readonly order: ParsedOrder;
  readonly positions: OrderPosition[];
  changesSinceUse: number;
}

/** A sorted group is dropped after this many changes without a query, because sorting it again is then cheaper. */
const UNREAD_CHANGES_MAX = 2_000;

/**
 * The entries of one kind in memory, with indexes that are built on first use. A comparison with `eq` or `in` groups the
 * entries by value, and a sorted page keeps its group sorted. An index only narrows down the candidates.
 */
export class MemoryIndex<Row> {
  readonly #rows = new Map<Uuid, Row>();
  readonly #groupsByAttribute = new Map<string, Map<unknown, Set<Uuid>>>();
  readonly #sortedByGroup = new WeakMap<Group, Map<string, SortedGroup>>();

  constructor(
    private readonly kind: EntryKind,
    private readonly reader: RowReader<Row>,
  ) {}

  /**
   * Adds or replaces an entry, or removes it if `row` is `undefined`.
   *
   * @param isUnchanged whether `row` is only another copy of the entry's present row.
   */
  set(uuid: Uuid, row: Row | undefined, isUnchanged = false): void {
    const before = this.#rows.get(uuid);
    if (before && !isUnchanged) this.#update(uuid, before, false);
    if (row && !isUnchanged) this.#update(uuid, row, true);
    if (row) this.#rows.set(uuid, row);
    else this.#rows.delete(uuid);
  }

  /** Passes at least the entries that the search asks for to `accept`, each of them once. */
  find({ page, where }: MemorySearch, accept: AcceptEntry): void {
    const groups = this.#groupsFor(where);
    const seen = groups.length > 1 ? new Set<Uuid>() : undefined;
    const visit = (uuid: Uuid): boolean => {
      if (seen?.has(uuid)) return false;
      seen?.add(uuid);
      return accept(this.reader.entryOf(this.#rows.get(uuid) as Row));
    };
    for (const group of groups)
      if (page && gainsFromOrder(page, group.size)) visitPage(this.#sorted(group, page), page, visit);
      else for (const uuid of group.keys()) visit(uuid);
  }

  /** Returns the groups with the fewest entries that together contain all matches. */
  #groupsFor({ conditions, tests }: ParsedWhere): readonly Group[] {
    const choices = [
      ...conditions.flatMap((condition) => {
        const keys = soughtValues(condition)?.map(keyOf);
        return keys ? [[...new Set(keys)].flatMap((key) => this.#groupsOf(condition.attribute).get(key) ?? [])] : [];
      }),
      ...tests.flatMap((test) => (test.kind === "or" ? [test.branches.flatMap((one) => this.#groupsFor(one))] : [])),
    ];
    return choices.reduce<readonly Group[]>((best, one) => (sizeOf(one) < sizeOf(best) ? one : best), [this.#rows]);
  }

  #groupsOf(name: string): Map<unknown, Set<Uuid>> {
    const known = this.#groupsByAttribute.get(name);
    if (known) return known;
    const groups = new Map<unknown, Set<Uuid>>();
    for (const [uuid, row] of this.#rows) for (const key of this.#keysOf(row, name)) groupAt(groups, key).add(uuid);
    this.#groupsByAttribute.set(name, groups);
    return groups;
  }

  #sorted(group: Group, { isBackward, keys, orderBy, reverse }: ParsedOrder): readonly OrderPosition[] {
    const order = { isBackward, keys, orderBy, reverse };
    const parts = keys.map((key) => [key.name, key.reverse, !key.read, key.collation?.locale]);
    const name = JSON.stringify([parts, reverse, !isBackward]);
    const orders = this.#sortedByGroup.get(group) ?? new Map<string, SortedGroup>();
    const positions =
      orders.get(name)?.positions ??
      Array.from(group.keys(), (uuid) => this.#positionOf(uuid, this.#rows.get(uuid) as Row, order)).sort(
        (one, other) => compareInOrder(one, other, order),
      );
    this.#sortedByGroup.set(group, orders.set(name, { order, positions, changesSinceUse: 0 }));
    return positions;
  }

  #update(uuid: Uuid, row: Row, isAdded: boolean): void {
    this.#updateOrders(this.#rows, uuid, row, isAdded);
    for (const [name, groups] of this.#groupsByAttribute)
      for (const key of this.#keysOf(row, name)) {
        const group = groupAt(groups, key);
        this.#updateOrders(group, uuid, row, isAdded);
        if (isAdded) group.add(uuid);
        else if (group.delete(uuid) && group.size === 0) groups.delete(key);
      }
  }

  #updateOrders(group: Group, uuid: Uuid, row: Row, isAdded: boolean): void {
    const orders = this.#sortedByGroup.get(group);
    if (orders === undefined) return;
    for (const [name, sorted] of orders) {
      const { order, positions } = sorted;
      const position = this.#positionOf(uuid, row, order);
      const at = firstIndex(positions, (one) => compareInOrder(one, position, order) < 0);
      if (isAdded) positions.splice(at, 0, position);
      else positions.splice(at, 1);
      sorted.changesSinceUse += 1;
      if (sorted.changesSinceUse > UNREAD_CHANGES_MAX) orders.delete(name);
    }
  }

  #positionOf(uuid: Uuid, row: Row, { keys }: ParsedOrder): OrderPosition {
    const values = keys.map((key) =>
      sortValue(key.read ? key.read(this.reader.entryOf(row)) : this.#valueOf(row, key.name), key),
    );
    return { value: values[0], later: values.length > 1 ? values.slice(1) : undefined, uuid };
  }

  #keysOf(row: Row, name: string): Iterable<unknown> {
    const value = this.#valueOf(row, name);
    if (typeof value === "object") return new Set(elementsOf(storedValue(value)).map(keyOf));
    return value === undefined ? [] : [keyOf(value)];
  }

  /** Returns the value that conditions and sort keys see, which may be the attribute's default. */
  #valueOf(row: Row, name: string): Value | undefined {
    const attribute = this.kind.attributes.get(name) as EntryAttribute;
    const stored = this.reader.storedOf(row, attribute.stored);
    const own = stored === undefined ? undefined : attribute.visible(storedValue(stored));
    return own === undefined && attribute.default !== undefined ? attribute.visible(attribute.default) : own;
  }
}

/** Returns a map key that equal values share. All objects and byte arrays share one key. */
const keyOf = (value: Value): unknown => {
  if (typeof value === "string") return normalForm(value);
  return typeof value === "object" ? null : typeof value === "bigint" ? Number(value) : value;
};

const groupAt = (groups: Map<unknown, Set<Uuid>>, key: unknown): Set<Uuid> =>
  groups.get(key) ?? (groups.set(key, new Set()).get(key) as Set<Uuid>);

const sizeOf = (groups: readonly Group[]): number => groups.reduce((sum, { size }) => sum + size, 0);

/** Returns whether a sorted group lets a query skip entries. */
const gainsFromOrder = ({ conditions, keys, limit, of }: ParsedQuery, size: number): boolean => {
  // An order by relevance serves only one search.
  if (keys[0]?.search) return false;
  const restricted = keys.filter((key) => conditionOn(key, conditions));
  // If an entry has several values, the condition decides by which of them the entry is sorted.
  if (restricted.some(({ name }) => !hasOneValue(of, name))) return false;
  return size > (limit ?? size) || (restricted.length > 0 && restricted[0] === keys[0]);
};

/** Visits the entries of a page in order, and stops after the first match that follows the page. */
const visitPage = (positions: readonly OrderPosition[], query: ParsedQuery, visit: (uuid: Uuid) => boolean): void => {
  const { after, limit = Number.POSITIVE_INFINITY } = query;
  const sideOf = rangeTestOf(query);
  let at = firstIndex(positions, (one) => sideOf(one) < 0 || (!!after && compareInOrder(one, after, query) <= 0));
  for (let matches = 0; matches <= limit; at += 1) {
    const position = positions[at];
    if (position === undefined || sideOf(position) > 0) return;
    if (visit(position.uuid)) matches += 1;
  }
};

/** Returns a function that tells whether a position is before (-1), within (0) or after (1) the range of the matches. */
const rangeTestOf = ({ conditions, isBackward, keys: [key], missing }: ParsedQuery) => {
  const condition = key && conditionOn(key, conditions);
  const { eq, gt, gte = gt, lt, lte = lt, prefixes, startsWith: prefix } = (!key?.collation && condition) || {};
  const startsWith = prefixes ? undefined : prefix;
  const [from, last] = [eq ?? gte ?? startsWith, eq ?? lte].map((one) => (one === undefined ? one : longSortKey(one)));
  // Without its two terminating bytes, the encoding of a string starts the encodings of all its continuations.
  const to = last ?? (startsWith === undefined ? undefined : longSortKey(startsWith).subarray(0, -2));
  return ({ value }: OrderPosition): number => {
    if (value === undefined) return 0;
    if (isMissing(value)) return !condition && missing === "last" ? 0 : isBackward ? -1 : 1;
    const side =
      from && compareKeys(value, from) < 0 ? -1 : to && compareKeys(value.subarray(0, to.length), to) > 0 ? 1 : 0;
    return key?.reverse ? -side : side;
  };
};
