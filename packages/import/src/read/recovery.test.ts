// Follows the procedures of docs/guides/disaster-recovery.md that import an export.
import { entryToJson, isoMicros } from "@concordat/json";
import { connect, type DiscardedEntry, type Replica, type Uuid } from "@concordat/replica";
import { expect, test, vi } from "vitest";
import { undoImport } from "../write/import-runs.js";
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
  await load(north);
  await load(south, { applyEdits: true });
  expect(await rebuilt.values("name", "price")).toEqual(["north 0", "south 0", "tea 2"]);
});

test("a late site's export stops at an entry that another site has changed too", async () => {
  const { load, north, rebuilt, south, tea } = await openShops();
  await south.replica.modify(tea, { price: 2 });
  const changedAtMs = Date.now();
  await vi.waitUntil(() => Date.now() > changedAtMs + 1);
  await north.replica.modify(tea, { name: "green tea" });
  await load(north);
  await expect(load(south)).rejects.toThrow("name (1), price (1)");
  await load(south, { keepChanges: true });
  expect(await rebuilt.values("name", "price")).toEqual(["green tea 1", "north 0", "south 0"]);
});

test("an export of the old disk brings the writes that a restored backup lacks", async () => {
  const { north: oldDisk, south: restored, tea } = await openShops();
  await oldDisk.replica.modify(tea, { price: 2 });
  await restored.load(await oldDisk.exported("NDJSON"), { applyEdits: true }, "old.ndjson");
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

/** Opens a backup whose order has changed since its creation, and a disk on which the order has changed again. */
const openRestored = async (history: boolean) => {
  const open = () => openImporting(undefined, undefined, { history });
  const [oldDisk, restored] = [await open(), await open()];
  const first = await oldDisk.replica.create({ name: "first", status: "new" });
  const second = await oldDisk.replica.create({ name: "second", status: "new" });
  for (const uuid of [first, second]) await oldDisk.replica.modify(uuid, { status: "paid" });
  const connection = connect(oldDisk.replica, restored.replica);
  await restored.replica.waitFor(oldDisk.replica.token());
  connection.disconnect();
  for (const uuid of [first, second]) await oldDisk.replica.modify(uuid, { status: "shipped" });
  const changedAtMs = Date.now();
  await vi.waitUntil(() => Date.now() > changedAtMs + 1);
  const load = async (options = {}) => restored.load(await oldDisk.exported("NDJSON"), options, "old.ndjson");
  return { load, restored, second };
};

test.for([true, false])("an old disk's export overwrites no change since the restore (history: %s)", async (has) => {
  const { load, restored, second } = await openRestored(has);
  await restored.replica.modify(second, { status: "returned" });
  await expect(load()).rejects.toThrow("status (2)");
  await load({ keepChanges: true });
  expect(await restored.values("name", "status")).toEqual(["first paid", "second returned"]);
});

test("an import of discarded entries repeats their deletions, and cannot be undone", async () => {
  let discarded = "";
  const onDiscard = async (entries: AsyncIterable<DiscardedEntry>): Promise<void> => {
    for await (const entry of entries) {
      const deletedAt = entry.deletedAt && isoMicros(entry.deletedAt.ts);
      discarded += `${JSON.stringify({ ...entryToJson(entry), deletedAt, state: entry.state })}\n`;
    }
  };
  const { load, replica, values } = await openImporting(undefined, undefined, { onDiscard });
  const { id } = await load("name,price\ntea,1\n", { kind: "product", key: "name" });
  const backup = await Array.fromAsync(replica.backup(), (bytes) => bytes.slice());
  await undoImport(replica, id as Uuid);
  await replica.restore({ backup: ReadableStream.from(backup), discardLocalChanges: true });
  const recovery = await load(discarded, {}, "discarded.ndjson");
  await expect(undoImport(replica, recovery.id as Uuid)).rejects.toThrow("cannot be undone");
  expect(await values("name", "price")).toEqual([]);
});
