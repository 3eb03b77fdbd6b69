import { processorMs, untilIdle } from "../subject/processor-time.js";
import type { Work } from "./work.js";

/* The functions through which `takeTurns` drives a measured process. */

let current: Work;

export const setWork = (work: Work): void => {
  current = work;
};

export const prepare = async (count: number): Promise<void> => void (await current.prepare?.(count));

export const run = async (count: number): Promise<void> => void (await current.run(count));

/** Waits for checkpoints and compilers, and returns the CPU time that the process has used, in milliseconds. */
export const settle = (): Promise<number> => untilIdle().then(processorMs);
