// Edits a CSV export, imports it on either of two nodes, and writes to the database, in any order.
import { join } from "node:path";
import { connect, defineKinds, type Replica } from "@concordat/replica";
import { memoryStorage } from "@concordat/storage";
import * as fc from "fast-check";
import { expect, test, vi } from "vitest";
import { undoImport } from "../write/undo-import.js";
import { replicaTarget } from "./import-target.js";
import { importUpload } from "./import-upload.js";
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
  const path = join(nodes[0].directory, "edited.csv");
  const load = (node: 0 | 1, { price, stock }: Record<keyof Values, number | "">, options = {}, name = path) =>
    nodes[node].load(exported.replace(",1,2,", `,${price},${stock},`), options, name);
  const upload = (node: 0 | 1, { price, stock }: Values, options = {}) => {
    const bytes = Buffer.from(exported.replace(",1,2,", `,${price},${stock},`));
    return importUpload(replicaTarget(nodes[node].replica), bytes, { name: "sheet.csv", ...options });
  };
  const read = async () => (await one.get(uuid))?.attributes;
  return { load, meet, nodes, one, other, path, read, upload, uuid };
};

const [node, small] = [fc.constantFrom<0 | 1>(0, 1), fc.integer({ min: 0, max: 3 })];
const step = fc.oneof(
  fc.record({ edit: fc.constantFrom<keyof Values>("price", "stock"), value: small }),
  { arbitrary: fc.record({ importsOn: node }), weight: 2 },
  fc.record({ writesOn: node, change: fc.oneof(fc.record({ price: small }), fc.record({ sold: small })) }),
);

/** Returns whether a sheet looks like another person's copy, because it has an edit but none of the imported edits. */
const isOtherCopy = (sheet: Values, imported: Values): boolean => {
  const edited = (values: Values) => (["price", "stock"] as const).filter((name) => values[name] !== EXPORTED[name]);
  const [now, before] = [edited(sheet), edited(imported)];
  const isDropped = before.some((name) => !now.includes(name));
  return isDropped && now.length > 0 && now.every((name) => sheet[name] !== imported[name]);
};

