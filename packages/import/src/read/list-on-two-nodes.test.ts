// Imports the editions of a keyed list on two nodes, although each node has only its own import notes.
import { connect, defineKinds, type Uuid } from "@concordat/replica";
import { memoryStorage } from "@concordat/storage";
import { expect, onTestFinished, test } from "vitest";
import { undoImport } from "../write/undo-import.js";
import { openImporting } from "./testing/importing-replica.js";

const kinds = defineKinds({ product: { price: { type: "integer" }, stock: { merge: "counter" } } });

/** Imports a product with the price 1 and the stock 10 on the first node. */
const openPair = async (history = true) => {
  const open = () => openImporting(kinds, memoryStorage(), { history });
  const nodes = [await open(), await open()] as const;
  const [one, other] = [nodes[0].replica, nodes[1].replica];
  const load = (node: 0 | 1, price: number, stock: number, options = {}) =>
    meet().then(() => nodes[node].load(`sku,price,stock\nT1,${price},${stock}\n`, { ...list, ...options }));
  const list = { kind: "product", key: "sku" };
  const meet = () => other.waitFor(one.token()).then(() => one.waitFor(other.token()));
  await nodes[0].load("sku,price,stock\nT1,1,10\n", list);
  onTestFinished(connect(one, other).disconnect);
  const uuid = (await one.list()).entries[0]?.uuid as Uuid;
  const sell = () => one.modify(uuid, { stock: { increment: -1 } });
  const read = () => meet().then(async () => (await one.get(uuid))?.attributes);
  return { load, one, read, sell, uuid };
};

test.for([
  ["keepChanges", { price: 3, stock: 9 }],
  ["applyEdits", { price: 1, stock: 10 }],
] as const)("the second node stops at the database's changes, until %s decides", async ([flag, outcome]) => {
  const { load, one, read, sell, uuid } = await openPair();
  await one.modify(uuid, { price: 3 });
  await sell();
  await expect(load(1, 1, 10)).rejects.toMatchObject({
    message: expect.stringContaining("cannot tell which value is meant in 2 cells"),
    remedy: expect.stringContaining("another node"),
  });
  await load(1, 1, 10, { [flag]: true });
  for (const node of [1, 0] as const) await load(node, 1, 10);
  expect(await read()).toMatchObject(outcome);
  await load(1, 2, 15, { keepChanges: true });
  expect(await read()).toMatchObject({ stock: outcome.stock + 5 });
});

test("the second node updates the values that nobody has changed", async () => {
  const { load, one, read, uuid } = await openPair();
  await one.modify(uuid, { note: "new" });
  await load(1, 2, 15);
  expect(await read()).toMatchObject({ price: 2, stock: 15 });
});

test("each edit of a counter counts once, whichever node imports it", async () => {
  const { load, read, sell } = await openPair();
  await load(1, 1, 10);
  let sold = 0;
  for (const [node, stock] of [
    [0, 15],
    [1, 15],
    [1, 20],
    [0, 20],
    [0, 10],
    [1, 12],
  ] as const) {
    await load(node, 1, stock);
    expect(await read()).toMatchObject({ stock: stock - sold });
    await sell();
    sold += 1;
  }
});

test.for([true, false])("an undone edit of a counter counts again on the other node (history: %s)", async (history) => {
  const { load, one, read, sell } = await openPair(history);
  await load(1, 1, 10);
  await sell();
  await undoImport(one, (await load(0, 1, 15)).id as Uuid);
  await load(1, 1, 15);
  expect(await read()).toMatchObject({ stock: 14 });
});
