import type { EntryKind, Uuid } from "@concordat/replica/portable";
import { hasOneValue } from "@concordat/replica/portable/internal";
import { type CachedEntry, type KindTrees, rowIn, storedValueIn } from "./cache.js";
import { hasOrderedTies, type IndexWay, orderedRangesOf, type Page, rangeAfter, sortedCountOf } from "./index-ways.js";
import { ALL_KEYS, keyIn, linesIn, lookUp } from "./page-tree.js";
import type { Pages } from "./pages.js";
import { SEPARATOR, uuidIn } from "./stored-index.js";

/** Entries among which are all matches of a search. */
export interface Candidates {
  /** An upper bound. */
  readonly count: number;
  list(): Promise<readonly Uuid[]>;
}

/** A shorter sort key contains its whole value. */
const TRUNCATED_LENGTH = 256;

/**
 * Reads the candidates of one search, and offers each of them to the query once. Where the candidates arrive in the
 * order of the page, it stops after the first match that follows the page.
 */
export class Offers {
  /** Whether the page is limited, and is sorted like the tree of the entries. */
  readonly isByUuid: boolean;
  readonly #offered = new Set<string>();
  readonly #wantedCount: number;

  constructor(
    private readonly pages: Pages,
    private readonly kind: EntryKind,
    private readonly trees: KindTrees,
    private readonly page: Page | undefined,
    private readonly accept: (row: CachedEntry) => boolean,
  ) {
    this.isByUuid = page?.limit !== undefined && page.keys.length === 0;
    this.#wantedCount = (page?.limit ?? Infinity) + 1;
  }

  has(uuid: Uuid): boolean {
    return this.#offered.has(uuid);
  }

  /** Offers the entries with these UUIDs. */
  async some(uuids: readonly Uuid[]): Promise<void> {
    const { batchCount } = this.pages.limits;
    const { from, reverse, to } = this.#uuidRange();
    const sorted = [...new Set(uuids)].filter((uuid) => !this.has(uuid) && uuid >= from && uuid < to).sort();
    if (reverse) sorted.reverse();
    let wanted = this.isByUuid ? this.#wantedCount : Infinity;
    for (let [at, count] = [0, wanted]; at < sorted.length && wanted > 0; count *= 2) {
      const some = sorted.slice(at, at + Math.min(count, batchCount));
      at += some.length;
      for (const line of await this.#linesOf(some, at > batchCount))
        if (line && wanted > 0 && this.accept(rowIn(line, this.kind.name))) wanted -= 1;
    }
  }

  /**
   * Offers the matches of a search in the order of their ranks.
   *
   * @param narrowest the entries that can meet the conditions. They are listed only if the first batch is not enough.
   */
  async best(batches: Iterable<{ readonly uuids: readonly Uuid[] }>, narrowest: Candidates | undefined): Promise<void> {
    const { batchCount } = this.pages.limits;
    let wanted = this.#wantedCount;
    let among: ReadonlySet<Uuid> | undefined;
    for (const batch of batches) {
      const uuids = batch.uuids.filter((uuid) => among?.has(uuid) !== false);
      for (let at = 0; at < uuids.length; at += batchCount) {
        for (const line of await this.#linesOf(uuids.slice(at, at + batchCount), at > 0))
          if (line && wanted > 0 && this.accept(rowIn(line, this.kind.name))) wanted -= 1;
        if (wanted === 0) return;
      }
      among ??= narrowest && new Set(await narrowest.list());
    }
  }

  /** Offers the entries in the order of their UUIDs. Returns false if it gives up after `missesMax` other entries. */
  async scan(missesMax: number): Promise<boolean> {
    let [wanted, misses] = [this.isByUuid ? this.#wantedCount : Infinity, 0];
    for await (const lines of linesIn(this.pages, this.trees.entries, this.#uuidRange()))
      for (const line of lines) {
        if (this.#offered.size > 0 && this.#offered.has(keyIn(line))) continue;
        if (missesMax < Infinity) this.#offered.add(keyIn(line));
        if (this.accept(rowIn(line, this.kind.name))) wanted -= 1;
        else misses += 1;
        if (wanted === 0 || misses > missesMax) return wanted === 0;
      }
    return true;
  }

  /**
   * Offers entries in the order of an index. Returns false if it gives up after `missesMax` other entries.
   *
   * @param among the only entries that can match.
   */
  async walk(way: IndexWay, missesMax: number, among?: ReadonlySet<Uuid>): Promise<boolean> {
    const page = this.page as Page;
    const [sorted, areTiesOrdered] = [way.rest[0], hasOrderedTies(way, page)];
    // An entry with several values may be sorted by a later one, so it does not count towards the page.
    const isInPlace = (row: CachedEntry): boolean =>
      !sorted || hasOneValue(this.kind, sorted.name) || !Array.isArray(storedValueIn(row, sorted.stored));
    let misses = 0;
    const sortedCount = sortedCountOf(way, page);
    for (const prefix of way.prefixes) {
      let wanted = this.#wantedCount;
      /** The values of the last wanted match, if the index does not know the order of the entries with those values. */
      let tie: string | undefined;
      const valueIn = (line: string): string => sortedValuesIn(line.slice(prefix.length), sortedCount);
      const isPast = (line: string): boolean => wanted <= 0 && valueIn(line) !== tie;
      for await (const lines of this.#batchesOf(way, prefix, among)) {
        if (isPast(lines[0] as string)) break;
        for (const [at, found] of (await this.#linesOf(lines.map(uuidIn), false)).entries()) {
          const [line, row] = [lines[at] as string, rowIn(found as string, this.kind.name)];
          if (isPast(line) || this.has(row.uuid)) continue;
          this.#offered.add(row.uuid);
          if (!(this.accept(row) && isInPlace(row))) misses += 1;
          else if (--wanted === 0 && sorted && !(areTiesOrdered && valueIn(line).length < TRUNCATED_LENGTH))
            tie = valueIn(line);
        }
        if (isPast(lines.at(-1) as string)) break;
        if (misses > missesMax) return false;
      }
    }
    return true;
  }

  /** Yields the lines of an index in growing batches, without the entries that have been offered or cannot match. */
  async *#batchesOf(way: IndexWay, prefix: string, among: ReadonlySet<Uuid> | undefined): AsyncGenerator<string[]> {
    let [batch, count]: [string[], number] = [[], this.#wantedCount];
    for (const range of orderedRangesOf(way, prefix, this.page as Page))
      for await (const lines of linesIn(this.pages, way.root, range))
        for (const line of lines) {
          if (among?.has(uuidIn(line)) === false || this.has(uuidIn(line))) continue;
          if (batch.push(line) < Math.min(count, this.pages.limits.batchCount)) continue;
          yield batch;
          [batch, count] = [[], 2 * count];
        }
    if (batch.length > 0) yield batch;
  }

  #uuidRange(): typeof ALL_KEYS {
    return this.isByUuid ? rangeAfter({ ...ALL_KEYS, reverse: this.page?.reverse }, this.page?.after?.uuid) : ALL_KEYS;
  }

  #linesOf(uuids: readonly Uuid[], isScan: boolean): Promise<(string | undefined)[]> {
    const sought = uuids.map((uuid) => [this.trees.entries, uuid] as const);
    return lookUp(this.pages, sought, isScan);
  }
}

/** Returns the first sort keys in a line. The keys that follow a truncated key say nothing about the order. */
const sortedValuesIn = (line: string, count: number): string => {
  const keys = line.split(SEPARATOR, count);
  return keys.slice(0, keys.findIndex((key) => key.length >= TRUNCATED_LENGTH) + 1 || count).join(SEPARATOR);
};
