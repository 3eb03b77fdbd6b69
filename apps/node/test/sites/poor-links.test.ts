import { randomBytes } from "node:crypto";
import { expect, test } from "vitest";
import { eventually } from "../testing/eventually.js";
import type { TestNode } from "../testing/node.js";
import { createNode } from "../testing/nodes.js";
import { behindPoorLink } from "../testing/poor-link.js";
import { holdsItsPart, startShop } from "../testing/sites.js";

const noise = (characters: number): string => randomBytes(0.75 * characters).toString("base64");

const startChain = async () => {
  const hub = await createNode();
  const link = await behindPoorLink(hub);
  await hub.start();
  const shop = await startShop(hub, "north");
  await arrives(hub, await shop.put({ item: "first sale" }));
  return { hub, link, shop };
};

const arrives = (node: TestNode, uuid: string): Promise<boolean> => eventually(() => node.has(uuid), Boolean, 90_000);

test("at 32 kbit/s, entries that take longer than the frame timeout do not block later changes", async () => {
  const { hub, link, shop } = await startChain();
  Object.assign(link, { bytesPerSecond: 4_000, carriedBytes: 0 });
  await Promise.all([shop.put({ scan: noise(128_000) }), hub.put({ area: "all", picture: noise(128_000) })]);
  await arrives(hub, await shop.put({ item: "sale" }));
  await holdsItsPart(shop, hub, 60_000);
  expect(link.carriedBytes).toBeLessThan(370_000);
}, 180_000);

test("over a link that breaks after every 500 kB, a new area of 2 MB and the sales arrive", async () => {
  const { hub, link, shop } = await startChain();
  const offers = await Promise.all(
    Array.from({ length: 100 }, () => hub.put({ area: "offers", picture: noise(20_000) })),
  );
  link.breaksAfterBytes = 500_000;
  expect(await hub.run("members", "areas", "north", "--reads", "all,north,offers")).toMatchObject({ exitCode: 0 });
  await arrives(hub, await shop.put({ item: "sale" }));
  for (const offer of offers) await arrives(shop, offer);
  expect(link.carriedBytes).toBeLessThan(4_000_000);
}, 180_000);

test("a shop joins over a link that breaks after every 500 kB", async () => {
  const hub = await createNode();
  const link = await behindPoorLink(hub);
  await hub.start();
  await Promise.all(Array.from({ length: 60 }, () => hub.put({ area: "all", picture: noise(20_000) })));
  link.breaksAfterBytes = 500_000;
  await holdsItsPart(await startShop(hub, "north"), hub);
}, 180_000);

test("headquarters names the cause if no connection lasts long enough for an entry", async () => {
  const { hub, link, shop } = await startChain();
  link.breaksAfterBytes = 100_000;
  const scan = await shop.put({ scan: noise(200_000) });
  await eventually(
    async () => JSON.stringify((await hub.status()).conditions),
    (conditions) => conditions.includes("before they made any progress") && conditions.includes("largest entry"),
    60_000,
  );
  link.breaksAfterBytes = Number.POSITIVE_INFINITY;
  await arrives(hub, scan);
  await hub.linkIs(shop, "in-sync");
}, 180_000);
