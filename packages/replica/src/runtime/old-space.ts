const MIB = 2 ** 20;
const OLD_SPACE_FLAG = /--max[-_]old[-_]space[-_]size=(\d+)/g;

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
