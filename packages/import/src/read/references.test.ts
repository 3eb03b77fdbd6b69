import type { Kinds, Uuid } from "@concordat/replica";
import { describe, expect, it } from "vitest";
import { undoImport } from "../write/import-runs.js";
import { openImporting as open } from "./testing/importing-replica.js";

const KINDS: Kinds = {
  customer: { id: { type: "integer", unique: true } },
  invoice: { to: { reference: "customer" } },
  employee: { to: { reference: "employee" } },
};

const CUSTOMERS = { kind: "customer", key: "id" };
const INVOICES = { kind: "invoice", key: "id", reference: ["to=customer.id"] };
const EMPLOYEES = { kind: "employee", key: "id", reference: ["to=employee.id"] };

describe.each([
  ["declared", KINDS],
  ["undeclared", undefined],
])("%s references", (_, kinds) => {
  it("are resolved, repeated, changed and undone", async () => {
    const { replica, load, links } = await open(kinds);
    await load("id,name\n1,Ada\n2,Bea\n", CUSTOMERS);
    const file = "id,to\n1,2\n2,1.0\n3,NULL\n4,\n";
    expect(await load(file, INVOICES)).toMatchObject({ created: 4 });
    expect(await load(file, INVOICES)).toMatchObject({ unchanged: 4 });
    const { id } = await load("id,to\n1,1\n2,\n3,2\n", { ...INVOICES, update: ["to"] });
    expect(await links()).toEqual({ 1: 1, 3: 2 });
    await undoImport(replica, id as Uuid);
    expect(await links()).toEqual({ 1: 2, 2: 1 });
  });

  it("are compared with the targets of the previous edition", async () => {
    const { edition, load, links, replica } = await open(kinds);
    await load("id,name\n1,Ada\n2,Bea\n3,Cy\n", CUSTOMERS);
    const first = "id,to\n1,1\n2,1\n";
    await load(first, INVOICES);
    const uuidOf = async (kind: string, id: number) =>
      (await replica.list()).entries.find(({ attributes }) => attributes.kind === kind && attributes.id === id)
        ?.uuid as Uuid;
    await replica.modify(await uuidOf("invoice", 1), { to: await uuidOf("customer", 3) });
    await load("id,to\n1,1\n2,2\n", { ...INVOICES, previous: await edition(first) });
    expect(await links()).toEqual({ 1: 3, 2: 2 });
  });

  it("name the lines without a target, and write nothing", async () => {
    const { load, links } = await open(kinds);
    await load("id,name\n1,Ada\n", CUSTOMERS);
    await expect(load("id,to\n1,1\n2,7\n3,x\n", INVOICES)).rejects.toMatchObject({
      code: "import_stopped",
      details: [expect.stringMatching(/^Line 3:.*"7"/), expect.stringMatching(/^Line 4:.*"x"/)],
    });
    expect(await links()).toEqual({});
  });

  it.each(["id", false] as const)("need no target in the row of a deleted entry (key: %s)", async (key) => {
    const { replica, load } = await open(kinds);
    const file = "id,to,name,town,age\n1,2,Ada,Bern,30\n2,,Bea,Chur,40\n";
    const options = { ...EMPLOYEES, key };
    await load(file, options);
    const { entries } = await replica.list();
    await replica.transact(async (tx) => {
      for (const { uuid } of entries) await tx.delete(uuid);
    });
    expect(await load(file, options)).toMatchObject({ skipped: { deleted: 2 } });
    await expect(load(`${file}3,2,Cy,Sion,50\n`, options)).rejects.toMatchObject({ code: "import_stopped" });
  });
});

it("rows may refer to later rows, to themselves and to each other, across batches", async () => {
  const { replica, load, links } = await open(KINDS);
  // A chain of forward references, then a cycle at the end of the first batch, and a row that refers back.
  const chain = Array.from({ length: 499 }, (_, id) => [id, Math.min(id + 1, 498)]);
  const pairs = [...chain, [499, 502], [500, 0], [501, 499], [502, 501]];
  const file = `id,to\n${pairs.join("\n")}\n`;
  expect(await load(file, { ...EMPLOYEES, dryRun: true })).toMatchObject({ created: 503 });
  const { id } = await load(file, EMPLOYEES);
  expect(await links()).toEqual(Object.fromEntries(pairs));
  expect(await undoImport(replica, id as Uuid)).toMatchObject({ removed: 503, left: 0 });
});

it("a key that several entries have is rejected, unless one of them is in the row's area", async () => {
  const { load, links } = await open();
  for (const area of ["north", "south"]) await load("id,name\n1,Ada\n", { ...CUSTOMERS, area });
  await expect(load("id,to\n9,1\n", INVOICES)).rejects.toMatchObject({ code: "import_stopped" });
  await load('{"id": 9, "to": 1}\n', { ...INVOICES, area: "south", bare: true });
  expect(await links("area")).toEqual({ 9: "south" });
});

it.each([["to"], ["to=customer"], ["from=customer.id"], ["a.b=customer.id"], ["to=customer.id", "TO=shop.id"]])(
  "rejects --reference %s",
  async (...reference) => {
    const { load } = await open();
    await expect(load("id,to,a.b\n1,1,1\n", { ...INVOICES, reference })).rejects.toMatchObject({ code: "unreadable" });
  },
);

