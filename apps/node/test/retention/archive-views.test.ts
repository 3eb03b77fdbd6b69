import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parquetArchive } from "@concordat/archive";
import type { ChangeId, Uuid } from "@concordat/crdt";
import type { ArchiveRow } from "@concordat/replica";
import { expect, it, onTestFinished } from "vitest";
import { queryArchive } from "../testing/duckdb.js";

const rowOf = (day: number, changedMicros: number, price: number | string): ArchiveRow => ({
  kind: "../price list",
  uuid: "reused" as Uuid,
  date: new Date(Date.UTC(2020, 0, day)),
  createdAt: { ts: 0 } as ChangeId,
  changedAt: { ts: changedMicros } as ChangeId,
  attributes: { price },
  rest: {},
  types: new Map([["price", typeof price === "string" ? "string" : Number.isInteger(price) ? "integer" : "number"]]),
});

it.each([
  ["prefers the newest change to the latest file", [rowOf(1, 2, 10), rowOf(1, 1, 20)], [10n]],
  ["prefers the latest file if the changes tie", [rowOf(1, 1, 10), rowOf(1, 1, 20)], [20n]],
  ["keeps both entries if a UUID was reused", [rowOf(1, 1, 10), rowOf(2, 2, 20)], [10n, 20n]],
  ["widens an integer that became a number", [rowOf(1, 1, 10), rowOf(2, 1, 0.5)], [10, 0.5]],
  ["widens an integer that became a string", [rowOf(1, 1, 10), rowOf(2, 1, "free")], ["10", "free"]],
])("the view %s", async (_, rows, prices) => {
  const directory = await mkdtemp(join(tmpdir(), "ann's [archive]-"));
  onTestFinished(() => rm(directory, { recursive: true }));
  for (const row of rows) await parquetArchive(directory)([row]);
  const found = await queryArchive(directory, 'select price from "../price list" order by _date');
  expect(found.map(({ price }) => price)).toEqual(prices);
});

it("kinds that differ only in case have separate views, which keep their names", async () => {
  const directory = await mkdtemp(join(tmpdir(), "archive-"));
  onTestFinished(() => rm(directory, { recursive: true }));
  for (const [at, kind] of ["order", "Order", "order", "Order", "order"].entries())
    await parquetArchive(directory)([{ ...rowOf(1 + at, 1, 10), kind }]);
  const counts = 'select (select count(*) from "order") as lower, (select count(*) from "Order_2") as upper';
  expect(await queryArchive(directory, counts)).toEqual([{ lower: 3n, upper: 2n }]);
});
