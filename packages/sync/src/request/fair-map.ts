/** Limits the memory of each map. A route serves this many requests at once by default. */
const ITEMS_MAX = 10_000;

/**
 * A map of limited size that all users share. When it is full, it forgets the oldest item of the user who has the most
 * items. A user can invent any number of client IDs, and must not be able to displace the items of other users.
 */
export class FairMap<Key, Value> {
  readonly #values = new Map<Key, Value>();
  readonly #keysByUser = new Map<string, Set<Key>>();

  get(key: Key): Value | undefined {
    return this.#values.get(key);
  }

  values(): Iterable<Value> {
    return this.#values.values();
  }

  /** Stores an item. No other user may use the same key. */
  set(user: string, key: Key, value: Value): void {
    const own = (this.#keysByUser.get(user) ?? new Set<Key>()).add(key);
    this.#keysByUser.set(user, own);
    if (this.#values.set(key, value).size <= ITEMS_MAX) return;
    const [owner, [oldest]] = [...this.#keysByUser].reduce((most, one) => (one[1].size > most[1].size ? one : most));
    this.delete(owner, oldest as Key);
  }

  delete(user: string, key: Key): void {
    const own = this.#keysByUser.get(user);
    if (own?.delete(key)) this.#values.delete(key);
    if (own?.size === 0) this.#keysByUser.delete(user);
  }
}
