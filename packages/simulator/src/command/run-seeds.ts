import { writeFileSync } from "node:fs";
import { FAULTS_SEEN } from "../run/faults-seen.js";
import { ALL_ACTS } from "../schedule/fault-profile.js";
import { blindSpotLines, countLine } from "./blind-spot-lines.js";
import type { Job } from "./job.js";
import type { CommandOptions } from "./options.js";
import { replaySeed } from "./replay-seed.js";
import { Totals } from "./totals.js";
import { runJobs } from "./worker-pool.js";

/** The interval at which progress is logged and the statistics are written. */
const PROGRESS_MS = 30_000;
/** One in this many seeds is run a second time in another process, to check that both traces are equal. */
const REPEATED_ONE_IN = 50;

/** Runs many seeds in worker processes, prints a report, and returns the exit code. */
export const runSeeds = async (options: CommandOptions, signal: AbortSignal): Promise<number> => {
  const startedAt = performance.now();
  const totals = new Totals();
  const show = progressOn(totals, options, startedAt);
  const keepFigures = figuresKeeper(totals, options, startedAt);
  const jobs = seedsOf(options, startedAt);
  const isEnough = (): boolean => totals.failures.length >= options.failuresMax;
  await runJobs(
    options.workers,
    () => (isEnough() ? undefined : jobs.next().value),
    (result) => {
      totals.add(result);
      show();
      keepFigures();
    },
    signal,
  );
  await repeatSome(options, totals, signal);
  const seconds = (performance.now() - startedAt) / 1_000;
  process.stderr.write("\n");
  report(options, totals, seconds);
  if (signal.aborted) return 130;
  const [first] = totals.failures;
  if (first === undefined) return rareFaults(options, totals).length === 0 ? 0 : 1;
  if (!options.json) await replaySeed(options, first.seed, signal);
  return 1;
};

function* seedsOf(options: CommandOptions, startedAt: number): Generator<Job, undefined> {
  const { from, seeds, minutes, secondsMax = 60 * (minutes ?? Number.POSITIVE_INFINITY) } = options;
  for (let seed = from; minutes !== undefined || seed < from + seeds; seed += 1) {
    if (performance.now() - startedAt > secondsMax * 1_000) return undefined;
    yield { ...options, seed };
  }
  return undefined;
}

const repeatSome = async (options: CommandOptions, totals: Totals, signal: AbortSignal): Promise<void> => {
  const again = [...totals.hashes.keys()].filter((seed) => seed % REPEATED_ONE_IN === 0);
  const jobs = again.map((seed): Job => ({ ...options, seed }));
  await runJobs(
    Math.min(options.workers, Math.max(1, jobs.length)),
    () => jobs.shift(),
    (result) => {
      if (result.kind === "broken") return;
      const { seed, traceHash } = result.outcome;
      if (traceHash === totals.hashes.get(seed)) return;
      totals.failures.push({
        seed,
        checker: "determinism",
        message: "two runs of this seed produced different traces",
      });
    },
    signal,
  );
};

const progressOn = (totals: Totals, { minutes, seeds }: CommandOptions, startedAt: number): (() => void) => {
  const isTerminal = process.stderr.isTTY;
  let shownAt = startedAt;
  return () => {
    const now = performance.now();
    if (now - shownAt < (isTerminal ? 200 : PROGRESS_MS)) return;
    shownAt = now;
    const of = minutes === undefined ? `${totals.seeds} of ${seeds} seeds` : `${totals.seeds} seeds`;
    const line = `${of}, ${totals.steps} steps, ${totals.failures.length} failed`;
    process.stderr.write(isTerminal ? `\r${line}` : `${line}\n`);
  };
};

/** Returns a function that saves the statistics periodically, so that they survive if the run is interrupted. */
const figuresKeeper = (totals: Totals, { figures, workers }: CommandOptions, startedAt: number): (() => void) => {
  if (figures === undefined) return () => undefined;
  let keptAt = startedAt;
  return () => {
    const now = performance.now();
    if (now - keptAt < PROGRESS_MS) return;
    keptAt = now;
    writeFileSync(figures, `${JSON.stringify(totals.figures((now - startedAt) / 1_000, workers))}\n`);
  };
};

/**
 * How many times rarer operator procedures are than single faults. A procedure is chosen less often because it consists
 * of several actions.
 */
const ACTS_RARER = 10;

const isAct = (fault: string): boolean => ALL_ACTS.some((kind) => kind === fault);

/**
 * Returns the fault classes that were triggered too rarely. If the time limit ended the run early, the minimum is
 * scaled to the number of completed seeds and then halved, because counts vary more in a small sample.
 */
const rareFaults = (options: CommandOptions, { faults, seeds }: Totals): readonly string[] => {
  const { eachFault, secondsMax } = options;
  const isWhole = secondsMax === undefined || seeds >= options.seeds;
  const least = isWhole ? eachFault : (eachFault * seeds) / options.seeds / 2;
  return FAULTS_SEEN.filter((fault) => (faults.get(fault) ?? 0) < (isAct(fault) ? least / ACTS_RARER : least));
};

const report = (options: CommandOptions, totals: Totals, seconds: number): void => {
  const { json, workers, eachFault, figures: file } = options;
  const figures = totals.figures(seconds, workers);
  if (file !== undefined) writeFileSync(file, `${JSON.stringify(figures)}\n`);
  if (json) {
    process.stdout.write(`${JSON.stringify(figures)}\n`);
    return;
  }
  const { seeds, steps, changes, bytes, virtualMs, roundsMax, nodesMax, faults, failures } = figures;
  const lines = [
    `${seeds} seeds, ${steps} steps, ${changes} acknowledged changes, ${Math.round(bytes / 2 ** 20)} MiB over the network, ${(virtualMs / 3_600_000).toFixed(1)} simulated hours`,
    `${(seconds / 60).toFixed(1)} minutes in ${workers} processes; up to ${nodesMax} nodes; at most ${roundsMax} rounds to converge`,
    ...Object.entries(faults).map(([fault, count]) => countLine(fault, count)),
    ...blindSpotLines(figures),
    ...failures.map(({ seed, checker, message }) => `Seed ${seed} failed the "${checker}" check: ${message}`),
    ...rareFaults(options, totals).map(
      (fault) =>
        `The fault ${fault} took effect too rarely: expected at least ${isAct(fault) ? eachFault / ACTS_RARER : eachFault} times in ${options.seeds} seeds.`,
    ),
    failures.length === 0 ? "All guarantees held." : `${failures.length} seeds failed.`,
  ];
  process.stdout.write(`${lines.join("\n")}\n`);
};
