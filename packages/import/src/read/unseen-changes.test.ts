// An import stops before it overwrites a value that the file's author may never have seen.
import { connect, defineKinds, type Replica, type Uuid } from "@concordat/replica";
import { memoryStorage } from "@concordat/storage";
import { describe, expect, test, vi } from "vitest";
import { forgetImports } from "../write/import-runs.js";
import { undoImport } from "../write/undo-import.js";
import { openImporting } from "./testing/importing-replica.js";

const kinds = defineKinds({ product: { price: { type: "integer" }, stock: { merge: "counter" } } });
const UNDECIDED = "cannot tell which value is meant";

const meet = async (one: Replica, other: Replica): Promise<void> => {
  const connection = connect(one, other);
  await other.waitFor(one.token());
  await one.waitFor(other.token());
  connection.disconnect();
};

const nextMillisecond = async (): Promise<void> => {
  const nowMs = Date.now();
  await vi.waitUntil(() => Date.now() > nowMs + 1, { interval: 1 });
};

describe("a list whose entries come from another source", () => {
  const LIST = { kind: "product", key: "sku" };
  const openPair = async (declared = kinds, history = false) => {
    const open = () => openImporting(declared, memoryStorage(), { history });
    const [first, second] = [await open(), await open()];
    const uuid = await first.replica.create({ kind: "product", sku: "T1", price: 1 });
    await meet(first.replica, second.replica);
    await second.replica.create({ kind: "shop" });
    await meet(first.replica, second.replica);
    return { first, second, uuid };
  };

  test.for([
    ["keepChanges", 3],
    ["applyEdits", 1],
  ] as const)("stops on a second node at the database's changes, until %s decides", async ([flag, price]) => {
    const { first, second, uuid } = await openPair();
    await first.load("sku,price\nT1,1\n", LIST);
    await first.replica.modify(uuid, { price: 3 });
    await meet(first.replica, second.replica);
    await expect(second.load("sku,price\nT1,1\n", LIST)).rejects.toThrow(UNDECIDED);
    for (const options of [{ [flag]: true }, {}]) await second.load("sku,price\nT1,1\n", { ...LIST, ...options });
    expect(await second.values("sku", "price")).toEqual([`T1 ${price}`]);
  });

  test("stops on a second node if the list had other columns", async () => {
    const { first, second } = await openPair();
    await first.load("sku,price\nC1,1\n", LIST);
    for await (const { uuid } of first.replica.entries()) await first.replica.modify(uuid, { price: 3 });
    await meet(first.replica, second.replica);
    await expect(second.load("sku,price,name\nC1,1,Coffee\n", LIST)).rejects.toThrow(`${UNDECIDED} in 1 cell`);
  });

  test.for([true, false])("writes new and unchanged values, even after an undo (history: %s)", async (history) => {
    const { first, uuid } = await openPair(kinds, history);
    await first.replica.modify(uuid, { note: "changed" });
    const load = () => first.load("sku,price,name\nT1,2,Tea\n", LIST);
    await undoImport(first.replica, (await load()).id as Uuid);
    await load();
    expect(await first.values("sku", "price", "name")).toEqual(["T1 2 Tea"]);
  });

  test("overwrites changed values in a database without other nodes", async () => {
    const { load, replica, values } = await openImporting(kinds);
    await replica.modify(await replica.create({ kind: "product", sku: "T1", price: 1 }), { price: 3 });
    await load("sku,price\nT1,2\n", LIST);
    expect(await values("sku", "price")).toEqual(["T1 2"]);
  });

  test.for(["sku", undefined])("does not stop at a new row on its usual node (key: %s)", async (key) => {
    const { first } = await openPair(defineKinds({ product: { sku: { type: "string", unique: true } } }) as never);
    await first.load("sku,price\nT1,2\n", { kind: "product", key }, "monday.csv");
    await first.replica.modify(await first.replica.create({ kind: "product", sku: "C1", price: 1 }), { price: 3 });
    await first.load("sku,price\nC1,4\n", { kind: "product", key }, "tuesday.csv");
    expect(await first.values("sku", "price")).toEqual(["C1 4", "T1 2"]);
  });

  test.for([15, 20])("counts one edition if disconnected nodes import the stock 15 and %i", async (stock) => {
    const { first, second } = await openPair();
    const [one, other] = [first.replica, second.replica];
    await first.load("sku,stock\nT1,10\n", LIST);
    await meet(one, other);
    await first.load("sku,stock\nT1,15\nC1,7\n", LIST);
    await nextMillisecond();
    await second.load(`sku,stock\nT1,${stock}\nC1,7\n`, LIST);
    await meet(one, other);
    expect(await first.values("sku", "stock")).toEqual(["C1 7", `T1 ${stock}`]);
    expect((await one.conflicts()).conflicts).toHaveLength(stock === 15 ? 0 : 1);
    await first.load("sku,stock\nT1,22\nC1,8\n", LIST);
    expect(await first.values("sku", "stock")).toEqual(["C1 8", "T1 22"]);
  });

  test.for([
    [15, "forward"],
    [20, "forward"],
    [20, "reverse"],
  ] as const)("undoes concurrent imports of 15 and %i once without history, in %s order", async ([stock, order]) => {
    const { first, second } = await openPair();
    await first.load("sku,stock\nT1,10\n", LIST);
    await meet(first.replica, second.replica);
    for (let round = 0; round < 2; round += 1) {
      const runs = [{ ...first, ...(await first.load("sku,stock\nT1,15\n", LIST)) }];
      await nextMillisecond();
      runs.push({ ...second, ...(await second.load(`sku,stock\nT1,${stock}\n`, LIST)) });
      await meet(first.replica, second.replica);
      for (const { id, replica } of order === "forward" ? runs : runs.toReversed()) {
        await undoImport(replica, id as Uuid);
        await meet(first.replica, second.replica);
      }
      expect(await first.values("sku", "stock")).toEqual(["T1 10"]);
    }
  });
});

