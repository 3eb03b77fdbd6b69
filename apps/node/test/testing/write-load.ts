import { setTimeout as sleep } from "node:timers/promises";
import { fetchOnce } from "./http.js";
import type { TestNode } from "./node.js";

/** The pause between writes, which leaves CPU time for the node. */
const PAUSE_MS = 20;

export class WriteLoad {
  /** The UUIDs of all acknowledged entries. */
  readonly acknowledged: string[] = [];
  readonly refused: string[] = [];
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

  async #run({ socketPath }: TestNode): Promise<void> {
    for (let index = 0; !this.#isStopping; index += 1) {
      const { status, body } = await fetchOnce({
        socketPath,
        method: "POST",
        path: "/v1/entries",
        headers: { "content-type": "application/json" },
        body: JSON.stringify({ attributes: { title: `under load ${index}` } }),
      });
      if (status === 201) this.acknowledged.push((JSON.parse(body) as { uuid: string }).uuid);
      else this.refused.push(body);
      await sleep(PAUSE_MS);
    }
  }
}
