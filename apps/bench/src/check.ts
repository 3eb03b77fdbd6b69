import { readFile, writeFile } from "node:fs/promises";
import { isAsGood, type Measurement, ratioOf } from "./report/measurement.js";
import { IS_TINY } from "./sized.js";
import { runWorkload } from "./workload/run-workload.js";
import { WORKLOADS } from "./workload/workloads.js";

/** The ratio of each measurement to its reference, keyed by workload ID and description. */
export type Baseline = Readonly<Record<string, number>>;

/** The workloads that are checked for regressions: refresh, pull, reads, short commands, import and export. */
const CHECKED_WORKLOADS = WORKLOADS.filter(({ id }) => ["W1", "W2", "W8", "W11", "W12"].includes(id));
/**
 * The number of attempts. Other processes can slow the machine temporarily, so a regression is reported only if it
 * occurs in every attempt.
 */
const TRIES = 3;
/** A measurement counts as a regression if it is worse than its baseline by more than this fraction. */
const LOSS_MAX = 1 / 3;
const FILE = new URL("../baseline.json", import.meta.url);

/** Compares this build with the baseline, and returns a description of each regression. */
export const checkAgainstBaseline = async (): Promise<readonly string[]> => {
  const baseline = JSON.parse(await readFile(FILE, "utf8")) as Baseline;
  const regressed: string[] = [];
  for (const workload of CHECKED_WORKLOADS) {
    let lost: readonly string[] = [];
    for (let left = TRIES; left > 0; left -= 1) {
      lost = regressedFrom(IS_TINY ? {} : baseline, workload.id, await runWorkload(workload));
      if (lost.length === 0) break;
    }
    regressed.push(...lost);
  }
  return regressed;
};

/** Runs the workloads several times with this build, and saves the worst ratios as the baseline. */
export const takeBaseline = async (runs = TRIES): Promise<void> => {
  if (!Number.isInteger(runs) || runs < 1) throw new RangeError(`--runs must be a positive integer, but got ${runs}.`);
  if (IS_TINY) throw new Error("A tiny run cannot be the baseline. Unset CONCORDAT_BENCH_TINY.");
  let baseline: Baseline = {};
  for (let left = runs; left > 0; left -= 1)
    for (const workload of CHECKED_WORKLOADS) baseline = withWorst(baseline, workload.id, await runWorkload(workload));
  await writeFile(FILE, `${JSON.stringify(baseline, undefined, 2)}\n`);
};

/** Adds each measurement that has a ratio and a goal to the baseline, unless the baseline already has a worse ratio. */
export const withWorst = (baseline: Baseline, id: string, measurements: readonly Measurement[]): Baseline => {
  const worst: Record<string, number> = { ...baseline };
  for (const one of measurements) {
    const key = `${id} ${one.what}`;
    const ratio = ratioOf(one);
    if (ratio === undefined || one.goal === undefined) continue;
    if (isAsGood(one, worst[key] ?? ratio, ratio)) worst[key] = Number(ratio.toFixed(3));
  }
  return worst;
};

/** Returns a description of each measurement that is more than a third worse than its baseline. */
export const regressedFrom = (
  baseline: Baseline,
  id: string,
  measurements: readonly Measurement[],
): readonly string[] =>
  measurements.flatMap((one) => {
    const key = `${id} ${one.what}`;
    const ratio = ratioOf(one);
    const before = baseline[key];
    if (before === undefined || ratio === undefined) return [];
    const least = one.unit === "/s" ? before * (1 - LOSS_MAX) : before / (1 - LOSS_MAX);
    return isAsGood(one, ratio, least)
      ? []
      : [`${key}: the ratio is ${ratio.toFixed(2)} ×, but the baseline is ${before} ×`];
  });
