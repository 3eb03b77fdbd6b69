import { UUID_BYTES } from "@concordat/crdt";
import { joinedBytes } from "@concordat/protocol";
import { compareKeys, type KeyRange, prefixRange } from "@concordat/storage";
import { columnName } from "../../api/column.js";
import type { Constraints } from "../../database/constraint-index.js";
import { behind, NOTHING, orderedKey } from "../../database/key-space.js";
import { pageOf } from "../../database/snapshot-reads.js";
import { IRREGULAR } from "../../schema/constraint/compound-index.js";
import { encodedName } from "../../schema/constraint/indexed-values.js";
import { orderedEnd, orderedValue, rangeOf } from "../../schema/constraint/ordered-value.js";
import { type CompoundRows, prefixSource, type Way } from "./candidates.js";
import type { ParsedQuery } from "./parsed-query.js";
import { hasRange } from "./parsed-where.js";
import { type Candidate, type CandidateSource, compareUuids, resumingSource } from "./sorted-source.js";

export interface CompoundWay extends Way {
  readonly compound: CompoundRows;
  /** Whether `source` is sorted by the query's `orderBy`. Otherwise it is sorted by UUID. */
  readonly isInOrder: boolean;
}

/** Returns a way for each complete compound index of the query's kind. Those that answer the most conditions come first. */
export const compoundWays = ({ compound, former }: Constraints, query: ParsedQuery): CompoundWay[] => {
  const { of } = query;
  const ways: CompoundWay[] = [];
  if (of === undefined || compound.length === 0) return ways;
  for (const { name, indexParts } of of.attributes.values()) {
    const column = indexParts && columnName("compound", of.name, name);
    if (!column || !compound.includes(column) || former?.changed.has(column)) continue;
    const attributes = indexParts.map((part) => part.name);
    ways.push(compoundWay(orderedKey(encodedName(column)), attributes, query));
  }
  return ways.sort((one, other) => other.answered.length - one.answered.length);
};

/** Sorts after an attribute without a value, and before every value. */
const ANY_VALUE = Uint8Array.of(0x01);

const compoundWay = (
  start: Uint8Array,
  attributes: readonly string[],
  { conditions, orderBy }: ParsedQuery,
): CompoundWay => {
  const conditionOn = (name: string | undefined) => conditions.find(({ attribute }) => attribute === name);
  const equal: Uint8Array[] = [];
  for (const name of attributes) {
    const value = conditionOn(name)?.eq;
    if (value === undefined || name === orderBy) break;
    equal.push(orderedValue(value));
  }
  const next = attributes[equal.length];
  const onNext = conditionOn(next);
  const isRanged = onNext !== undefined && (hasRange(onNext) || onNext.eq !== undefined);
  const isInOrder = orderBy !== undefined && next === orderBy;
  const prefix = joinedBytes([start, ...equal]);
  const { from, to } = isRanged ? rangeOf(onNext) : { from: isInOrder ? ANY_VALUE : NOTHING, to: IRREGULAR };
  const range =
    next === undefined ? prefixRange(prefix) : { from: joinedBytes([prefix, from]), to: joinedBytes([prefix, to]) };
  const source = prefixSource(prefix, range);
  const unsorted = attributes.length - equal.length - (isInOrder ? 1 : 0);
  const irregular = joinedBytes([start, IRREGULAR]);
  return {
    index: attributes[0] as string,
    answered: attributes.slice(0, equal.length + (isRanged ? 1 : 0)),
    source: unsorted === 0 ? source : withTiesSorted(prefix, range, isInOrder),
    isInOrder,
    compound: {
      attributes,
      range,
      offset: start.length,
      source,
      irregular: prefixSource(irregular, prefixRange(irregular)),
    },
  };
};

const PAGE_ROWS_MAX = 1_024;

/**
 * A result sorts equal values by UUID, while the index sorts them by its remaining attributes. This source therefore
 * reads each run of equal values completely, and sorts it.
 *
 * @param isInOrder whether the value after `prefix` sorts the result. Otherwise the whole range is one run.
 */
const withTiesSorted = (prefix: Uint8Array, range: KeyRange, isInOrder: boolean): CandidateSource =>
  resumingSource(async function* (snapshot, after, reverse, firstRows) {
    const compare = reverse ? (left: Candidate, right: Candidate) => compareUuids(right, left) : compareUuids;
    const run = isInOrder && after?.value && prefixRange(joinedBytes([prefix, after.value]));
    let rest: KeyRange = { ...range, reverse };
    if (run && !reverse && compareKeys(run.from, range.from) > 0) rest = { ...rest, from: run.from };
    if (run && reverse && compareKeys(run.to as Uint8Array, range.to as Uint8Array) < 0) rest = { ...rest, to: run.to };
    let tied: Candidate[] = [];
    for (let rowsMax = firstRows + 2; ; rowsMax = Math.min(2 * rowsMax, PAGE_ROWS_MAX)) {
      const { rows, more } = await pageOf(snapshot, rest, rowsMax);
      const runs: Candidate[][] = [];
      for (const { key } of rows) {
        const value = isInOrder ? key.subarray(prefix.length, orderedEnd(key, prefix.length)) : undefined;
        if (value && tied[0] && compareKeys(value, tied[0].value as Uint8Array) !== 0) {
          runs.push(tied);
          tied = [];
        }
        tied.push({ value, key: key.subarray(-UUID_BYTES) });
      }
      const isLast = !more || rows.length === 0;
      yield (isLast ? [...runs, tied] : runs).flatMap((one) => one.sort(compare));
      if (isLast) return;
      rest = behind(rest, rows.at(-1)?.key);
    }
  });
