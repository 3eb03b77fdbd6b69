import { cp, rm } from "node:fs/promises";
import { join } from "node:path";
import { expect, it } from "vitest";
import { findingsOf, followRemedy } from "../remedies/follow-remedy.js";
import { joined } from "../remedies/member-situations.js";
import { exchangeBootMarker } from "../testing/boot-marker.js";
import { eventually } from "../testing/eventually.js";
import type { TestNode } from "../testing/node.js";
import { createNode } from "../testing/nodes.js";
import { startShop } from "../testing/sites.js";

/** Takes a snapshot of a node's disk. The returned function rolls the disk back, and leaves the node stopped. */
const snapshotOf = async (node: TestNode): Promise<() => Promise<void>> => {
  const [data, snapshot] = [join(node.directory, "data"), join(node.directory, "snapshot")];
  await node.stop();
  await cp(data, snapshot, { recursive: true });
  await node.start();
  return async () => {
    await node.stop();
    await rm(data, { recursive: true });
    await cp(snapshot, data, { recursive: true });
  };
};

it("a site logs the reason for its refresh, and reports that its lost writes were recovered", async () => {
  const hub = await createNode();
  await hub.start();
  const shop = await startShop(hub, "shop-1");
  const rollBack = await snapshotOf(shop);
  const sale = await shop.put({ title: "sale" });
  await eventually(() => hub.has(sale), Boolean);
  await rollBack();
  await exchangeBootMarker(join(shop.directory, "data"), "");

  await hub.json("members", "areas", "shop-1", "--reads", "shop-1");
  await shop.start();
  expect((await shop.daemon.logged("refresh_started")).msg).toContain("the areas of this site have changed");
  await eventually(() => shop.has(sale), Boolean);
  expect((await shop.status()).rollback?.message).toMatch(/The lost writes have been recovered\.$/);
  expect((await shop.run("members", "areas", "shop-2", "--reads", "all")).stderr).toContain("Only an administrator");
});

it("following the printed remedy makes a read-only member writable", async () => {
  const { node: administrator, others } = await joined(undefined, "--read-only");
  const [reader] = others;
  const { message, remedies = [] } = (await findingsOf(reader)).find(({ code }) => code === "read-only") ?? {};
  expect(message).toContain("read-only invitation");
  await expect(reader.put({ title: "rejected" })).rejects.toThrow("read-only invitation");
  await followRemedy(remedies, 0, { node: reader, others: [administrator] });
  const entry = await reader.put({ title: "afterwards" });
  await eventually(() => administrator.has(entry), Boolean);
});
