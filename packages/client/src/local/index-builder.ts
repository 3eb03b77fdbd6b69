import type { EntryKinds } from "@concordat/replica/portable";
import { type KindTrees, treesOf, visitRows } from "../cache/cache.js";
import type { StoreTexts } from "../cache/kind-texts.js";
import { ALL_KEYS } from "../cache/page-tree.js";
import { LostPage, type PageRef } from "../cache/pages.js";
import { SortedLines } from "../cache/sorted-lines.js";
import { declaredIndexesOf, indexKeysBy, textIndexOf } from "../cache/stored-index.js";
import { TreeWriter } from "../cache/tree-writer.js";
import { addVisibleCache } from "./garbage.js";
import type { LocalState } from "./local-state.js";
import { isStorageFull } from "./storage-errors.js";

/** A device that had no space for an index tries again after this time. */
const FULL_PAUSE_MICROS = 600_000_000;

/** Builds the declared indexes that the visible cache lacks, after a large download or a change of the schema. */
export class IndexBuilder {
  #running: Promise<void> | undefined;
  #checkedId: string | undefined;
  #fullMicros = Number.NEGATIVE_INFINITY;
  /**
   * The kinds whose undeclared indexes this tab has removed. It does so only once, or two versions of an application
   * would replace each other's indexes forever.
   */
  readonly #tidiedKinds = new Set<string>();

  constructor(
    private readonly state: LocalState,
    private readonly kinds: EntryKinds,
  ) {}

  /**
   * Starts to build the missing indexes, and returns a promise unless there is nothing to wait for. The promise never
   * rejects, because queries also work without indexes.
   */
  ready(): Promise<void> | undefined {
    const { state } = this;
    if (this.#running || this.#checkedId === state.cache.id) return this.#running;
    if (this.#isPaused) return undefined;
    this.#checkedId = state.cache.id;
    if (!state.cache.kinds.some((trees) => this.#missingIn(trees).length > 0)) return undefined;
    return this.#run(async () => {
      for (const { kind } of state.cache.kinds) await this.#build(treesOf(state.cache, kind));
    });
  }

  /** Stores the text index that a search has computed. That search does not wait, and a later one tries again. */
  readonly storeTexts: StoreTexts = (trees, name, lines) => {
    const { state } = this;
    if (this.#running || this.#isPaused || treesOf(state.cache, trees.kind) !== trees) return;
    void this.#run(async () => {
      const writer = new TreeWriter(state.pages, state.newCacheId());
      await this.#store(trees, name, writer.create(lines) as PageRef, writer);
      this.#tidiedKinds.add(trees.kind);
    });
  };

  get #isPaused(): boolean {
    // A download would replace the indexes with its own.
    return !!this.state.staged || Math.abs(this.state.wallMicros() - this.#fullMicros) < FULL_PAUSE_MICROS;
  }

  #declaredIn({ kind }: KindTrees): string[] {
    const declared = this.kinds.byName.get(kind);
    return declared ? declaredIndexesOf(declared, this.state.head.areaAttribute).map(({ name }) => name) : [];
  }

  #missingIn(trees: KindTrees): string[] {
    if (trees.entries[1] < this.state.pages.limits.indexedCountMin) return [];
    return [...new Set(this.#declaredIn(trees))].filter((name) => !trees.indexes[name]);
  }

  #run(build: () => Promise<void>): Promise<void> {
    const { state } = this;
    this.#running = build()
      .catch(async (error: unknown) => {
        if (isStorageFull(error)) this.#fullMicros = state.wallMicros();
        if (error instanceof LostPage) await state.recover().catch(() => undefined);
      })
      .finally(() => {
        this.#running = undefined;
      });
    return this.#running;
  }

  /** Reads a kind once, and stores each of its missing indexes in a write of its own. */
  async #build(trees: KindTrees | undefined): Promise<void> {
    const { newCacheId, pages } = this.state;
    const missing = (trees ? this.#missingIn(trees) : []).map((name) => ({
      name,
      keysOf: indexKeysBy(name),
      lines: new SortedLines(pages.limits.runCount),
    }));
    if (trees === undefined || missing.length === 0) return;
    await visitRows(pages, trees, ALL_KEYS, (row) => {
      for (const { keysOf, lines } of missing) for (const key of keysOf(row)) lines.add(`${key}\t`);
    });
    for (const { lines, name } of missing) {
      const writer = new TreeWriter(pages, newCacheId());
      await this.#store(trees, name, writer.create(lines) as PageRef, writer);
      this.#tidiedKinds.add(trees.kind);
    }
  }

  #store({ entries, kind }: KindTrees, name: string, root: PageRef, { id, written }: TreeWriter): Promise<void> {
    const { state } = this;
    return state.update(async () => {
      const { cache } = state;
      const trees = treesOf(cache, kind);
      // Another tab may have changed the entries, or may have been faster.
      if (trees?.entries[0] !== entries[0] || trees.indexes[name] || state.staged) return new Map();
      const [indexes, declared] = [{ ...trees.indexes, [name]: root }, this.#declaredIn(trees)];
      const own = this.kinds.byName.get(kind);
      if (own) declared.push(textIndexOf(own, state.head.areaAttribute));
      const dropper = new TreeWriter(state.pages, id);
      for (const [other, unused] of Object.entries(trees.indexes)) {
        if (declared.includes(other) || this.#tidiedKinds.has(kind)) continue;
        await dropper.drop(unused);
        delete indexes[other];
      }
      const kinds = cache.kinds.map((one) => (one === trees ? { ...trees, indexes } : one));
      const rows = new Map<string, unknown>(written);
      addVisibleCache(rows, { id, kinds, formerId: cache.id, changed: [] }, dropper.replaced, state.wallMicros());
      return rows;
    });
  }
}
