import type { StorageError } from "./storage-error.js";

/** A commit that is waiting in a `GroupQueue`, with the functions that complete its promise. */
export interface PendingCommit<B> {
  readonly batch: B;
  readonly bytes: number;
  readonly resolve: () => void;
  readonly reject: (error: StorageError) => void;
}

/**
 * Implements group commit for adapters that can write only one transaction at a time. Commits that arrive while a group
 * is being written form the next group, so that many writers share one sync.
 */
export class GroupQueue<B> {
  #waiting: PendingCommit<B>[] = [];
  #writing: Promise<void> | undefined;

  /**
   * @param groupBytesMax A group ends once it reaches this many bytes.
   * @param write Must resolve or reject every commit in the group, and never reject itself. It is called for one group
   * at a time.
   */
  constructor(
    private readonly groupBytesMax: number,
    private readonly write: (group: readonly PendingCommit<B>[]) => Promise<void>,
  ) {}

  /**
   * Queues a commit, which the `write` callback later resolves or rejects. `bytes` is the size that counts toward
   * `groupBytesMax`.
   */
  commit(batch: B, bytes: number): Promise<void> {
    const committed = new Promise<void>((resolve, reject) => {
      this.#waiting.push({ batch, bytes, resolve, reject });
    });
    this.#writing ??= this.#writeAll();
    return committed;
  }

  /** Resolves when all queued commits have resolved or rejected. */
  async idle(): Promise<void> {
    await this.#writing;
  }

  async #writeAll(): Promise<void> {
    await Promise.resolve();
    for (let group = this.#nextGroup(); group.length > 0; group = this.#nextGroup()) await this.write(group);
    this.#writing = undefined;
  }

  #nextGroup(): PendingCommit<B>[] {
    let sum = 0;
    const last = this.#waiting.findIndex(({ bytes }) => {
      sum += bytes;
      return sum >= this.groupBytesMax;
    });
    return this.#waiting.splice(0, last === -1 ? this.#waiting.length : last + 1);
  }
}
