import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { openReplica } from "@concordat/replica";
import { memoryStorage } from "@concordat/storage";
import { expect, it, onTestFinished } from "vitest";
import { undoImport } from "../write/undo-import.js";
import { type FileImportOptions, importFile } from "./import-file.js";

it("an application previews, imports, updates and undoes a file without the command", async () => {
  const directory = await mkdtemp(join(tmpdir(), "concordat-test-"));
  const replica = await openReplica({ storage: memoryStorage(), attributes: { name: { required: true } } });
  onTestFinished(async () => {
    await replica.close();
    await rm(directory, { recursive: true });
  });
  const importing = async (rows: string, options: FileImportOptions) => {
    await writeFile(join(directory, "prices.csv"), `sku,name,price\n${rows}`);
    return importFile(replica, join(directory, "prices.csv"), options);
  };
  const prices = async () => (await replica.list()).entries.map(({ attributes }) => attributes.price).sort();
  const products = { kind: "product", key: "sku" };

  expect(await importing("A,tea,1\nB,cup,2\n", { ...products, dryRun: true })).toMatchObject({ created: 2 });
  await expect(importing("A,,1\n", { ...products, dryRun: true })).rejects.toThrow("line 2 was rejected");
  expect(await prices()).toEqual([]);
  await importing("A,tea,1\nB,cup,2\n", products);

  await expect(importing("A,tea,3\nC,pot,4\n", {})).rejects.toThrow('without the kind "product"');
  const { id, ...counts } = await importing("A,tea,3\nC,pot,4\n", products);
  expect(counts).toEqual({ created: 1, updated: 1, unchanged: 0, skipped: { changed: 0, deleted: 0 }, missing: 1 });
  expect(await prices()).toEqual([2, 3, 4]);
  if (id) await undoImport(replica, id);
  expect(await prices()).toEqual([1, 2]);
});
