import { UUID_BYTES } from "@concordat/crdt";
import { encodeValue } from "@concordat/protocol";
import type { UseValue } from "@concordat/storage";
import type { EntryKind } from "../../api/entry-kinds.js";
import type { Database } from "../../database/database.js";
import { entryKeyOfBytes, SPACES, uniqueKey } from "../../database/key-space.js";
import { firstRowOf, pagesOf } from "../../database/snapshot-reads.js";
import { masksAnything } from "../../schema/constraint/constraints.js";
import { encodeIndexed, indexKeyOf } from "../../schema/constraint/indexed-values.js";
import { isRangeExact, rangeOf } from "../../schema/constraint/ordered-value.js";
import { valueKeyBytes, valueKeyOf } from "../../schema/constraint/ruled-values.js";
import { CLAIM_BYTES } from "../../schema/constraint/unique-index.js";
import { unmaskedView } from "../read/entry-reader.js";
import { countIn, membersKey, orderedRows, rowsNamed } from "./candidates.js";
import { isMetByNone, isMetByPlaceholder } from "./matching.js";
import type { ParsedCondition, ParsedQuery } from "./parsed-query.js";
import { type MatchPage, matchesIn, matchPages, type QueryContext } from "./run-query.js";

/**
 * The result of a query for one value, where two reads of a store in memory tell: the most frequent query. `undefined`
 * if several entries have the value, and for a query that has to go the long way.
 */
export const onlyMatch = async (database: Database, query: ParsedQuery): Promise<MatchPage | undefined> => {
  const { conditions, of, orderBy, after } = query;
  const [condition] = conditions;
  const { store, index } = database;
  const isAsStored = index.rows === "whole" && !masksAnything(index.constraints) && !database.hasUnited;
  const isOne = condition?.eq !== undefined && conditions.length === 1 && orderBy === undefined && !after;
  if (!store.readNow || !isAsStored || !isOne) return undefined;
  const key = onlyKey(database, of, condition);
  if (key === NOBODY) return { matches: [], reached: undefined };
  // A promise comes when other work waits: the query lets it go first.
  if (!(key instanceof Uint8Array)) return undefined;
  const found = await store.readNow(key, (buffer, length) => unmaskedView(database, buffer, length, undefined, of));
  return { matches: matchesIn([found], query), reached: undefined };
};

/** The key of the entry that alone has a value; `NOBODY` if none has it. */
const onlyKey = (
  { index, store }: Database,
  of: EntryKind | undefined,
  condition: ParsedCondition,
): Uint8Array | undefined | Promise<unknown> => {
  const { attribute, eq = "" } = condition;
  const { constraints, createHash } = index;
  const indexed = rowsNamed(constraints, "index", of, attribute);
  if (indexed !== undefined) return store.readNow?.(indexKeyOf(indexed, encodeIndexed(eq), createHash), onlyShowing);
  // A number may have been claimed in another encoding.
  const hasRow = typeof eq === "string" && !isMetByNone(of, condition);
  const unique = hasRow ? rowsNamed(constraints, "unique", of, attribute) : undefined;
  if (unique === undefined) return undefined;
  const claim = valueKeyOf({ attribute: unique, bytes: encodeValue(eq) }, createHash);
  return store.readNow?.(uniqueKey(valueKeyBytes(claim)), onlyClaiming);
};

const NOBODY = new Uint8Array(0);

/** The key of the entry whose uuid begins a row, if the row is of one entry; `NOBODY` without a row. */
const onlyIn =
  (bytes: number): UseValue<Uint8Array | undefined> =>
  (row, length) =>
    row === undefined ? NOBODY : length === bytes ? entryKeyOfBytes(row) : undefined;
const onlyShowing = onlyIn(UUID_BYTES);
const onlyClaiming = onlyIn(CLAIM_BYTES);

/** Reads no entries if an index has the answer. @throws ReplicaError `not_indexed`, `invalid_argument`. */
export const countEntries = async (context: QueryContext, query: ParsedQuery): Promise<number> => {
  const counted = query.conditions.length < 2 ? await countIndexed(context, query) : undefined;
  if (counted !== undefined) return counted;
  let count = 0;
  for await (const { length } of matchPages(context, query)) count += length;
  return count;
};

/** The rows of an index that has exactly one for each matching entry; `undefined` without such an index. */
const countIndexed = async ({ database, snapshot }: QueryContext, query: ParsedQuery): Promise<number | undefined> => {
  const { constraints, createHash } = database.index;
  const { conditions, of } = query;
  const [condition] = conditions;
  if (condition === undefined) {
    if (of === undefined) return database.shownEntries;
    const key = membersKey(database.index, of);
    return key && countIn(snapshot, [key]);
  }
  const { attribute, eq } = condition;
  const { unique, reference, schema } = constraints;
  // Some of their values may be hidden.
  if (of === undefined && (unique.includes(attribute) || reference.includes(attribute))) return undefined;
  // Only invalid entries have placeholders.
  if (isMetByPlaceholder(of, condition) && (constraints.former || (await firstRowOf(snapshot, SPACES.invalid))))
    return undefined;
  const isOne = eq !== undefined && Object.keys(condition).length === 2;
  const indexed = rowsNamed(constraints, "index", of, attribute);
  if (isOne && indexed !== undefined) return countIn(snapshot, [indexKeyOf(indexed, encodeIndexed(eq), createHash)]);
  const ordered = rowsNamed(constraints, "ordered", of, attribute);
  if (ordered === undefined || !isRangeExact(condition)) return undefined;
  if (!isOne) {
    const { merge, type = "json" } = (of?.schema ?? schema)[attribute] ?? {};
    if (eq !== undefined || merge === "set" || type === "json" || typeof type !== "string") return undefined;
    // Another node may have written several values to one entry. Such entries have no rows of their kind.
    if (of === undefined && (await firstRowOf(snapshot, SPACES.invalid))) return undefined;
  }
  let count = 0;
  for await (const { length } of pagesOf(snapshot, orderedRows(ordered, rangeOf(condition)), ROWS_MAX)) count += length;
  return count;
};

/** More than a page of entries: rows of an index are short, and take less time than another read. */
const ROWS_MAX = 4_096;
