import type { Entry, EntryKind, Uuid } from "@concordat/replica/portable";
import {
  type AcceptEntry,
  decodedExactly,
  hasOneValue,
  isMissing,
  MemoryIndex,
  type MemorySearch,
  matchingUuids,
  rankedBatches,
  soughtValues,
  type ValueCounts,
} from "@concordat/replica/portable/internal";
import { type CachedEntry, type KindTrees, storedValueIn } from "./cache.js";
import {
  hasOrderedTies,
  type IndexWay,
  isExact,
  isInOrder,
  rangesOf,
  sortedCountOf,
  wayThrough,
} from "./index-ways.js";
import { KindTexts, type StoreTexts } from "./kind-texts.js";
import { LoadedKind } from "./loaded-kind.js";
import { type Candidates, Offers } from "./offers.js";
import { countIn, countsByPrefix, linesIn } from "./page-tree.js";
import type { Pages } from "./pages.js";
import { type DeclaredIndex, declaredIndexesOf, SEPARATOR, sortKeyIn, uuidIn } from "./stored-index.js";

type Where = MemorySearch["where"];

/** Chooses how to find the entries of one kind in any state of the cache. Indexes only narrow down the candidates. */
export class KindStore {
  readonly #indexes: readonly DeclaredIndex[];
  readonly #texts: KindTexts;
  readonly #decoded = new WeakMap<CachedEntry, Entry>();
  #loaded: LoadedKind | undefined;

  constructor(
    private readonly pages: Pages,
    private readonly kind: EntryKind,
    private readonly areaAttribute: string,
    private readonly decode: (row: CachedEntry) => Entry,
    storeTexts: StoreTexts,
  ) {
    this.#indexes = declaredIndexesOf(kind, areaAttribute);
    this.#texts = new KindTexts(pages, kind, areaAttribute, storeTexts);
  }

