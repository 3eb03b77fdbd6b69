import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { PageFile } from "./page-file.js";
import { withSectorFile } from "./sector-file.js";
import { DAMAGED, keyOf, linesOf, rowsOf, SampleDatabase, scan } from "./testing/sample-database.js";

/** Returns a closed database whose free pages hold an older value of row 0, and the deleted row 199. */
const withOldPages = async () => {
  const database = await SampleDatabase.of(rowsOf(200));
  const changed = { key: keyOf(0), value: Buffer.from("changed") };
  await (await database.open()).commit({ operations: [changed, { key: keyOf(199), value: undefined }] });
  await database.storage.close();
  const { pageBytes, root } = await withSectorFile(database.file, (file) => {
    const pages = new PageFile(file);
    return { pageBytes: pages.pageBytes, root: (pages.newestMeta()?.main.root ?? 0) * pages.pageBytes };
  });
  // A page header has 24 bytes, and is followed by the offsets of the nodes.
  const nodeAt = (index: number): number => root + 24 + readFileSync(database.file).readUInt16LE(root + 24 + 2 * index);
  const salvage = async () => {
    await expect(database.open()).rejects.toMatchObject(DAMAGED);
    return database.salvage();
  };
  return { database, lines: linesOf([changed, ...rowsOf(199).slice(1)]), nodeAt, pageBytes, root, salvage };
};

it.each(["header", "key", "link"])("keeps exactly the current rows below a branch with a damaged %s", async (part) => {
  const { database, lines, nodeAt, root, salvage } = await withOldPages();
  if (part === "header") database.overwrite(root, Buffer.alloc(512));
  if (part === "key") database.overwrite(nodeAt(1) + 8, keyOf(10));
  if (part === "link") database.overwrite(nodeAt(1), Uint8Array.of(0xff));
  expect([await salvage(), database.unproven]).toEqual([[], []]);
  expect(await scan(await database.open())).toEqual(lines);
});

it("proves nothing if a branch points to an outdated leaf", async () => {
  const { database, nodeAt, pageBytes, salvage } = await withOldPages();
  database.overwrite(nodeAt(0), Uint8Array.of(readFileSync(database.file).indexOf("amount 0.") / pageBytes));
  await salvage();
  expect(database.unproven).toBeUndefined();
});

it("proves nothing if a page has hidden rows from earlier reads", async () => {
  const { database, root, salvage } = await withOldPages();
  database.overwrite(root + 20, Uint8Array.of(readFileSync(database.file).readUInt8(root + 20) - 2));
  await salvage();
  expect(database.unproven).toBeUndefined();
});

it("proves nothing if the pages do not explain the reported damage", async () => {
  const { database, salvage } = await withOldPages();
  (await database.open()).integrity.reportDamage("A row is invalid.");
  expect([await salvage(), database.unproven]).toEqual([[], undefined]);
});
