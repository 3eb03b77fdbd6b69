import { compareUtf8 } from "../messagepack/utf8.js";
import { PlainRecord } from "./plain-record.js";
import type { AttributeName } from "./recurring-attributes.js";

/**
 * Locates a fixed set of attributes in validated records without decoding them. Each `find` overwrites the previous
 * result.
 */
export class PlainValues {
  /** The attribute names, sorted by their UTF-8 bytes. The offset arrays below use the same order. */
  readonly names: readonly string[];
  /** The offsets of each attribute's value and value end. `values` holds 0 for a missing attribute. */
  readonly values: Uint32Array;
  readonly ends: Uint32Array;
  readonly #places: ReadonlyMap<string, number>;
  readonly #lastNames: AttributeName[] = [];
  readonly #lastPlaces: number[] = [];

  constructor(names: Iterable<string>) {
    this.names = [...names].sort(compareUtf8);
    this.#places = new Map(this.names.map((name, place) => [name, place]));
    this.values = new Uint32Array(this.names.length);
    this.ends = new Uint32Array(this.names.length);
  }

  /**
   * Locates the attributes in the record between `start` and `end`. Returns `false` if the entry is deleted or has lost
   * a UUID conflict, or if one of the attributes is not a register with a single value.
   */
  find(bytes: Uint8Array, start: number, end: number): boolean {
    const { values } = this;
    for (let place = 0; place < values.length; place += 1) values[place] = 0;
    const entry = new PlainRecord(bytes, start, end);
    const count = entry.attributes();
    if (count === undefined) return false;
    let missing = this.names.length;
    for (let left = count; left > 0 && missing > 0; left -= 1) {
      const name = entry.next();
      if (name === undefined) {
        if (this.#places.has(entry.other())) return false;
        continue;
      }
      const place = this.#placeOf(name, count - left);
      const { at } = entry.reader;
      const valueEnd = entry.value();
      if (place < 0) continue;
      if (!entry.hasValue) return false;
      values[place] = at;
      this.ends[place] = valueEnd;
      missing -= 1;
    }
    return true;
  }

  /**
   * Returns the index of `name` in `names`, or -1. The result is cached by `position`, because consecutive records
   * usually have the same attributes in the same order.
   */
  #placeOf(name: AttributeName, position: number): number {
    if (this.#lastNames[position] === name) return this.#lastPlaces[position] as number;
    const place = this.#places.get(name.text) ?? -1;
    if (position <= this.#lastNames.length) {
      this.#lastNames[position] = name;
      this.#lastPlaces[position] = place;
    }
    return place;
  }
}
