import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { setImmediate } from "node:timers/promises";
import type { KindReplica, Kinds, Replica, ReplicaOptions } from "@concordat/replica";
import { CORRECTIONS, type Occasion } from "./corrections.js";
import { Difference } from "./difference.js";
import { Dice } from "./draw/dice.js";
import type { Database, Device } from "./interfaces/typed-calls.js";
import type { Model } from "./model/model.js";
import { AREAS, type Schema } from "./model/schema.js";
import { GROUPS } from "./model/value-types.js";
import { mapValues } from "./model/values.js";
import { rememberProduct, THIS_BUILD } from "./product.js";

export type Node = Database & Omit<Replica, keyof Database>;

/** What one scenario of one seed works with. Its databases are in memory, and its requests use no sockets. */
export class World {
  readonly dice: Dice;
  /** Whether the nodes have the option `strict`. It must not change the result of an ordinary call. */
  readonly isStrict: boolean;
  readonly unhandledRejections: string[] = [];
  /** The outcome of each call through each interface. It has the error codes, which the model does not know. */
  readonly outcomes: string[] = [];
  /** The names of the corrections that have explained a difference of a release. */
  readonly corrections: string[] = [];
  readonly #closers: (() => unknown)[] = [];

  /** @param trace receives a line for each step. */
  constructor(
    name: string,
    readonly schema: Schema,
    private readonly folder: string,
    readonly trace: (line: () => string) => void,
    readonly product = THIS_BUILD,
  ) {
    this.dice = new Dice(name);
    this.isStrict = this.dice.chance(0.5);
    this.#captureRejections();
  }

  /** Opens an application's node that has the drawn schema and the groups. */
  async openNode({ hasIndexes = true, history = false } = {}): Promise<Node> {
    const node = await this.openEmptyNode({ kinds: kindsOf(this.schema, hasIndexes), history });
    await node.transact(async ({ kinds }) => {
      for (const [uuid, name] of GROUPS) await kinds.group.create({ area: AREAS[0], name }, { uuid });
    });
    return node;
  }

  async openEmptyNode(options: Partial<ReplicaOptions>): Promise<Node> {
    const ignore = (): void => {};
    const replica = await this.product.replica.openReplica({
      storage: this.product.storage.memoryStorage(),
      area: "area",
      strict: this.isStrict,
      random: new Dice(`node ${this.dice.random.fraction()}`).random,
      log: { debug: ignore, info: ignore, warn: ignore, error: ignore },
      ...options,
    });
    this.onClose(() => replica.close());
    rememberProduct(replica, this.product);
    return replica as unknown as Node;
  }

  /** Opens a client of `node` that syncs only when it is told to. */
  async openDevice(node: Node, kinds: Kinds = kindsOf(this.schema, false)): Promise<Device> {
    const rights = { user: "ann", reads: AREAS, writes: AREAS, kinds: Object.keys(kinds) };
    const sync = this.product.sync.createSync(node as unknown as KindReplica<Kinds>, {
      rightsOf: () => rights,
      onWarning() {},
      onRejection() {},
    });
    const client = await this.product.client.openClient({
      url: "http://localhost/sync",
      user: rights.user,
      kinds,
      storage: this.product.client.memoryClientStorage(),
      autoSync: false,
      fetch: (url, init) => sync(new Request(url, init)),
      ports: { random: new Dice(`device ${this.dice.random.fraction()}`).random },
    });
    this.onClose(() => client.close());
    await client.sync();
    return client as unknown as Device;
  }

  /**
   * Runs a check, and returns whether it has passed. A release's difference is not thrown if a correction explains it.
   * This build may never differ.
   */
  async unlessCorrected(check: (schema: Schema) => unknown, subject: Pick<Occasion, "hasConditions" | "recheck"> = {}) {
    try {
      await check(this.schema);
      return true;
    } catch (difference) {
      if (this.product === THIS_BUILD || !(difference instanceof Difference)) throw difference;
      for (const { explains, name } of CORRECTIONS) {
        if (!(await explains({ ...subject, difference, schema: this.schema }))) continue;
        this.corrections.push(name);
        return false;
      }
      throw difference;
    }
  }

  /** Like `unlessCorrected`, for a comparison of a query's answer with `model`. */
  async checkAnswer(model: Model, compare: (model: Model) => void): Promise<void> {
    const recheck = (schema: Schema): void => compare(model.withSchema(schema));
    await this.unlessCorrected(recheck, { hasConditions: true, recheck });
  }

  observeOutcome(name: string, rejection: Error | undefined): void {
    this.outcomes.push(`${name}: ${rejection ? (rejection as { code?: unknown }).code : "accepted"}`);
  }

  /** Writes a file, and returns its path. */
  writeFile(name: string, text: string): string {
    this.trace(() => `  ${name}: ${JSON.stringify(text)}`);
    writeFileSync(join(this.folder, name), text);
    return join(this.folder, name);
  }

  onClose(close: () => unknown): void {
    this.#closers.unshift(close);
  }

  async close(): Promise<void> {
    for (const close of this.#closers.splice(0)) await close();
  }

  /** Collects the rejections that would otherwise end the process. */
  #captureRejections(): void {
    const listeners = process.listeners("unhandledRejection");
    process.removeAllListeners("unhandledRejection");
    process.on("unhandledRejection", (error) => this.unhandledRejections.push(String(error)));
    this.onClose(async () => {
      await setImmediate();
      process.removeAllListeners("unhandledRejection");
      for (const listener of listeners) process.on("unhandledRejection", listener);
    });
  }
}

export const asReplica = (node: Node): Replica => node as unknown as Replica;

export const kindsOf = (schema: Schema, hasIndexes: boolean): Kinds => ({
  group: { area: { type: "string", index: true }, name: { type: "string" } },
  ...mapValues(schema, (attributes) =>
    mapValues(attributes, ({ indexRules, rules }) => ({ ...rules, ...(hasIndexes && indexRules) })),
  ),
});
