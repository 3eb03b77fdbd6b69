import { statfsSync } from "node:fs";
import { type Batch, StorageError } from "@concordat/storage";

/** After a write fails, the disk is considered full until this much additional space has been freed. */
const FREED_BYTES_MIN = 1024 * 1024;

/** How long the disk is considered full after a failed write, if the amount of free space is inconclusive. */
const REJECTION_COUNTS_MS = 300_000;

interface Rejection {
  readonly atMs: number;
  readonly freeBytes: number | undefined;
  /** The size of the largest commit that has failed since the disk became full. */
  readonly commitBytes: number;
  /** Whether a smaller commit has succeeded since the failure. */
  hasSmallerFitted: boolean;
}

/**
 * Tracks whether the disk is full, based on the results of commits and on the space freed since the last failure.
 *
 * The disk is still considered full after a smaller commit succeeds. Small writes of replication metadata often fit
 * into space that is already allocated, even while all application writes fail.
 */
export class DiskSpace {
  readonly #directory: string | undefined;
  readonly #monotonicMs: () => number;
  #rejection: Rejection | undefined;

  /** @param directory the store's directory, or `undefined` if the store is not on a local disk */
  constructor(directory: string | undefined, monotonicMs: () => number) {
    this.#directory = directory;
    this.#monotonicMs = monotonicMs;
  }

  /** Records the result of a commit. `error` is `undefined` if the commit succeeded. */
  note(batch: Batch, error: unknown): void {
    const before = this.#rejection;
    if (error instanceof StorageError && error.code === "store_full") {
      const commitBytes = Math.max(bytesOf(batch), before?.commitBytes ?? 0);
      const [atMs, freeBytes] = [this.#monotonicMs(), this.#freeBytes()];
      this.#rejection = { atMs, freeBytes, commitBytes, hasSmallerFitted: false };
    } else if (error === undefined && before !== undefined) {
      if (bytesOf(batch) >= before.commitBytes) this.#rejection = undefined;
      else before.hasSmallerFitted = true;
    }
  }

  get isFull(): boolean {
    if (this.#rejection !== undefined && this.#isOver(this.#rejection)) this.#rejection = undefined;
    return this.#rejection !== undefined;
  }

  #isOver({ atMs, freeBytes: before, hasSmallerFitted }: Rejection): boolean {
    const now = this.#freeBytes();
    const isOld = this.#monotonicMs() - atMs > REJECTION_COUNTS_MS;
    if (now === undefined || before === undefined) return isOld;
    // A commit can fail even though the disk has free space, because of a quota or because the commit is very large.
    return now >= before + FREED_BYTES_MIN || (isOld && hasSmallerFitted && now >= FREED_BYTES_MIN);
  }

  #freeBytes(): number | undefined {
    if (this.#directory === undefined) return undefined;
    try {
      const { bavail, bsize } = statfsSync(this.#directory);
      return bavail * bsize;
    } catch {
      return undefined;
    }
  }
}

const bytesOf = ({ operations }: Batch): number =>
  operations.reduce((sum, { key, value }) => sum + key.length + (value?.length ?? 0), 0);
