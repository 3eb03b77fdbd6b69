import { join } from "node:path";
import { exchangeBootMarker } from "../testing/boot-marker.js";
import { eventually } from "../testing/eventually.js";
import type { Situation } from "./follow-remedy.js";
import type { Plants } from "./plant.js";
import { startChain } from "./site-situation.js";

const QUOTA = /site_writer_quota = \d+/;

/** Sets up a hub that accepts three writer UUIDs from its shop. The shop sells after each reboot. */
const rebootedShop = async (reboots: number, isHonest: boolean): Promise<Situation> => {
  const { hub, shop } = await startChain({ beforeHub: (node) => node.addReplicationLines("site_writer_quota = 3\n") });
  let sale = await shop.put({ title: "before the reboots" });
  for (let count = 0; count < reboots; count += 1) {
    await shop.stop();
    await exchangeBootMarker(join(shop.directory, "data"), "");
    await shop.start();
    sale = await shop.put({ title: "after a reboot" });
  }
  return {
    node: hub,
    acts: {
      "edit-configuration": ({ words = "" }) =>
        hub.editConfig((text) => text.replace(QUOTA, QUOTA.exec(words)?.[0] ?? "")),
    },
    ...(isHonest && { release: () => eventually(() => hub.has(sale), Boolean) }),
  };
};

export const QUOTA_SITUATIONS = {
  "site-quota-near": [() => rebootedShop(1, true), () => rebootedShop(1, false)],
  "site-quota-reached": [() => rebootedShop(3, true), () => rebootedShop(3, false)],
} satisfies Record<string, Plants>;