it("rejects a reference that no object of a JSON file has", async () => {
  const { load } = await open();
  await expect(load('{"id": 9, "To": 1}\n', { ...INVOICES, bare: true })).rejects.toMatchObject({
    code: "import_stopped",
  });
});

it("an invalid date is reported with its line", async () => {
  const { load } = await open();
  const file = 'sep=,\nnote,day\na,01/02/2026\n\n"b\nc",30/02/2026\n';
  await expect(load(file, { date: ["day=DD/MM/YYYY"] })).rejects.toThrow(/line 5 has/);
});

describe.each<[string, Kinds | undefined]>([
  ["an index", { customer: { id: { index: true } } }],
  ["a scan", undefined],
])("a foreign key that is looked up by %s", (_, kinds) => {
  const withCustomers = async (...ids: readonly string[]) => {
    const importing = await open(kinds);
    const lines = ids.map((id) => `{"id": ${id}, "name": ${JSON.stringify(id)}}\n`);
    await importing.load(lines.join(""), { kind: "customer", bare: true });
    return importing;
  };

  it.each([
    ["1.000", "comma", "1000", ["1", '"1"']],
    ["1.001", "comma", "1001", ["1.001"]],
    ["1,000", "point", "1000", ["1"]],
    ["1.000", "point", "1", ["1000"]],
    ["1.000", undefined, '"1.000"', ["1", "1000"]],
    ["1.125", undefined, "1.125", []],
    ["4.10", undefined, "4.1", ['"4.1"']],
    ["7", undefined, '"7"', ["7"]],
    ["7.0", "comma", "7", ["70"]],
    ["7.0", undefined, '"7"', []],
    ["007", undefined, '"007"', ["7"]],
    ["Caf\u00e9", undefined, '"Cafe\u0301"', []],
    ["1234567890123456789", undefined, "1234567890123456789", ["1234567890123456788"]],
    ["-1234567890123456789.0", undefined, "-1234567890123456789", []],
  ] as const)("reads %s with the decimal separator %s as %s", async (cell, decimal, expected, others) => {
    const { load, links } = await withCustomers(expected, ...others);
    await load(`id;to\n9;${cell}\n`, { ...INVOICES, decimal });
    expect(await links("name")).toEqual({ 9: expected });
  });

  it.each([
    ["1.000", undefined, ["1", "1000"], "--decimal"],
    ["1.000", undefined, ["1"], "--decimal"],
    ["1.001", undefined, ["1.001", "1001"], "--decimal"],
    ["1.000", "comma", ["1", '"1"'], "missing"],
    ["0", undefined, ["1"], "--null to=0"],
  ] as const)("rejects %s with the decimal separator %s among %j", async (cell, decimal, ids, remedy) => {
    const { load } = await withCustomers(...ids);
    await expect(load(`id;to\n9;${cell}\n`, { ...INVOICES, decimal })).rejects.toMatchObject({
      remedy: expect.stringContaining(remedy),
    });
  });
});

it.each([
  [{ type: "uuid" }, "0190F6E4-7D2A-7C3E-9F00-3A5B8C1D2E4F"],
  [{ type: "date" }, "2024-03-05 14:30:00+01"],
  [{ type: "string", format: "day" }, "2024/03/05"],
  [{ type: "integer" }, "1'000"],
] as const)("a cell finds the value that %j stores for it, in the same file and in another", async (rules, cell) => {
  const { load, links } = await open({ employee: { code: { ...rules, unique: true } } });
  const reference = ["to=employee.code"];
  await load(`id,code,to\n1,,${cell}\n2,${cell},\n`, { ...EMPLOYEES, reference });
  await load(`id,to\n3,${cell}\n`, { ...INVOICES, reference });
  expect(await links()).toEqual({ 1: 2, 3: 2 });
});

it("a null marker for one column leaves the other columns and the default markers alone", async () => {
  const { load, links, values } = await open();
  await load('id,to,debt,note\n1,0,0,"NULL"\n2,1,0,\n3,"0",NULL,\n4,,n/a,\n', {
    ...EMPLOYEES,
    null: ["to=0", "Debt=n/a"],
  });
  expect(await links()).toEqual({ 2: 1 });
  expect(await values("id", "debt", "note")).toEqual(["1 0 NULL", "2 0 ", "3  ", "4  "]);
});

it.each([
  ["1", "9"],
  ["1", "10"],
  ["0190f6e4-7d2a-7c3e-9f00-3a5b8c1d2e4f", "9"],
])("stops at the raw key %s in invoice %s if --reference is forgotten", async (key, invoice) => {
  const { load } = await open();
  await load(`id,name\n${key},Ada\n`, CUSTOMERS);
  await load(`id,to\n9,${key}\n`, INVOICES);
  const file = `id,to\n${invoice},${key}\n`;
  expect((await load(file, { ...INVOICES, dryRun: true })).warnings).toBeUndefined();
  await expect(load(file, { kind: "invoice" })).rejects.toHaveProperty(
    "remedy",
    expect.stringContaining("to=customer."),
  );
  await load(file, { kind: "invoice", key: "id", text: ["to"], update: ["to"], dryRun: true });
});
