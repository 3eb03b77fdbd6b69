import { execFile } from "node:child_process";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import type { Measurement } from "../report/measurement.js";
import { formatted, markdownTable } from "../report/table.js";
import { withUsage } from "../report/usage.js";
import { temporaryDirectory } from "../subject/temporary-directory.js";
import { benchmarkOf } from "./built-checkout.js";
import { differenceOf } from "./difference.js";

export interface AgainstOptions {
  /** A commit, or the directory of a built checkout. */
  readonly against: string;
  readonly workloads: readonly string[];
  /** The number of times that each version runs each workload. */
  readonly runs: number;
  readonly entries: number | undefined;
}

/**
 * The number of bytes written barely varies between runs, so even a harmless change exceeds the measurement noise. A
 * difference is flagged, but does not fail the comparison.
 */
const WRITTEN = "bytes written by the whole workload";

/** The minimum number of runs needed to estimate the measurement noise. */
const RUNS_MIN = 3;

/**
 * Runs the workloads alternately with another version and with this version, and prints a row for each metric that both
 * report. Returns whether any metric has regressed by more than the measurement noise.
 */
export const compareVersions = async ({ against, workloads, runs, entries }: AgainstOptions): Promise<boolean> => {
  if (!(Number.isInteger(runs) && runs >= RUNS_MIN))
    throw new RangeError(`--runs must be an integer of at least ${RUNS_MIN}, but got ${runs}.`);
  const programs = { theirs: benchmarkOf(against), ours: process.argv[1] as string };
  const { stdout: help } = await promisify(execFile)(process.execPath, [programs.theirs, "run", "--help"]);
  process.stdout.write(`${markdownTable(["", "measurement", against, "this version", "change", "noise", ""], [])}\n`);
  let isAnyWorse = false;
  for (const id of workloads) {
    if (!help.includes(`"${id}"`)) {
      process.stderr.write(`${against} has no workload ${id}.\n`);
      continue;
    }
    const results = { theirs: [] as Measurement[], ours: [] as Measurement[] };
    for (let run = 0; run < runs; run += 1) {
      // The order alternates, so that neither version always benefits from warm caches.
      for (const version of run % 2 === 0 ? (["theirs", "ours"] as const) : (["ours", "theirs"] as const))
        results[version].push(...(await measure(programs[version], id, entries)));
    }
    for (const { what, unit } of new Map(results.ours.map((one) => [one.what, one])).values()) {
      const valuesIn = (all: readonly Measurement[]): number[] =>
        all.filter((one) => one.what === what).map(({ value }) => value);
      if (valuesIn(results.theirs).length === 0) continue;
      const { theirs, ours, noise, verdict } = differenceOf(
        valuesIn(results.theirs),
        valuesIn(results.ours),
        unit === "/s",
      );
      isAnyWorse ||= verdict === "worse" && what !== WRITTEN;
      const change = `${ours > theirs ? "+" : ""}${percent(ours / theirs - 1)}`;
      const mark = verdict === "within noise" ? "" : `**${verdict}**`;
      const cells = [id, what, formatted(theirs, unit), formatted(ours, unit), change, percent(noise), mark];
      process.stdout.write(`| ${cells.join(" | ")} |\n`);
    }
  }
  return isAnyWorse;
};

/** A module that makes a process print its own CPU time in milliseconds, as the last line of its output. */
const PRINT_OWN_TIME = `data:text/javascript,${encodeURIComponent(`
  import { writeSync } from "node:fs";
  process.on("exit", () => {
    const { user, system } = process.cpuUsage();
    writeSync(1, String((user + system) / 1000));
  });`)}`;

/**
 * Runs one workload. Its total resource usage is measured externally, because older versions do not report it. The CPU
 * time excludes the benchmark's own process, whose modules and bookkeeping differ between versions.
 */
const measure = async (program: string, id: string, entries: number | undefined): Promise<Measurement[]> => {
  const file = join(temporaryDirectory("against"), "results.json");
  const size = entries === undefined ? [] : ["--entries", String(entries)];
  const args = ["--import", PRINT_OWN_TIME, program, "run", "--no-peers", "--json", file, ...size, "--only", id];
  const [{ stdout }, usage] = await withUsage(() => promisify(execFile)(process.execPath, args));
  const figures = JSON.parse(await readFile(file, "utf8")) as Measurement[];
  if (usage === undefined) return figures;
  const benchmarkMs = Number(stdout.slice(stdout.lastIndexOf("\n") + 1));
  return [
    ...figures,
    { what: "CPU time of the whole workload", value: usage.processorMs - benchmarkMs, unit: "ms" },
    { what: WRITTEN, value: usage.writtenBytes / 2 ** 20, unit: "MiB" },
  ];
};

const percent = (fraction: number): string => `${(100 * fraction).toFixed(Math.abs(fraction) < 0.01 ? 1 : 0)}%`;
