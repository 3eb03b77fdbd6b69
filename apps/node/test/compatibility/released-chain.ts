import { mkdtemp } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type Client, defineKinds, memoryClientStorage, type openClient } from "@concordat/client";
import type { Uuid } from "@concordat/crdt";
import type { EntryJson } from "@concordat/http-api/json";
import { onTestFinished } from "vitest";
import { parsedLines } from "../released/shown-node.js";
import { eventually } from "../testing/eventually.js";
import { freePort } from "../testing/free-port.js";
import { TestNode } from "../testing/node.js";
import { adoptNode, createCaller } from "../testing/nodes.js";
import { shopToken } from "../testing/sites.js";
import { applyKinds, configureSync } from "../testing/sync-node.js";

const AREA = "shop-7";
const area = { type: "string", index: true } as const;
const KINDS = defineKinds({
  till: { area, sold: { merge: "counter" } },
  sale: { area, receipt: { type: "string" } },
});

export const NODE_NAMES = ["first", "second", "site"] as const;
export type NodeName = (typeof NODE_NAMES)[number];

/** The receipts of the sales that a node or the device has, and the counter that every sale increments. */
export interface Sales {
  readonly receipts: readonly unknown[];
  readonly sold: unknown;
}

/** Two full nodes, a site and the site's device, all of which version 2.0.0 has set up. Each of them can sell. */
export class ReleasedChain {
  device!: Client<typeof KINDS>;
  readonly #receipts: string[] = [];
  readonly #deviceStorage = memoryClientStorage();

  private constructor(
    readonly nodes: Readonly<Record<NodeName, TestNode>>,
    private readonly till: Uuid,
    private readonly route: Awaited<ReturnType<typeof configureSync>>,
  ) {}

  /** @param program The path to the `concordat` script of 2.0.0. */
  static async start(program: string, open: typeof openClient): Promise<ReleasedChain> {
    const [first, second] = await Promise.all([startFullNode(program), startFullNode(program)]);
    await applyKinds(first, KINDS);
    const till = (await first.put({ kind: "till", area: AREA, sold: 0 })) as Uuid;
    await second.json("join", (await first.json<{ token: string }>("invite")).token);

    const site = Object.assign(await createCaller(AREA), { program });
    await site.json("join", await shopToken(first, AREA));
    await site.addReplicationLines("task_poll_interval = 1\n");
    const route = await configureSync(site);
    await site.editConfig((text) =>
      text.replace('kinds = ["sale"]\nread_only_kinds = ["product"]', 'kinds = ["sale", "till"]'),
    );
    await site.start();

    const chain = new ReleasedChain({ first, second, site }, till, route);
    await chain.loadPage(open);
    onTestFinished(() => chain.device.close());
    await eventually(() => chain.syncDevice(), Boolean);
    return chain;
  }

  /** The sales that have been acknowledged so far. */
  get sales(): Sales {
    return { receipts: this.#receipts.toSorted(), sold: this.#receipts.length };
  }

  /** Opens the device's page with a version's client. The device keeps its storage. */
  async loadPage(open: typeof openClient): Promise<void> {
    await this.device?.close();
    this.device = await open({
      url: `http://127.0.0.1:${this.route.port}/sync`,
      user: "ann",
      kinds: KINDS,
      storage: this.#deviceStorage,
      autoSync: false,
      accessToken: () => this.route.issuer.token(),
    });
  }

  /** Returns whether the device has reached its site. */
  syncDevice(): Promise<boolean> {
    return this.device.sync().then(
      () => true,
      () => false,
    );
  }

  async sellOnNode(name: NodeName): Promise<void> {
    const receipt = this.#nextReceipt(name);
    await this.nodes[name].put({ kind: "sale", area: AREA, receipt });
    await this.nodes[name].patch(this.till, { sold: { increment: 1 } });
  }

  /** Queues a sale on the device, without sending it. */
  async sellOnDevice(): Promise<void> {
    const receipt = this.#nextReceipt("device");
    await this.device.transact(async ({ kinds }) => {
      await kinds.sale.create({ area: AREA, receipt });
      await kinds.till.modify(this.till, { sold: { increment: 1 } });
    });
  }

  async readNode(name: NodeName): Promise<Sales> {
    const entries = parsedLines(await this.nodes[name].export()) as EntryJson[];
    return {
      receipts: entries.flatMap(({ attributes }) => attributes.receipt ?? []).sort(),
      sold: entries.find(({ uuid }) => uuid === this.till)?.attributes.sold,
    };
  }

  async readDevice(): Promise<Sales> {
    const { sale, till } = this.device.kinds;
    return {
      receipts: (await sale.query()).entries.map(({ attributes }) => attributes.receipt).sort(),
      sold: (await till.get(this.till))?.attributes.sold,
    };
  }

  #nextReceipt(seller: string): string {
    const receipt = `${seller} ${this.#receipts.length}`;
    this.#receipts.push(receipt);
    return receipt;
  }
}

const startFullNode = async (program: string): Promise<TestNode> => {
  const directory = await mkdtemp(join(tmpdir(), "concordat-test-"));
  const node = Object.assign(adoptNode(TestNode.inDirectory(directory, await freePort())), { program });
  await node.json("init", "--origin", node.origin);
  await node.addReplicationLines("task_poll_interval = 1\n");
  await node.start();
  return node;
};
