import { execFileSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";

/**
 * Returns the resident memory of a node's process. Two methods are needed, because macOS has no /proc, and a minimal
 * Linux system has no `ps`.
 */
export const residentMiB = ({
  process: { pid },
}: {
  readonly process: { readonly pid: number | undefined };
}): number => {
  const kibibytes = existsSync("/proc/self/status")
    ? /VmRSS:\s+(\d+) kB/.exec(readFileSync(`/proc/${pid}/status`, "utf8"))?.[1]
    : execFileSync("ps", ["-o", "rss=", "-p", String(pid)], { encoding: "utf8" });
  return Number(kibibytes) / 1_024;
};
