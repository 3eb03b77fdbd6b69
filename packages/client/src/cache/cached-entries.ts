import type { Entry, Uuid } from "@concordat/replica/portable";
import type { AcceptEntry, MemorySearch, ValueCounts } from "@concordat/replica/portable/internal";
import type { Operation } from "../api/messages.js";
import { Miss } from "../change/miss.js";
import type { ReceivedEntries } from "../change/prediction.js";
import { type Cache, findRows, treesOf } from "./cache.js";
import type { CacheReader } from "./cache-reader.js";

/**
 * One state of the entries that a server has sent. `get` and `find` do not wait for the storage. They
 * answer only from the entries that this state holds, and otherwise throw a `Miss` that loads and holds them.
 */
export class CachedEntries implements ReceivedEntries {
  readonly #held = new Map<Uuid, Entry | undefined>();
  /** The results of `find`, by kind and then by condition. */
  readonly #found = new Map<string, Map<string, readonly Entry[]>>();
  /** The unchanged entries that the previous state has held. They pass to the next state only if this one uses them. */
  readonly #inherited: Map<Uuid, Entry | undefined>;

  constructor(
    readonly cache: Cache,
    readonly reader: CacheReader,
    former?: CachedEntries,
  ) {
    const changed = former && this.changesSince(former);
    this.#inherited = new Map(former && changed ? former.#held : []);
    for (const uuid of changed ?? []) this.#inherited.delete(uuid);
    const changedKinds = former ? this.kindsChangedSince(former) : [];
    for (const [kind, found] of former?.reader === reader ? former.#found : [])
      if (!changedKinds.includes(kind)) this.#found.set(kind, new Map(found));
  }

  get(uuid: Uuid, kind?: string): Entry | undefined {
    if (typeof uuid !== "string" || this.cache.kinds.length === 0) return undefined;
    if (!this.#holds(uuid)) throw new Miss(() => this.#hold([uuid], kind, false));
    return this.#held.get(uuid);
  }

  find(kind: string, search: MemorySearch, accept: AcceptEntry): void {
    if (!treesOf(this.cache, kind)) return;
    const key = JSON.stringify(search.where);
    const found = this.#found.get(kind)?.get(key);
    if (found === undefined)
      throw new Miss(async () => {
        const entries: Entry[] = [];
        await this.search(kind, search, (entry) => entries.push(entry) > 0);
        this.#found.set(kind, (this.#found.get(kind) ?? new Map()).set(key, entries));
      });
    for (const entry of found) {
      if (!this.#holds(entry.uuid)) this.#held.set(entry.uuid, entry);
      accept(this.#held.get(entry.uuid) as Entry);
    }
  }

  async read(uuids: readonly Uuid[]): Promise<(Entry | undefined)[]> {
    const unheld = uuids.filter((uuid) => !this.#held.has(uuid));
    const fetched = await this.#fetch(unheld, undefined, false);
    return uuids.map((uuid) => fetched.get(uuid) ?? this.#held.get(uuid));
  }

  async search(kind: string, search: MemorySearch, accept: AcceptEntry): Promise<void> {
    const trees = treesOf(this.cache, kind);
    if (trees) await this.reader.storeOf(kind)?.search(trees, search, accept);
  }

  async count(kind: string, where: MemorySearch["where"]): Promise<number | undefined> {
    const trees = treesOf(this.cache, kind);
    return trees ? this.reader.storeOf(kind)?.count(trees, where) : 0;
  }

  async countBy(kind: string, attribute: string, counts: ValueCounts): Promise<boolean> {
    const trees = treesOf(this.cache, kind);
    return !trees || (await this.reader.storeOf(kind)?.countBy(trees, attribute, counts)) === true;
  }

  get defaults(): ReceivedEntries["defaults"] {
    return this.reader.defaults;
  }

  holdAbsent(uuid: Uuid): void {
    if (!this.#holds(uuid)) this.#held.set(uuid, undefined);
  }

  /** Holds the entries that some operations write, with far fewer reads than their single misses would take. */
  async holdWritten(operations: readonly Operation[]): Promise<void> {
    const unheld = operations.filter(({ uuid }) => !this.#holds(uuid));
    for (const kind of new Set(unheld.map((one) => one.kind)))
      for (const isNew of [true, false]) {
        const own = unheld.filter((one) => one.kind === kind && (one.op === "create") === isNew);
        const uuids = new Set(own.map(({ uuid }) => uuid).filter((uuid) => !this.#holds(uuid)));
        if (uuids.size > 0) await this.#hold([...uuids], kind, isNew);
      }
  }

  /** Returns the entries that differ from an earlier state, or `undefined` if they are many or unknown. */
  changesSince({ cache, reader }: CachedEntries): readonly Uuid[] | undefined {
    return reader === this.reader && cache.id === this.cache.formerId ? this.cache.changed : undefined;
  }

  kindsChangedSince({ cache, reader }: CachedEntries): string[] {
    const differs = (kind: string): boolean =>
      treesOf(cache, kind)?.entries[0] !== treesOf(this.cache, kind)?.entries[0];
    const kinds = new Set([...cache.kinds, ...this.cache.kinds].map(({ kind }) => kind));
    return [...kinds].filter((kind) => reader !== this.reader || differs(kind));
  }

  #holds(uuid: Uuid): boolean {
    if (!this.#held.has(uuid) && this.#inherited.has(uuid)) this.#held.set(uuid, this.#inherited.get(uuid));
    return this.#held.has(uuid);
  }

  async #hold(uuids: readonly Uuid[], kind: string | undefined, isNew: boolean): Promise<void> {
    const fetched = await this.#fetch(uuids, kind, isNew);
    for (const uuid of uuids) if (!this.#held.has(uuid)) this.#held.set(uuid, fetched.get(uuid));
  }

  /**
   * Looks for entries in the given kind first, or else in the largest kind.
   *
   * @param isNew whether this device has created the entries, so that they cannot be in another kind.
   */
  async #fetch(uuids: readonly Uuid[], kind: string | undefined, isNew: boolean): Promise<Map<Uuid, Entry>> {
    const [{ kinds }, { decode, pages }] = [this.cache, this.reader];
    const likely = kind ?? [...kinds].sort((one, other) => other.entries[1] - one.entries[1])[0]?.kind;
    const [first, others] = [kinds.filter((one) => one.kind === likely), kinds.filter((one) => one.kind !== likely)];
    const found = await findRows(pages, first, uuids);
    const rest = await findRows(pages, others, isNew ? [] : uuids.filter((uuid) => !found.has(uuid)));
    return new Map([...found, ...rest].map(([uuid, row]) => [uuid, decode(row)]));
  }
}
