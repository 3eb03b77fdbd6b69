import type { EntryKind, Uuid } from "@concordat/replica/portable";
import { PlainMutex, type TextBlock } from "@concordat/replica/portable/internal";
import { type KindTrees, rowIn } from "./cache.js";
import { levelsOf, visitLeaves } from "./page-tree.js";
import type { Pages } from "./pages.js";
import { textIndexOf, textLineBy, UUID_LENGTH } from "./stored-index.js";

/** Offers a text index for storing. `lines` are those of the entries in `trees`, in the order of their keys. */
export type StoreTexts = (trees: KindTrees, name: string, lines: Iterable<string>) => void;

/**
 * The text index of a kind, in memory. It has one block for each leaf of the stored index, so a search reads only the
 * leaves that have changed since the previous search. Without a stored index, the blocks are computed from the entries.
 */
export class KindTexts {
  readonly #mutex = new PlainMutex();
  readonly #name: string;
  #blocksByLeaf = new Map<string, LeafBlock>();
  #rootKey: string | undefined;

  constructor(
    private readonly pages: Pages,
    private readonly kind: EntryKind,
    areaAttribute: string,
    private readonly store: StoreTexts,
  ) {
    this.#name = textIndexOf(kind, areaAttribute);
  }

  /** Returns whether a search can use the index without reading every entry. */
  isBuilt({ indexes }: KindTrees): boolean {
    return this.#rootKey !== undefined || indexes[this.#name] !== undefined;
  }

  blocksOf(trees: KindTrees): Promise<readonly TextBlock[]> {
    const stored = trees.indexes[this.#name];
    const root = stored ?? trees.entries;
    return this.#mutex.run(async () => {
      if (root[0] !== this.#rootKey) {
        const [leaves] = await levelsOf(this.pages, root);
        const [blocks, lineOf] = [new Map(this.#blocksByLeaf), textLineBy(this.#name)];
        const unread = leaves.filter(([key]) => !blocks.has(key));
        await visitLeaves(this.pages, unread, (lines, key) =>
          blocks.set(key, new LeafBlock(stored ? lines : lines.map((line) => lineOf(rowIn(line, this.kind.name))))),
        );
        this.#blocksByLeaf = new Map(leaves.map(([key]) => [key, blocks.get(key) as LeafBlock]));
        this.#rootKey = root[0];
      }
      const blocks = [...this.#blocksByLeaf.values()];
      if (!stored) this.store(trees, this.#name, linesOf(blocks));
      return blocks;
    });
  }
}

/** The lines of one leaf. The UUIDs are kept apart, so that a search does not scan them. */
class LeafBlock implements TextBlock {
  readonly text: string;
  readonly #uuids: string;

  constructor(lines: readonly string[]) {
    const [uuids, texts]: [string[], string[]] = [[], []];
    for (const line of lines) {
      uuids.push(line.slice(0, UUID_LENGTH));
      texts.push(line.slice(UUID_LENGTH + 1));
    }
    // Joining copies the parts, so the block does not keep the page in memory.
    texts.push("");
    this.text = texts.join("\n");
    this.#uuids = uuids.join("");
  }

  uuidAt(line: number): Uuid {
    return this.#uuids.slice(line * UUID_LENGTH, (line + 1) * UUID_LENGTH) as Uuid;
  }
}

function* linesOf(blocks: readonly TextBlock[]): Generator<string> {
  for (const block of blocks)
    yield* block.text
      .slice(0, -1)
      .split("\n")
      .map((text, at) => `${block.uuidAt(at)}\t${text}`);
}
