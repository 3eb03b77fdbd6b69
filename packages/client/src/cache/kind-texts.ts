import { type EntryKind, type Uuid, uuidFromBytes, type Value } from "@concordat/replica/portable";
import { gramsOf, PlainMutex, searchedText, TextSignatures, wordsOf } from "@concordat/replica/portable/internal";
import { type CachedEntry, rowIn, storedValueIn } from "./cache.js";
import { levelsOf, visitLeaves } from "./page-tree.js";
import type { PageRef, Pages } from "./pages.js";

/**
 * The text index of a kind, in memory. It has one segment for each leaf, so a search reads only the leaves that have
 * changed since the previous search.
 */
export class KindTexts {
  readonly #mutex = new PlainMutex();
  readonly #segmentsByLeaf = new Map<string, TextSignatures>();
  #rootKey: string | undefined;

  constructor(
    private readonly pages: Pages,
    private readonly kind: EntryKind,
    private readonly areaAttribute: string,
  ) {}

  get isBuilt(): boolean {
    return this.#rootKey !== undefined;
  }

  /** Returns the entries that may contain the words of a search, or `undefined` if there are more than `countMax`. */
  async find(root: PageRef, search: string, countMax: number): Promise<Uuid[] | undefined> {
    const words = wordsOf(search).map((spellings) => spellings.map(gramsOf));
    // A short word has no trigram, and so excludes nothing.
    if (words.every((spellings) => spellings.some((grams) => grams.length === 0))) return undefined;
    return this.#mutex.run(async () => {
      if (root[0] !== this.#rootKey) await this.#moveTo(root);
      const uuids: Uuid[] = [];
      for (const segment of this.#segmentsByLeaf.values()) {
        for (const text of segment.find(words)) uuids.push(uuidFromBytes<Uuid>(segment.keyAt(text)));
        if (uuids.length > countMax) return undefined;
      }
      return uuids;
    });
  }

  async #moveTo(root: PageRef): Promise<void> {
    const [leaves] = await levelsOf(this.pages, root);
    const current = new Set(leaves.map(([key]) => key));
    this.#rootKey &&= "";
    for (const key of this.#segmentsByLeaf.keys()) if (!current.has(key)) this.#segmentsByLeaf.delete(key);
    const unread = leaves.filter(([key]) => !this.#segmentsByLeaf.has(key));
    await visitLeaves(this.pages, unread, (lines, key) => {
      const segment = new TextSignatures(lines.length);
      for (const row of lines.map((line) => rowIn(line, this.kind.name))) segment.add(row.uuid, this.#textOf(row));
      this.#segmentsByLeaf.set(key, segment);
    });
    this.#rootKey = root[0];
  }

  #textOf(row: CachedEntry): string {
    const values: (Value | undefined)[] = [];
    for (const { default: instead, stored, visible } of this.kind.attributes.values()) {
      const value = storedValueIn(row, stored === this.areaAttribute ? null : stored);
      const own = value === undefined ? value : visible(value);
      values.push(own === undefined && instead !== undefined ? visible(instead) : own);
    }
    return searchedText(values);
  }
}
