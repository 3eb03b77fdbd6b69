import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { formatCurrent } from "./current-file.js";
import { linesOf, rowsOf, SampleDatabase, scan } from "./testing/sample-database.js";

const currentOf = ({ directory }: SampleDatabase): string => readFileSync(join(directory, "CURRENT"), "utf8");

const switchTo = async ({ storage }: SampleDatabase, name: string): Promise<void> => {
  await (await storage.openStore(name)).commit({ operations: rowsOf(3) });
  await storage.makeCurrent(name);
};

it("gives checksums to a new directory", async () => {
  const database = await SampleDatabase.of([]);
  await database.remove();
  await database.storage.open();
  await switchTo(database, "first");
  expect(currentOf(database)).toBe("first\nwith row checksums, which older versions do not read\n");
});

it("keeps the format of a directory without checksums until they are enabled", async () => {
  const database = await SampleDatabase.of(rowsOf(3), "plain");
  await (await database.open()).close();
  await database.salvage();
  expect(currentOf(database)).toBe(formatCurrent("main", "salvaged"));
  await database.open();
  await switchTo(database, "repaired");
  expect(currentOf(database)).toBe("repaired\nwith two journals, which older versions do not read\n");

  database.storage.recovery.enableChecksums();
  await switchTo(database, "converted");
  expect(await scan(await database.open())).toEqual(linesOf(rowsOf(3)));
  await switchTo(database, "later");
  expect(currentOf(database)).toBe(formatCurrent("later", "checksums"));
});

it.each(["checksums", "plain"] as const)("recognizes the format %s without help from CURRENT", async (format) => {
  const database = await SampleDatabase.of(rowsOf(3), format);
  writeFileSync(join(database.directory, "CURRENT"), "main");
  expect(await scan(await database.open())).toEqual(linesOf(rowsOf(3)));
  expect(currentOf(database)).toBe(formatCurrent("main", format));
  rmSync(join(database.directory, "CURRENT"));
  expect(await scan(await database.open())).toEqual(linesOf(rowsOf(3)));
  await switchTo(database, "next");
  expect(currentOf(database)).toBe(formatCurrent("next", format));
});
