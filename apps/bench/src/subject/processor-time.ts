import { setTimeout as wait } from "node:timers/promises";
import { IS_TINY } from "../sized.js";

/** Returns the CPU time that all threads of this process have used, in milliseconds. */
export const processorMs = (): number => {
  const { system, user } = process.cpuUsage();
  return (system + user) / 1_000;
};

const IDLE_MS = 250;
const IDLE_PROCESSOR_MS_MAX = 3;

/** Resolves once no thread of this process has used the CPU for a while. */
export const untilIdle = async (): Promise<void> => {
  while (!IS_TINY) {
    const beforeMs = processorMs();
    await wait(IDLE_MS);
    if (processorMs() - beforeMs < IDLE_PROCESSOR_MS_MAX) return;
  }
};
