/** The counts of one operation per item, by name. They are rounded to one or two decimal places. */
export type Counts = Readonly<Record<string, number>>;

const GROWTH_MAX = 1.02;

/** Allows a small count to be rounded up in one run and down in another. */
const ROUNDING = 0.11;

/** Describes each count that exceeds its baseline by more than 2%. A count without a baseline has grown from 0. */
export const grownCounts = (counts: Counts, baseline: Counts = {}): string[] =>
  Object.entries(counts).flatMap(([name, count]) => {
    const before = baseline[name] ?? 0;
    return count > Math.max(before * GROWTH_MAX, before + ROUNDING) ? [`${name} from ${before} to ${count}`] : [];
  });
