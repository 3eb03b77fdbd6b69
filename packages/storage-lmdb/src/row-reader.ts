import {
  assertKeyLength,
  type KeyRange,
  type Page,
  PageBuilder,
  type PageLimits,
  type UseValue,
} from "@concordat/storage";
import type { RangeOptions, Transaction } from "lmdb";
import { type Environment, KEY_BYTES_MAX } from "./environment.js";
import { toStorageError } from "./medium-error.js";
import { DELETED, type Memtable } from "./memtable.js";
import { plainBuffer } from "./row-bytes.js";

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
  // Handle an empty upper bound here, because LMDB would treat it as unbounded.
  if (range.to?.length === 0) return page.page();
  const bounds = range.reverse ? reverseBounds(range) : forwardBounds(range);
  try {
    for (const { key, value } of memtable.over(environment.getRange({ ...bounds, transaction }), range)) {
      if (!page.takes(key.length + value.length)) break;
      page.add(key, value);
    }
  } catch (error) {
    throw toStorageError(error, "Cannot scan the database");
  }
  return page.page();
};

/**
 * Truncates a bound to `KEY_BYTES_MAX`, because LMDB rejects longer bounds. A key equal to the truncated bound sorts
 * before the original bound, so it must be included at an upper bound and excluded at a lower bound.
 */
const cutBound = (bound: Uint8Array): { readonly bound: Uint8Array; readonly isCut: boolean } => ({
  bound: bound.subarray(0, KEY_BYTES_MAX),
  isCut: bound.length > KEY_BYTES_MAX,
});

const forwardBounds = ({ from, to }: KeyRange): RangeOptions => {
  const start = cutBound(from);
  const bounds = { start: start.bound, exclusiveStart: start.isCut };
  if (to === undefined) return bounds;
  const end = cutBound(to);
  return { ...bounds, end: end.bound, inclusiveEnd: end.isCut };
};

const reverseBounds = ({ from, to }: KeyRange): RangeOptions => {
  const end = cutBound(from);
  const bounds = { reverse: true, end: end.bound, inclusiveEnd: !end.isCut };
  if (to === undefined) return bounds;
  const start = cutBound(to);
  return { ...bounds, start: start.bound, exclusiveStart: !start.isCut };
};
