import { expect, it } from "vitest";
import type { TestNode } from "../testing/node.js";
import { Chain } from "./chain.js";
import { backUp, listConflicts, restore } from "./operator.js";
import { MINUTE_MS } from "./simulated-time.js";

const SITES = 30;
const PRODUCTS = 100;

it(`an only hub with ${SITES} sites is restored without a price list, and lists each lost price once`, async () => {
  const chain = await Chain.start({ hubs: 1, shops: SITES, products: PRODUCTS });
  const [hub] = chain.hubs as [TestNode];
  await backUp(hub);
  await chain.publishPrices(hub, 200);
  await chain.sell();
  await chain.settle();

  const restored = await chain.count("The restore of the only hub", async () => {
    await restore(hub);
    await chain.sell();
    await chain.time.pass(2 * MINUTE_MS);
  });
  expect.soft(restored).toMatchObject({ copies: SITES, copiesOfOneShopMax: 1 });
  const conflicts = await listConflicts(hub);
  expect.soft({ conflicts: conflicts.length, entries: new Set(conflicts).size }).toEqual({
    conflicts: PRODUCTS,
    entries: PRODUCTS,
  });

  expect(await hub.run("conflicts", "resolve", "--kind", "waiting", "--keep", "loser")).toMatchObject({ exitCode: 0 });
  await chain.sell();
  await chain.settle();
  expect((await hub.verify()).problems).toEqual([]);
});
