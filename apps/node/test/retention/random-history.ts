import { Readable } from "node:stream";
import type { Uuid } from "@concordat/crdt";
import { outcomeOf } from "@concordat/replica/internal";
import { type ArchivingCluster, type ClusterNode, NODE_NAMES, type NodeName } from "./archiving-cluster.js";
import { seededFraction } from "./seeds.js";
import { DAY_MS } from "./virtual-time.js";

/** A node or the client. */
interface Writer {
  readonly area: string;
  readonly isSite?: boolean;
  readonly kinds: ClusterNode["db"]["kinds"];
}

type Action = readonly [weight: number, name: string, run: (node: NodeName) => unknown];

/** Applies random writes and faults to a cluster. Each write stores a unique tag, so that it can be found later. */
export class RandomHistory {
  readonly acknowledged: string[] = [];
  /** The tags that a later write has knowingly overwritten. */
  readonly replaced = new Set<string | undefined>();
  /** The values that were written to the register `note` of each order, oldest first. */
  readonly notes = new Map<Uuid, readonly string[]>();
  /** For each tag that a site wrote to an existing entry, that entry. */
  readonly siteEdits = new Map<string, Uuid>();
  /** The tags that were removed from a set. */
  readonly removed = new Set<string>();
  /** The true time of each sale. */
  readonly soldMs = new Map<Uuid, number>();
  readonly trace: string[] = [];
  readonly #fraction: () => number;
  #tagCount = 0;
  #backup: Uint8Array[] | undefined;

  constructor(
    seed: number,
    private readonly cluster: ArchivingCluster,
    private readonly count: (event: string) => void,
  ) {
    this.#fraction = seededFraction(seed);
  }

  async run(steps: number): Promise<void> {
    const actions = this.#actions().flatMap((action) => Array<Action>(action[0]).fill(action));
    for (const node of NODE_NAMES) await this.cluster.time.drive(this.#sell(this.#writerAt(node)));
    for (let step = 0; step < steps; step += 1) {
      const [[, name, run], node] = [this.#pick(actions), this.#pick(NODE_NAMES)];
      this.trace.push(`${name} ${node}`);
      try {
        await run(node);
      } catch (error) {
        if (!Object(error).code) throw error;
        this.count(`rejected call: ${name}, ${Object(error).code}`);
      }
      await this.cluster.time.pass(1);
    }
  }

  #actions(): Action[] {
    const { cluster } = this;
    const { nodes, time } = cluster;
    const client = { area: "shop-1", kinds: cluster.client.kinds as unknown as Writer["kinds"] };
    return [
      [20, "write", (node) => time.drive(this.#write(this.#writerAt(node)))],
      [4, "client write", () => time.drive(this.#write(client))],
      [3, "client sync", () => time.drive(cluster.client.sync())],
      [3, "partition", (node) => cluster.partition(node)],
      [3, "reconnect", (node) => cluster.reconnect(node)],
      [7, "days", () => time.pass(this.#pick([1, 4, 4]) * DAY_MS, 1_100, 1_100)],
      [2, "crash", () => this.#crash()],
      [2, "race", () => this.#race()],
      [1, "wrong clock", () => this.#wrongClock()],
      [1, "revert", () => time.drive(nodes["hub-1"].db.revert({ by: "retention" }))],
      [1, "restore", () => time.drive(this.#backUpOrRestore())],
    ];
  }

  #writerAt(node: NodeName): Writer {
    const area = node.startsWith("shop") ? node : this.#pick(["shop-1", "shop-2"]);
    return { area, isSite: node === area, kinds: this.cluster.nodes[node].db.kinds };
  }

  async #sell({ area, kinds }: Writer): Promise<void> {
    const { nowMs } = this.cluster.time;
    // Some tills have a clock that is twenty years behind.
    const at = new Date(nowMs - this.#pick([0, 0, 0, 7_300]) * DAY_MS);
    await this.#tagged(async (tag) => this.soldMs.set(await kinds.order.create({ area, at, tags: [tag] }), nowMs));
  }

  async #write(writer: Writer, target?: Uuid): Promise<void> {
    const { line, order, refund } = writer.kinds;
    const entry = target ? await order.get(target) : this.#pick((await order.query()).entries);
    if (entry === undefined || this.#fraction() < 0.2) return this.#sell(writer);
    const { uuid, attributes } = entry;
    const { area, note, tags = [] } = attributes;
    const child = this.#pick((await line.query({ where: { order: uuid } })).entries);
    const addTag = (tag: string) => ({ tags: { add: [tag] } });
    const operation = this.#pick(["tag", "tag", "line", "line", "edit line", "note", "note", "remove", "refund"]);
    this.trace.push(`  ${operation} ${uuid}`);
    if (operation === "remove" && tags[0]) {
      await order.modify(uuid, { tags: { remove: [tags[0]] } });
      this.removed.add(tags[0]);
      return;
    }
    await this.#tagged(async (tag) => {
      if (operation === "line") return line.create({ area, order: uuid, tags: [tag] });
      if (operation === "refund") return refund.create({ area, order: uuid, tags: [tag] });
      if (writer.isSite) this.siteEdits.set(tag, operation === "edit line" && child ? child.uuid : uuid);
      if (operation === "edit line" && child) return line.modify(child.uuid, addTag(tag));
      if (operation !== "note") return order.modify(uuid, addTag(tag));
      await order.modify(uuid, { note: tag });
      this.notes.set(uuid, [...(this.notes.get(uuid) ?? []), tag]);
      return this.replaced.add(note);
    });
  }

  async #tagged(write: (tag: string) => Promise<unknown>): Promise<void> {
    this.#tagCount += 1;
    const tag = `t${this.#tagCount}`;
    await write(tag);
    this.acknowledged.push(tag);
    this.trace.push(`  wrote ${tag}`);
  }

  /** Stops the hub after it has archived a batch, and before it has deleted the batch. */
  async #crash(): Promise<void> {
    this.cluster.afterArchiving = () => new Promise(() => this.count("crashes during a pass"));
    await this.cluster.time.pass(DAY_MS, 1_100);
    this.cluster.afterArchiving = undefined;
    await this.cluster.restart("hub-1");
  }

  #race(): void {
    this.cluster.afterArchiving = (rows) => {
      this.count("writes during a pass");
      return this.#write(this.#writerAt("hub-1"), rows[0]?.uuid);
    };
  }

  async #wrongClock(): Promise<void> {
    const { clock } = this.cluster.nodes["hub-1"];
    clock.skewMs = this.#pick([-30, 30, 3_650]) * DAY_MS;
    await this.cluster.time.pass(DAY_MS / 2, 1_100);
    clock.skewMs = 0;
    this.count("wrong clocks");
  }

  async #backUpOrRestore(): Promise<void> {
    const { db } = this.cluster.nodes["hub-1"];
    const pieces = this.#backup;
    this.#backup = pieces ? undefined : [];
    if (pieces)
      this.count((await outcomeOf(db.restore({ backup: Readable.from(pieces), discardLocalChanges: true }))).kind);
    else for await (const piece of db.backup()) this.#backup?.push(piece.slice());
  }

  #pick<T>(choices: readonly T[]): T {
    return choices[Math.floor(this.#fraction() * choices.length)] as T;
  }
}
