import { UUID_BYTES, type Value } from "@concordat/crdt";
import { joinedBytes } from "@concordat/protocol";
import { compareKeys, type KeyRange, prefixRange } from "@concordat/storage";
import { columnName } from "../api/column.js";
import type { EntryKind } from "../api/entry-kinds.js";
import { IRREGULAR } from "../constraint/compound-index.js";
import { encodedName } from "../constraint/indexed-values.js";
import { orderedEnd, orderedValue } from "../constraint/ordered-value.js";
import type { Constraints } from "../database/constraint-index.js";
import { behind, NOTHING, orderedKey } from "../database/key-space.js";
import { pageOf } from "../database/snapshot-reads.js";
import { combinationCount, combinationsOf } from "../runtime/combinations.js";
import { REPLICA_LIMITS } from "../runtime/replica-limits.js";
import { type CompoundRows, prefixSource, type Way } from "./candidates.js";
import type { ParsedCondition } from "./parsed-condition.js";
import type { ParsedQuery } from "./parsed-query.js";
import { hasRange, soughtValues } from "./parsed-where.js";
import { type Candidate, type CandidateSource, compareUuids, mergedSource, resumingSource } from "./sorted-source.js";
import { distinctBy, rangesOf } from "./value-ranges.js";

export interface CompoundWay extends Way {
  readonly attributes: readonly string[];
  readonly compound: CompoundRows;
  /** Whether `source` is sorted by the query's `orderBy`. Otherwise it is sorted by UUID. */
  readonly isInOrder: boolean;
}

/**
 * Returns an access path for each complete compound index of the query's kind. The access paths that cover the most
 * conditions come first.
 *
 * @param orderBy the order in which the caller needs the candidates, if any.
 */
export const compoundWays = (
  { compound, former }: Constraints,
  { conditions, of }: ParsedQuery,
  orderBy: string | undefined,
): CompoundWay[] => {
  if (of === undefined || compound.length === 0) return [];
  return indexesOf(of)
    .filter(({ column }) => compound.includes(column) && !former?.changed.has(column))
    .map((index) => new PlannedWay(index, conditions, orderBy))
    .sort((one, other) => other.answered.length - one.answered.length);
};

/** Returns whether the access path covers every part of `where` that an index could serve. */
export const answersAll = ({ answered }: Way, { conditions, tests }: ParsedQuery): boolean =>
  answered.length === conditions.length + tests.filter((test) => test.kind !== "predicate" || test.isViolation).length;

/** The query-independent description of one compound index. */
interface CompoundIndex {
  readonly column: string;
  readonly attributes: readonly string[];
  /** The prefix of all keys in the index. */
  readonly start: Uint8Array;
  readonly irregular: CandidateSource;
}

const INDEXES = new WeakMap<EntryKind, readonly CompoundIndex[]>();

const indexesOf = (kind: EntryKind): readonly CompoundIndex[] => {
  const known = INDEXES.get(kind);
  if (known) return known;
  const indexes = [...kind.attributes.values()].flatMap(({ name, indexParts }) => {
    if (indexParts === undefined) return [];
    const column = columnName("compound", kind.name, name);
    const start = orderedKey(encodedName(column));
    const irregular = joinedBytes([start, IRREGULAR]);
    const attributes = indexParts.map((part) => part.name);
    return [{ column, attributes, start, irregular: prefixSource(irregular, prefixRange(irregular)) }];
  });
  INDEXES.set(kind, indexes);
  return indexes;
};

/** A key byte that sorts after a missing value, and before every actual value. */
const ANY_VALUE = Uint8Array.of(0x01);

/**
 * An access path through a compound index. Its range is encoded on first use, because the planner discards most access
 * paths.
 */
class PlannedWay implements CompoundWay {
  readonly index: string;
  readonly answered: readonly string[];
  readonly isInOrder: boolean;
  /** The requested values of each leading attribute. */
  readonly #equal: (readonly Value[])[] = [];
  /** The condition that bounds the next attribute. */
  readonly #bounds: ParsedCondition | undefined;
  #encoded: Pick<CompoundWay, "source" | "compound"> | undefined;

