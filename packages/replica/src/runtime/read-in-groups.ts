import { REPLICA_LIMITS } from "./replica-limits.js";

const GROUP_LENGTH = { first: 4, max: 32 } as const;

/**
 * Passes `items` to `read` in groups that fit into memory. The sizes of entries are unknown before they are read, so
 * the groups start small, and grow while little has arrived.
 *
 * @param read returns the number of bytes that it has read.
 */
export const readInGroups = async <T>(items: readonly T[], read: (group: T[]) => Promise<number>): Promise<void> => {
  for (let start = 0, length: number = GROUP_LENGTH.first; start < items.length;) {
    const bytes = await read(items.slice(start, start + length));
    start += length;
    length = bytes < REPLICA_LIMITS.pageBytesMax ? Math.min(4 * length, GROUP_LENGTH.max) : GROUP_LENGTH.first;
  }
};
