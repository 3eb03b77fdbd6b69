import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type Kinds, openReplica, type Replica, type Uuid } from "@concordat/replica";
import { memoryStorage } from "@concordat/storage";
import { describe, expect, it, onTestFinished } from "vitest";
import { undoImport } from "../write/undo-import.js";
import { type FileImportOptions, importFile } from "./import-file.js";

const KINDS: Kinds = {
  customer: { id: { type: "integer", unique: true } },
  invoice: { to: { reference: "customer" } },
  employee: { to: { reference: "employee" } },
};

const CUSTOMERS = { kind: "customer", key: "id" };
const INVOICES = { kind: "invoice", key: "id", reference: ["to=customer.id"] };
const EMPLOYEES = { kind: "employee", key: "id", reference: ["to=employee.id"] };

const open = async (kinds?: Kinds) => {
  const directory = await mkdtemp(join(tmpdir(), "concordat-test-"));
  const replica = (await openReplica({ storage: memoryStorage(), kinds })) as unknown as Replica;
  onTestFinished(async () => {
    await replica.close();
    await rm(directory, { recursive: true });
  });
  const load = async (text: string, options: FileImportOptions) => {
    const file = join(directory, `${options.kind}.csv`);
    await writeFile(file, text);
    return importFile(replica, file, options);
  };
  /** Maps the ID of each entry that has a reference to an attribute of its target. */
  const links = async (name = "id") => {
    const entries = new Map<unknown, Readonly<Record<string, unknown>>>();
    for await (const { uuid, attributes } of replica.entries()) entries.set(uuid, attributes);
    const referring = [...entries.values()].filter(({ to }) => to !== undefined);
    return Object.fromEntries(referring.map(({ id, to }) => [id, entries.get(to)?.[name] ?? "dangling"]));
  };
  return { replica, load, links };
};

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
    const { id } = await load("id,to\n1,1\n2,\n3,2\n", INVOICES);
    expect(await links()).toEqual({ 1: 1, 3: 2 });
    await undoImport(replica, id as Uuid);
    expect(await links()).toEqual({ 1: 2, 2: 1 });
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
