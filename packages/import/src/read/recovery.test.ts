// Follows the procedures of docs/guides/disaster-recovery.md that import an export.
import { connect, type Replica } from "@concordat/replica";
import { expect, test, vi } from "vitest";
import { openImporting } from "./testing/importing-replica.js";

/** Opens two shops that share a product and have lost their hub, and a new node. */
const openShops = async () => {
  const [north, south, rebuilt] = [await openImporting(), await openImporting(), await openImporting()];
  const tea = await north.replica.create({ name: "tea", price: 1 });
  const connection = connect(north.replica, south.replica);
  await south.replica.waitFor(north.replica.token());
  connection.disconnect();
  const sell = (shop: Replica, name: string) => shop.create({ name, price: 0 });
  await sell(north.replica, "north");
  await sell(south.replica, "south");
  const load = async (shop: typeof north, options = {}) =>
    rebuilt.load(await shop.exported("NDJSON"), options, shop === north ? "north.ndjson" : "south.ndjson");
  return { load, north, rebuilt, south, tea };
};

test("the exports of several sites rebuild headquarters", async () => {
  const { load, north, rebuilt, south } = await openShops();
  for (const shop of [north, south]) await load(shop);
  expect(await rebuilt.values("name", "price")).toEqual(["north 0", "south 0", "tea 1"]);
});

test("a late site's export brings its new entries and its later changes", async () => {
  const { load, north, rebuilt, south, tea } = await openShops();
  await south.replica.modify(tea, { price: 2 });
  for (const shop of [north, south]) await load(shop);
  expect(await rebuilt.values("name", "price")).toEqual(["north 0", "south 0", "tea 2"]);
});

test("a late site's export stops at an entry that another site has changed too", async () => {
  const { load, north, rebuilt, south, tea } = await openShops();
  await south.replica.modify(tea, { price: 2 });
  const changedAtMs = Date.now();
  await vi.waitUntil(() => Date.now() > changedAtMs + 1);
  await north.replica.modify(tea, { name: "green tea" });
  await load(north);
  await expect(load(south)).rejects.toThrow("cannot tell which value is meant in 2 cells");
  await load(south, { keepChanges: true });
  expect(await rebuilt.values("name", "price")).toEqual(["green tea 1", "north 0", "south 0"]);
});

test("an export of the old disk brings the writes that a restored backup lacks", async () => {
  const { north: oldDisk, south: restored, tea } = await openShops();
  await oldDisk.replica.modify(tea, { price: 2 });
  await restored.load(await oldDisk.exported("NDJSON"), {}, "old.ndjson");
  expect(await restored.values("name", "price")).toEqual(["north 0", "south 0", "tea 2"]);
});

test("an export of a backup restores deleted entries only with --replace", async () => {
  const { north, tea } = await openShops();
  const lost = await north.exported("NDJSON");
  await north.replica.delete(tea);
  expect(await north.load(lost, {}, "lost.ndjson")).toMatchObject({ created: 0, skipped: { deleted: 1 } });
  await north.load(lost, { replace: true }, "lost.ndjson");
  expect(await north.values("name", "price")).toEqual(["north 0", "tea 1"]);
});
