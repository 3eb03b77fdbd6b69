import { setTimeout as sleep } from "node:timers/promises";
import { fetchOnce } from "./http.js";
import type { TestNode } from "./node.js";

interface Write {
  /** The time at which the previous write ended. */
  readonly sinceMs: number;
  readonly startedAtMs: number;
  readonly endedAtMs: number;
}

/** The pause between writes, which leaves CPU time for the node. */
const PAUSE_MS = 20;

export class WriteLoad {
  /** The UUIDs of all acknowledged entries. */
  readonly acknowledged: string[] = [];
  readonly refused: string[] = [];
  readonly #writes: Write[] = [];
  readonly #running: Promise<void>;
  #isStopping = false;

  constructor(node: TestNode) {
    this.#running = this.#run(node);
    // `stop` reports errors. Ignore them if the test ends without calling `stop`.
    this.#running.catch(() => undefined);
  }

  async stop(): Promise<void> {
    this.#isStopping = true;
    await this.#running;
  }

  /**
   * Returns the longest delay of a write, minus the slowest simultaneous write of `control`. The control writes to an
   * unrelated node, so this excludes delays caused by the machine.
   */
  longestHoldMs(control: WriteLoad): number {
    return Math.max(...this.#writes.map((write) => durationMs(write) - control.#slowestDuring(write)));
  }

  /**
   * Returns the longest write that overlapped with the given one. Pauses are included, because the machine may have
   * stalled during a pause.
   */
  #slowestDuring({ startedAtMs, endedAtMs }: Write): number {
    const during = this.#writes.filter((write) => write.sinceMs < endedAtMs && write.endedAtMs > startedAtMs);
    return Math.max(0, ...during.map((write) => write.endedAtMs - write.sinceMs));
  }

  async #run({ socketPath }: TestNode): Promise<void> {
    let sinceMs = performance.now();
    for (let index = 0; !this.#isStopping; index += 1) {
      const startedAtMs = performance.now();
      const { status, body } = await fetchOnce({
        socketPath,
        method: "POST",
        path: "/v1/entries",
        headers: { "content-type": "application/json" },
        body: JSON.stringify({ attributes: { title: `under load ${index}` } }),
      });
      const endedAtMs = performance.now();
      this.#writes.push({ sinceMs, startedAtMs, endedAtMs });
      sinceMs = endedAtMs;
      if (status === 201) this.acknowledged.push((JSON.parse(body) as { uuid: string }).uuid);
      else this.refused.push(body);
      await sleep(PAUSE_MS);
    }
  }
}

const durationMs = ({ startedAtMs, endedAtMs }: Write): number => endedAtMs - startedAtMs;