describe("a later NDJSON export of another database", () => {
  const openCopy = async () => {
    const [source, copy] = [await openImporting(kinds), await openImporting(kinds)];
    const uuid = await source.replica.create({ kind: "product", price: 1, name: "Tea" });
    const transfer = async (options = {}) => copy.load(await source.exported("NDJSON"), options, "export");
    const modify = async ({ replica }: typeof copy, changes: Record<string, number | string>) => {
      await nextMillisecond();
      await replica.modify(uuid, changes);
    };
    await transfer();
    return { copy, modify, source, transfer };
  };

  test("updates the copied values again and again", async () => {
    const { copy, modify, source, transfer } = await openCopy();
    for (const price of [2, 3, 4]) {
      await modify(source, { price });
      await transfer();
    }
    expect(await copy.values("name", "price")).toEqual(["Tea 4"]);
  });

  test("updates a copied value after the undo data of its import has expired", async () => {
    const { copy, modify, source, transfer } = await openCopy();
    for (const changes of [{ price: 2, stock: 5 }, { name: "Green tea" }, { price: 3, stock: 0 }, { stock: 4 }]) {
      await modify(source, changes as Record<string, number | string>);
      await transfer();
      await forgetImports(copy.replica, Date.now() + 1_000);
    }
    expect(await copy.values("name", "price", "stock")).toEqual(["Green tea 3 4"]);
    await modify(copy, { price: 5 });
    await modify(source, { price: 6 });
    await expect(transfer()).rejects.toMatchObject({ remedy: expect.stringContaining("another database") });
  });

  test("updates the values that the source has added between an export and its import", async () => {
    const { copy, modify, source, transfer } = await openCopy();
    await modify(source, { price: 2 });
    const text = await source.exported("NDJSON");
    await modify(source, { price: 3, note: "new" });
    await nextMillisecond();
    await copy.load(text, {}, "export");
    await transfer();
    await modify(source, { price: 4, note: "old" });
    await transfer();
    expect(await copy.values("price", "note")).toEqual(["4 old"]);
  });

  test.for([true, false])("stops at an older change of the copy (changed again later: %s)", async (isChangedLater) => {
    const { copy, modify, source, transfer } = await openCopy();
    await modify(copy, { price: 5 });
    await modify(source, { name: "Green tea" });
    if (isChangedLater) await modify(copy, { kind: "product" });
    await expect(transfer()).rejects.toMatchObject({
      details: ["Line 1: price has 1 in the file, but 5 in the database."],
    });
    await transfer({ keepChanges: true });
    expect(await copy.values("name", "price")).toEqual(["Green tea 5"]);
  });

  test("asks only once about a change that it has overwritten", async () => {
    const { copy, modify, source, transfer } = await openCopy();
    await modify(copy, { price: 5 });
    await modify(source, { price: 2 });
    await transfer({ applyEdits: true });
    await modify(source, { price: 3 });
    await transfer();
    expect(await copy.values("price")).toEqual(["3"]);
  });

  test("does not affect the edits of the copy's own export", async () => {
    const { copy, modify } = await openCopy();
    await modify(copy, { price: 5 });
    await modify(copy, { name: "Green tea" });
    await copy.load((await copy.exported("NDJSON")).replace('"price":5', '"price":6'), {}, "own");
    expect(await copy.values("name", "price")).toEqual(["Green tea 6"]);
  });
});

test("an NDJSON export stops at an older change on a node that lacks the line's last change", async () => {
  const [one, other] = [await openImporting(kinds), await openImporting(kinds)];
  const uuid = await one.replica.create({ kind: "product", price: 1 });
  await meet(one.replica, other.replica);
  await one.replica.modify(uuid, { price: 5 });
  await nextMillisecond();
  await other.replica.modify(uuid, { name: "Tea" });
  await expect(one.load(await other.exported("NDJSON"), {}, "export")).rejects.toThrow(`${UNDECIDED} in 1 cell`);
});

test.for([
  ["set element", { tags: { remove: ["a"] } }],
  ["map key", { sizes: { remove: ["s"] } }],
] as const)("an undo without history keeps an entry that has lost a %s", async ([, changes]) => {
  const declared = defineKinds({ item: { tags: { merge: "set" }, sizes: { merge: "map" } } });
  const { load, replica, values } = await openImporting(declared, memoryStorage(), { history: false });
  const line = (id: number) => JSON.stringify({ attributes: { id, tags: ["a", "b", "b"], sizes: { s: 1, m: 2 } } });
  const { id } = await load(`${line(1)}\n${line(2)}\n`, { kind: "item", key: "id" });
  const changed = (await replica.list()).entries.find(({ attributes }) => attributes.id === 1);
  await replica.modify(changed?.uuid as Uuid, changes as never);
  expect(await undoImport(replica, id as Uuid)).toMatchObject({ removed: 1, left: 1 });
  expect(await values("id")).toEqual(["1"]);
});