  /** Passes at least the entries that the search asks for to `accept`, each of them once. */
  async search(trees: KindTrees, search: MemorySearch, accept: AcceptEntry): Promise<void> {
    const { batchCount, indexedCountMin, loadedCountMax } = this.pages.limits;
    const [{ page, where }, total] = [search, trees.entries[1]];
    const words = total < indexedCountMin ? undefined : page?.search;
    if (total > loadedCountMax) this.#loaded = undefined;
    if (total < indexedCountMin || (this.#loaded && !words)) return this.#load().find(trees, search, accept);

    const offers = new Offers(this.pages, this.kind, trees, page, (row) => accept(this.decode(row)));
    const narrowest = await this.#narrowest(trees, where, total / 2);
    if (narrowest && narrowest.count <= batchCount) return offers.some(await narrowest.list());

    // The first search reads the whole kind, which a selective condition makes unnecessary.
    const isBuilt = words && this.#texts.isBuilt(trees);
    const needsTexts = words && (isBuilt || !narrowest || narrowest.count > total / 20);
    if (needsTexts && page?.keys[0]?.search && page.limit !== undefined)
      return offers.best(rankedBatches(await this.#texts.blocksOf(trees), words, page), narrowest);

    // If many entries match, the page is found among the first ones in its order.
    const rankOf = (way: IndexWay): number => (page ? sortedCountOf(way, page) + Number(hasOrderedTies(way, page)) : 0);
    const [ordered] = this.#waysOf(trees, where)
      .filter((way) => page?.limit !== undefined && isInOrder(way, page))
      .sort((one, other) => other.used.length - one.used.length || rankOf(other) - rankOf(one));
    const missesMax = isBuilt ? batchCount / 4 : batchCount;
    if (ordered ? await offers.walk(ordered, missesMax) : offers.isByUuid && (await offers.scan(missesMax))) return;

    const found = needsTexts && (await this.#texts.blocksOf(trees)).flatMap((block) => matchingUuids(block, words));
    const uuids = found && found.length <= (narrowest?.count ?? total / 2) ? found : await narrowest?.list();
    if (uuids && ordered && uuids.length > batchCount) await offers.walk(ordered, Infinity, new Set(uuids));
    else if (uuids) await offers.some(uuids);
    else if (total > loadedCountMax) await offers.scan(Infinity);
    else await this.#load().find(trees, search, (entry) => !offers.has(entry.uuid) && accept(entry));
  }

  /** Returns the number of matches, or `undefined` if only the entries themselves can tell. */
  async count(trees: KindTrees, where: Where): Promise<number | undefined> {
    if (where.tests.length > 0) return undefined;
    if (where.conditions.length === 0) return trees.entries[1];
    const way = this.#waysOf(trees, where).find((one) => {
      const names = [...one.used.map(({ attribute }) => attribute), ...one.rest.map(({ name }) => name)];
      // An entry has one key for each element, but only one of those keys can equal a single value.
      const isOnce = (one.rest.length === 0 && one.prefixes.length === 1) || names.every(this.#hasOneValue);
      return one.used.length === where.conditions.length && isExact(one) && isOnce;
    });
    return way && this.#countIn(way, Infinity);
  }

  /** Passes the number of entries with each value to `counts`. Returns false if only the entries can tell. */
  async countBy(trees: KindTrees, attribute: string, counts: ValueCounts): Promise<boolean> {
    const way = this.#waysOf(trees, { conditions: [], tests: [] }).find(
      ({ rest }) => rest[0]?.name === attribute && rest.every(({ name }) => this.#hasOneValue(name)),
    );
    if (way === undefined) return false;
    for (const [text, count] of await countsByPrefix(this.pages, way.root, SEPARATOR)) {
      const key = sortKeyIn(text);
      const value = decodedExactly(key);
      if (value === undefined && !isMissing(key)) return false;
      counts.addValue(value, count);
    }
    return true;
  }

  readonly #hasOneValue = (name: string): boolean => hasOneValue(this.kind, name);

  #waysOf({ indexes }: KindTrees, { conditions }: Where): IndexWay[] {
    return this.#indexes.flatMap(({ attributes, name }) => {
      const root = indexes[name];
      return root ? wayThrough(root, attributes, conditions) : [];
    });
  }

  /** Returns the fewest candidates that the indexes can name, unless those are more than `countMax`. */
  async #narrowest(trees: KindTrees, where: Where, countMax: number): Promise<Candidates | undefined> {
    let best: Candidates | undefined;
    const consider = (one: Candidates | undefined): void => {
      if (one && one.count <= (best?.count ?? countMax)) best = one;
    };
    for (const way of this.#waysOf(trees, where)) {
      if (way.used.length === 0 || (best && best.count <= 1)) continue;
      consider({ count: await this.#countIn(way, best?.count ?? countMax), list: () => this.#uuidsIn(way) });
    }
    for (const test of where.tests) {
      const isByUuid = test.kind === "meta" && test.field === "uuid" && !test.isNegated;
      const uuids = isByUuid && (soughtValues(test.condition) as readonly Uuid[] | undefined);
      if (uuids) consider({ count: uuids.length, list: async () => uuids });
      if (test.kind === "or") consider(await this.#union(trees, test.branches, best?.count ?? countMax));
    }
    return best;
  }

  async #union(trees: KindTrees, branches: readonly Where[], countMax: number): Promise<Candidates | undefined> {
    const all: Candidates[] = [];
    let count = 0;
    for (const branch of branches) {
      const own = await this.#narrowest(trees, branch, countMax - count);
      if (own === undefined) return undefined;
      all.push(own);
      count += own.count;
    }
    return { count, list: async () => (await Promise.all(all.map((one) => one.list()))).flat() };
  }

  /** Counts the keys of a way, and stops early if they are more than `countMax`. */
  async #countIn(way: IndexWay, countMax: number): Promise<number> {
    let count = 0;
    for (const range of rangesOf(way)) if (count <= countMax) count += await countIn(this.pages, way.root, range);
    return count;
  }

  async #uuidsIn(way: IndexWay): Promise<Uuid[]> {
    const uuids: Uuid[] = [];
    for (const range of rangesOf(way))
      for await (const lines of linesIn(this.pages, way.root, range))
        for (const line of lines) uuids.push(uuidIn(line));
    return uuids;
  }

  #load(): LoadedKind {
    const entryOf = (row: CachedEntry): Entry =>
      this.#decoded.get(row) ?? (this.#decoded.set(row, this.decode(row)).get(row) as Entry);
    const storedOf = (row: CachedEntry, stored: string) =>
      storedValueIn(row, stored === this.areaAttribute ? null : stored);
    this.#loaded ??= new LoadedKind(this.pages, new MemoryIndex(this.kind, { entryOf, storedOf }));
    return this.#loaded;
  }
}
