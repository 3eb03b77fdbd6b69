import { sized } from "../sized.js";
import { type Usage, usageOf, withUsage } from "./usage.js";

export interface Measurement {
  /** The name of the measured library. The default is `concordat`. */
  readonly subject?: string;
  /** A description of the measurement, including its size. */
  readonly what: string;
  readonly value: number;
  /** The unit of `value`. Higher is better for `/s`, and lower is better for the other units. */
  readonly unit: "/s" | "ms" | "MiB";
  /** The reference measurement from the same run, such as raw LMDB. */
  readonly limit?: { readonly subject: string; readonly value: number };
  /** The target ratio of `value` to the reference. */
  readonly goal?: number;
  /** The resources used by one round of the job, including its setup. */
  readonly usage?: Usage | undefined;
}

/** Returns the ratio of a measurement to its reference, or `undefined` if it has no reference. */
export const ratioOf = ({ value, limit }: Measurement): number | undefined => limit && value / limit.value;

/**
 * Returns whether `ratio` is at least as good as the ratio `as`. The unit determines whether higher or lower is better.
 */
export const isAsGood = ({ unit }: Pick<Measurement, "unit">, ratio: number, as: number): boolean =>
  unit === "/s" ? ratio >= as : ratio <= as;

export const perSecond = (count: number, ms: number): number => (count * 1_000) / ms;

/** Returns a warm measurement, followed by the result of its first round. */
export const withCold = (warm: Measurement, value: number): readonly Measurement[] => [
  warm,
  { what: `${warm.what}, in cold processes`, value, unit: warm.unit, limit: { subject: "warm", value: warm.value } },
];

/** Runs a job and returns its duration in milliseconds. */
export const timeOf = async (job: () => Promise<unknown>): Promise<number> => {
  const started = performance.now();
  await job();
  return performance.now() - started;
};

/** Returns the median. For an even number of values, returns the lower of the two middle values. */
export const median = (values: readonly number[]): number => percentile(values, 50);

/** Returns the smallest value that is greater than or equal to `percent` percent of the values. */
export const percentile = (values: readonly number[], percent: number): number => {
  const sorted = [...values].sort((left, right) => left - right);
  return sorted[Math.max(0, Math.ceil((percent / 100) * sorted.length) - 1)] as number;
};

/** Each job's median result and median resource usage. */
export type Medians<Job extends string> = Readonly<Record<Job, number>> & {
  /** Each job's result in the first round, before the warm-up. */
  readonly cold: Readonly<Record<Job, number>>;
  readonly usage: Readonly<Record<Job, Usage | undefined>>;
};

/**
 * Interleaves the jobs, so that background load affects them equally, and returns each job's median result. The
 * first half of the rounds is warm-up, and does not count towards the medians.
 */
export const mediansOf = async <Job extends string>(
  rounds: number,
  jobs: Readonly<Record<Job, (round: number) => Promise<number>>>,
): Promise<Medians<Job>> => {
  const names = Object.keys(jobs) as Job[];
  const results = names.map((): (readonly [number, Usage | undefined])[] => []);
  const count = sized(rounds, 1);
  for (let round = 0; round < count; round += 1)
    for (const [at, name] of names.entries()) results[at]?.push(await withUsage(() => jobs[name](round)));
  const warm = results.map((values) => values.slice(Math.floor(count / 2)));
  const byName = <T>(of: (values: (typeof warm)[number]) => T): Record<Job, T> =>
    Object.fromEntries(names.map((name, at) => [name, of(warm[at] ?? [])])) as Record<Job, T>;
  const usage = byName(
    (values) => values[0]?.[1] && usageOf((field) => median(values.map(([, used]) => used?.[field] ?? 0))),
  );
  const cold = Object.fromEntries(names.map((name, at) => [name, results[at]?.[0]?.[0]])) as Record<Job, number>;
  return { ...byName((values) => median(values.map(([value]) => value))), cold, usage };
};
