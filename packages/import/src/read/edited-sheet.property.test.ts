// Edits an export, imports it on either of two nodes, and writes to the database, in any order.
import { defineKinds, type Uuid } from "@concordat/replica";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { undoImport } from "../write/import-runs.js";
import type { FileImportOptions } from "./import-file.js";
import { openCluster } from "./testing/importing-cluster.js";
import { openImporting } from "./testing/importing-replica.js";

const kinds = defineKinds({ product: { price: { type: "integer" }, stock: { merge: "counter" } } });
const EXPORTED = { price: 1, stock: 2 };
type Values = typeof EXPORTED;
const UNDECIDED = "may not have seen";

const openPair = async (history = false) => {
  const { hub, meet, other, purgeAll } = await openCluster(kinds, history);
  const nodes = [hub, other] as const;
  const uuid = await hub.replica.create({ kind: "product", ...EXPORTED });
  await meet();
  const exported = await hub.exported("CSV");
  const load = (node: 0 | 1, { price, stock }: Record<keyof Values, number | "">, options: FileImportOptions = {}) =>
    nodes[node].load(exported.replace(",1,2,", `,${price},${stock},`), options, "sheet.csv");
  const read = async () => (await hub.replica.get(uuid))?.attributes;
  const sell = () => hub.replica.modify(uuid, { stock: { increment: -1 } });
  return { hub, load, meet, nodes, one: hub.replica, other: other.replica, purgeAll, read, sell, uuid };
};

const [node, small] = [fc.constantFrom<0 | 1>(0, 1), fc.integer({ min: 0, max: 3 })];
const step = fc.oneof(
  fc.record({ edit: fc.constantFrom<keyof Values>("price", "stock"), value: small }),
  { arbitrary: fc.record({ importsOn: node, appliesEdits: fc.boolean() }), weight: 2 },
  fc.record({ writesOn: node, change: fc.oneof(fc.record({ price: small }), fc.record({ sold: small })) }),
);

test("an edit is written only if its author has seen the value, and the import stops if it cannot tell", async () => {
  await fc.assert(
    fc.asyncProperty(fc.boolean(), fc.array(step, { minLength: 8, maxLength: 20 }), async (history, steps) => {
      const { load, meet, nodes, read, uuid } = await openPair(history);
      const [sheet, stored] = [{ ...EXPORTED }, { ...EXPORTED }];
      /** Whether the stored value comes from an import. */
      const isImported = { price: false, stock: false };
      for (const one of steps) {
        if ("edit" in one) sheet[one.edit] = one.value;
        else if ("writesOn" in one) {
          const { change } = one;
          if ("price" in change && change.price === stored.price) continue;
          await nodes[one.writesOn].replica.modify(
            uuid,
            "price" in change ? change : { stock: { increment: -change.sold } },
          );
          Object.assign(stored, "price" in change ? change : { stock: stored.stock - change.sold });
          isImported.price &&= !("price" in change);
        } else {
          const next = { ...stored };
          const open: (keyof Values)[] = [];
          if (stored.price === EXPORTED.price) next.price = sheet.price;
          else if (sheet.price !== stored.price && (sheet.price !== EXPORTED.price || isImported.price))
            open.push("price");
          const isCounted = !isImported.stock && sheet.stock !== EXPORTED.stock;
          if (isCounted) next.stock += sheet.stock - EXPORTED.stock;
          else if (isImported.stock && sheet.stock !== stored.stock) open.push("stock");
          if (open.length > 0) await expect(load(one.importsOn, sheet)).rejects.toThrow(UNDECIDED);
          const decision = one.appliesEdits ? { applyEdits: true } : { keepChanges: true };
          await load(one.importsOn, sheet, open.length > 0 ? decision : {});
          for (const name of one.appliesEdits ? open : []) next[name] = sheet[name];
          isImported.price ||= next.price !== stored.price;
          isImported.stock ||= isCounted;
          Object.assign(stored, next);
        }
        await meet();
        expect(await read()).toMatchObject(stored);
      }
    }),
    { numRuns: 30 },
  );
});

test("a repeated sheet does not restock a product that has been sold since", async () => {
  const { load, one, read, uuid } = await openPair();
  await load(0, { price: 1, stock: 12 });
  await one.modify(uuid, { stock: { increment: -10 } });
  await expect(load(0, { price: 1, stock: 12 })).rejects.toThrow(UNDECIDED);
  expect(await read()).toMatchObject(EXPORTED);
});

test("the same edit counts again in a later export with the same values", async () => {
  const { hub, load, one, read, uuid } = await openPair();
  await load(0, { price: 1, stock: 12 });
  await one.modify(uuid, { stock: { increment: -10 } });
  await hub.load((await hub.exported("CSV")).replace(",1,2,", ",1,12,"), {}, "sheet.csv");
  expect(await read()).toMatchObject({ stock: 12 });
});

test("an emptied cell resets its counter, unless the counter has changed", async () => {
  const { load, meet, read, sell } = await openPair();
  await sell();
  await expect(load(0, { price: 1, stock: "" })).rejects.toThrow(UNDECIDED);
  await load(1, { price: 1, stock: "" });
  await meet();
  expect((await read())?.stock).toBe(-1);
});

