import type { Uuid } from "@concordat/replica/portable";
import {
  type AcceptEntry,
  type MemoryIndex,
  type MemorySearch,
  PlainMutex,
} from "@concordat/replica/portable/internal";
import { type CachedEntry, type KindTrees, rowIn } from "./cache.js";
import { levelsOf, visitLeaves } from "./page-tree.js";
import type { Pages } from "./pages.js";

/** All entries of a kind in memory. It moves between states of the cache by reading only the leaves that differ. */
export class LoadedKind {
  readonly #mutex = new PlainMutex();
  readonly #rowsByLeaf = new Map<string, readonly CachedEntry[]>();
  #rootKey: string | undefined;

  constructor(
    private readonly pages: Pages,
    private readonly index: MemoryIndex<CachedEntry>,
  ) {}

  find(trees: KindTrees, search: MemorySearch, accept: AcceptEntry): Promise<void> {
    return this.#mutex.run(async () => {
      if (trees.entries[0] !== this.#rootKey) await this.#moveTo(trees);
      this.index.find(search, accept);
    });
  }

  async #moveTo({ entries, kind }: KindTrees): Promise<void> {
    const [leaves] = await levelsOf(this.pages, entries);
    const added = new Map<string, readonly CachedEntry[]>();
    const unread = leaves.filter(([key]) => !this.#rowsByLeaf.has(key));
    const rowsOf = (lines: readonly string[]): CachedEntry[] => lines.map((line) => rowIn(line, kind));
    await visitLeaves(this.pages, unread, (lines, key) => added.set(key, rowsOf(lines)));

    // Nothing changes before the last read, because a read can fail.
    const [current, removed] = [new Set(leaves.map(([key]) => key)), new Map<Uuid, CachedEntry>()];
    for (const [key, rows] of this.#rowsByLeaf) {
      if (current.has(key)) continue;
      for (const row of rows) removed.set(row.uuid, row);
      this.#rowsByLeaf.delete(key);
    }
    for (const [key, rows] of added) {
      this.#rowsByLeaf.set(key, rows);
      for (const row of rows) {
        const former = removed.get(row.uuid);
        this.index.set(row.uuid, row, former?.version === row.version && former.area === row.area);
        removed.delete(row.uuid);
      }
    }
    for (const uuid of removed.keys()) this.index.set(uuid, undefined);
    this.#rootKey = entries[0];
  }
}
