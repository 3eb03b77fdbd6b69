import { buffer } from "node:stream/consumers";
import type { ChangeId, Uuid } from "@concordat/crdt";
import { parquetMetadata } from "hyparquet";
import { expect, it, vi } from "vitest";
import { encodeParquet, hasRows } from "./parquet-file.js";
import { TableColumns, type TableRow } from "./table-columns.js";

const types: TableRow["types"] = new Map([
  ["Name", "string"],
  ["name", "string"],
  ["_uuid", "string"],
  ["a.b", "integer"],
  ["day", "day"],
]);
const columns = new TableColumns(types);
const change = { ts: 1 } as ChangeId;

const rowOf = (attributes: TableRow["attributes"], rest = {}): TableRow => ({
  kind: "order",
  uuid: "id" as Uuid,
  createdAt: change,
  changedAt: change,
  attributes,
  rest,
  types,
});

it("puts values into _rest if their name is taken or their column would change them", () => {
  const row = rowOf({ Name: "a", name: "b", _uuid: "c", "a.b": 0, day: "2026-02-30" }, { "a.b": 2n ** 63n });
  const rest = { name: "b", _uuid: "c", "a.b": { $integer: "9223372036854775808" }, day: "2026-02-30" };
  expect(columns.cellsOf(row)).toEqual(["a", null, null, "id", null, 1n, 1n, JSON.stringify(rest)]);
});

it("reads back a file of several row groups, and notices a missing or different row", async () => {
  const rows = Array.from({ length: 1_001 }, (_, at) => rowOf({ "a.b": at, Name: "\uFEFFtea" }));
  const bytes = await buffer(encodeParquet(columns, [rows]));
  expect(await hasRows(bytes, columns, rows)).toBe(true);
  expect(await hasRows(bytes, columns, rows.slice(0, -1))).toBe(false);
  expect(await hasRows(bytes, columns, rows.with(-1, rowOf({ "a.b": 0 })))).toBe(false);
});

it("pauses for each column, and still writes complete row groups", async () => {
  const rows = Array.from({ length: 1_001 }, (_, at) => rowOf({ "a.b": at }));
  const [writing, reading] = [vi.fn(async () => undefined), vi.fn(async () => undefined)];
  const bytes = await buffer(encodeParquet(columns, [rows], writing));
  await hasRows(bytes, columns, rows, reading);
  const { length } = columns.elements;
  for (const pause of [writing, reading]) expect(pause.mock.calls.length).toBeGreaterThan(2 * length);
  expect(parquetMetadata(new Uint8Array(bytes).buffer).row_groups).toMatchObject([
    { num_rows: 1_000n, columns: { length } },
    { num_rows: 1n, columns: { length } },
  ]);
});
