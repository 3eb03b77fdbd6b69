import { elementKey, UUID_BYTES, type Value } from "@concordat/crdt";
import type { Row } from "@concordat/storage";
import type { Attributes } from "../../api/entry.js";
import { uuidAtEnd } from "../../database/key-space.js";
import { pagesOf } from "../../database/snapshot-reads.js";
import { isRangeExact, orderedEnd, readOrdered } from "../../schema/constraint/ordered-value.js";
import { setOwn } from "../../schema/kind/visible-value.js";
import { type CompoundRows, sourceOfAll, type Way } from "./candidates.js";
import { matchesWhere } from "./matching.js";
import type { ParsedQuery } from "./parsed-query.js";
import { attributesOfWhere } from "./parsed-where.js";
import { planScan } from "./plan-scan.js";
import { type QueryContext, storedRowsOf } from "./query-context.js";
import { rowProjection } from "./row-projection.js";
import { type CandidateSource, candidatePages } from "./sorted-source.js";

/** Receives the entries that match a query, each once and in no particular order. */
export interface MatchSink {
  /**
   * @param attributes has at least the requested attributes. A date is either a `Date` or its stored string.
   * @param key ends with the UUID of the entry.
   */
  add(attributes: Attributes, key: Uint8Array): void;
}

const ENTRIES_TOGETHER = 256;
const INDEX_ROWS_TOGETHER = 1_024;

/**
 * Passes all matches of a query to `sink` in one pass over the cheapest index. Where possible, it decodes only the
 * attributes that the query and the sink need. Ignores the order, the limit and the cursor.
 *
 * @throws ReplicaError `not_indexed`.
 */
export const scanMatches = async (
  context: QueryContext,
  query: ParsedQuery,
  names: readonly string[],
  sink: MatchSink,
): Promise<void> => {
  const { database, snapshot, isReplaced } = context;
  const { way, isCovered } = await planScan(database, snapshot, query, names);
  const target: MatchSink = isReplaced
    ? { add: (attributes, key) => isReplaced(uuidAtEnd(key)) || sink.add(attributes, key) }
    : sink;
  const read = (source: CandidateSource, into = target) => scanEntries(context, source, query, names, into);
  if (way === undefined) return read(await sourceOfAll(database, snapshot, query.of));
  if (way.compound === undefined) return read(way.source, way.mayRepeat ? eachOnce(target) : target);
  if (isCovered) await scanIndex(context, way, way.compound, query, names, target);
  else await read(way.compound.source);
  await read(way.compound.irregular);
};

const eachOnce = (sink: MatchSink): MatchSink => {
  const seen = new Set<string>();
  return {
    add: (attributes, key) => {
      const { size } = seen;
      if (seen.add(elementKey(key.subarray(-UUID_BYTES))).size > size) sink.add(attributes, key);
    },
  };
};

const scanEntries = async (
  context: QueryContext,
  source: CandidateSource,
  query: ParsedQuery,
  names: readonly string[],
  sink: MatchSink,
): Promise<void> => {
  const { filter, of, refusesRow } = query;
  const needed = [...new Set([...names, ...attributesOfWhere(query)])];
  const project = filter ? undefined : rowProjection(context.database.index.constraints, of, needed);
  for await (const candidates of candidatePages(source, context.snapshot, ENTRIES_TOGETHER)) {
    const rows = await storedRowsOf(context, candidates);
    const others: { readonly row: Uint8Array; readonly key: Uint8Array }[] = [];
    for (let at = 0; at < rows.length; at += 1) {
      const [row, key] = [rows[at], candidates[at]?.key as Uint8Array];
      if (row === undefined || refusesRow?.(row)) continue;
      const attributes = project?.(row);
      if (attributes === undefined) others.push({ row, key });
      else if (attributes !== "other-kind" && matchesWhere(attributes, query)) sink.add(attributes, key);
    }
    const stored = others.map(({ row }) => row);
    for (const [at, entry] of (await context.viewsOf(stored, of)).entries())
      if (entry && matchesWhere(entry.attributes, query) && (filter?.(entry) ?? true))
        sink.add(entry.attributes, others[at]?.key as Uint8Array);
  }
};

/** Takes the values from the keys of a compound index, without reading any entry. */
const scanIndex = async (
  { snapshot }: QueryContext,
  { answered }: Way,
  { attributes: parts, offset, range }: CompoundRows,
  query: ParsedQuery,
  names: readonly string[],
  sink: MatchSink,
): Promise<void> => {
  const conditions = query.conditions.filter((condition) => {
    const isOnlyRangeOrValue = condition.eq === undefined || Object.keys(condition).length === 2;
    return !(answered.includes(condition.attribute) && isOnlyRangeOrValue && isRangeExact(condition));
  });
  const rest = { conditions, tests: query.tests };
  const needed = new Set([...names, ...attributesOfWhere(rest)]);
  const decoded = parts.map((name) => (needed.has(name) ? name : undefined));
  while (decoded.length > 0 && decoded.at(-1) === undefined) decoded.pop();
  // Rows are sorted, so the first value is usually that of the previous row, and need not be decoded again.
  let first: { readonly key: Uint8Array; readonly end: number; readonly value: Value | undefined } | undefined;
  const visit = ({ key }: Row): void => {
    if (first === undefined || !isSameBetween(key, first.key, offset, first.end)) {
      const end = orderedEnd(key, offset);
      first = { key, end, value: decoded[0] === undefined ? undefined : readOrdered(key, offset, end) };
    }
    const attributes: Record<string, Value> = {};
    let start = first.end;
    if (first.value !== undefined) setOwn(attributes, decoded[0] as string, first.value);
    for (let at = 1; at < decoded.length; at += 1) {
      const [name, end] = [decoded[at], orderedEnd(key, start)];
      const value = name === undefined ? undefined : readOrdered(key, start, end);
      if (value !== undefined) setOwn(attributes, name as string, value);
      start = end;
    }
    if (matchesWhere(attributes, rest)) sink.add(attributes, key);
  };
  for await (const rows of pagesOf(snapshot, range, INDEX_ROWS_TOGETHER)) rows.forEach(visit);
};

const isSameBetween = (one: Uint8Array, other: Uint8Array, start: number, end: number): boolean => {
  for (let at = end - 1; at >= start; at -= 1) if (one[at] !== other[at]) return false;
  return true;
};
