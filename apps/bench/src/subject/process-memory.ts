import { readFileSync, writeFileSync } from "node:fs";

const SAMPLE_INTERVAL_MS = 20;
const KIB_PER_MIB = 1_024;

/**
 * Starts watching a process, and returns a function that reports the peak growth of its resident memory in MiB,
 * including mapped files. The result is 0 on systems other than Linux.
 */
export const watchGrowth = (pid: number): (() => number) => {
  if (process.platform !== "linux") return () => 0;
  writeFileSync(`/proc/${pid}/clear_refs`, "5");
  const before = memoryMiB(pid, "VmRSS");
  return () => Math.max(0, memoryMiB(pid, "VmHWM") - before);
};

/**
 * Starts watching a process, and returns a function that reports its peak private memory in MiB, excluding mapped
 * files.
 */
export const watchOwnMemory = (pid: number): (() => number) => {
  let peak = 0;
  const sample = (): void => {
    peak = Math.max(peak, memoryMiB(pid, "RssAnon"));
  };
  const timer = setInterval(sample, SAMPLE_INTERVAL_MS);
  return () => {
    clearInterval(timer);
    sample();
    return peak;
  };
};

/** Returns the resident pages of a process's mapped files in MiB. The operating system can reclaim them at any time. */
export const mappedMemoryMiB = (pid: number): number => memoryMiB(pid, "RssFile");

const memoryMiB = (pid: number, field: string): number => {
  if (process.platform !== "linux") return 0;
  const found = new RegExp(`^${field}:\\s+(\\d+) kB`, "m").exec(readFileSync(`/proc/${pid}/status`, "utf8"));
  return Number(found?.[1] ?? 0) / KIB_PER_MIB;
};