  constructor(
    private readonly compoundIndex: CompoundIndex,
    conditions: readonly ParsedCondition[],
    orderBy: string | undefined,
  ) {
    const { attributes } = compoundIndex;
    const conditionOn = (name: string | undefined) => conditions.find(({ attribute }) => attribute === name);
    for (const name of attributes) {
      const condition = conditionOn(name);
      const values = condition && soughtValues(condition);
      if (values === undefined || name === orderBy) break;
      if (values.length * combinationCount(this.#equal) > REPLICA_LIMITS.indexRangesMax) break;
      this.#equal.push(values);
    }
    const next = attributes[this.#equal.length];
    const onNext = conditionOn(next);
    this.#bounds =
      onNext && (hasRange(onNext) || onNext.eq !== undefined || (onNext.in && next === orderBy)) ? onNext : undefined;
    this.index = attributes[0] as string;
    this.answered = attributes.slice(0, this.#equal.length + (this.#bounds ? 1 : 0));
    this.isInOrder = orderBy !== undefined && next === orderBy;
  }

  get attributes(): readonly string[] {
    return this.compoundIndex.attributes;
  }

  get source(): CandidateSource {
    this.#encoded ??= this.#encode();
    return this.#encoded.source;
  }

  get compound(): CompoundRows {
    this.#encoded ??= this.#encode();
    return this.#encoded.compound;
  }

  #encode(): Pick<CompoundWay, "source" | "compound"> {
    const { attributes, irregular, start } = this.compoundIndex;
    const { isInOrder } = this;
    const encoded = combinationsOf(this.#equal).map((values) => joinedBytes([start, ...values.map(orderedValue)]));
    const prefixes = distinctBy(encoded, (prefix) => prefix);
    const bounds = this.#bounds
      ? rangesOf(this.#bounds, REPLICA_LIMITS.indexRangesMax / prefixes.length)
      : [{ from: isInOrder ? ANY_VALUE : NOTHING, to: IRREGULAR }];
    const left = attributes.length - this.#equal.length;
    const ranges: KeyRange[] = [];
    const [inIndexOrder, inResultOrder]: [CandidateSource[], CandidateSource[]] = [[], []];
    for (const prefix of prefixes)
      for (const { from, to } of bounds) {
        const range =
          left === 0 ? prefixRange(prefix) : { from: joinedBytes([prefix, from]), to: joinedBytes([prefix, to]) };
        const source = prefixSource(prefix, range);
        ranges.push(range);
        inIndexOrder.push(source);
        inResultOrder.push(left === (isInOrder ? 1 : 0) ? source : withTiesSorted(prefix, range, isInOrder));
      }
    return {
      source: mergedSource(inResultOrder, isInOrder),
      compound: { attributes, ranges, offset: start.length, source: mergedSource(inIndexOrder, true), irregular },
    };
  }
}

const PAGE_ROWS_MAX = 1_024;

/**
 * Query results break ties by UUID, whereas the index breaks ties by its remaining attributes. This source therefore
 * reads each run of equal values completely, and then sorts the run.
 *
 * @param isInOrder whether the result is sorted by the value that follows `prefix`. Otherwise the whole range is one
 * run.
 */
const withTiesSorted = (prefix: Uint8Array, range: KeyRange, isInOrder: boolean): CandidateSource =>
  resumingSource(async function* (snapshot, after, reverse, firstRows) {
    const compare = reverse ? (left: Candidate, right: Candidate) => compareUuids(right, left) : compareUuids;
    const run = isInOrder && after?.value && prefixRange(joinedBytes([prefix, after.value]));
    let rest: KeyRange = { ...range, reverse };
    if (run && !reverse && compareKeys(run.from, range.from) > 0) rest = { ...rest, from: run.from };
    if (run && reverse && compareKeys(run.to as Uint8Array, range.to as Uint8Array) < 0) rest = { ...rest, to: run.to };
    if (compareKeys(rest.from, rest.to as Uint8Array) >= 0) return;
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
