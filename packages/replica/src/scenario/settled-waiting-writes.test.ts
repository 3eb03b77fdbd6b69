import { expect, it } from "vitest";
import { DAY_MS, elapseAndPurge } from "../testing/history-nodes.js";
import { openShops } from "../testing/shops.js";
import { follow, give } from "../testing/sites.js";
import { heal, SCHEMA } from "../testing/test-topology.js";

it("a waiting write that has arrived from another node does not wait again after a purge", async () => {
  const { hq, hq2, north, sync } = await openShops({ attributes: SCHEMA });
  const waiting = async () => (await hq2.replica.conflicts()).conflicts.map(({ kind }) => kind);
  const product = await hq.replica.create({ area: "all", tags: ["tea"] });
  await sync();
  await hq.replica.modify(product, { tags: { add: ["new"] } });
  await hq.replica.modify(product, { tags: { remove: ["new"] } });
  await follow(north, hq);
  await follow(north, hq2);
  await give(north, hq2);
  expect(await waiting()).toEqual(["waiting"]);

  await heal([hq, hq2]);
  expect(await waiting()).toEqual([]);
  await elapseAndPurge([hq, hq2], 15 * DAY_MS);
  expect(await waiting()).toEqual([]);
});
