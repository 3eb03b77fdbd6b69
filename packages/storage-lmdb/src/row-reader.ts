import {
  assertKeyLength,
  type KeyRange,
  type Page,
  PageBuilder,
  type PageLimits,
  type Row,
  type UseRow,
  type UseValue,
  type VisitOptions,
} from "@concordat/storage";
import type { RangeOptions, Transaction } from "lmdb";
import { type Environment, KEY_BYTES_MAX } from "./environment.js";
import { toStorageError } from "./medium-error.js";
import { DELETED, type Memtable } from "./memtable.js";
import { borrowing, EMPTY, plainBuffer } from "./row-bytes.js";

interface ReadOptions {
  readonly transaction?: Transaction;
}

/**
 * Reads the values of `keys` from the memtable, falling back to the file. The reads are synchronous, so they are
 * consistent even without a transaction.
 */
export const readMany = (
  environment: Environment,
  memtable: Memtable,
  keys: readonly Uint8Array[],
  options: ReadOptions,
): (Uint8Array | undefined)[] => {
  for (const key of keys) assertKeyLength(key, KEY_BYTES_MAX);
  try {
    const stored = (key: Uint8Array) => environment.get(key, options);
    return keys.map((key) => memtable.read(key, stored));
  } catch (error) {
    throw toStorageError(error, "Cannot read from the database");
  }
};

/** Reads the value of `key` as `Store.readNow` does. */
export const readNow = <T>(environment: Environment, memtable: Memtable, key: Uint8Array, use: UseValue<T>): T => {
  assertKeyLength(key, KEY_BYTES_MAX);
  const recent = memtable.isEmpty ? undefined : memtable.find(key);
  if (recent !== undefined) return recent === DELETED ? use(undefined, 0) : use(recent, recent.length);
  const stored = storedNow(environment, key);
  return stored === undefined ? use(undefined, 0) : use(plainBuffer(stored), stored.length);
};

const storedNow = (environment: Environment, key: Uint8Array): Uint8Array | undefined => {
  try {
    return environment.getBinaryFast(key);
  } catch (error) {
    throw toStorageError(error, "Cannot read from the database");
  }
};

/** Reads one page of `range` from `transaction`, with the memtable overlaid. */
export const readPage = (
  environment: Environment,
  memtable: Memtable,
  range: KeyRange,
  limits: PageLimits,
  transaction: Transaction,
): Page => {
  const page = new PageBuilder(limits);
  try {
    for (const { key, value } of rowsIn(environment, memtable, range, transaction)) {
      if (!page.takes(key.length + value.length)) break;
      page.add(key, value);
    }
  } catch (error) {
    throw toStorageError(error, "Cannot scan the database");
  }
  return page.page();
};

/** Passes rows to `use` as `Snapshot.visit` does. */
export const visitRows = (
  environment: Environment,
  memtable: Memtable,
  range: KeyRange,
  { rowsMax, bytesMax, keysOnly }: VisitOptions,
  transaction: Transaction,
  use: UseRow,
): Uint8Array | undefined => {
  let [rows, bytes, isInCallback] = [0, 0, false];
  const isLast = (key: Uint8Array, value: Uint8Array): boolean => {
    isInCallback = true;
    const continues = use(key, value);
    isInCallback = false;
    rows += 1;
    bytes += key.length + value.length;
    return !continues || rows >= rowsMax || bytes >= bytesMax;
  };
  try {
    return borrowing(() => {
      if (keysOnly && !isEmptyRange(range) && !memtable.touches(range)) {
        for (const key of environment.getKeys(rangeOptions(range, transaction)))
          if (isLast(key, EMPTY)) return key.slice();
        return undefined;
      }
      for (const { key, value } of rowsIn(environment, memtable, range, transaction))
        if (isLast(key, value)) return key.slice();
      return undefined;
    });
  } catch (error) {
    throw isInCallback ? error : toStorageError(error, "Cannot scan the database");
  }
};

const rowsIn = (
  environment: Environment,
  memtable: Memtable,
  range: KeyRange,
  transaction: Transaction,
): Iterable<Row> => {
  if (isEmptyRange(range)) return [];
  const stored = environment.getRange(rangeOptions(range, transaction));
  return memtable.isEmpty ? stored : memtable.over(stored, range);
};

/** LMDB would treat an empty upper bound as no bound. */
const isEmptyRange = ({ to }: KeyRange): boolean => to?.length === 0;

const rangeOptions = (range: KeyRange, transaction: Transaction): RangeOptions =>
  Object.assign(range.reverse ? reverseBounds(range) : forwardBounds(range), { transaction });

/**
 * Truncates a bound to `KEY_BYTES_MAX`, because LMDB rejects longer bounds. A key equal to the truncated bound sorts
 * before the original bound, so it must be included at an upper bound and excluded at a lower bound.
 */
const cutBound = (bound: Uint8Array): { readonly bound: Uint8Array; readonly isCut: boolean } => ({
  bound: bound.length > KEY_BYTES_MAX ? bound.subarray(0, KEY_BYTES_MAX) : bound,
  isCut: bound.length > KEY_BYTES_MAX,
});

const forwardBounds = ({ from, to }: KeyRange): RangeOptions => {
  const start = cutBound(from);
  if (to === undefined) return { start: start.bound, exclusiveStart: start.isCut };
  const end = cutBound(to);
  return { start: start.bound, exclusiveStart: start.isCut, end: end.bound, inclusiveEnd: end.isCut };
};

const reverseBounds = ({ from, to }: KeyRange): RangeOptions => {
  const end = cutBound(from);
  if (to === undefined) return { reverse: true, end: end.bound, inclusiveEnd: !end.isCut };
  const start = cutBound(to);
  return { reverse: true, end: end.bound, inclusiveEnd: !end.isCut, start: start.bound, exclusiveStart: !start.isCut };
};
