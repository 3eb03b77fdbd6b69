// A bad day in a retail chain, with each node in its own process. Headquarters embeds a replica, a second hub runs
// the daemon, and a shop runs the daemon with log-in. The shop's line goes down, a tablet sells and uploads a photo,
// and the shop restarts with one damaged row. When the line returns, every write must arrive exactly once.
import { randomBytes } from "node:crypto";
import { fileURLToPath } from "node:url";
import { defineKinds, memoryClientStorage, openClient } from "@concordat/client";
import type { Uuid } from "@concordat/crdt";
import { expect, onTestFinished, test } from "vitest";
import { CLI } from "../testing/command.js";
import { dataOf, flipBitIn } from "../testing/damaged-files.js";
import { freePort } from "../testing/free-port.js";
import { converge, useProcesses } from "../testing/node.js";
import { createCaller, createNode } from "../testing/nodes.js";
import { behindPoorLink, startPoorLink } from "../testing/poor-link.js";
import { holdsItsPart } from "../testing/sites.js";
import { configureSync } from "../testing/sync-node.js";

useProcesses();

const SHOP = "shop-7";
const area = { type: "string", index: true } as const;
const kinds = defineKinds({
  product: { area, title: { type: "string" } },
  till: { area, takings: { merge: "counter" } },
  sale: { area, title: { type: "string" }, photo: { type: "file" } },
});

const startHeadquarters = async () => {
  const [node, port, hiddenPort] = [await createCaller("headquarters"), await freePort(), await freePort()];
  const line = await startPoorLink(port, hiddenPort);
  node.program = fileURLToPath(new URL("embedded-headquarters.mjs", import.meta.url));
  await node.start({
    BIND_ADDRESS: `127.0.0.1:${hiddenPort}`,
    KINDS: JSON.stringify(kinds),
    ORIGIN: `repl://localhost:${port}`,
  });
  node.program = CLI;
  const invite = async (...options: string[]) =>
    (await node.json<{ token: string }>("invite", ...options, "-c", "./data")).token;
  return { invite, line, node };
};

const startSecondHub = async (token: string) => {
  const node = await createNode();
  const line = await behindPoorLink(node);
  await node.start();
  await node.json("join", token);
  return { line, node };
};

const startShop = async (token: string) => {
  const node = await createCaller(SHOP);
  await node.json("join", token);
  await node.addReplicationLines("task_poll_interval = 1\n");
  const { issuer, port } = await configureSync(node, 'offline_grace = "3d"');
  await node.editConfig((text) => text.replace('kinds = ["sale"]', 'kinds = ["sale", "till"]'));
  await node.start();
  const openTablet = async () => {
    const tablet = await openClient({
      url: `http://127.0.0.1:${port}/sync`,
      user: "ann",
      kinds,
      storage: memoryClientStorage(),
      autoSync: false,
      accessToken: () => issuer.token(),
    });
    onTestFinished(() => tablet.close());
    await expect.poll(() => tablet.sync().then(() => true)).toBe(true);
    return tablet;
  };
  return { issuer, node, openTablet };
};

test("every sale and photo of an offline shop with a damaged row arrives once", async () => {
  const headquarters = await startHeadquarters();
  const second = await startSecondHub(await headquarters.invite());
  const shop = await startShop(await headquarters.invite("--name", SHOP, "--reads", `all,${SHOP}`, "--writes", SHOP));
  const hubs = [headquarters, second];

  const tablet = await shop.openTablet();
  const till = await tablet.kinds.till.create({ area: SHOP });
  const sell = async (title: string, price: number) => {
    const { result } = await tablet.transact(async (tx) => {
      await tx.kinds.till.modify(till, { takings: { increment: price } });
      return tx.kinds.sale.create({ area: SHOP, title });
    });
    return result;
  };
  const oldSale = (await headquarters.node.put({ kind: "sale", area: SHOP, title: "Sale of last spring" })) as Uuid;
  await sell("Before the outage", 1);
  await tablet.sync();
  for (const { node } of hubs) await holdsItsPart(shop.node, node);

  for (const { line } of hubs) line.breaksAfterBytes = 0;
  shop.issuer.disconnect();
  const photo = randomBytes(300_000);
  const saleWithPhoto = await sell("During the outage", 10);
  await tablet.kinds.sale.putFile(saleWithPhoto, "photo", new Blob([photo], { type: "image/jpeg" }));
  await tablet.sync();
  await second.node.put({ kind: "product", area: "all", title: "Tea" });

  await shop.node.stop();
  flipBitIn(dataOf(shop.node), "Sale of last spring");
  await shop.node.start();
  // The node salvages its database at the first start after it has noticed the damage.
  await expect(shop.node.entry(oldSale)).rejects.toThrow();
  await shop.node.restart();
  await shop.node.put({ kind: "sale", title: "Sold through the API" });
  await sell("After the damage", 100);
  // The shop cannot offer a complete download, so the tablet keeps its entries and queues its sale.
  await expect(tablet.sync()).rejects.toThrow();
  expect(tablet.status()).toMatchObject({ unsent: 1, rejected: [] });
  expect(await tablet.kinds.sale.get(oldSale)).toBeDefined();
  for (const { node } of hubs) expect(await node.has(saleWithPhoto)).toBe(false);

  for (const { line } of hubs) line.breaksAfterBytes = Number.POSITIVE_INFINITY;
  await expect.poll(() => shop.node.has(oldSale)).toBe(true);
  await expect.poll(() => tablet.sync().then(() => tablet.status())).toMatchObject({ unsent: 0, rejected: [] });
  await converge(headquarters.node, second.node);
  for (const { node } of hubs) {
    await holdsItsPart(shop.node, node);
    expect((await node.entry(till)).attributes.takings).toBe(111);
  }
  expect((await shop.node.verify()).problems).toEqual([]);

  const { product, sale } = (await shop.openTablet()).kinds;
  expect(await product.count()).toBe(1);
  expect((await sale.query()).entries.map(({ attributes }) => attributes.title).sort()).toEqual([
    "After the damage",
    "Before the outage",
    "During the outage",
    "Sale of last spring",
    "Sold through the API",
  ]);
  const fetched = (await sale.getFile(saleWithPhoto, "photo")) as Blob;
  expect(photo.equals(new Uint8Array(await fetched.arrayBuffer()))).toBe(true);
});
