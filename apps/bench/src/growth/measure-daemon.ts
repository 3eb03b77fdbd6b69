import { Agent } from "node:http";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { ask } from "../daemon/ask.js";
import { Daemon } from "../daemon/daemon.js";
import { writeSampleFile } from "../daemon/sample-file.js";
import { median, timeOf } from "../report/measurement.js";
import { watchGrowth } from "../subject/process-memory.js";
import { DAEMON_JOBS, FEW_OF_A_KIND, KIND_RULES } from "./daemon-jobs.js";
import { figuresOf, type JobFigures } from "./growth-figure.js";

const PING_PAUSE_MS = 2;

/** Measures the import that fills a new node, and then each job whose name contains `only`. */
export const measureDaemon = async (
  directory: string,
  entries: number,
  only: string,
): Promise<readonly JobFigures[]> => {
  const daemon = await Daemon.create(join(directory, `${entries}`));
  daemon.configure(KIND_RULES);
  await daemon.start();
  // Do not reuse connections, because the daemon may close one just as the next request starts.
  const agent = new Agent();
  try {
    const file = writeSampleFile(join(directory, `${entries}.ndjson`), entries);
    const figures = [await measureOnce(daemon, agent, () => daemon.run(["import", file]))];
    await ask(agent, daemon.socketPath, { method: "POST", path: "/v1/transactions", body: FEW_OF_A_KIND });
    for (const job of DAEMON_JOBS.filter(({ what }) => what.includes(only)))
      figures.push(await figuresOf(() => measureOnce(daemon, agent, () => job.run(daemon, agent))));
    return figures;
  } finally {
    agent.destroy();
    await daemon.stop();
  }
};

/** Measures one run of a job, while sending small requests to see how long the job blocks them. */
const measureOnce = async (daemon: Daemon, agent: Agent, run: () => Promise<unknown>): Promise<JobFigures> => {
  const memoryMiB = watchGrowth(daemon.pid);
  const times: number[] = [];
  let isRunning = true;
  const asking = (async () => {
    do {
      times.push((await ask(agent, daemon.socketPath, { path: "/livez" })).ms);
      await sleep(PING_PAUSE_MS);
    } while (isRunning);
  })();
  const ms = await timeOf(run).finally(() => {
    isRunning = false;
  });
  await asking;
  return { ms, memoryMiB: memoryMiB(), holdMs: Math.max(...times), requestMs: median(times) };
};
