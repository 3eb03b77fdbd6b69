import { monitorEventLoopDelay } from "node:perf_hooks";
import { setImmediate } from "node:timers/promises";
import { timeOf } from "../report/measurement.js";
import { sampleUuid } from "../sample/sample-entries.js";
import { opened } from "../subject/node.js";
import { watchGrowth } from "../subject/process-memory.js";
import { figuresOf, type JobFigures } from "./growth-figure.js";
import { LIBRARY_JOBS, type LibraryJob } from "./library-jobs.js";

const NANOSECONDS = 1e6;

/**
 * Measures each job in `LIBRARY_JOBS` whose name contains `only`. The jobs run in order, on the node in this process.
 */
export const measureLibrary = async (only: string): Promise<readonly JobFigures[]> => {
  const figures: JobFigures[] = [];
  for (const job of LIBRARY_JOBS.filter(({ what }) => what.includes(only)))
    figures.push(await figuresOf(() => measureOnce(job)));
  return figures;
};

const measureOnce = async (job: LibraryJob): Promise<JobFigures> => {
  const { replica } = opened();
  const requestMs = await timeOf(() => replica.get(sampleUuid(0)));
  const memoryMiB = watchGrowth(process.pid);
  const delay = monitorEventLoopDelay({ resolution: 1 });
  delay.enable();
  const ms = await timeOf(() => job.run(replica));
  await setImmediate();
  delay.disable();
  return { ms, memoryMiB: memoryMiB(), holdMs: delay.max / NANOSECONDS, requestMs };
};
