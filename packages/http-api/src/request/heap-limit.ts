import { getHeapStatistics } from "node:v8";

const MIB = 2 ** 20;
const OLD_SPACE_FLAG = /--max[-_]old[-_]space[-_]size=(\d+)/g;

let limitBytes: number | undefined;

/** Returns how many bytes of long-lived objects the JavaScript heap can hold, or infinity if there is no limit. */
export const heapLimitBytes = (): number => {
  // Bun's heap has no limit, and the number that Bun reports depends on the memory that it has used so far.
  limitBytes ??= process.versions.bun
    ? Number.POSITIVE_INFINITY
    : oldSpaceBytes(getHeapStatistics().heap_size_limit, [process.env.NODE_OPTIONS ?? "", ...process.execArgv]);
  return limitBytes;
};

/**
 * Returns the size of V8's old generation. The limit that V8 reports also includes the young generation, whose size
 * differs between versions of Node.js. An explicit `--max-old-space-size` is therefore more exact.
 *
 * @param options the options of Node.js, of which the last one wins
 */
export const oldSpaceBytes = (reportedBytes: number, options: readonly string[]): number => {
  const [, mib] = [...options.join(" ").matchAll(OLD_SPACE_FLAG)].at(-1) ?? [];
  return Math.min(reportedBytes, Number(mib) * MIB || reportedBytes);
};
