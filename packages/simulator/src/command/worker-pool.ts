import { type ChildProcess, fork } from "node:child_process";
import { fileURLToPath } from "node:url";
import type { Job, JobResult } from "./job.js";

const WORKER_FLAGS = [
  // Most objects are short-lived. A larger young generation saves a fifth of the run time.
  "--max-semi-space-size=32",
  // Each step executes a lot of code, most of it only once. Less inlining keeps that code in the CPU caches.
  "--max-inlined-bytecode-size=100",
  "--max-inlined-bytecode-size-cumulative=200",
  // Keep unused bytecode, because the next seed may need code that the current seed does not.
  "--no-flush-bytecode",
  // All other cores are busy with workers, so parallel garbage collection would not help.
  "--single-threaded-gc",
];

/**
 * Runs jobs in `workers` processes until `nextJob` returns `undefined` or `signal` aborts. A process that fails is
 * replaced.
 */
export const runJobs = async (
  workers: number,
  nextJob: () => Job | undefined,
  onResult: (result: JobResult) => void,
  signal: AbortSignal,
): Promise<void> => {
  await Promise.all(Array.from({ length: workers }, () => runWorker(nextJob, onResult, signal)));
};

const runWorker = async (
  nextJob: () => Job | undefined,
  onResult: (result: JobResult) => void,
  signal: AbortSignal,
): Promise<void> => {
  let child = startWorker();
  try {
    for (let job = nextJob(); job !== undefined && !signal.aborted; job = nextJob()) {
      const result = await resultOf(child, job, signal);
      if (result === undefined) return;
      onResult(result);
      if (result.kind === "outcome") continue;
      child.kill();
      child = startWorker();
    }
  } finally {
    child.kill();
  }
};

const startWorker = (): ChildProcess =>
  fork(fileURLToPath(new URL("./worker.js", import.meta.url)), { execArgv: WORKER_FLAGS, serialization: "advanced" });

const resultOf = (child: ChildProcess, job: Job, signal: AbortSignal): Promise<JobResult | undefined> =>
  new Promise((resolve) => {
    const settle = (result: JobResult | undefined): void => {
      child.off("message", onMessage);
      child.off("exit", onExit);
      signal.removeEventListener("abort", onAbort);
      resolve(result);
    };
    const onMessage = (result: JobResult): void => settle(result);
    const onExit = (code: number | null): void =>
      settle({ kind: "broken", seed: job.seed, message: `the worker process exited with ${code ?? "a signal"}` });
    const onAbort = (): void => settle(undefined);
    child.on("message", onMessage);
    child.on("exit", onExit);
    signal.addEventListener("abort", onAbort);
    child.send(job);
  });
