import { statfsSync } from "node:fs";
import { StorageError } from "@concordat/storage";

/** After a write fails, the disk counts as full until this much additional space has been freed. */
const FREED_BYTES_MIN = 1024 * 1024;

/** How long the disk counts as full after a failed write, if free space cannot be measured. */
const REFUSAL_COUNTS_MS = 300_000;

/** Tracks whether the disk is full, based on the result of the last write and on the space freed since. */
export class DiskSpace {
  readonly #directory: string | undefined;
  readonly #monotonicMs: () => number;
  #refused: { readonly atMs: number; readonly freeBytes: number | undefined } | undefined;

  /** @param directory the store's directory, or `undefined` if the store is not on a local disk */
  constructor(directory: string | undefined, monotonicMs: () => number) {
    this.#directory = directory;
    this.#monotonicMs = monotonicMs;
  }

  note(error: unknown): void {
    if (error === undefined) this.#refused = undefined;
    else if (error instanceof StorageError && error.code === "store_full")
      this.#refused = { atMs: this.#monotonicMs(), freeBytes: this.#freeBytes() };
  }

  get isFull(): boolean {
    if (this.#refused === undefined) return false;
    const { atMs, freeBytes: before } = this.#refused;
    const now = this.#freeBytes();
    const isOver =
      now === undefined || before === undefined
        ? this.#monotonicMs() - atMs > REFUSAL_COUNTS_MS
        : now >= before + FREED_BYTES_MIN;
    if (isOver) this.#refused = undefined;
    return !isOver;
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
