import { UUID_BYTES, uuidToBytes } from "@concordat/crdt";
import { compareKeys, type Snapshot } from "@concordat/storage";
import { uuidAtEnd } from "../database/key-space.js";
import { firstIndex } from "../runtime/first-index.js";
import type { OrderPosition } from "./order-position.js";

/** An entry that an index has found, and that may match the query. */
export interface Candidate {
  /** The candidate's value in an ordered index. */
  readonly value: Uint8Array | undefined;
  /** A key that ends with the entry's UUID. */
  readonly key: Uint8Array;
  /** The entry's row, if it was read as well. */
  readonly stored?: Uint8Array;
}

export interface CandidatePage {
  readonly candidates: readonly Candidate[];
  readonly more: boolean;
}

/** Reads sorted candidates in pages, starting after a position. A source is used with one snapshot only. */
export type CandidateSource = (
  snapshot: Snapshot,
  after: OrderPosition | undefined,
  reverse: boolean,
  rowsMax: number,
) => Promise<CandidatePage>;

export const positionOf = ({ value, key }: Candidate): OrderPosition => ({ value, uuid: uuidAtEnd(key) });

/** Returns whether `source` has no candidates. This check is cheaper than preparing to read the candidates. */
export const isEmpty = async (source: CandidateSource, snapshot: Snapshot): Promise<boolean> =>
  (await source(snapshot, undefined, false, 1)).candidates.length === 0;

/** Reads all candidates of `source` in pages. */
export async function* candidatePages(
  source: CandidateSource,
  snapshot: Snapshot,
  rowsMax: number,
): AsyncGenerator<readonly Candidate[]> {
  for (let after: OrderPosition | undefined; ;) {
    const { candidates, more } = await source(snapshot, after, false, rowsMax);
    const last = candidates.at(-1);
    if (last === undefined) return;
    yield candidates;
    if (!more) return;
    after = positionOf(last);
  }
}

export const compareUuids = ({ key: left }: Candidate, { key: right }: Candidate): number => {
  for (let back = UUID_BYTES; back > 0; back -= 1) {
    const difference = (left[left.length - back] as number) - (right[right.length - back] as number);
    if (difference !== 0) return difference;
  }
  return 0;
};

const compareCandidates = (left: Candidate, right: Candidate): number =>
  (left.value && right.value ? compareKeys(left.value, right.value) : 0) || compareUuids(left, right);

/** Yields sorted candidates in batches of any size. It may also yield candidates at or before the start position. */
export type CandidateStream = (...start: Parameters<CandidateSource>) => AsyncGenerator<readonly Candidate[]>;

/**
 * Wraps a stream that is expensive to start as a candidate source. The source reuses the same stream for consecutive
 * pages.
 */
export const resumingSource = (open: CandidateStream): CandidateSource => {
  let stream: ReturnType<CandidateStream> | undefined;
  let streamDirection = 0;
  let previous: Candidate | undefined;
  let buffer: readonly Candidate[] = [];
  return async (snapshot, after, reverse, rowsMax) => {
    const direction = reverse ? -1 : 1;
    const position = after && { value: after.value, key: uuidToBytes(after.uuid) };
    const regresses = previous && (!position || compareCandidates(position, previous) * direction < 0);
    if (stream === undefined || direction !== streamDirection || regresses) {
      stream = open(snapshot, after, reverse, rowsMax);
      streamDirection = direction;
      buffer = [];
    }
    previous = position;
    for (;;) {
      const start = position ? firstIndex(buffer, (one) => compareCandidates(one, position) * direction <= 0) : 0;
      const more = buffer.length - start > rowsMax;
      const batch = more ? undefined : (await stream.next()).value;
      if (batch === undefined) return { candidates: buffer.slice(start, start + rowsMax), more };
      buffer = buffer.slice(start).concat(batch);
    }
  };
};

/**
 * Merges sources that are sorted by UUID, and returns each entry once. Reads each row of each source once.
 *
 * @param isByValue whether the sources are sorted by value first. An entry is then returned once for each value.
 */
export const mergedSource = (sources: readonly CandidateSource[], isByValue = false): CandidateSource => {
  const [only] = sources;
  return only && sources.length === 1 ? only : resumingSource((...start) => merged(sources, isByValue, ...start));
};

/** Creates a source from the keys of candidates, in any order and possibly with duplicates. */
export const listSource = (keys: readonly Uint8Array[]): CandidateSource =>
  resumingSource(async function* (_snapshot, _after, reverse) {
    const all = keys.map((key) => ({ value: undefined, key })).sort(compareUuids);
    const distinct = all.filter((one, at) => at === 0 || compareUuids(one, all[at - 1] as Candidate) !== 0);
    yield reverse ? distinct.reverse() : distinct;
  });

/** One source in a merge. */
interface Branch {
  readonly source: CandidateSource;
  after: OrderPosition | undefined;
  pageRows: number;
  buffer: readonly Candidate[];
  more: boolean;
}

const SOURCES_READ_TOGETHER = 128;
const PAGE_ROWS = { min: 8, max: 256 };

async function* merged(
  sources: readonly CandidateSource[],
  isByValue: boolean,
  ...[snapshot, after, reverse, rowsMax]: Parameters<CandidateSource>
): AsyncGenerator<readonly Candidate[]> {
  const compare = reverse ? (left: Candidate, right: Candidate) => compareCandidates(right, left) : compareCandidates;
  const pageRows = Math.max(PAGE_ROWS.min, Math.ceil(rowsMax / sources.length) + 1);
  const refill = async (branch: Branch): Promise<void> => {
    const { candidates, more } = await branch.source(snapshot, branch.after, reverse, branch.pageRows);
    const last = candidates.at(-1);
    branch.buffer = branch.buffer.concat(
      isByValue ? candidates : candidates.map(({ key }) => ({ value: undefined, key })),
    );
    branch.after = last && (isByValue ? positionOf(last) : { uuid: uuidAtEnd(last.key) });
    branch.more = more && last !== undefined;
    branch.pageRows = Math.min(2 * branch.pageRows, PAGE_ROWS.max);
  };
  let branches = sources.map((source): Branch => ({ source, after, pageRows, buffer: [], more: true }));
  while (branches.length > 0) {
    const low = branches.filter((branch) => branch.more && branch.buffer.length < branch.pageRows / 2);
    for (let start = 0; start < low.length; start += SOURCES_READ_TOGETHER)
      await Promise.all(low.slice(start, start + SOURCES_READ_TOGETHER).map(refill));
    // Stop at the page that ends first, because its source may have unread candidates beyond that point.
    const [end] = branches.flatMap(({ buffer, more }) => (more ? buffer.slice(-1) : [])).sort(compare);
    const ready = branches.flatMap((branch) => {
      const count = firstIndex(branch.buffer, (one) => end === undefined || compare(one, end) <= 0);
      const taken = branch.buffer.slice(0, count);
      branch.buffer = branch.buffer.slice(count);
      return taken;
    });
    yield ready.sort(compare).filter((one, at) => at === 0 || compare(one, ready[at - 1] as Candidate) !== 0);
    branches = branches.filter(({ buffer, more }) => more || buffer.length > 0);
  }
}
