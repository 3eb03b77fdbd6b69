// Edits a CSV export, imports it on either of two nodes, and writes to the database, in any order.
import { connect, defineKinds, type Replica } from "@concordat/replica";
import { memoryStorage } from "@concordat/storage";
import fc from "fast-check";
import { expect, test } from "vitest";
import { undoImport } from "../write/undo-import.js";
import { openImporting } from "./testing/importing-replica.js";

const kinds = defineKinds({ product: { price: { type: "integer" }, stock: { merge: "counter" } } });
const EXPORTED = { price: 1, stock: 2 };
type Values = typeof EXPORTED;

const openPair = async (history = false) => {
  const open = () => openImporting(kinds, memoryStorage(), { history });
  const nodes = [await open(), await open()] as const;
  const [one, other] = nodes.map(({ replica }) => replica) as [Replica, Replica];
  const meet = async (): Promise<void> => {
    const connection = connect(one, other);
    await other.waitFor(one.token());
    await one.waitFor(other.token());
    connection.disconnect();
  };
  const uuid = await one.create({ kind: "product", ...EXPORTED });
  await meet();
  const exported = await nodes[0].exported("CSV");
  const load = (node: 0 | 1, { price, stock }: Record<keyof Values, number | "">, options = {}, name = "sheet.csv") =>
    nodes[node].load(exported.replace(",1,2,", `,${price},${stock},`), options, name);
  const read = async () => (await one.get(uuid))?.attributes;
  return { load, meet, nodes, one, read, uuid };
};

const [node, small] = [fc.constantFrom<0 | 1>(0, 1), fc.integer({ min: 0, max: 3 })];
const step = fc.oneof(
  fc.record({ edit: fc.constantFrom<keyof Values>("price", "stock"), value: small }),
  { arbitrary: fc.record({ importsOn: node }), weight: 2 },
  fc.record({ writesOn: node, change: fc.oneof(fc.record({ price: small }), fc.record({ sold: small })) }),
);

test("each edit counts once, and an import stops only if both sides have changed a cell", async () => {
  const counts = { imports: 0, stops: 0 };
  await fc.assert(
    fc.asyncProperty(fc.array(step, { minLength: 8, maxLength: 20 }), async (steps) => {
      const { load, meet, nodes, read, uuid } = await openPair();
      const [sheet, imported, stored] = [{ ...EXPORTED }, { ...EXPORTED }, { ...EXPORTED }];
      for (const one of steps) {
        if ("edit" in one) sheet[one.edit] = one.value;
        else if ("writesOn" in one) {
          const { change } = one;
          const changes = "price" in change ? change : { stock: { increment: -change.sold } };
          await nodes[one.writesOn].replica.modify(uuid, changes);
          Object.assign(stored, "price" in change ? change : { stock: stored.stock - change.sold });
        } else {
          const isDisputed = new Set([sheet.price, imported.price, stored.price]).size === 3;
          counts.imports += 1;
          counts.stops += Number(isDisputed);
          if (isDisputed) await expect(load(one.importsOn, sheet)).rejects.toThrow("cannot tell which value is meant");
          await load(one.importsOn, sheet, { keepChanges: isDisputed });
          if (sheet.price !== imported.price && !isDisputed) stored.price = sheet.price;
          stored.stock += sheet.stock - imported.stock;
          Object.assign(imported, sheet);
        }
        await meet();
        expect(await read()).toMatchObject(stored);
      }
    }),
    { numRuns: 40 },
  );
  expect(counts.stops).toBeLessThan(counts.imports / 5);
});

test("two nodes that import a sheet before they replicate add its stock once", async () => {
  const { load, meet, one, read } = await openPair();
  for (const at of [0, 1] as const) await load(at, { price: 5, stock: 12 });
  await meet();
  expect([await read(), (await one.conflicts()).conflicts]).toMatchObject([{ price: 5, stock: 12 }, []]);
});

test("the same edit counts again in a later export with the same values", async () => {
  const { load, nodes, one, read, uuid } = await openPair();
  await load(0, { price: 1, stock: 12 });
  await one.modify(uuid, { stock: { increment: -10 } });
  await nodes[0].load((await nodes[0].exported("CSV")).replace(",1,2,", ",1,12,"), {}, "sheet.csv");
  expect(await read()).toMatchObject({ stock: 12 });
});

test("a counter's cell can be emptied and corrected back repeatedly", async () => {
  const { load, read } = await openPair();
  for (const stock of ["", 2, 12, "", "", 2] as const) {
    await load(0, { price: 1, stock });
    expect(await read()).toMatchObject({ stock: Number(stock) });
  }
});

test("an emptied cell stops the import if its counter has changed", async () => {
  const { load, one, uuid } = await openPair();
  await one.modify(uuid, { stock: { increment: -1 } });
  await expect(load(0, { price: 1, stock: "" })).rejects.toThrow("cannot tell which value is meant");
});

test("a sheet whose receipt may have been dropped does not add its stock again", async () => {
  const { load, meet, nodes, one, read, uuid } = await openPair();
  const sheet = { price: 1, stock: 12 };
  await load(0, sheet);
  for (let price = 1; price <= 9; price += 1) {
    const edited = (await nodes[0].exported("CSV")).replace(`,${price},12,`, `,${price + 1},12,`);
    await nodes[0].load(edited, {}, "later.csv");
  }
  await one.modify(uuid, { stock: { increment: -1 } });
  await load(0, sheet);
  await meet();
  await expect(load(1, sheet)).rejects.toThrow("cannot tell which value is meant in 1 cell");
  expect(await read()).toMatchObject({ price: 10, stock: 11 });
});

test("another copy of the export stops at a cell that the first copy has edited", async () => {
  const { load, read } = await openPair();
  await load(0, { price: 5, stock: 2 });
  const copy = [0, { price: 1, stock: 7 }] as const;
  await expect(load(...copy, {}, "copy.csv")).rejects.toMatchObject({
    details: ["Line 2: price has 1 in the file, but 5 in the database."],
  });
  await load(...copy, { keepChanges: true }, "copy.csv");
  await load(...copy, {}, "copy.csv");
  expect(await read()).toMatchObject({ price: 5, stock: 7 });
});

test.for([true, false])("an undone sheet can be imported again on the other node (history: %s)", async (history) => {
  const { load, meet, one, read } = await openPair(history);
  const { id } = await load(0, { price: 5, stock: 12 });
  await undoImport(one, id as NonNullable<typeof id>);
  await meet();
  expect(await read()).toMatchObject(EXPORTED);
  await load(1, { price: 5, stock: 12 });
  await meet();
  expect(await read()).toMatchObject({ price: 5, stock: 12 });
});

test.for(["CSV", "NDJSON"] as const)("an unedited %s export keeps later changes and deletions", async (format) => {
  const { nodes, one, read, uuid } = await openPair();
  const deleted = await one.create({ kind: "product", price: 9 });
  const text = await nodes[0].exported(format);
  await one.modify(uuid, { price: 3, stock: { increment: -1 } });
  await one.delete(deleted);
  expect(await nodes[0].load(text, {}, "export")).toMatchObject({ updated: 0, skipped: { changed: 1, deleted: 1 } });
  expect(await read()).toMatchObject({ price: 3, stock: 1 });
  await nodes[0].load(text, { replace: true }, "export");
  expect([await read(), await one.get(deleted)]).toMatchObject([EXPORTED, { uuid: deleted }]);
});
