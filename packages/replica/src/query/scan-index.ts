import type { Value } from "@concordat/crdt";
import type { Snapshot } from "@concordat/storage";
import type { EntryKind } from "../api/entry-kinds.js";
import {
  isOrderedText,
  isRangeExact,
  ORDERED_DATE_BYTES,
  orderedEnd,
  readOrdered,
} from "../constraint/ordered-value.js";
import { visitKeys } from "../database/snapshot-reads.js";
import { setOwn } from "../merge-type/visible-value.js";
import type { CompoundRows } from "./candidates.js";
import type { MatchSink } from "./match-sink.js";
import { matchesWhere } from "./matching.js";
import type { ParsedQuery } from "./parsed-query.js";
import { attributesOfWhere, type ParsedWhere } from "./parsed-where.js";

/**
 * Passes the matches of a query to `sink`, with values from the keys of a compound index. It reads no entries.
 *
 * @param answered the attributes whose conditions determine the ranges of `rows`.
 */
export const scanIndex = async (
  snapshot: Snapshot,
  rows: CompoundRows,
  answered: readonly string[],
  query: ParsedQuery,
  names: readonly string[],
  sink: MatchSink,
): Promise<void> => {
  const conditions = query.conditions.filter((condition) => {
    const isOnlyRangeOrValue = condition.eq === undefined || Object.keys(condition).length === 2;
    return !(answered.includes(condition.attribute) && isOnlyRangeOrValue && isRangeExact(condition));
  });
  const rest: ParsedWhere = { conditions, tests: query.tests };
  const { attributes: parts, ranges } = rows;
  const decoder = new KeyDecoder(rows, [...names, ...attributesOfWhere(rest)], query.of);
  const add = conditions.length + query.tests.length === 0 ? sink.valuesAdder?.(parts) : undefined;
  const addValues = (key: Uint8Array): true => {
    add?.(decoder.valuesOf(key));
    return true;
  };
  const addMatch = (key: Uint8Array): true => {
    const values = decoder.valuesOf(key);
    const attributes: Record<string, Value> = {};
    for (let at = 0; at < values.length; at += 1) {
      const value = values[at];
      if (value !== undefined) setOwn(attributes, parts[at] as string, value);
    }
    if (matchesWhere(attributes, rest)) sink.add(attributes, key);
    return true;
  };
  for (const range of ranges) await visitKeys(snapshot, range, add ? addValues : addMatch);
};

/** One attribute of a compound index. */
interface KeyColumn {
  readonly isNeeded: boolean;
  /** Whether all values are dates, which have a fixed size. */
  readonly isDate: boolean;
  readonly texts: TextReader;
}

/** Decodes the needed values in the keys of a compound index. */
class KeyDecoder {
  readonly #offset: number;
  /** The attributes of the index up to the last needed one. */
  readonly #columns: readonly KeyColumn[];
  readonly #values: (Value | undefined)[];

  constructor({ attributes, offset }: CompoundRows, needed: readonly string[], of: EntryKind | undefined) {
    const count = attributes.findLastIndex((name) => needed.includes(name)) + 1;
    this.#offset = offset;
    this.#columns = attributes.slice(0, count).map((name) => ({
      isNeeded: needed.includes(name),
      isDate: of?.schema[name]?.type === "date",
      texts: new TextReader(),
    }));
    this.#values = this.#columns.map(() => undefined);
  }

  /** Returns the values in the order of the index. The array is reused for the next key. */
  valuesOf(key: Uint8Array): readonly (Value | undefined)[] {
    const values = this.#values;
    let start = this.#offset;
    for (let at = 0; at < values.length; at += 1) {
      const { isNeeded, isDate, texts } = this.#columns[at] as KeyColumn;
      const isText = isOrderedText(key, start);
      const end = isText && isDate ? start + ORDERED_DATE_BYTES : orderedEnd(key, start);
      if (isNeeded) values[at] = isText && !isDate ? texts.read(key, start, end) : readOrdered(key, start, end);
      start = end;
    }
    return values;
  }
}

interface KnownText {
  readonly bytes: Uint8Array;
  readonly text: Value | undefined;
}

const TEXTS_MAX = 4_096;

/**
 * Caches decoded strings. Totals are grouped by only a few distinct values, and a cache lookup is faster than decoding.
 */
class TextReader {
  readonly #byHash = new Map<number, KnownText>();
  /** The rows are sorted, so the leading attribute usually repeats. */
  #last: KnownText | undefined;

  read(key: Uint8Array, start: number, end: number): Value | undefined {
    if (this.#last && isAt(this.#last.bytes, key, start, end)) return this.#last.text;
    let hash = 0;
    for (let at = start; at < end; at += 1) hash = (Math.imul(hash, 131) + (key[at] as number)) & 0x3fff_ffff;
    let known = this.#byHash.get(hash);
    if (known === undefined || !isAt(known.bytes, key, start, end)) {
      known = { bytes: key.slice(start, end), text: readOrdered(key, start, end) };
      if (this.#byHash.size < TEXTS_MAX) this.#byHash.set(hash, known);
    }
    this.#last = known;
    return known.text;
  }
}

/** Compares from the end, because similar values such as "shop-7" and "shop-8" differ there. */
const isAt = (bytes: Uint8Array, key: Uint8Array, start: number, end: number): boolean => {
  if (bytes.length !== end - start) return false;
  for (let at = bytes.length - 1; at >= 0; at -= 1) if (bytes[at] !== key[start + at]) return false;
  return true;
};
