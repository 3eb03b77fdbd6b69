import { join } from "node:path";
import { expect, it } from "vitest";
import { converge, useProcesses } from "../testing/node.js";
import { createPair } from "../testing/nodes.js";
import { holdsItsPart, startShop } from "../testing/sites.js";

useProcesses();

it("two full nodes and a site keep every acknowledged write through kill -9 and a restore", async () => {
  const [hq, standby] = await createPair();
  await hq.start();
  const tea = await hq.put({ title: "tea", area: "all" });
  const salaries = await hq.put({ title: "salaries" });
  const { token } = await hq.json<{ token: string }>("invite");
  expect(await standby.run("join", token)).toMatchObject({ exitCode: 0 });
  await standby.start();
  const shop = await startShop(hq, "shop-1");
  expect([await shop.has(tea), await shop.has(salaries)]).toEqual([true, false]);
  const backup = join(standby.directory, "standby.concordat");
  expect(await standby.run("backup", backup)).toMatchObject({ exitCode: 0 });

  // Each of the next two writes exists on only one node when that node is killed.
  await standby.stop("SIGKILL");
  const budget = await hq.put({ title: "budget" });
  await hq.stop("SIGKILL");
  const order = await shop.put({ title: "order" });
  await shop.stop("SIGKILL");
  await Promise.all([hq.start(), standby.start()]);
  await shop.start();
  for (const node of [hq, standby])
    for (const uuid of [budget, order]) await expect.poll(() => node.has(uuid)).toBe(true);

  await Promise.all([shop.stop(), hq.stop(), standby.stop()]);
  expect(await standby.run("restore", backup, "--discard-local-changes")).toMatchObject({ exitCode: 0 });
  await standby.start();
  expect([await standby.has(tea), await standby.has(order)]).toEqual([true, false]);

  await hq.start();
  await shop.start();
  await converge(hq, standby);
  await holdsItsPart(shop, standby);
  expect((await standby.status()).totals.liveEntries).toBe(4);
});
