// An import writes only what the file says, or writes nothing.
import { defineKinds } from "@concordat/replica";
import { memoryStorage } from "@concordat/storage";
import { expect, test, vi } from "vitest";
import { openImporting, transforming } from "./testing/importing-replica.js";

const kinds = defineKinds({
  item: {
    id: { type: "integer", unique: true },
    name: { type: "string", unique: true },
    amount: { type: "number" },
    tags: { type: "string", merge: "set" },
    details: { type: "json" },
  },
});
const ITEMS = { kind: "item", key: "id" };

/** Returns a file with more rows than one batch has. */
const longFile = (nameOf: (id: number) => string): string =>
  `id,name\n${Array.from({ length: 520 }, (_, id) => `${id},${nameOf(id)}\n`).join("")}`;

test.for([
  ["a first table", "id,name\n1,Ann\n2,Bob\n\nid,name,amount\n3,Cy,1\n4,Di,2\n", "look like another table"],
  ...["08:0", "#100", "https://example.com/"].map((start) => [
    `a first table whose rows start with ${start}`,
    `from,name\n${start}1,Ann\n${start}2,Bob\n\nid,name,amount\n3,Cy,1\n4,Di,2\n`,
    "look like another table",
  ]),
  [
    "a first table with one column",
    "Guest\nAnn Smith\nBob Jones\n\nid,name,amount\n3,Cy,1\n",
    "look like another table",
  ],
  ["a first table with one row", "name\nAnn\n\nid,name,amount\n3,Cy,1\n", "look like another table"],
  ["a first table of prices", "Hot drink,Price\nTea,4\nMilk,2\n\nid,name,amount\n3,Cy,1\n", "look like another table"],
  ["a second table", "id,name\n1,Ann\n\nShop,Town\n7,Bern\n", "line 4 looks like the header row"],
  ["a second table of words", "name,note\nAnn,new\n\nShop\nname,town\nEast,Bern\n", "line 5 looks like the header row"],
  ["a concatenated table", "id,name\n1,Ann\nid,town\n7,Bern\n", "line 3 looks like the header row"],
  ["a row that is too wide", "id,name,amount\n1,Ann,\n2,Bob, Jr,\n", "line 3 has 4 cells"],
  ["a repeated key", '[{"attributes":{"id":1,"name":"a"}},\n{"attributes":{"id":1,"name":"b"}}]', "same id"],
  ["a PostgreSQL array", "id,tags\n1,{vip}\n", "PostgreSQL array"],
  [
    "a stray quotation mark",
    'id\tname\tamount\n1\t"Mug\t1\n2\tTray 12"\t2\n3\tCup\t3\n',
    "line 2 has a quotation mark",
  ],
  ["a duplicate in a later batch", longFile((id) => `n${id % 510}`), "line 512 was rejected"],
] as const)("%s stops the import before its first write", async ([, text, message]) => {
  const { content, load } = await openImporting(kinds);
  await expect(load(text, ITEMS)).rejects.toThrow(message);
  expect(await content()).toEqual([]);
});

test.for([
  "Account holder,Ann Smith\nAccount number,12345\n",
  "Account holder,Ann Smith\nAccount number,12345\nBalance,100.50\n",
  "Customer,Ann Smith\nBranch,Bern\nNumber,12345\n",
  "Inventory\nAcme Ltd\nMarch 2026\n",
])("titles are skipped with a warning: %j", async (titles) => {
  const { load } = await openImporting(kinds);
  const result = await load(`${titles}\nid,name,amount\n1,Ann,1\n\n2,Bob,\n`, ITEMS);
  expect(result).toMatchObject({ created: 2, warnings: [expect.stringContaining("read as titles")] });
});

test("a row with a single value does not set the next row apart as another table", async () => {
  const { load } = await openImporting(kinds);
  const text = "name,note\nAnn,7\nBob,\nCy,new\n";
  expect(await load(text, { kind: "item", text: ["note"] })).toMatchObject({ created: 3 });
});

test("a null is kept wherever the declaration accepts it", async () => {
  const contact = transforming<{ fax?: null }>((value) => (value.fax === null ? undefined : value));
  const declared = defineKinds({ item: { limits: { merge: "map", type: "json" }, contact: { type: contact } } });
  const { load, replica } = await openImporting(declared);
  const attributes = { limits: { pro: { seats: null }, free: null }, contact: { fax: null, tags: [null] } };
  await load(JSON.stringify({ attributes }), { kind: "item" });
  const stored = { kind: "item", limits: attributes.limits, contact: { tags: [null] } };
  expect((await replica.list()).entries[0]?.attributes).toEqual(stored);
});

const ordinary = (id: number) => ({ id, name: `é${id}`, amount: id, details: undefined, note: "new" });
const deep = Array.from({ length: 40 }).reduce((inner) => [inner], 1);

