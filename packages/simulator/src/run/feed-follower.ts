import type { Attributes, Entry, Replica } from "@concordat/replica";

/**
 * An application that copies all entries of a node and then follows its change feed. It resumes from the last position
 * that it handled, and reads everything again after a reset.
 */
export class FeedFollower {
  /** The attributes of the copied entries, keyed by UUID. */
  readonly copy = new Map<string, Attributes>();
  isAway = false;
  #position: string | undefined;
  #stop: AbortController | undefined;

  /**
   * Follows `replica` until `stop` is called or the feed ends. Stops following any previous replica. Rejects if the
   * feed fails.
   */
  async follow(replica: Replica): Promise<void> {
    this.stop();
    this.#stop = new AbortController();
    const { signal } = this.#stop;
    const after = this.#position;
    const changes = replica.changes(after === undefined ? { signal } : { signal, after });
    if (after === undefined) await this.#readAll(replica, signal);
    for await (const change of changes) {
      if (change.kind === "reset") await this.#readAll(replica, signal);
      if (signal.aborted) return;
      if (change.kind === "put") this.copy.set(change.uuid, change.attributes);
      if (change.kind === "delete") this.copy.delete(change.uuid);
      this.#position = change.position;
    }
  }

  stop(): void {
    this.#stop?.abort();
  }

  async #readAll(replica: Replica, signal: AbortSignal): Promise<void> {
    const read: Entry[] = [];
    for await (const entry of replica.entries()) read.push(entry);
    if (signal.aborted) return;
    this.copy.clear();
    for (const { uuid, attributes } of read) this.copy.set(uuid, attributes);
  }
}
