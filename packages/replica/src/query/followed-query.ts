import type { Uuid } from "@concordat/crdt";
import { compareInOrder, type OrderPosition } from "./order-position.js";
import type { ParsedQuery } from "./parsed-query.js";

/**
 * What a transaction has found out about its own writes for one query. If the transaction repeats the query, only the
 * entries that it has written in the meantime are examined.
 */
export class FollowedQuery {
  /** The uncommitted entries that have been written since their positions were last updated. */
  readonly stale: Set<Uuid>;
  /** The uncommitted entries whose stored states have been compared with the query, and how many of those match. */
  readonly replaced: { readonly compared: Set<Uuid>; readonly uncompared: Set<Uuid>; count: number };
  readonly #sorted: OrderPosition[] = [];
  readonly #positionsByUuid = new Map<Uuid, OrderPosition>();

  constructor(
    private readonly query: ParsedQuery,
    uncommitted: readonly Uuid[],
  ) {
    this.stale = new Set(uncommitted);
    this.replaced = { compared: new Set(), uncompared: new Set(uncommitted), count: 0 };
  }

  /** The number of uncommitted entries that match. */
  get count(): number {
    return this.#sorted.length;
  }

  observeWrite(uuid: Uuid): void {
    this.stale.add(uuid);
    if (!this.replaced.compared.has(uuid)) this.replaced.uncompared.add(uuid);
  }

  /** Replaces the positions of all stale entries with `positions`, which belong to those that match. */
  update(positions: readonly OrderPosition[]): void {
    for (const uuid of this.stale) {
      const former = this.#positionsByUuid.get(uuid);
      if (former) this.#sorted.splice(this.#countUpTo(former) - 1, 1);
      this.#positionsByUuid.delete(uuid);
    }
    this.stale.clear();
    // In this order, a long list of new matches is appended instead of being inserted.
    for (const position of positions.toSorted((one, other) => compareInOrder(one, other, this.query))) {
      this.#sorted.splice(this.#countUpTo(position), 0, position);
      this.#positionsByUuid.set(position.uuid, position);
    }
  }

  /** Yields the matches after `position` in order, or all of them. */
  *after(position: OrderPosition | undefined): Generator<Uuid> {
    for (let at = position ? this.#countUpTo(position) : 0; at < this.#sorted.length; at += 1)
      yield (this.#sorted[at] as OrderPosition).uuid;
  }

  /** Counts the matches that do not come after `position`. */
  #countUpTo(position: OrderPosition): number {
    let [low, high] = [0, this.#sorted.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (compareInOrder(this.#sorted[middle] as OrderPosition, position, this.query) <= 0) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}
