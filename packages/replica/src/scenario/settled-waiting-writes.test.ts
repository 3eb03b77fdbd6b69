import { expect, it } from "vitest";
import { DAY_MS, elapseAndPurge } from "../testing/history-nodes.js";
import { openShops } from "../testing/shops.js";
import { follow, give } from "../testing/sites.js";
import { heal, SCHEMA } from "../testing/test-topology.js";

const FATES = ["is live", "is deleted", "is deleted despite an edit"];

it.for(FATES)("a waiting write that has arrived does not wait again after a purge, if its entry %s", async (fate) => {
  const { hq, hq2, north, sync } = await openShops({ attributes: SCHEMA });
  const waiting = async () => (await hq2.replica.conflicts()).conflicts.filter(({ kind }) => kind === "waiting");
  const product = await hq.replica.create({ area: "all", tags: ["tea"] });
  await sync();
  await hq.replica.modify(product, { tags: { add: ["new"] } });
  await hq.replica.modify(product, { tags: { remove: ["new"] } });
  await follow(north, hq);
  await follow(north, hq2);
  await give(north, hq2);
  expect(await waiting()).toHaveLength(1);

  if (fate !== "is live") await hq.replica.delete(product);
  if (fate === "is deleted despite an edit") await hq2.replica.modify(product, { name: "Tea" });
  await heal([hq, hq2]);
  expect(await waiting()).toEqual([]);
  for (const days of [9, 9, 30]) {
    await elapseAndPurge([hq, hq2], days * DAY_MS);
    expect(await waiting()).toEqual([]);
  }
});
