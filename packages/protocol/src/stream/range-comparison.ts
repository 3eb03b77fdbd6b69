import {
  type PackedRow,
  type PartedRuv,
  packedRowsIn,
  type RowSummary,
  RuvDraft,
  rangeSummaries,
  ruvSummary,
  type SeenRange,
  sameBytes,
} from "@concordat/crdt";
import type { RangeVerdict, VectorRanges } from "../messages/message.js";
import { VECTOR_RANGES_MAX } from "../messages/message-bounds.js";
import { invalidRows } from "./row-pages.js";

/*
 * To find the rows in which their version vectors differ, two nodes group the rows into ranges by `seen` time. They
 * compare the digest of each range, and split the ranges that differ. Almost all differences are recent, so the first
 * ranges are the last few days. See section 13.10 of the protocol.
 */

const DAY_MICROS = 86_400_000_000;
/** The number of recent days that the first request compares individually. All older rows share one range. */
const DAYS_COMPARED_SINGLY = 16;
const SPLIT_INTO = 16;
/** Splitting a range costs about as many bytes as sending this many rows. */
const FINAL_ROWS_MAX = 8;

/**
 * The consumer's side of a comparison. The consumer starts with a copy of its own vector, and corrects the copy until
 * it equals the supplier's vector.
 */
export class RangeComparison {
  /** The consumer's reconstruction of the supplier's vector. It is exact except for the ranges in `#open`. */
  #ruv: PartedRuv;
  /** The ranges that may still differ, in ascending order. */
  #open: SeenRange[];
  #asked: readonly SeenRange[] = [];

  constructor(ours: PartedRuv) {
    this.#ruv = ours;
    const end = Math.min(ruvSummary(ours).newestSeen + 1, Number.MAX_SAFE_INTEGER);
    const days = Array.from(
      { length: DAYS_COMPARED_SINGLY + 1 },
      (_, day) => end - (DAYS_COMPARED_SINGLY - day) * DAY_MICROS,
    );
    this.#open = splitAt({ from: 1, to: Number.MAX_SAFE_INTEGER }, days);
  }

  get ruv(): PartedRuv {
    return this.#ruv;
  }

  /** Returns the next request, or `undefined` if the comparison is complete. */
  nextRequest(): VectorRanges | undefined {
    if (this.#open.length === 0) return undefined;
    // Request the newest ranges first, because receiving an updated row also corrects the older range that used to
    // contain the row.
    this.#asked = this.#open.splice(-VECTOR_RANGES_MAX);
    const summaries = rangeSummaries(this.#ruv, this.#asked);
    const ranges = this.#asked.map((range, at) => {
      const { count, digest, newestSeen, oldestSeen } = summaries[at] as RowSummary;
      return { ...range, digest, isFinal: count <= FINAL_ROWS_MAX || oldestSeen === newestSeen };
    });
    return { type: "vector-ranges", ranges };
  }

  /**
   * Applies the reply to the last request.
   *
   * @param receive passes each row of the reply to `take`.
   * @throws ProtocolError `shape` if the verdicts do not match the request.
   */
  async apply(
    { ranges }: VectorRanges,
    verdicts: readonly RangeVerdict[],
    receive: (take: (row: PackedRow) => void) => Promise<void>,
  ): Promise<void> {
    if (verdicts.length !== ranges.length || ranges.some(({ isFinal }, at) => isFinal && verdicts[at] === "differs"))
      throw invalidRows("The verdicts on the version vector's ranges do not match the request.");
    const withVerdict = (verdict: RangeVerdict): SeenRange[] => this.#asked.filter((_, at) => verdicts[at] === verdict);
    const draft = new RuvDraft(this.#ruv);
    for (const row of packedRowsIn(this.#ruv, withVerdict("sent"))) draft.delete(row);
    await receive((row) => draft.set(row));
    const before = this.#ruv;
    this.#ruv = draft.finish();
    const differing = withVerdict("differs");
    // Choose the split points from the compared rows, which have at least two distinct timestamps. This ensures that
    // every range shrinks in every round.
    for (const [at, summary] of rangeSummaries(before, differing).entries())
      this.#open.push(...splitEvenly(differing[at] as SeenRange, summary));
  }
}

/** Splits a range into equal parts between the oldest and the newest of the rows in it. */
const splitEvenly = (range: SeenRange, { oldestSeen, newestSeen }: RowSummary): SeenRange[] => {
  const width = Math.ceil((newestSeen + 1 - oldestSeen) / SPLIT_INTO);
  const inner = Array.from({ length: SPLIT_INTO }, (_, part) => oldestSeen + part * width);
  return splitAt(range, [...inner.filter((bound) => bound <= newestSeen), newestSeen + 1]);
};

/** Splits a range at each of the `bounds` that lies inside the range. `bounds` must be in ascending order. */
const splitAt = ({ from, to }: SeenRange, bounds: readonly number[]): SeenRange[] => {
  const starts = [from, ...bounds.filter((bound) => bound > from && bound < to)];
  return starts.map((start, at) => ({ from: start, to: starts[at + 1] ?? to }));
};

/**
 * The supplier's side of a comparison. Returns the result for each range, and the ranges whose rows the supplier must
 * send.
 */
export const judgeRanges = (
  { ranges }: VectorRanges,
  ours: PartedRuv,
): { readonly verdicts: RangeVerdict[]; readonly sent: readonly SeenRange[] } => {
  const summaries = rangeSummaries(ours, ranges);
  const verdicts = ranges.map(({ digest, isFinal }, at): RangeVerdict => {
    const own = summaries[at] as RowSummary;
    if (sameBytes(own.digest, digest)) return "equal";
    return isFinal || own.count <= FINAL_ROWS_MAX ? "sent" : "differs";
  });
  const sent = ranges.filter((_, at) => verdicts[at] === "sent");
  return { verdicts, sent };
};