test("each edit counts once, and an import stops only if both sides have changed a cell", async () => {
  const counts = { imports: 0, stops: 0 };
  await fc.assert(
    fc.property(fc.array(step, { minLength: 8, maxLength: 20 }), async (steps) => {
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
          // Another test covers the stop at such a sheet.
          if (isOtherCopy(sheet, imported)) continue;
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

test.for(["file", "upload"])("a %s with the name of another copy never reverts that copy's edits", async (way) => {
  const { load, meet, read, upload } = await openPair();
  const send = async (node: 0 | 1, sheet: Values, options = {}): Promise<string | undefined> => {
    const message =
      way === "file"
        ? await load(node, sheet, options, "sheet.csv").then(() => undefined, String)
        : (await upload(node, sheet, options)).rejection?.message;
    await meet();
    return message;
  };
  const [first, second] = [
    { price: 5, stock: 2 },
    { price: 1, stock: 7 },
  ];
  expect(await send(0, first)).toBeUndefined();
  expect(await send(1, second)).toContain("cannot tell which value is meant in 1 cell");
  expect(await send(1, second, { keepChanges: true })).toBeUndefined();
  for (const [node, sheet] of [
    [1, second],
    [0, first],
  ] as const)
    expect(await send(node, sheet)).toBeUndefined();
  expect(await read()).toMatchObject({ price: 5, stock: 7 });
});

test("a copy that replaces another copy's file stops before it reverts that copy's edits", async () => {
  const { load, read } = await openPair();
  await load(0, { price: 5, stock: 2 });
  await expect(load(0, { price: 1, stock: 7 })).rejects.toThrow("line 2 would revert an edit");
  expect(await read()).toMatchObject({ price: 5, stock: 2 });
  await load(0, { price: 1, stock: 7 }, { applyEdits: true });
  expect(await read()).toMatchObject({ price: 1, stock: 7 });
});

test.for(["CSV", "NDJSON"] as const)("a %s export stops at an entry whose deletion was purged", async (format) => {
  const { exported, load, replica } = await openImporting(kinds, memoryStorage(), { history: false });
  await replica.create({ kind: "product", price: 1 });
  const deleted = await replica.create({ kind: "product", price: 2 });
  const text = await exported(format);
  const other = await openImporting(kinds, memoryStorage(), { history: false });
  await other.replica.delete(await other.replica.create({ kind: "product" }));
  await replica.delete(deleted);
  for (const db of [replica, other.replica]) {
    db.adjust({ changelogMaxAgeMs: 1_000 });
    await expect.poll(() => db.purge().then(() => db.status().totals.tombstones), { timeout: 5_000 }).toBe(0);
  }
  await expect(load(text, {}, "export")).rejects.toThrow("may have been deleted");
  expect(await load(text, { keepChanges: true }, "export")).toMatchObject({ created: 0, skipped: { deleted: 1 } });
  expect(await load(text, { applyEdits: true }, "export")).toMatchObject({ created: 1 });
  // Another database has never had the entries, even if an interrupted import has copied the first one.
  const firstLines = text.split("\n").slice(0, -2).join("\n");
  for (const part of [firstLines, text]) expect(await other.load(part, {}, "export")).toMatchObject({ created: 1 });
});

test.for(["CSV", "NDJSON"] as const)("a later %s export of another database adds its new entries", async (format) => {
  const { exported, replica } = await openImporting(kinds, memoryStorage(), { history: false });
  const { load, replica: other } = await openImporting(kinds, memoryStorage(), { history: false });
  await replica.create({ kind: "product", price: 1 });
  const changed = await replica.create({ kind: "product", price: 2 });
  await load(await exported(format), {}, "first");
  await replica.modify(changed, { price: 3 });
  await replica.create({ kind: "product", price: 4 });
  const text = await exported(format);
  await other.delete(await other.create({ kind: "product" }));
  other.adjust({ changelogMaxAgeMs: 1_000 });
  await expect.poll(() => other.purge().then(() => other.status().totals.tombstones), { timeout: 5_000 }).toBe(0);
  expect(await load(text, { keepChanges: true }, "second")).toMatchObject({ created: 1 });
});

test("a plain repeat on another node does not stop at the edits of another copy", async () => {
  const { load, meet, read } = await openPair();
  await load(0, { price: 5, stock: 2 });
  await load(0, { price: 1, stock: 7 }, { keepChanges: true }, "copy.csv");
  await meet();
  await load(1, { price: 5, stock: 2 }, {}, "attachment.csv");
  expect(await read()).toMatchObject({ price: 5, stock: 7 });
});

test("an upload corrects an earlier upload only on request, and keeps the sales", async () => {
  const { one, read, upload, uuid } = await openPair();
  await upload(0, { price: 5, stock: 12 });
  await one.modify(uuid, { stock: { increment: -1 } });
  for (const sheet of [{ price: 6, stock: 15 }, { price: 5, stock: 12 }, EXPORTED]) {
    expect((await upload(0, sheet)).rejection?.remedy).toContain("--apply-edits");
    await upload(0, sheet, { applyEdits: true });
    expect(await read()).toMatchObject({ price: sheet.price, stock: sheet.stock - 1 });
  }
});

test("different edits of a counter on disconnected nodes are listed as a conflict", async () => {
  const { load, meet, one, other, read, uuid } = await openPair();
  await load(0, { price: 1, stock: 12 }, {}, "sheet.csv");
  await load(1, { price: 1, stock: 7 }, {}, "sheet.csv");
  await other.modify(uuid, { stock: { increment: -1 } });
  await meet();
  const { conflicts } = await one.conflicts();
  expect(conflicts).toMatchObject([{ attribute: "stock", winner: { value: 6 }, losers: [{ value: 11 }] }]);
  expect(await read()).toMatchObject({ stock: 6 });
  await one.resolveConflict(conflicts[0]?.id ?? "", { action: "keep-loser" });
  await meet();
  expect([await read(), (await other.conflicts()).conflicts]).toMatchObject([{ stock: 11 }, []]);
});

test("an edited NDJSON export counts once, and can be corrected on the other node", async () => {
  const { meet, nodes, path, read } = await openPair();
  const line = await nodes[0].exported("NDJSON");
  const load = (node: 0 | 1, price: number, stock: number, name = path) =>
    nodes[node].load(line.replace('"price":1,"stock":2', `"price":${price},"stock":${stock}`), {}, name);
  for (const node of [0, 1] as const) await load(node, 5, 12);
  await meet();
  expect(await read()).toMatchObject({ price: 5, stock: 12 });
  await expect(load(0, 6, 12, "copy.ndjson")).rejects.toThrow("cannot tell which value is meant in 1 cell");
  await load(0, 1, 3);
  await meet();
  expect(await read()).toMatchObject({ price: 1, stock: 3 });
});

test.for([true, false])("an NDJSON edit of a value that has changed since stops (history: %s)", async (history) => {
  const { meet, nodes, one, path, read, uuid } = await openPair(history);
  const edited = (await nodes[0].exported("NDJSON")).replace('"price":1', '"price":5');
  await one.modify(uuid, { price: 3, stock: { increment: -1 } });
  await meet();
  const price = "Line 1: price has 5 in the file, but 3 in the database.";
  // Only the history shows that the stock is unedited.
  const details = history ? [price] : [price, "Line 1: stock has 2 in the file, but 1 in the database."];
  for (const { load } of nodes) await expect(load(edited, {}, path)).rejects.toMatchObject({ details });
  await nodes[0].load(edited, history ? { applyEdits: true } : { keepChanges: true }, path);
  await meet();
  await nodes[1].load(edited.replace('"price":5', '"note":"new","price":5'), {}, path);
  await meet();
  expect(await read()).toMatchObject({ note: "new", price: history ? 5 : 3, stock: 1 });
});

test.for(["CSV", "NDJSON"] as const)("a repeat of a %s export that wrote nothing does not stop", async (format) => {
  const { nodes, one, read, uuid } = await openPair();
  const { exported, load } = nodes[0];
  const text = await exported(format);
  const edited = text.replace(",1,2,", ",5,2,").replace('"price":1', '"price":5');
  await load(text, {}, "original");
  await load(edited, {}, "copy");
  await load(text, {}, "original");
  expect(await read()).toMatchObject({ price: 5 });
  // Once the file itself has been edited, the exported value is a correction.
  await load(edited.replace(",5,2,", ",6,2,").replace('"price":5', '"price":6'), { applyEdits: true }, "original");
  await one.modify(uuid, { price: 7 });
  await expect(load(text, {}, "original")).rejects.toThrow("cannot tell which value is meant");
});

test.for([{ price: 3 }, { stock: { increment: -1 } }])(
  "an NDJSON export does not revert an older change that arrives late: %j",
  async (change) => {
    const { meet, nodes, one, other, read, uuid } = await openPair();
    await other.modify(uuid, change);
    const changedAtMs = Date.now();
    await vi.waitUntil(() => Date.now() > changedAtMs + 1);
    await one.modify(uuid, { note: "later" });
    const text = await nodes[0].exported("NDJSON");
    await meet();
    const merged = await read();
    await expect(nodes[0].load(text, {}, "export")).rejects.toThrow("cannot tell which value is meant in 1 cell");
    await nodes[0].load(text, { keepChanges: true }, "export");
    await meet();
    for (const { load } of nodes) await load(text, {}, "export");
    expect(await read()).toEqual(merged);
  },
);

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
  const { nodes, one, read, uuid } = await openPair(format === "NDJSON");
  const deleted = await one.create({ kind: "product", price: 9 });
  const text = await nodes[0].exported(format);
  await one.modify(uuid, { price: 3, stock: { increment: -1 } });
  await one.delete(deleted);
  expect(await nodes[0].load(text, {}, "export")).toMatchObject({ updated: 0, skipped: { changed: 1, deleted: 1 } });
  expect(await read()).toMatchObject({ price: 3, stock: 1 });
  await nodes[0].load(text, { replace: true }, "export");
  expect([await read(), await one.get(deleted)]).toMatchObject([EXPORTED, { uuid: deleted }]);
});
