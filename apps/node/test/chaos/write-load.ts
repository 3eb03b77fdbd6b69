import { randomUUID } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { fetchOnce } from "../testing/http.js";
import type { TestNode } from "../testing/node.js";

/** Every sixth write creates a new entry that is never modified. */
const CREATE_EVERY = 6;

/** A client that writes to one node and expects every acknowledged write to be durable. */
class Writer {
  readonly uuid = randomUUID();
  /** The number written by the latest acknowledged write. The stored number may be higher, but never lower. */
  acknowledged = 0;
  readonly created: string[] = [];
  #next = 1;

  constructor(
    private readonly node: TestNode,
    private readonly isStopped: () => boolean,
    private readonly attributes: object,
  ) {}

  async run(): Promise<void> {
    while (!this.isStopped()) {
      const number = this.#next++;
      const isCreation = number % CREATE_EVERY === 0;
      const uuid = isCreation ? randomUUID() : this.uuid;
      const status = await this.#put(uuid, number);
      // The daemon has stopped, or has not started yet.
      if (status === undefined) await sleep(5);
      else if (status >= 300) throw new Error(`Writing ${uuid} to ${this.node.origin} failed with status ${status}.`);
      else if (isCreation) this.created.push(uuid);
      else this.acknowledged = number;
    }
  }

  async #put(uuid: string, number: number): Promise<number | undefined> {
    const body = JSON.stringify({ attributes: { ...this.attributes, number, text: "x".repeat(200) } });
    const headers = { "Content-Type": "application/json" };
    const { socketPath } = this.node;
    return fetchOnce({ socketPath, method: "PUT", path: `/v1/entries/${uuid}`, headers, body }).then(
      ({ status }) => (status === 503 ? undefined : status),
      () => undefined,
    );
  }
}

/** Several clients that write to one node as fast as it responds, and record the acknowledged writes. */
export class WriteLoad {
  #stopped = false;
  readonly #writers: readonly Writer[];
  #running: Promise<unknown> = Promise.resolve();
  /** The created entries that have already been found on each node. */
  readonly #found = new Map<TestNode, Set<string>>();

  constructor(
    readonly node: TestNode,
    clients: number,
    /** Additional attributes for every entry. */
    attributes: object = {},
  ) {
    this.#writers = Array.from({ length: clients }, () => new Writer(node, () => this.#stopped, attributes));
  }

  start(): void {
    this.#stopped = false;
    this.#running = Promise.all(this.#writers.map((writer) => writer.run()));
    this.#running.catch(() => undefined);
  }

  /** Stops the clients. Rejects if any write received an unexpected response. */
  async stop(): Promise<void> {
    this.#stopped = true;
    await this.#running;
  }

  get acknowledged(): number {
    return this.#writers.reduce((sum, { acknowledged, created }) => sum + acknowledged + created.length, 0);
  }

  /**
   * Returns the acknowledged writes that are missing on `holder`. By default, created entries that were already found
   * there are not checked again.
   */
  async missingOn(holder: TestNode, creations: "new" | "all" = "new"): Promise<string[]> {
    const missing: string[] = [];
    for (const { uuid, acknowledged } of this.#writers) {
      if (acknowledged === 0) continue;
      const stored = await numberOf(holder, uuid);
      if (stored === undefined || stored < acknowledged)
        missing.push(`${uuid}: ${acknowledged} acknowledged, ${stored} stored`);
    }
    const found = (creations === "new" && this.#found.get(holder)) || new Set<string>();
    this.#found.set(holder, found);
    for (const uuid of this.#writers.flatMap(({ created }) => created)) {
      if (found.has(uuid) || (await numberOf(holder, uuid)) !== undefined) found.add(uuid);
      else missing.push(`${uuid}: created, not stored`);
    }
    return missing;
  }
}

const numberOf = async ({ socketPath }: TestNode, uuid: string): Promise<number | undefined> => {
  const { status, body } = await fetchOnce({ socketPath, path: `/v1/entries/${uuid}` });
  if (status === 404) return undefined;
  return (JSON.parse(body) as { attributes: { number: number } }).attributes.number;
};
