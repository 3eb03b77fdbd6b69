import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parquetArchive } from "@concordat/archive";
import type { ChangeId, Uuid } from "@concordat/crdt";
import { type ArchiveRow, defineKinds, openReplica } from "@concordat/replica";
import { memoryStorage } from "@concordat/storage";
import { expect, it, onTestFinished } from "vitest";
import { queryArchive } from "../testing/duckdb.js";

const rowOf = (day: number, changedMicros: number, price: number | string, createdMicros = day): ArchiveRow => ({
  kind: "../price list",
  uuid: "reused" as Uuid,
  date: new Date(Date.UTC(2020, 0, day)),
  createdAt: { ts: createdMicros } as ChangeId,
  changedAt: { ts: changedMicros } as ChangeId,
  attributes: { price },
  rest: {},
  types: new Map([["price", typeof price === "string" ? "string" : Number.isInteger(price) ? "integer" : "number"]]),
});

it.each([
  ["prefers the newest change to the latest file", [rowOf(1, 2, 10), rowOf(1, 1, 20)], [10n]],
  ["prefers the latest file if the changes tie", [rowOf(1, 1, 10), rowOf(1, 1, 20)], [20n]],
  ["returns an entry once if its date has changed", [rowOf(2, 2, 10, 0), rowOf(1, 3, 20, 0)], [20n]],
  ["returns an entry once if an earlier creation has arrived", [rowOf(1, 2, 10, 1), rowOf(1, 3, 20, 0)], [20n]],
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

it.each([
  ["one row for an entry that was restored and renewed", "revert", [2n]],
  ["two rows if save has created another entry with the same key", "save", [1n, 2n]],
  ["two rows if another entry was created with the same UUID", "create", [1n, 2n]],
])("the view has %s", async (_, action, prices) => {
  const directory = await mkdtemp(join(tmpdir(), "archive-"));
  onTestFinished(() => rm(directory, { recursive: true }));
  const db = await openReplica({
    storage: memoryStorage(),
    history: true,
    kinds: defineKinds({
      order: {
        code: { type: "string", unique: true },
        at: { type: "date", ordered: true },
        price: { type: "integer" },
      },
    }),
    retention: { order: { by: "at", archive: parquetArchive(directory) } },
  });
  onTestFinished(() => db.close());
  const { order } = db.kinds;
  await order.save({ code: "a", at: new Date("2020-01-01"), price: 1 });
  const uuid = (await order.first())?.uuid as Uuid;
  await db.runRetention({ includeRecent: true });
  const values = { code: "a", at: new Date("2020-02-01"), price: 2 };
  if (action === "revert") await db.revert({ by: "retention", since: new Date(0) });
  await (action === "create" ? order.create(values, { uuid, again: true }) : order.save(values));
  await db.runRetention({ includeRecent: true });
  const found = await queryArchive(directory, 'select price from "order" order by _date');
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
