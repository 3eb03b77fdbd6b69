import { setTimeout as sleep } from "node:timers/promises";
import { fetchOnce } from "../testing/http.js";
import type { TestNode } from "../testing/node.js";

/** A client that increments a counter on one node, and tracks the minimum value that the counter must have. */
export class CounterLoad {
  acknowledged = 0;
  /** The number of increments that received no response. The node may have applied them before it stopped. */
  unanswered = 0;
  #stopped = false;
  #running: Promise<void> = Promise.resolve();

  constructor(
    private readonly node: TestNode,
    private readonly uuid: string,
  ) {}

  start(): void {
    this.#stopped = false;
    this.#running = this.#run();
    this.#running.catch(() => undefined);
  }

  async stop(): Promise<void> {
    this.#stopped = true;
    await this.#running;
  }

  async #run(): Promise<void> {
    while (!this.#stopped) {
      const status = await this.#increment();
      if (status === undefined) this.unanswered += 1;
      else if (status < 300) this.acknowledged += 1;
      await sleep(5);
    }
  }

  #increment(): Promise<number | undefined> {
    const body = JSON.stringify({ attributes: { hits: { increment: 1 } } });
    const headers = { "Content-Type": "application/json" };
    const path = `/v1/entries/${this.uuid}/modify`;
    return fetchOnce({ socketPath: this.node.socketPath, method: "POST", path, headers, body }).then(
      ({ status }) => status,
      () => undefined,
    );
  }
}
