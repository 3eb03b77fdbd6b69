import { readFile } from "node:fs/promises";

/** The peak memory of a process, in bytes. */
export interface PeakMemory {
  /** Private memory, such as the heap and buffers. */
  readonly privateBytes: number;
  /** All resident memory, including database pages that the operating system can reclaim. */
  readonly residentBytes: number;
}

const SAMPLE_INTERVAL_MS = 50;

/** Samples the memory of a process from /proc. */
export const watchMemory = (pid: number): { stop(): Promise<PeakMemory> } => {
  let peak: PeakMemory = { privateBytes: 0, residentBytes: 0 };
  const sample = async (): Promise<void> => {
    const status = await readFile(`/proc/${pid}/status`, "utf8");
    const privateBytes = Math.max(peak.privateBytes, bytesOf(status, "RssAnon"));
    peak = { privateBytes, residentBytes: bytesOf(status, "VmHWM") };
  };
  const timer = setInterval(() => void sample().catch(() => undefined), SAMPLE_INTERVAL_MS);
  return {
    stop: async () => {
      clearInterval(timer);
      await sample();
      return peak;
    },
  };
};

const bytesOf = (status: string, name: string): number => {
  const [, kibibytes] = new RegExp(`^${name}:\\s+(\\d+) kB$`, "m").exec(status) ?? [];
  return Number(kibibytes ?? 0) * 1024;
};
