import { spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";

/**
 * Runs jobs in order, `atOnce` at a time, and prints their output line by line. A job's `command` holds the arguments
 * for `spawn`. All jobs run even if one fails. Returns the names of the failed jobs.
 */
export const runJobs = async (jobs, atOnce) => {
  const waiting = [...jobs];
  const failed = [];
  const runNext = async () => {
    for (let job = waiting.shift(); job; job = waiting.shift()) {
      process.stdout.write(`[${jobs.length - waiting.length}/${jobs.length}] Starting ${job.name}\n`);
      if (!(await succeeds(...job.command))) failed.push(job.name);
    }
  };
  await Promise.all(Array.from({ length: atOnce }, runNext));
  return failed;
};

const succeeds = async (program, args, options) => {
  const child = spawn(program, args, { ...options, stdio: ["ignore", "pipe", "inherit"] });
  createInterface({ input: child.stdout }).on("line", (line) => {
    if (line !== "" && !line.startsWith("JSON report written")) process.stdout.write(`${line}\n`);
  });
  const [status] = await once(child, "close");
  return status === 0;
};
