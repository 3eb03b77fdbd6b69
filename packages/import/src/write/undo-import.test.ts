import { type Replica, systemClock } from "@concordat/replica";
import { expect, onTestFinished, test } from "vitest";
import { importActor } from "./import-actor.js";
import { listImports } from "./import-runs.js";
import { expireHistory, importProducts, openShop, productsOf } from "./testing/product-imports.js";
import { undoImport } from "./undo-import.js";

const TEA = { price: 480, stock: 10 };

const openWithTea = async (enabled: boolean, clock = systemClock): Promise<Replica> => {
  const replica = await openShop(clock);
  onTestFinished(() => replica.close());
  await replica.setHistory({ enabled });
  await replica.create({ kind: "product", sku: "tea", ...TEA });
  return replica;
};

test.for([
  ["on", true],
  ["off", false],
] as const)("imports a count again that a later import only repeated, with history %s", async ([, enabled]) => {
  const replica = await openWithTea(enabled);
  const first = await importProducts(replica, { tea: { price: 5, stock: 100 } });
  await importProducts(replica, { tea: { price: 6, stock: 100 } });
  await undoImport(replica, first);
  expect(await productsOf(replica)).toEqual({ tea: { price: 6, stock: 10 } });

  await importProducts(replica, { tea: { price: 6, stock: 100 } });
  expect(await productsOf(replica)).toEqual({ tea: { price: 6, stock: 100 } });
});

test("imports a count again that an import without any writes has repeated", async () => {
  const replica = await openWithTea(false);
  const first = await importProducts(replica, { tea: { price: 5, stock: 100 } });
  for (const { uuid } of (await replica.list()).entries) await replica.modify(uuid, { price: 6 });
  await importProducts(replica, { tea: { price: 6, stock: 100 } });
  await importProducts(replica, { tea: { price: 7, stock: 100 } });
  await undoImport(replica, first);

  await importProducts(replica, { tea: { price: 7, stock: 100 } });
  expect(await productsOf(replica)).toEqual({ tea: { price: 7, stock: 100 } });
});

test("undoes an unrecorded value that returned through a chain of reverts", async () => {
  const replica = await openWithTea(false);
  const importPrice = (price: number) => importProducts(replica, { tea: { ...TEA, price } });
  const first = await importPrice(4);
  await replica.setHistory({ enabled: true });
  const second = await importPrice(5);
  await replica.revert({ by: importActor(await importPrice(6)) });
  const last = await importPrice(7);
  await undoImport(replica, second);
  await replica.revert({ by: importActor(last) });

  await undoImport(replica, first);
  expect(await productsOf(replica)).toEqual({ tea: TEA });
});

test("removes the values and entries of an undone import that a revert has uncovered", async () => {
  const replica = await openWithTea(false);
  const first = await importProducts(replica, { tea: { price: 5, stock: 100 }, cocoa: { price: 1, stock: 1 } });
  await replica.setHistory({ enabled: true });
  const second = await importProducts(replica, { tea: { price: 6, stock: 120 }, cocoa: { price: 2, stock: 2 } });
  await undoImport(replica, first);
  await replica.revert({ by: importActor(second) });

  await listImports(replica);
  expect(await productsOf(replica)).toEqual({ tea: TEA });
});

test("completes a revert that mistook the undo of a later import for an edit", async () => {
  const replica = await openWithTea(true);
  const first = await importProducts(replica, { tea: { price: 5, stock: 100 }, cocoa: { price: 1, stock: 1 } });
  await replica.setHistory({ enabled: false });
  const second = await importProducts(replica, { tea: { price: 6, stock: 120 }, cocoa: { price: 2, stock: 2 } });
  await undoImport(replica, second);
  await replica.setHistory({ enabled: true });
  await replica.revert({ by: importActor(first) });

  await listImports(replica);
  expect(await productsOf(replica)).toEqual({ tea: TEA });
});

test("keeps the edits that users made between a revert and its completion", async () => {
  const replica = await openWithTea(false);
  const first = await importProducts(replica, { tea: { price: 5, stock: 100 }, cocoa: { price: 1, stock: 1 } });
  await replica.setHistory({ enabled: true });
  const second = await importProducts(replica, { tea: { price: 6, stock: 120 }, cocoa: { price: 2, stock: 2 } });
  await undoImport(replica, first);
  await replica.revert({ by: importActor(second) });
  for (const { uuid } of (await replica.list()).entries)
    await replica.modify(uuid, { price: 7, stock: { increment: -1 } });

  await listImports(replica);
  expect(await productsOf(replica)).toEqual({ tea: { price: 7, stock: 9 }, cocoa: { price: 7, stock: 0 } });
});

test("imports the file's count after a revert whose records expired unnoticed", async () => {
  let skippedMicros = 0;
  const replica = await openWithTea(true, {
    ...systemClock,
    wallMicros: () => systemClock.wallMicros() + skippedMicros,
  });
  await replica.revert({ by: importActor(await importProducts(replica, { tea: { price: 5, stock: 100 } })) });
  skippedMicros += 1_000_000;
  await expireHistory(replica);

  await importProducts(replica, { tea: { price: 5, stock: 120 } });
  expect(await productsOf(replica)).toEqual({ tea: { price: 5, stock: 120 } });
});
