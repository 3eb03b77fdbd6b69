import { expect, it } from "vitest";
import { diskFindingsOf } from "./file-findings.js";

it("reports disk-low if the free space is less than the database size or less than the reserve", () => {
  const [MIB, GIB] = [2 ** 20, 2 ** 30];
  const found = (freeBytes: number, totalBytes: number, databaseBytes: number) =>
    diskFindingsOf({ path: "/d", freeBytes, totalBytes, databaseBytes }).map(({ code }) => code);
  expect(found(10 * GIB, 100 * GIB, 9 * GIB)).toEqual([]);
  expect(found(10 * GIB, 100 * GIB, 11 * GIB)).toEqual(["disk-low"]);
  expect(found(255 * MIB, 100 * GIB, 0)).toEqual(["disk-low"]);
  // On a small disk, 10 percent free space is enough.
  expect(found(101 * MIB, 1_000 * MIB, 0)).toEqual([]);
});
