// The import of an NDJSON export stops before it overwrites a change that was made in only one of two databases.

import { connect, defineKinds, type Replica } from "@concordat/replica";
import { withRemovals } from "@concordat/replica/internal";
import { memoryStorage } from "@concordat/storage";
import { describe, expect, test, vi } from "vitest";
import { forgetImports } from "../write/import-runs.js";
import { openImporting } from "./testing/importing-replica.js";

const kinds = defineKinds({ product: { price: { type: "integer" }, stock: { merge: "counter" } } });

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

describe("a later NDJSON export of another database", () => {
  const openCopy = async (history = false) => {
    const [source, copy] = [await openImporting(kinds), await openImporting(kinds, memoryStorage(), { history })];
    const uuid = await source.replica.create({ kind: "product", price: 1, name: "Tea" });
    const transfer = async (options = {}) => copy.load(await source.exported("NDJSON"), options, "export");
    const modify = async ({ replica }: typeof copy, changes: Record<string, number | string | undefined>) => {
      await nextMillisecond();
      await replica.modify(uuid, withRemovals(changes));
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

  test("restores a value whose removal it has copied several nights before", async () => {
    const { copy, modify, source, transfer } = await openCopy();
    for (const changes of [{ name: undefined }, { price: 2 }, { price: 3 }, { name: "Coffee" }]) {
      await modify(source, changes);
      await transfer();
      await forgetImports(copy.replica, Date.now() + 1_000);
    }
    expect(await copy.values("name", "price")).toEqual(["Coffee 3"]);
  });

  test.for([true, false])("stops at an older change of an entry that has changed again (history: %s)", async (has) => {
    const { copy, modify, source, transfer } = await openCopy(has);
    await forgetImports(copy.replica, Date.now() + 1_000);
    await modify(copy, { price: 5 });
    await modify(source, { name: "Green tea" });
    await modify(copy, { note: "later" });
    await expect(transfer()).rejects.toMatchObject({
      details: expect.arrayContaining(["Line 1: price has 1 in the file, but 5 in the database."]),
    });
  });

  test("does not affect the copy's own export after its last change was overwritten", async () => {
    const { copy, modify } = await openCopy(true);
    for (const changes of [{ price: 5 }, { name: "Green tea" }]) await modify(copy, changes);
    const text = await copy.exported("NDJSON");
    await modify(copy, { name: "Black tea" });
    await copy.load(text.replace('"price":5', '"price":6'), {}, "own");
    expect(await copy.values("name", "price")).toEqual(["Black tea 6"]);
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

  test("updates a long-unchanged value that the source has changed between an export and its import", async () => {
    const { copy, modify, source, transfer } = await openCopy();
    await forgetImports(copy.replica, Date.now() + 1_000);
    await modify(source, { name: "Green tea" });
    const text = await source.exported("NDJSON");
    await modify(source, { price: 2 });
    await nextMillisecond();
    await copy.load(text, {}, "export");
    await transfer();
    await modify(source, { price: 3 });
    await transfer();
    expect(await copy.values("name", "price")).toEqual(["Green tea 3"]);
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

  test("stops only at the changes that the source has made since the copy, on its way back", async () => {
    const [source, copy] = [await openImporting(kinds), await openImporting(kinds)];
    const uuid = await source.replica.create({ kind: "product", price: 1, name: "Tea" });
    await source.replica.modify(uuid, { name: "Black tea" });
    await nextMillisecond();
    await copy.load(await source.exported("NDJSON"), {}, "export");
    await nextMillisecond();
    await source.replica.modify(uuid, { price: 5 });
    await nextMillisecond();
    await copy.replica.modify(uuid, { name: "Green tea" });
    const text = await copy.exported("NDJSON");
    await expect(source.load(text, {}, "back")).rejects.toMatchObject({
      details: ["Line 1: price has 1 in the file, but 5 in the database."],
    });
    await source.load(text, { keepChanges: true }, "back");
    expect(await source.values("name", "price")).toEqual(["Green tea 5"]);
  });

  test("stops at a change that an untouched copy has missed before its creation, on its way back", async () => {
    const [source, copy] = [await openImporting(kinds), await openImporting(kinds)];
    const missed = await source.replica.create({ kind: "product", price: 1, name: "Tea" });
    const edited = await source.replica.create({ kind: "product", price: 1, name: "Coffee" });
    const first = await source.exported("NDJSON");
    await source.replica.modify(missed, { price: 5 });
    await nextMillisecond();
    await copy.load(first, {}, "export");
    await copy.replica.modify(edited, { price: 2 });
    const text = await copy.exported("NDJSON");
    await expect(source.load(text, {}, "back")).rejects.toMatchObject({
      details: [expect.stringContaining("price has 1 in the file, but 5 in the database.")],
    });
    await source.load(text, { keepChanges: true }, "back");
    expect(await source.values("name", "price")).toEqual(["Coffee 2", "Tea 5"]);
  });

  test("counts once if two nodes import it into a changed entry before they replicate", async () => {
    const [north, south, copy] = [await openImporting(kinds), await openImporting(kinds), await openImporting(kinds)];
    const uuid = await north.replica.create({ kind: "product", stock: 10 });
    await nextMillisecond();
    await copy.load(await north.exported("NDJSON"), {}, "export");
    await copy.replica.modify(uuid, { stock: { increment: 5 } });
    const text = await copy.exported("NDJSON");
    await nextMillisecond();
    await north.replica.modify(uuid, { name: "Tea" });
    await meet(north.replica, south.replica);
    for (const node of [north, south]) await node.load(text, { keepChanges: true }, "back");
    await meet(north.replica, south.replica);
    expect(await north.values("name", "stock")).toEqual(["Tea 15"]);
  });

  test("does not affect the edits of the copy's own export", async () => {
    const { copy, modify } = await openCopy();
    await modify(copy, { price: 5 });
    await modify(copy, { name: "Green tea" });
    await copy.load((await copy.exported("NDJSON")).replace('"price":5', '"price":6'), {}, "own");
    expect(await copy.values("name", "price")).toEqual(["Green tea 6"]);
  });
});

test("an edited NDJSON export needs no flag on a node that lacks the line's last change", async () => {
  const [one, other] = [await openImporting(kinds), await openImporting(kinds)];
  const uuid = await one.replica.create({ kind: "product", price: 1, name: "Tea" });
  for (const price of [2, 3]) {
    await meet(one.replica, other.replica);
    await one.replica.modify(uuid, { price });
  }
  const edited = (await one.exported("NDJSON")).replace("Tea", "Green tea");
  await other.load(edited, {}, "export");
  expect(await other.values("name", "price")).toEqual(["Green tea 3"]);
});
