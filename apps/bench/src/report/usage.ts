import { readdirSync, readFileSync } from "node:fs";

/** The resources that a job has used. Unlike elapsed time, these figures hardly depend on other load on the machine. */
export interface Usage {
  readonly processorMs: number;
  /** The number of bytes written to files, sockets and pipes, and the number of system calls that wrote them. */
  readonly writtenBytes: number;
  readonly writeCalls: number;
}

/** The unit of the times in `/proc/PID/stat`. */
const TICK_MS = 10;

/** The positions of fields in `/proc/PID/stat`, counted from the field after the command's name. */
const [PARENT, CHILDREN_USER_TICKS, CHILDREN_SYSTEM_TICKS] = [1, 13, 14];

/**
 * Runs a job, and returns its result together with the resources that the benchmark's child processes used during the
 * job. The usage is `undefined` on systems other than Linux.
 */
export const withUsage = async <T>(job: () => Promise<T>): Promise<readonly [T, Usage | undefined]> => {
  if (process.platform !== "linux") return [await job(), undefined];
  const before = usageSoFar();
  const result = await job();
  const after = usageSoFar();
  return [result, usageOf((field) => Math.max(0, after[field] - before[field]))];
};

/** Builds a `Usage` object by computing each of its fields. */
export const usageOf = (compute: (field: keyof Usage) => number): Usage => ({
  processorMs: compute("processorMs"),
  writtenBytes: compute("writtenBytes"),
  writeCalls: compute("writeCalls"),
});

/**
 * Sums the resource usage of running and exited child processes. Linux adds an exited child's usage to its parent's
 * counters.
 */
const usageSoFar = (): Usage => {
  const children = namesIn("/proc").filter((pid) => /^\d+$/.test(pid) && statOf(pid)[PARENT] === process.pid);
  const own = statOf("self");
  const endedMs = ((own[CHILDREN_USER_TICKS] ?? 0) + (own[CHILDREN_SYSTEM_TICKS] ?? 0)) * TICK_MS;
  const threads = children.flatMap((pid) => namesIn(`/proc/${pid}/task`).map((id) => `/proc/${pid}/task/${id}`));
  const runningMs = sum(threads.map((path) => Number(textOf(`${path}/schedstat`).split(" ")[0]) / 1e6));
  const counters = ["self", ...children].map((pid) => textOf(`/proc/${pid}/io`));
  const total = (name: string): number =>
    sum(counters.map((text) => Number(new RegExp(`^${name}: (\\d+)`, "m").exec(text)?.[1] ?? 0)));
  return { processorMs: endedMs + runningMs, writtenBytes: total("wchar"), writeCalls: total("syscw") };
};

const statOf = (pid: string): number[] => {
  const text = textOf(`/proc/${pid}/stat`);
  return text
    .slice(text.lastIndexOf(")") + 2)
    .split(" ")
    .map(Number);
};

const sum = (numbers: readonly number[]): number => numbers.reduce((total, one) => total + one, 0);

/** Returns `gone` if the read fails, because a process or a thread can exit between two reads. */
const unlessGone = <T>(read: () => T, gone: T): T => {
  try {
    return read();
  } catch {
    return gone;
  }
};

const textOf = (path: string): string => unlessGone(() => readFileSync(path, "utf8"), "");

const namesIn = (path: string): string[] => unlessGone(() => readdirSync(path), []);
