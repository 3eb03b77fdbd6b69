import { compareKeys, type KeyRange, keySuccessor, type Row } from "@concordat/storage";
import { isWithin } from "./tree-walk.js";

/** The key ranges for which a salvage has not found rows yet, in key order. */
export class KeyGaps {
  private readonly ranges: KeyRange[];

  constructor(ranges: readonly KeyRange[]) {
    this.ranges = [...ranges];
  }

  /**
   * Returns the rows of a run that lie in a gap, and closes the gaps from its first to its last row. An older run can
   * then neither replace these rows, nor bring back a row that was deleted between them.
   */
  fill(run: readonly Row[]): Row[] {
    const [first, last] = [run[0], run.at(-1)];
    if (first === undefined || last === undefined) return [];
    const rows = run.filter(({ key }) => {
      const gap = this.ranges[this.#firstEndingAfter(key)];
      return gap !== undefined && isWithin(key, gap);
    });
    // Copy the key, because it would keep its whole page in memory.
    this.#remove(first.key.slice(), keySuccessor(last.key));
    return rows;
  }

  #remove(from: Uint8Array, to: Uint8Array): void {
    const start = this.#firstEndingAfter(from);
    const remaining: KeyRange[] = [];
    let end = start;
    for (let gap = this.ranges[end]; gap && compareKeys(gap.from, to) < 0; gap = this.ranges[++end]) {
      if (compareKeys(gap.from, from) < 0) remaining.push({ from: gap.from, to: from });
      if (isWithin(to, gap)) remaining.push({ from: to, to: gap.to });
    }
    this.ranges.splice(start, end - start, ...remaining);
  }

  #firstEndingAfter(key: Uint8Array): number {
    let [low, high] = [0, this.ranges.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      const to = this.ranges[middle]?.to;
      if (to === undefined || compareKeys(key, to) < 0) high = middle;
      else low = middle + 1;
    }
    return low;
  }
}