test.for([
  ["a value of another type", { amount: "many" }],
  ["a fraction in an integer", { id: 0.5 }],
  ["a repeated unique value in another Unicode form", { name: "é1".normalize("NFD") }],
  ["a unique value of an existing entry", { name: "taken" }],
  ["a lone surrogate", { note: "\ud800" }],
  ["a deeply nested value", { note: deep }],
  ["an invalid tag", { note: { $bytes: 1 } }],
  ["a very long name", { ["n".repeat(300)]: 1 }],
  ["a number in a set of strings", { tags: [1] }],
] as const)("%s in the last of many new rows stops the import before its first write", async ([, fault]) => {
  for (const hasUuids of [false, true]) {
    const { content, load, replica } = await openImporting(kinds);
    await replica.create({ kind: "item", name: "taken" });
    const lines = Array.from({ length: 502 }, (_, id) => ({
      uuid: hasUuids ? `00000000-0000-4000-8000-${String(id).padStart(12, "0")}` : undefined,
      attributes: { ...ordinary(id), ...(id === 501 && fault) },
    }));
    await expect(load(lines.map((line) => JSON.stringify(line)).join("\n"), ITEMS)).rejects.toThrow("line 502");
    expect(await content()).toHaveLength(1);
  }
});

test("a deleted entry that cannot return to another area stops the import before its first write", async () => {
  const { content, load, replica } = await openImporting({ order: { area: { type: "string", fixed: true } } });
  const uuid = await replica.create({ kind: "order", area: "north" });
  await replica.delete(uuid);
  const lines = Array.from({ length: 502 }, (_, at) => ({
    uuid: at === 501 ? uuid : `00000000-0000-4000-8000-${String(at).padStart(12, "0")}`,
    attributes: { kind: "order", area: "south" },
  }));
  await expect(load(lines.map((line) => JSON.stringify(line)).join("\n"), { replace: true })).rejects.toThrow(
    "fixed area",
  );
  expect(await content()).toHaveLength(0);
});

test("a file of ordinary new rows has a trial of only its first batch", async () => {
  const { load, replica } = await openImporting(kinds);
  const transact = vi.spyOn(replica, "transact");
  await load(longFile(String), ITEMS);
  expect(transact.mock.settledResults.filter(({ type }) => type === "rejected")).toHaveLength(1);
});

test("a unique value can pass to a row in a later batch", async () => {
  const { load } = await openImporting(kinds);
  await load(
    longFile((id) => `n${id}`),
    ITEMS,
  );
  const shifted = longFile((id) => (id === 0 ? "new" : `n${id - 1}`));
  for (const dryRun of [true, false])
    expect(await load(shifted, { ...ITEMS, update: ["name"], dryRun })).toMatchObject({ updated: 520 });
});

test("a declaration beats a guess", async () => {
  const { load, values } = await openImporting(kinds);
  await load('id;name;amount\n01;"""1984""";+30,99\n2;NULL;,5\n3;="";07\n4;--;−2\n', { ...ITEMS, decimal: "comma" });
  expect(await values("id", "name", "amount")).toEqual(['1 "1984" 30.99', "2  0.5", "3  7", "4 -- -2"]);
});

test("the error for a required string that reads NULL names that marker and its remedy", async () => {
  const { load, values } = await openImporting(
    defineKinds({ book: { name: { type: "string", required: true }, pages: { type: "integer" } } }),
  );
  const file = "name,pages\nEmma,474\nNULL,96\n";
  await expect(load(file, { kind: "book" })).rejects.toMatchObject({
    remedy: expect.stringMatching(/NULL.*--null ""/s),
  });
  await load(file, { kind: "book", null: [""] });
  expect(await values("name")).toEqual(["Emma", "NULL"]);
});

test("a declared number accepts a plus sign before a price", async () => {
  const { load, values } = await openImporting(kinds);
  await load("id;amount\n1;+30,99 €\n2;-2,50 €\n3;€ +4,25\n", ITEMS);
  expect(await values("id", "amount")).toEqual(["1 30.99", "2 -2.5", "3 4.25"]);
});

test("a tab-separated file with one column can have a line break in a cell", async () => {
  const { load, values } = await openImporting(kinds);
  await load('name\n"Tea\nand milk"\n', { kind: "item", separator: "\t" });
  expect(await values("name")).toEqual(["Tea\nand milk"]);
});

test.for(['id,details\n1,"{""limit"":null}"\n', '[{"attributes":{"id":1,"amount":null,"details":{"limit":null}}}]'])(
  "a null inside a document is kept: %j",
  async (text) => {
    const { load, replica } = await openImporting(kinds);
    await load(text, ITEMS);
    expect((await replica.list()).entries[0]?.attributes).toEqual({ kind: "item", id: 1, details: { limit: null } });
  },
);

test("the reads of a small import do not grow with the database", async () => {
  const countReads = async (entries: number): Promise<number> => {
    const { load, replica } = await openImporting(kinds, memoryStorage());
    await replica.transact(async (tx) => {
      for (let id = 0; id < entries; id += 1) await tx.create({ kind: "item", id, name: `n${id}` });
    });
    let count = 0;
    const { entries: scan } = replica;
    replica.entries = async function* (...given) {
      for await (const entry of scan.apply(replica, given)) {
        count += 1;
        yield entry;
      }
    };
    expect(await load("id,name\n1,one\n2,two\n", { ...ITEMS, update: ["name"] })).toMatchObject({
      updated: 2,
      missing: entries - 2,
    });
    return count;
  };
  expect(await countReads(3_000)).toBe(await countReads(1_500));
});
