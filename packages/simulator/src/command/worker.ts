import { simulate } from "../simulate.js";
import { type Job, type JobResult, optionsOf } from "./job.js";

// Capturing stack traces for thousands of simulated errors would be slow.
Error.stackTraceLimit = 0;

let seed = -1;

const answer = (result: JobResult): void => {
  process.send?.(result);
};

/** Reports an unhandled error or rejection, which would terminate a real node's process. */
const broken = (error: unknown): void => {
  answer({ kind: "broken", seed, message: error instanceof Error ? `${error.name}: ${error.message}` : String(error) });
};
process.on("unhandledRejection", broken);
process.on("uncaughtException", broken);
process.on("disconnect", () => process.exit());

process.on("message", async (job: Job) => {
  seed = job.seed;
  const startedAt = performance.now();
  try {
    const outcome = await simulate(await optionsOf(job));
    answer({ kind: "outcome", outcome: { ...outcome, elapsedMs: performance.now() - startedAt } });
  } catch (error) {
    broken(error);
  }
});
