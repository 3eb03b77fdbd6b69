import { median } from "../report/measurement.js";
import { markdownTable } from "../report/table.js";

/** The measurements of one job on a small database and on a database ten times as large. */
export interface GrowthFigure {
  readonly what: string;
  /** Whether the job reads every entry, and may therefore take ten times as long on the larger database. */
  readonly readsAll: boolean;
  readonly small: JobFigures;
  readonly large: JobFigures;
}

export interface JobFigures {
  readonly ms: number;
  /** The peak increase in resident memory. */
  readonly memoryMiB: number;
  /** The longest time for which the job blocked other requests. */
  readonly holdMs: number;
  /** The median latency of a small request. For a daemon, it is measured while the job runs. */
  readonly requestMs: number;
}

const ROUNDS = 5;
/** Jobs shorter than this are repeated more often, so that one slow event loop iteration does not skew the result. */
const SHORT_MS = 30;
const SHORT_ROUNDS = 25;

/** Runs several rounds, and returns the median times and the highest memory use. */
export const figuresOf = async (measureOnce: () => Promise<JobFigures>): Promise<JobFigures> => {
  const rounds: JobFigures[] = [];
  const medianOf = (figure: keyof JobFigures): number => median(rounds.map((round) => round[figure]));
  while (rounds.length < ROUNDS || (rounds.length < SHORT_ROUNDS && medianOf("ms") < SHORT_MS))
    rounds.push(await measureOnce());
  return {
    ms: medianOf("ms"),
    memoryMiB: Math.max(...rounds.map(({ memoryMiB }) => memoryMiB)),
    holdMs: medianOf("holdMs"),
    requestMs: medianOf("requestMs"),
  };
};

export const GROWTH = 10;
/** The highest acceptable value returned by `growthOf`. */
const GROWTH_MAX = 1.3;
/** Times below this threshold are dominated by noise from the clock and the garbage collector. */
const NOISE_MS = 2;

/**
 * Returns the ratio of the job's time on the large database to its time on the small database. If the job reads all
 * entries, the times are compared per entry. The ideal result is 1.
 */
export const growthOf = ({ readsAll, small, large }: GrowthFigure): number =>
  Math.max(large.ms, NOISE_MS) / Math.max(small.ms, NOISE_MS) / (readsAll ? GROWTH : 1);

export const growsTooFast = (figure: GrowthFigure): boolean => growthOf(figure) > GROWTH_MAX;

/** Formats the results as a Markdown table. `entries` holds the two database sizes. */
export const growthTable = (figures: readonly GrowthFigure[], entries: readonly number[]): string => {
  const sizes = entries.map((count) => `${count.toLocaleString("en-US")} entries`);
  const head = ["job", ...sizes, "growth per entry read", "memory", "longest stall", "median request"];
  return markdownTable(head, figures.map(rowOf));
};

const rowOf = (figure: GrowthFigure): readonly string[] => {
  const { what, small, large } = figure;
  return [
    what,
    milliseconds(small.ms),
    milliseconds(large.ms),
    `${growthOf(figure).toFixed(2)} ×${growsTooFast(figure) ? " (too high)" : ""}`,
    `${small.memoryMiB.toFixed(0)} → ${large.memoryMiB.toFixed(0)} MiB`,
    milliseconds(large.holdMs),
    milliseconds(large.requestMs),
  ];
};

const milliseconds = (ms: number): string => `${ms.toFixed(ms < 10 ? 2 : 0)} ms`;
