#!/usr/bin/env node
import { availableParallelism } from "node:os";
import { resolve } from "node:path";
import { Command } from "commander";
import { type CommandOptions, faultKinds, wholeNumber } from "./options.js";
import { replaySeed } from "./replay-seed.js";
import { runSeeds } from "./run-seeds.js";
import { showScale } from "./show-scale.js";

const program = new Command("simulate")
  .description("Run many replicas on simulated networks, disks and clocks, and check that every guarantee holds.")
  .option("--seed <number>", "Run a single seed, and print its trace.", wholeNumber(0, Number.MAX_SAFE_INTEGER))
  .option("--seeds <number>", "Number of seeds to run.", wholeNumber(1, 1e9), 100)
  .option("--from <number>", "First seed to run.", wholeNumber(0, Number.MAX_SAFE_INTEGER), 1)
  .option("--minutes <number>", "Keep running seeds for this many minutes.", wholeNumber(1, 1e6))
  .option(
    "--seconds-max <number>",
    "Start no new seed after this many seconds. --each-fault is reduced in proportion.",
    wholeNumber(1, 1e8),
  )
  .option("--steps <number>", "Number of events in each run before fault injection stops.", wholeNumber(1, 1e7), 1_000)
  .option(
    "--nodes <number>",
    "Number of nodes. By default, each seed chooses a number at random.",
    wholeNumber(2, 2_000),
  )
  .option("--with <class>", "Add this fault class to every seed. Can be repeated.", faultKinds, [])
  .option("--only <class>", "Use only this fault class. Can be repeated.", faultKinds, [])
  .option("--failures-max <number>", "Stop after this many seeds have failed.", wholeNumber(1, 1e9), 10)
  .option("--sites", "Use sites (partial replicas) in every seed, instead of in every tenth seed.")
  .option("--faulty-site", "Use sites, and end every seed with a failover and a site that sends forged changes.")
  .option("--resumes", "Resume machines from snapshots with memory. Wrong data must be reported.")
  .option("--compares", "Compare the full nodes every few seconds. No node may report a fork or a difference.")
  .option(
    "--each-fault <number>",
    "Fail if any fault class took effect fewer than this many times.",
    wholeNumber(0, 1e9),
    0,
  )
  .option("--corrupt", "Corrupt each returned value in turn, and print the share that the checker misses.")
  .option("--figures <file>", "Write the statistics to this file as JSON, every 30 seconds.")
  .option("--workers <number>", "Number of worker processes.", wholeNumber(1, 256), availableParallelism())
  .option("--scenario <file>", "Load options such as schema, workload and check from a module that exports `scenario`.")
  .option("--scale", "Run the same few writes on clusters of up to 1,000 nodes, and print a table.", false)
  .option("--plot <file>", "With --scale, plot the rounds and the bytes per node as an SVG file.")
  .option("--no-shrink", "Do not shrink a failing schedule.")
  .option("--json", "Print the result as JSON.", false)
  .addHelpText(
    "after",
    "\nExit codes: 0 all guarantees held · 1 a guarantee was violated · 2 usage error · 130 interrupted",
  )
  .exitOverride((error) => process.exit(error.exitCode === 0 ? 0 : 2))
  .parse();

// A commit also runs the steps that it would skip, and fails the run if one of them finds anything.
process.env.CONCORDAT_TEST_COMMIT_STEPS ??= "assert";

const options = program.opts<CommandOptions>();
const stop = new AbortController();
for (const signal of ["SIGINT", "SIGTERM"] as const) process.once(signal, () => stop.abort());

const scenario = options.scenario === undefined ? {} : { scenario: resolve(options.scenario) };
const asked = { ...options, ...scenario };
const run = (): Promise<number> => {
  if (asked.scale) return showScale(asked);
  return asked.seed === undefined ? runSeeds(asked, stop.signal) : replaySeed(asked, asked.seed, stop.signal);
};

process.exitCode = await run();
