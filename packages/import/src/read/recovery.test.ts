// Follows the procedures of docs/guides/disaster-recovery.md that import the exports of sites into a new database.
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
