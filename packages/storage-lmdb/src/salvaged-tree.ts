import { type KeyRange, keySuccessor, type Row } from "@concordat/storage";
import { KeyGaps } from "./key-gaps.js";
import { isDefined, listedRows, readableRuns } from "./leaf-rows.js";
import type { PageFile } from "./page-file.js";
import { META_PAGES, type Meta, parseSignature } from "./page-layout.js";
import { yieldIfBusy } from "./thread-share.js";
import { ALL_KEYS, areOrdered, isWithin, TreeWalk } from "./tree-walk.js";

export type KeepRows = (rows: readonly Row[]) => Promise<void>;

/** Collects the current rows of the newest tree, and the gaps between them. */
export class SalvagedTree {
  /** Each gap reaches to the surviving rows on both sides, because the keys in a branch have no checksum. */
  gaps: KeyRange[] = [];
  /** The damaged leaves of the tree, which may still contain rows for the gaps. */
  readonly damagedLeaves: number[] = [];
  hasDamage = false;
  /** Whether every row outside the gaps is certainly current. */
  isProven = false;
  readonly #walk: TreeWalk;
  #rowCount = 0;
  #lastKey: Uint8Array | undefined;
  #isInGap = false;

  constructor(
    private readonly pages: PageFile,
    private readonly meta: Meta,
    private readonly hasChecksums: boolean,
    private readonly keep: KeepRows,
  ) {
    this.#walk = new TreeWalk(pages, meta, hasChecksums);
  }

  /** @param leaves All pages of the file that have the header of a leaf. */
  async salvage(leaves: readonly number[]): Promise<void> {
    for (const step of this.#walk.rows()) {
      if (step.kind === "rows") {
        await this.#take(step.rows);
      } else if (step.range === ALL_KEYS && this.#rowCount > 0) {
        // The row count is wrong, so rows may be missing anywhere.
        this.gaps = [ALL_KEYS];
        return;
      } else await this.#take(step.leaf === undefined ? [undefined] : this.#rowsOfDamaged(step.leaf, step.range));
    }
    this.#closeGap(undefined);
    let hasFreeList = true;
    for (const { kind } of this.#walk.freeList()) hasFreeList &&= kind === "rows";
    this.hasDamage = this.gaps.length > 0 || !hasFreeList;
    this.isProven = this.hasChecksums && !this.#walk.isDeceptive;
    if (this.isProven && hasFreeList && this.gaps.length > 0) await this.#adoptOrphans(leaves);
  }

  #rowsOfDamaged(leaf: number, range: KeyRange): (Row | undefined)[] {
    const { hasChecksums, pages } = this;
    // A damaged branch can point to a leaf that belongs elsewhere, and that may be outdated.
    if (readableRuns(pages, leaf, hasChecksums).every((run) => run.every(({ key }) => isWithin(key, range))))
      this.damagedLeaves.push(leaf);
    const rows = listedRows(pages, leaf, hasChecksums);
    // If every row is readable, the fault is in the path to this leaf.
    return rows.includes(undefined) && areOrdered(rows.filter(isDefined), range) ? rows : [undefined];
  }

  /** Keeps the next rows in key order. `undefined` stands for any number of missing rows. */
  async #take(rows: readonly (Row | undefined)[]): Promise<void> {
    for (const row of rows) {
      if (row === undefined) {
        this.#isInGap = true;
        continue;
      }
      this.#closeGap(row.key);
      this.#lastKey = row.key;
      this.#rowCount += 1;
    }
    await this.keep(rows.filter(isDefined));
  }

  #closeGap(to: Uint8Array | undefined): void {
    if (!this.#isInGap) return;
    this.gaps.push({ from: this.#lastKey ? keySuccessor(this.#lastKey) : ALL_KEYS.from, to: to?.slice() });
    this.#isInGap = false;
  }

  /**
   * Keeps the leaves that are neither free nor reachable, which are the children of a damaged branch. They close all
   * gaps if they fit into the gaps without overlapping, and complete the row count.
   */
  async #adoptOrphans(leaves: readonly number[]): Promise<void> {
    const { meta, pages } = this;
    const pagesInUse = parseSignature(pages.read(meta.transaction % META_PAGES), 8)?.pagesInUse ?? 0;
    // An outdated leaf that is missing from the free list would look like an orphan.
    if (pagesInUse + this.#walk.freePages !== meta.lastPage + 1) return;
    const orphans = leaves.filter((number) => this.#walk.isUnclaimed(number));
    const gaps = new KeyGaps(this.gaps);
    let rowCount = this.#rowCount;
    for (const number of orphans) {
      const rows = listedRows(pages, number, true);
      if (!rows.every(isDefined) || !areOrdered(rows, ALL_KEYS) || gaps.fill(rows).length < rows.length) return;
      rowCount += rows.length;
      await yieldIfBusy();
    }
    if (rowCount !== meta.main.rows) return;
    for (const number of orphans) await this.keep(listedRows(pages, number, true).filter(isDefined));
    this.gaps = [];
  }
}
