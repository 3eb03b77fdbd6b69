// A chain with two hubs goes through two mornings, a price list, a hub's restart, a failover and a restore. The shops
// sell during each event. Afterwards, every hub and every shop must match the ledger.
import { expect, it } from "vitest";
import { campaignTimeoutMs } from "../../../../vitest.defaults.js";
import type { TestNode } from "../testing/node.js";
import { Chain } from "./chain.js";
import { backUp, restore } from "./operator.js";
import { HOUR_MS, MINUTE_MS, SECOND_MS } from "./simulated-time.js";

const { CONCORDAT_SIZES_SITES } = process.env;
const SITES = Number(CONCORDAT_SIZES_SITES ?? 30);
const PRODUCTS = 100;
/** The default of `switch_after`. */
const SWITCH_AFTER_MS = 10 * MINUTE_MS;
const NO_COPY = { copies: 0 };

const night = async (chain: Chain): Promise<void> => {
  await chain.closeShops();
  chain.time.skip(10 * HOUR_MS);
  await chain.time.pass(10 * SECOND_MS);
};

/** The shops start while both hubs are too busy to answer them for half a minute. */
const busyMorning = async (chain: Chain): Promise<void> => {
  await night(chain);
  chain.network.block((from) => from === undefined);
  await chain.openShops();
  await chain.sell();
  await chain.time.pass(20 * SECOND_MS);
  chain.network.heal();
  await chain.settle();
};

/** The shops start while one hub is down for half a minute. */
const morningWithout = async (chain: Chain, hub: TestNode): Promise<void> => {
  await night(chain);
  await hub.stop();
  await chain.openShops();
  await chain.sell();
  await chain.time.pass(20 * SECOND_MS);
  await hub.start();
  await chain.settle();
};

const priceList = async (chain: Chain, hub: TestNode): Promise<void> => {
  await chain.publishPrices(hub, 200);
  await chain.sell();
  await chain.settle();
};

const restart = async (chain: Chain, hub: TestNode): Promise<void> => {
  await hub.stop();
  await chain.sell();
  await chain.time.pass(5 * SECOND_MS);
  await hub.start();
  await chain.settle();
};

/** The machine of `lost` vanishes, with sales that its shops have delivered but that the other hub lacks. */
const failover = async (chain: Chain, lost: TestNode, survivor: TestNode): Promise<void> => {
  const { network, shops, time } = chain;
  network.block((from) => from !== undefined);
  await chain.sell();
  for (const { replica } of shops)
    expect(await replica.waitUntilSent({ timeoutMs: MINUTE_MS })).toEqual({ kind: "sent" });
  network.block((from, to) => from === lost || to === lost);
  await lost.stop();
  network.heal();
  await chain.sell();
  await chain.publishPrices(survivor, 300);
  await time.pass(30 * SECOND_MS);
  time.skip(SWITCH_AFTER_MS);
  await time.untilNone(() =>
    shops.flatMap(({ hub, name }) => (hub === survivor.origin ? [] : `${name} follows ${hub}.`)),
  );
  await chain.settle([survivor]);
};

/** The other hub has returned, and has everything that the backup lacks. */
const restoreHub = async (chain: Chain, hub: TestNode): Promise<void> => {
  await restore(hub);
  await chain.sell();
  await chain.settle();
};

it(
  `two hubs with ${SITES} sites lose nothing in two mornings, a price list, a restart, a failover and a restore`,
  async () => {
    const chain = await Chain.start({ hubs: 2, shops: SITES, products: PRODUCTS });
    const [a, b] = chain.hubs as [TestNode, TestNode];
    const shopsOfA = chain.shops.filter(({ hub }) => hub === a.origin).length;
    expect(shopsOfA).toBeGreaterThan(0);
    expect(shopsOfA).toBeLessThan(SITES);
    await backUp(b);

    const busy = await chain.count("The busy morning", () => busyMorning(chain));
    expect.soft(busy).toMatchObject({ copies: 0, abandonedHandshakes: 0 });
    expect.soft(busy.handshakesPerShop).toBeLessThanOrEqual(6);
    expect.soft(await chain.count("The morning without a hub", () => morningWithout(chain, a))).toMatchObject(NO_COPY);
    expect.soft(await chain.count("The price list", () => priceList(chain, a))).toMatchObject(NO_COPY);
    expect.soft(await chain.count("The restart", () => restart(chain, a))).toMatchObject(NO_COPY);

    const stranded = chain.shops.filter(({ hub }) => hub === a.origin).length;
    const switched = await chain.count("The failover", () => failover(chain, a, b));
    expect.soft(switched).toMatchObject({ copies: stranded, copiesOfOneShopMax: 1 });

    await a.start();
    await chain.settle();
    const restored = await chain.count("The restore", () => restoreHub(chain, b));
    // In a fleet of more than 50 sites, a site may also move back to the hub that has returned.
    expect.soft(restored.copiesOfOneShopMax).toBeLessThanOrEqual(SITES > 50 ? 2 : 1);
    for (const hub of chain.hubs) expect((await hub.verify()).problems).toEqual([]);
  },
  campaignTimeoutMs(CONCORDAT_SIZES_SITES),
);
