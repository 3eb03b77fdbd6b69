import { expect, it } from "vitest";
import type { FileImportOptions } from "./import-file.js";
import { openImporting } from "./testing/importing-replica.js";

const open = () => openImporting({ order: { id: {}, at: { type: "date" }, paid: {} } });

const ORDERS = { kind: "order", key: "id" };
const ZURICH = { timeZone: "Europe/Zurich" };
const PATTERN = { date: ["at=DD.MM.YYYY"] };

it.each<[string, string, FileImportOptions?]>([
  ["2024-03-05 14:30:00+01", "2024-03-05T13:30:00.000Z"],
  ["2024-03-05 14:30:00.25-03:30", "2024-03-05T18:00:00.250Z", ZURICH],
  ["2024-03-05 14:30:00.1230000 +0545", "2024-03-05T08:45:00.123Z"],
  ["1850-01-01 00:34:08+00:34:08", "1850-01-01T00:00:00.000Z"],
  ["2024-03-31 01:59:59", "2024-03-31T00:59:59.000Z", ZURICH],
  ["2024-03-31T03:00", "2024-03-31T01:00:00.000Z", ZURICH],
  ["2024-03-05", "2024-03-05T00:00:00.000Z", ZURICH],
  ["5.3.2024 9:30:00,5", "2024-03-05T08:30:00.500Z", { ...PATTERN, ...ZURICH }],
  ["5.3.2024 9:30+02", "2024-03-05T07:30:00.000Z", PATTERN],
])("stores %s as %s", async (cell, stored, options) => {
  const { load, values } = await open();
  const importOrder = () => load(`id;at\n1;${cell}\n`, { ...ORDERS, ...options });
  expect((await importOrder()).warnings).toBeUndefined();
  expect(await values("at")).toEqual([stored]);
  expect(await importOrder()).toMatchObject({ unchanged: 1 });
});

it.each<[string, string, FileImportOptions?]>([
  ["2024-03-05 14:30:00", "--time-zone UTC"],
  ["05.03.2024 14:30", "--time-zone UTC", PATTERN],
  ["2024-03-31 02:30:00", "offset", ZURICH],
  ["2011-12-30 12:00:00", "offset", { timeZone: "Pacific/Apia" }],
  ["2024-02-30T12:00:00Z", "Correct the date"],
  ["2024-03-05 14:30:00", "IANA", { timeZone: "BST" }],
])("rejects %s, and mentions %s", async (cell, remedy, options) => {
  const { load, values } = await open();
  await expect(load(`id;at\n1;\n2;${cell}\n`, { ...ORDERS, ...options })).rejects.toMatchObject({
    remedy: expect.stringContaining(remedy),
  });
  expect(await values("id")).toEqual([]);
});

it.each([
  ["2024-10-27 02:30:00", "2024-10-27T00:30:00.000Z", /^Line 2: .*earlier/],
  ["2024-12-31 23:59:59.999999+00", "2024-12-31T23:59:59.999Z", /^Line 2: .*millisecond/],
])("warns once that %s becomes %s", async (cell, stored, warning) => {
  const { load, values } = await open();
  const rows = Array.from({ length: 501 }, (_, id) => `${id},${cell}\n`);
  const { warnings } = await load(`id,at\n${rows.join("")}`, { ...ORDERS, ...ZURICH });
  expect(warnings).toEqual([expect.stringMatching(warning)]);
  expect(new Set(await values("at"))).toEqual(new Set([stored]));
});

it("warns that a time zone does not apply to an attribute without a type", async () => {
  const { load } = await open();
  const { warnings } = await load("id,paid\n1,2024-03-05 14:30\n", { ...ORDERS, ...ZURICH });
  expect(warnings).toEqual([expect.stringMatching(/order\.paid.* .?type=date/)]);
});
