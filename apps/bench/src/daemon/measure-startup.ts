import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { markdownTable } from "../report/table.js";
import { withUsage } from "../report/usage.js";
import { sized } from "../sized.js";
import { temporaryDirectory } from "../subject/temporary-directory.js";
import { CLI, Daemon } from "./daemon.js";

const COMMANDS = ["--version", "status", "entry list", "configtest"];
/** Linux counts the CPU time of an ended process in steps of 10 ms, so each figure is the mean of many runs. */
const ROUNDS = sized(12, 2);

/**
 * Measures the CPU time of short commands with their code cache, without it, and as each of the `others` scripts. All
 * of them take turns with an empty script, so that background load affects them equally. Returns a Markdown table.
 */
export const measureStartup = async (others: readonly string[]): Promise<string> => {
  if (process.platform !== "linux") throw new Error("The CPU time of a command can be measured only on Linux.");
  const directory = temporaryDirectory("startup");
  const empty = join(directory, "empty.cjs");
  writeFileSync(empty, "");
  const columns = [
    { name: "With the code cache", script: CLI, env: {} },
    { name: "Without it", script: CLI, env: { NODE_DISABLE_COMPILE_CACHE: "1" } },
    ...others.map((script) => ({ name: script, script, env: {} })),
    { name: "An empty script", script: empty, env: {} },
  ];
  const daemon = await Daemon.create(directory);
  await daemon.start();
  try {
    const rows: string[][] = [];
    for (const command of COMMANDS) {
      const runs = columns.map(({ env, script }) => async () => {
        const options = { cwd: directory, env: { ...process.env, XDG_CACHE_HOME: directory, ...env } };
        execFileSync(process.execPath, [script, ...command.split(" ")], options);
      });
      rows.push([`\`concordat ${command}\``, ...(await meanTimesMs(runs)).map((ms) => `${ms.toFixed(0)} ms`)]);
    }
    return markdownTable(["Command", ...columns.map(({ name }) => name)], rows);
  } finally {
    await daemon.stop();
  }
};

/** The first run of each job is not counted, because it writes the cache. */
const meanTimesMs = async (jobs: readonly (() => Promise<void>)[]): Promise<number[]> => {
  for (const job of jobs) await job();
  const totalsMs = jobs.map(() => 0);
  for (let round = 0; round < ROUNDS; round += 1)
    for (const [at, job] of jobs.entries()) {
      const [, usage] = await withUsage(job);
      totalsMs[at] = (totalsMs[at] as number) + (usage?.processorMs ?? 0);
    }
  return totalsMs.map((totalMs) => totalMs / ROUNDS);
};
