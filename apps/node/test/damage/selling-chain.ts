import { cp, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { type Client, defineKinds, memoryClientStorage, openClient, type Uuid } from "@concordat/client";
import { expect, onTestFinished } from "vitest";
import { TestIssuer } from "../../../../scripts/testing/test-issuer.js";
import { QUICK } from "../remedies/link-situations.js";
import { eventually } from "../testing/eventually.js";
import { freePort } from "../testing/free-port.js";
import { fetchOnce } from "../testing/http.js";
import { converge, type TestNode } from "../testing/node.js";
import { createCaller, createNode } from "../testing/nodes.js";
import { holdsItsPart, joinShop } from "../testing/sites.js";
import { applyKinds } from "../testing/sync-node.js";

const area = { type: "string", index: true } as const;

export const KINDS = defineKinds({
  stock: { area, sold: { merge: "counter" } },
  sale: { area, status: { type: "string" }, receipt: { type: "string" } },
  memo: { text: { type: "string" } },
});

export interface Shop {
  /** The computer that currently has the shop's host name. */
  node: TestNode;
  readonly stock: Uuid;
  readonly tablets: readonly [Client<typeof KINDS>, Client<typeof KINDS>];
  /** The ledger: the status of every sale that a tablet has accepted. */
  readonly sales: Map<Uuid, string>;
}

/** A retail chain whose tablets keep a ledger outside the database. */
export class SellingChain {
  #receipts = 0;

  private constructor(
    readonly hubs: [TestNode, ...TestNode[]],
    readonly shops: readonly [Shop, Shop],
  ) {}

  /** Starts one hub and two shops with two tablets each. */
  static async start(): Promise<SellingChain> {
    const [hub, issuer] = [await createHub(), await TestIssuer.start()];
    await hub.start();
    await applyKinds(hub, KINDS);
    return new SellingChain([hub], [await openShop(hub, "shop-7", issuer), await openShop(hub, "shop-8", issuer)]);
  }

  /** A string that only the newest sale contains. */
  get lastReceipt(): string {
    return `Receipt ${this.#receipts}.`;
  }

  async addHub(): Promise<TestNode> {
    const hub = await createHub();
    await hub.json("join", (await this.hubs[0].json<{ token: string }>("invite")).token);
    await hub.start();
    this.hubs.push(hub);
    return hub;
  }

  /**
   * Makes a sale on each tablet. The second tablet of a shop also takes the payment for the first tablet's sale, if that
   * sale has reached it. A tablet whose shop is down keeps its sale in its queue.
   */
  async sell(): Promise<void> {
    for (const { node, sales, stock, tablets } of this.shops) {
      let previous: Uuid | undefined;
      for (const tablet of tablets) {
        await trySync(tablet);
        const paid = previous && (await tablet.kinds.sale.get(previous))?.uuid;
        this.#receipts += 1;
        const { result } = await tablet.transact(async ({ kinds }) => {
          if (paid) await kinds.sale.modify(paid, { status: "paid" });
          await kinds.stock.modify(stock, { sold: { increment: 1 } });
          return kinds.sale.create({ area: node.origin, status: "open", receipt: this.lastReceipt });
        });
        if (paid) sales.set(paid, "paid");
        sales.set(result, "open");
        previous = result;
        await trySync(tablet);
      }
    }
  }

  /** Syncs a shop's tablets until their queues are empty. A node that is behind first waits 30 s for replication. */
  async drain({ tablets }: Shop): Promise<void> {
    const syncAll = () => Promise.all(tablets.toReversed().map(trySync));
    await eventually(syncAll, (problems) => problems.every((problem) => problem === undefined));
    for (const tablet of tablets) expect(tablet.status()).toMatchObject({ rejected: [], unsent: 0 });
  }

  /** Waits until every node is ready and has its part of the data, and compares that data with the ledger. */
  async audit(): Promise<void> {
    const [hub] = this.hubs;
    for (const { socketPath } of [...this.hubs, ...this.shops.map(({ node }) => node)])
      await eventually(
        () => fetchOnce({ socketPath, path: "/readyz" }),
        ({ status }) => status === 200,
      );
    for (const shop of this.shops) {
      await this.drain(shop);
      await holdsItsPart(shop.node, hub);
      await this.drain(shop);
      await expectLedger(shop, shop.node);
      await expectLedger(shop, hub);
    }
    await converge(...this.hubs);
  }
}

export const expectLedger = async ({ node: { origin }, sales, stock }: Shop, at: TestNode): Promise<void> => {
  const entries = (await at.export()).split("\n").flatMap((line) => (line === "" ? [] : [JSON.parse(line)]));
  const stored = entries.filter(({ attributes }) => attributes.kind === "sale" && attributes.area === origin);
  expect(new Map(stored.map(({ attributes, uuid }) => [uuid, attributes.status]))).toEqual(sales);
  expect((await at.entry(stock)).attributes.sold, `the counter of ${origin} on ${at.origin}`).toBe(sales.size);
};

/** Returns a stopped computer with a copy of a shop's configuration. */
export const createSpare = async ({ directory, origin }: TestNode): Promise<TestNode> => {
  const spare = await createCaller(origin);
  for (const name of ["server.toml", "keys.json"]) await cp(join(directory, name), join(spare.directory, name));
  return spare;
};

/** Returns the message of the error, if the sync fails. */
const trySync = (tablet: Pick<Client<typeof KINDS>, "sync">): Promise<string | undefined> =>
  tablet.sync().then(() => undefined, String);

const createHub = async (): Promise<TestNode> => {
  const hub = await createNode();
  await hub.addReplicationLines(QUICK);
  return hub;
};

const openShop = async (hub: TestNode, name: string, issuer: TestIssuer): Promise<Shop> => {
  const stock = (await hub.put({ kind: "stock", area: name, sold: 0 })) as Uuid;
  const [node, address] = [await joinShop(hub, name), `127.0.0.1:${await freePort()}`];
  await writeFile(join(node.directory, "keys.json"), JSON.stringify(issuer.keySet));
  await node.editConfig(
    (text) => `${text}
[sync]
bindaddress = "${address}"
issuer = "${issuer.url}"
audience = "till"
keys = "keys.json"
[sync.rights.clerk]
writes = ["${name}"]
kinds = ["sale", "stock"]
`,
  );
  await node.start();
  const openTablet = async (user: string) => {
    const options = { url: `http://${address}/sync`, user, kinds: KINDS, storage: memoryClientStorage() };
    const tablet = await openClient({ ...options, autoSync: false, accessToken: () => issuer.token({ sub: user }) });
    onTestFinished(() => tablet.close());
    await tablet.sync();
    return tablet;
  };
  return { node, stock, sales: new Map(), tablets: [await openTablet(`ann ${name}`), await openTablet(`bob ${name}`)] };
};