test("an unedited count is not a count, even with --replace", async () => {
  const { load } = await openPair();
  for (const options of [{ replace: true }, { update: ["stock"] }])
    expect(await load(0, EXPORTED, options)).toMatchObject({ id: undefined, unchanged: 1 });
});

test("edits of a counter on disconnected nodes are listed as a conflict", async () => {
  const { load, meet, one } = await openPair();
  for (const at of [0, 1] as const) await load(at, { price: 5, stock: 12 });
  await meet();
  expect((await one.conflicts()).conflicts).toMatchObject([{ attribute: "stock" }]);
});

test("an unedited cell still stops once the record of another copy's import has expired", async () => {
  const { load, purgeAll } = await openPair();
  await load(0, { price: 5, stock: 2 });
  await purgeAll();
  for (const at of [0, 1] as const)
    await expect(load(at, EXPORTED)).rejects.toMatchObject({
      details: ["Line 2: price has 1 in the file, but 5 in the database."],
    });
});

test.for(["CSV", "NDJSON"] as const)("a %s export stops at an entry whose deletion was purged", async (format) => {
  const { hub, purgeAll } = await openPair();
  const deleted = await hub.replica.create({ kind: "product", price: 2 });
  const text = await hub.exported(format);
  await hub.replica.delete(deleted);
  await purgeAll();
  const load = (options: FileImportOptions) => hub.load(text, options, "export");
  for (const options of [{}, { update: false } as const])
    await expect(load(options)).rejects.toThrow("may have been deleted");
  expect(await load({ keepChanges: true })).toMatchObject({ created: 0, skipped: { deleted: 1 } });
  expect(await load({ applyEdits: true })).toMatchObject({ created: 1 });
});

test("an edited NDJSON line is written only while its entry is unchanged", async () => {
  const { hub, read } = await openPair();
  const line = await hub.exported("NDJSON");
  const load = (price: number, stock: number, options = {}) =>
    hub.load(line.replace('"price":1,"stock":2', `"price":${price},"stock":${stock}`), options, "export");
  await load(5, 12);
  await expect(load(6, 12)).rejects.toThrow(UNDECIDED);
  expect(await read()).toMatchObject({ price: 5, stock: 12 });
  await load(6, 12, { applyEdits: true });
  expect(await read()).toMatchObject({ price: 6, stock: 12 });
});

test.for([{ price: 3 }, { stock: { increment: -1 } }])(
  "an NDJSON export does not revert an older change that arrives late: %j",
  async (change) => {
    const { hub, meet, one, other, read, uuid } = await openPair();
    await other.modify(uuid, change);
    for (const note of ["later", "still later"]) await one.modify(uuid, { note });
    const text = await hub.exported("NDJSON");
    await meet();
    const merged = await read();
    await expect(hub.load(text, {}, "export")).rejects.toThrow(UNDECIDED);
    await hub.load(text, { keepChanges: true }, "export");
    expect(await read()).toEqual(merged);
  },
);

test("an NDJSON export of another database stops at every difference, in both directions", async () => {
  const [source, copy] = [await openImporting(kinds), await openImporting(kinds)];
  const uuid = await source.replica.create({ kind: "product", price: 1 });
  await copy.load(await source.exported("NDJSON"), {}, "export");
  await source.replica.modify(uuid, { price: 2 });
  await expect(source.load(await copy.exported("NDJSON"), {}, "export")).rejects.toThrow(UNDECIDED);
  await expect(copy.load(await source.exported("NDJSON"), {}, "export")).rejects.toThrow(UNDECIDED);
  await copy.load(await source.exported("NDJSON"), { applyEdits: true }, "export");
  expect(await copy.values("price")).toEqual(["2"]);
});

test.for([true, false])("an undone sheet can be imported again on the other node (history: %s)", async (history) => {
  const { load, meet, one, read } = await openPair(history);
  await undoImport(one, (await load(0, { price: 5, stock: 12 })).id as Uuid);
  await meet();
  expect(await read()).toMatchObject(EXPORTED);
  await load(1, { price: 5, stock: 12 }, { applyEdits: true });
  await meet();
  expect(await read()).toMatchObject({ price: 5, stock: 12 });
});

test("an unedited CSV export keeps later changes and deletions, unless it replaces them", async () => {
  const { hub, one, read, uuid } = await openPair();
  const deleted = await one.create({ kind: "product", price: 9 });
  const text = await hub.exported("CSV");
  await one.modify(uuid, { price: 3, stock: { increment: -1 } });
  await one.delete(deleted);
  expect(await hub.load(text, {}, "export")).toMatchObject({ updated: 0, skipped: { changed: 1, deleted: 1 } });
  expect(await read()).toMatchObject({ price: 3, stock: 1 });
  await hub.load(text, { replace: true }, "export");
  expect([await read(), await one.get(deleted)]).toMatchObject([EXPORTED, { uuid: deleted }]);
});
