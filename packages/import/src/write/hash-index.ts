import { hashOf } from "./print.js";

/** Each record is one number, whose high bits are 28 bits of a string's hash, and whose low bits are an index. */
const INDEXES_MAX = 2 ** 25;

const firstRecordOf = (text: string): number => (hashOf(text) >>> 2) * INDEXES_MAX;

/**
 * A compact map from strings to the indexes of a list, which uses 8 bytes per string. A `Map` would use ten times as
 * much memory.
 */
export class HashIndex {
  #added: number[] = [];
  #records: Float64Array | undefined;

  /** Adds a string. All strings must be added before the first lookup. */
  add(text: string, index: number): void {
    this.#added.push(firstRecordOf(text) + index);
  }

  /** Yields the indexes of `text` in ascending order. A hash collision can add the index of another string. */
  *find(text: string): Generator<number> {
    this.#records ??= Float64Array.from(this.#added.splice(0)).sort();
    const records = this.#records;
    const first = firstRecordOf(text);
    let [from, to] = [0, records.length];
    while (from < to) {
      const middle = (from + to) >>> 1;
      if ((records[middle] as number) < first) from = middle + 1;
      else to = middle;
    }
    for (let at = from; (records[at] as number) < first + INDEXES_MAX; at += 1) yield (records[at] as number) - first;
  }
}
