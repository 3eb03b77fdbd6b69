import { elementKey, UUID_BYTES } from "@concordat/crdt";
import { uuidAtEnd } from "../database/key-space.js";
import { sourceOfAll } from "./candidates.js";
import type { MatchSink } from "./match-sink.js";
import { matchesWhere } from "./matching.js";
import { needsEntries, type ParsedQuery } from "./parsed-query.js";
import { attributesOfWhere } from "./parsed-where.js";
import { planScan } from "./plan-scan.js";
import { endedBy, type QueryContext, storedRowsOf } from "./query-context.js";
import { rowProjection } from "./row-projection.js";
import { rowRejectionOf } from "./row-rejection.js";
import { scanIndex } from "./scan-index.js";
import { type CandidateSource, candidatePages, isEmpty } from "./sorted-source.js";

export type { MatchSink };

const ENTRIES_TOGETHER = 256;

/**
 * Passes all matches of a query to `sink` in one pass over the cheapest index. Where possible, it decodes only the
 * attributes that the query and the sink need. Ignores the order, the limit and the cursor.
 *
 * @throws ReplicaError `not_indexed`.
 */
export const scanMatches = async (
  given: QueryContext,
  query: ParsedQuery,
  names: readonly string[],
  sink: MatchSink,
): Promise<void> => {
  const context = endedBy(query.signal, given);
  const { database, snapshot, isReplaced } = context;
  const { way, isCovered } = await planScan(database, snapshot, query, names);
  const target: MatchSink = isReplaced
    ? { add: (attributes, key, entry) => isReplaced(uuidAtEnd(key)) || sink.add(attributes, key, entry) }
    : sink;
  const read = (source: CandidateSource, into = target) => scanEntries(context, source, query, names, into);
  if (way === undefined) return read(await sourceOfAll(database, snapshot, query));
  if (way.compound === undefined) return read(way.source, way.mayRepeat ? eachOnce(target) : target);
  if (isCovered) await scanIndex(snapshot, way.compound, way.answered, query, names, target);
  else await read(way.compound.source);
  if (!(await isEmpty(way.compound.irregular, snapshot))) await read(way.compound.irregular);
};

const eachOnce = (sink: MatchSink): MatchSink => {
  const seen = new Set<string>();
  return {
    add: (attributes, key, entry) => {
      const { size } = seen;
      if (seen.add(elementKey(key.subarray(-UUID_BYTES))).size > size) sink.add(attributes, key, entry);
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
  const { filter, of } = query;
  const rejectsRow = rowRejectionOf(query);
  const needed = [...new Set([...names, ...attributesOfWhere(query)])];
  const project = needsEntries(query) ? undefined : rowProjection(context.database.index.constraints, of, needed);
  for await (const candidates of candidatePages(source, context.snapshot, ENTRIES_TOGETHER)) {
    const rows = await storedRowsOf(context, candidates);
    const others: { readonly row: Uint8Array; readonly key: Uint8Array }[] = [];
    for (let at = 0; at < rows.length; at += 1) {
      const [row, key] = [rows[at], candidates[at]?.key as Uint8Array];
      if (row === undefined || rejectsRow?.(row)) continue;
      const attributes = project?.(row);
      if (attributes === undefined) others.push({ row, key });
      else if (attributes !== "other-kind" && matchesWhere(attributes, query)) sink.add(attributes, key);
    }
    const stored = others.map(({ row }) => row);
    for (const [at, entry] of (await context.viewsOf(stored, of)).entries())
      if (entry && matchesWhere(entry.attributes, query, entry) && (filter?.(entry) ?? true))
        sink.add(entry.attributes, others[at]?.key as Uint8Array, entry);
  }
};
