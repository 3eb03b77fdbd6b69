import { setImmediate as nextTurn } from "node:timers/promises";
import { fillShop, openRoute, PRODUCTS_OF_SITE, SHOP_KINDS, type Shop, SITE } from "../sample/sample-shop.js";
import { ScriptedTill } from "../sample/scripted-till.js";
import { type Nodes, partnerOptions, refresh } from "./nodes.js";
import type { Job, Operation } from "./operation.js";

/** With this many writes, the messages that open the links add little to each write's count. */
const WRITES = 200;

/** Creates one order at a time on a site, while the site is linked with its hub. */
export const linkedOrder: Operation = (nodes) =>
  writeAtLinkedSite(
    nodes,
    ({ kinds }) =>
      (number) =>
        kinds.order.create({ number, placedAt: new Date(0), cents: 960 }),
  );

/** Sends one sale at a time to a site's sync route, while the site is linked with its hub. */
export const linkedSale: Operation = async (nodes) => {
  const till = new ScriptedTill();
  await till.queue(WRITES);
  return writeAtLinkedSite(nodes, (site) => {
    const route = openRoute(site);
    return () => till.send(route, 1);
  });
};

const writeAtLinkedSite = async (
  nodes: Nodes,
  createWriter: (site: Shop) => (number: number) => Promise<unknown>,
): Promise<Job> => {
  const hub = await nodes.open(SHOP_KINDS, { area: "area" });
  const site = await nodes.open(SHOP_KINDS, { area: "area" });
  await fillShop(hub.db, PRODUCTS_OF_SITE);
  await hub.db.setHistory({ enabled: true });
  const toSite = { ...partnerOptions(hub, site), site: SITE };
  hub.db.addPartner(toSite);
  await refresh(site, hub);
  hub.db.setPartners([]);
  const run = async (): Promise<void> => {
    hub.db.addPartner(toSite);
    site.db.addPartner(partnerOptions(site, hub));
    await site.db.waitFor(hub.db.token());
    const write = createWriter(site.db);
    for (let number = 0; number < WRITES; number += 1) {
      await write(number);
      await site.db.waitUntilSent();
      await nextTurn();
    }
  };
  return { items: WRITES, run };
};
