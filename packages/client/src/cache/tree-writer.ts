import { childIn, keyIn, levelsOf, positionOf } from "./page-tree.js";
import { checksumOf, PAGES, type PageRef, type Pages } from "./pages.js";

/** Builds new versions of trees (see `page-tree.ts`). It collects the new and replaced pages, and stores nothing. */
export class TreeWriter {
  /** The texts of the new pages, by key. */
  readonly written = new Map<string, string>();
  /** The keys of the pages that the new trees no longer use. */
  readonly replaced: string[] = [];

  /** @param id the unique start of the keys of the new pages. */
  constructor(
    readonly pages: Pages,
    readonly id: string,
  ) {}

  /** Builds a tree from sorted lines. Returns `undefined` if there are none. */
  create(sorted: Iterable<string>): PageRef | undefined {
    return this.#rootOf(this.#pack(sorted, 0, this.pages.limits.pageLength), 1);
  }

  /**
   * Changes a stored tree. Returns `undefined` if no line remains.
   *
   * @param changes the new lines, and the keys to remove, which have no tab. Each key occurs once.
   */
  async update(root: PageRef | undefined, changes: string[]): Promise<PageRef | undefined> {
    if (changes.length === 0) return root;
    const [page = []] = root ? await this.pages.load([root]) : [];
    const height = root?.[2] ?? 0;
    const lines = await this.#changed(page, height, changes.sort());
    if (root) this.replaced.push(root[0]);
    return height > 0 ? this.#rootOf(lines, height) : this.#rootOf(this.#split(lines, 0), 1);
  }

  async drop(root: PageRef): Promise<void> {
    for (const [key] of (await levelsOf(this.pages, root)).flat()) this.replaced.push(key);
  }

  /** Writes the inner pages above some children, starting at `height`. */
  #rootOf(children: readonly string[], height: number): PageRef | undefined {
    if (children.length > 1) return this.#rootOf(this.#split(children, height), height + 1);
    return children[0] === undefined ? undefined : childIn(children[0]);
  }

  /** Returns the new lines of a page, which may no longer fit into one page. */
  async #changed(lines: readonly string[], height: number, changes: readonly string[]): Promise<string[]> {
    if (height === 0) {
      const keys = new Set(lines.length > 0 ? changes.map(keyOfChange) : []);
      return [...lines.filter((line) => !keys.has(keyIn(line))), ...changes.filter((one) => one.includes("\t"))].sort();
    }
    const changesByChild = new Map<number, string[]>();
    for (const change of changes) {
      const at = positionOf(lines, keyOfChange(change));
      if (!changesByChild.get(at)?.push(change)) changesByChild.set(at, [change]);
    }
    const refs = [...changesByChild.keys()].map((at) => childIn(lines[at] as string));
    const children = await this.pages.load(refs, height === 1);
    for (const [key] of refs) this.replaced.push(key);
    const result: string[][] = [];
    // Changed neighbours are joined before they are split again, which removes pages that have become almost empty.
    const neighbours: string[][] = [];
    for (const [at, line] of lines.entries()) {
      const own = changesByChild.get(at);
      if (own) neighbours.push(await this.#changed(children.shift() as readonly string[], height - 1, own));
      else result.push(this.#split(neighbours.splice(0).flat(), height - 1), [line]);
    }
    return [...result, this.#split(neighbours.flat(), height - 1)].flat();
  }

  /** Writes lines into pages of equal length, and returns the lines for their parent. */
  #split(lines: readonly string[], height: number): string[] {
    const length = lines.reduce((sum, line) => sum + line.length, 0);
    return this.#pack(lines, height, length / Math.ceil(length / this.pages.limits.pageLength));
  }

  #pack(lines: Iterable<string>, height: number, pageLength: number): string[] {
    const parent: string[] = [];
    let [page, length]: [string[], number] = [[], 0];
    for (const line of lines) {
      // An inner page takes at least two children, so that long keys cannot make the tree grow forever.
      if (length >= pageLength && (height === 0 || page.length > 1)) {
        parent.push(this.#write(page, height));
        [page, length] = [[], 0];
      }
      page.push(line);
      length += line.length;
    }
    if (page.length > 0) parent.push(this.#write(page, height));
    return parent;
  }

  #write(lines: readonly string[], height: number): string {
    const [key, text] = [PAGES + this.id + this.written.size.toString(36), lines.join("\n")];
    const count = height === 0 ? lines.length : lines.reduce((sum, line) => sum + childIn(line)[1], 0);
    this.written.set(key, text);
    return `${keyIn(lines[0] as string)}\t${JSON.stringify([key, count, height, checksumOf(text)] satisfies PageRef)}`;
  }
}

const keyOfChange = (change: string): string => (change.includes("\t") ? keyIn(change) : change);
