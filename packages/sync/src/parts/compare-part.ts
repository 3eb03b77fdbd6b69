import {
  type BucketHint,
  type BucketRange,
  bucketIndexOf,
  HINT_LENGTH,
  hintSums,
  type PartSubSums,
  SUM_LENGTH,
  selectedSums,
  sumAt,
  sumsBy,
} from "@concordat/client/protocol";
import type { Uuid } from "@concordat/replica";
import type { Item, PartContent } from "./part.js";

/** Sending this many bytes of entries takes about as long as another request. */
const HINTED_BYTES_MIN = 32_000;

/** What a request says about the client's copy of one part, after the copy's cursor. */
export interface CopySums {
  readonly sums: string;
  readonly subSums: PartSubSums | undefined;
  /** Whether the client understands a hint, and has none for this part yet. */
  readonly acceptsHint: boolean;
}

/** The entries that the client needs, and the range of its copy that they replace. */
interface Difference {
  readonly due: readonly Uuid[];
  readonly range: BucketRange;
}

/**
 * Compares a client's copy with a part. If the differing buckets are large, it returns a hint instead, with which the
 * client can name the sub-buckets that differ. The node verifies those against the full sums, so a wrong or outdated
 * hint costs only traffic.
 */
export const comparePart = (
  part: PartContent,
  cursor: string,
  { acceptsHint, subSums, sums }: CopySums,
  spareBytes: number,
): Difference | BucketHint => {
  const count = sums.length / SUM_LENGTH;
  const own = part.bucketsAfter(cursor, count);
  const itemsOf = (uuids: readonly Uuid[]): Item[] => uuids.map((uuid) => part.itemOf(uuid) as Item);
  const buckets = findDiffering(own.sums, sums);
  const differing = new Set(buckets);
  const due = own.uuids.filter((_, at) => differing.has(own.indexes[at] as number));
  const range = { count, buckets, after: cursor };
  if (subSums && subSums[2] % count === 0) return narrowed({ due, range }, itemsOf(due), own.sums, sums, subSums);

  // If every bucket differs, so do probably most entries.
  if (!acceptsHint || buckets.length === 0 || buckets.length === count) return { due, range };
  const items = itemsOf(due);
  const splits = Math.floor(Math.min(due.length, spareBytes / HINT_LENGTH) / buckets.length);
  if (splits < 2 || items.reduce((sum, { length }) => sum + length, 0) < HINTED_BYTES_MIN) return { due, range };
  return { count, buckets, splits, sums: hintSums(items, { count, buckets, splits }) };
};

/** Replaces each differing bucket with the client's sub-buckets, if those account for its whole difference. */
const narrowed = (
  { due, range }: Difference,
  items: readonly Item[],
  ownSums: string,
  sums: string,
  [, , subCount, indexes, subSums]: PartSubSums,
): Difference => {
  const { count } = range;
  const ownSubSums = selectedSums(items, subCount, indexes);
  const differing = new Set(range.buckets);
  const replaced = findDiffering(ownSubSums, subSums).filter((at) => differing.has((indexes[at] as number) % count));
  // An XOR both removes the client's sub-bucket and adds the node's.
  const terms = [
    ...Array.from({ length: count }, (_, index) => ({ index, version: sumAt(sums, index) })),
    ...replaced.flatMap((at) =>
      [subSums, ownSubSums].map((all) => ({ index: (indexes[at] as number) % count, version: sumAt(all, at) })),
    ),
  ];
  const whole = new Set(
    findDiffering(
      ownSums,
      sumsBy(terms, count, ({ index }) => index),
    ),
  );
  const subBuckets = new Set(replaced.map((at) => indexes[at] as number).filter((index) => !whole.has(index % count)));
  return {
    due: due.filter((uuid) => whole.has(bucketIndexOf(uuid, count)) || subBuckets.has(bucketIndexOf(uuid, subCount))),
    range: { ...range, buckets: [...whole], subBuckets: { count: subCount, buckets: [...subBuckets] } },
  };
};

/** Returns the positions at which two lists of sums differ. */
const findDiffering = (one: string, other: string): number[] =>
  Array.from({ length: one.length / SUM_LENGTH }, (_, at) => at).filter((at) => sumAt(one, at) !== sumAt(other, at));
