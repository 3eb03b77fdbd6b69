import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type Kinds, openReplica } from "@concordat/replica";
import { memoryStorage } from "@concordat/storage";
import { describe, expect, it, onTestFinished } from "vitest";
import { undoImport } from "../write/import-runs.js";
import { type FileImportOptions, importFile } from "./import-file.js";
import { openKinds } from "./testing/importing-replica.js";

it("an application can preview, run, update and undo a file import without using the CLI", async () => {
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
  const products = { kind: "product", key: "sku", update: ["price"] };

  expect(await importing("A,tea,1\nB,cup,2\n", { ...products, dryRun: true })).toMatchObject({ created: 2 });
  await expect(importing("A,,1\n", { ...products, dryRun: true })).rejects.toThrow("line 2 was rejected");
  expect(await prices()).toEqual([]);
  await importing("A,tea,1\nB,cup,2\n", products);

  await expect(importing("A,tea,3\nC,pot,4\n", {})).rejects.toThrow("has no key");
  await expect(importing("A,tea,3\nC,pot,4\n", { key: "sku" })).rejects.toThrow('without the kind "product"');
  const { id, ...counts } = await importing("A,tea,3\nC,pot,4\n", products);
  expect(counts).toEqual({ created: 1, updated: 1, unchanged: 0, skipped: { changed: 0, deleted: 0 }, missing: 1 });
  expect(await prices()).toEqual([2, 3, 4]);
  if (id) await undoImport(replica, id);
  expect(await prices()).toEqual([1, 2]);
});

/** Opens a replica, and returns it with a function that imports a file with the given name and text. */
const openImporter = async (attributes = {}, kinds?: Kinds) => {
  const directory = await mkdtemp(join(tmpdir(), "concordat-test-"));
  const replica = await openReplica({ storage: memoryStorage(), ...(kinds ? { kinds } : { attributes }) });
  await openKinds(replica as never);
  onTestFinished(async () => {
    await replica.close();
    await rm(directory, { recursive: true });
  });
  const importing = async (name: string, text: string, options: FileImportOptions = {}) => {
    await writeFile(join(directory, name), text);
    return importFile(replica, join(directory, name), options);
  };
  return { replica, importing };
};

it("an LDIF import matches the case of attribute names, including the key, to the entries and the schema", async () => {
  const { replica, importing } = await openImporter({ objectClass: { merge: "set" } });
  await importing("first.ldif", "dn: uid=u1\nmailBox: one\ngivenName: One\n");
  const second = "dn: uid=u1\nmailbox: one\ngivenname: Uno\n\ndn: uid=u2\nMAILBOX: two\nobjectclass: person\n";
  expect(await importing("second.ldif", second, { key: "mailbox", update: ["givenname"] })).toMatchObject({
    created: 1,
    updated: 1,
  });
  expect(new Set((await replica.list()).entries.map(({ attributes }) => attributes))).toEqual(
    new Set([
      { dn: "uid=u1", mailBox: "one", givenName: "Uno" },
      { dn: "uid=u2", mailBox: "two", objectClass: ["person"] },
    ]),
  );
  expect(await importing("second.ldif", second, { key: "mailbox" })).toMatchObject({ unchanged: 2 });
});

describe("an LDIF import with a key other than dn", () => {
  const person = (uid: string, mail?: string, more = "") =>
    `dn: uid=${uid}\nuid: ${uid}\n${mail ? `mail: ${mail}\n` : ""}${more}\n`;
  const openDirectory = async () => {
    const { replica, importing } = await openImporter({}, { person: { mail: { type: "string", unique: true } } });
    const people = async () =>
      Object.fromEntries(
        (await replica.list()).entries.map(({ uuid, attributes }) => [attributes.dn, [uuid, attributes.mail]]),
      );
    const load = (text: string, key?: string) => importing("people.ldif", text, { kind: "person", key, replace: true });
    return { people, load };
  };
  const others = Array.from({ length: 500 }, (_, at) => person(`u${at}`, `u${at}@x`)).join("");

  it.each([
    ["share a key", person("ann", "a@x") + person("bob", "a@x"), undefined],
    ["share a key, but not their attributes", person("ann", "a@x") + person("bob", "a@x", "cn: Bob\n"), undefined],
    ["share a key in different batches", person("ann", "a@x") + others + person("bob", "a@x"), undefined],
    ["share a chosen key", person("ann", "a@x", "cn: A\n") + person("bob", "b@x", "cn: A\n"), "cn"],
    ["are the same", person("ann", "a@x") + person("ann", "a@x"), undefined],
    ["share a dn, but not their key", person("ann", "a@x") + person("ann", "b@x"), undefined],
  ])("writes nothing if two entries %s", async (_, text, key) => {
    const { people, load } = await openDirectory();
    await expect(load(text, key)).rejects.toThrow(/line [\d,]+ (?:has the same|was rejected: Its dn occurs)/);
    expect(await people()).toEqual({});
  });

  it("keeps an entry's UUID if its dn changes, or if --key dn gives it another key", async () => {
    const { people, load } = await openDirectory();
    await load(person("ann", "a@x"));
    const [uuid] = (await people())["uid=ann"];
    for (const [mail, key] of [["a@x"], ["new@x", "dn"]]) {
      expect(await load(person("anna", mail), key)).toMatchObject({ created: 0, updated: 1 });
      expect(await people()).toEqual({ "uid=anna": [uuid, mail] });
    }
  });

  it("writes nothing if a person's former key has passed to somebody else", async () => {
    const { people, load } = await openDirectory();
    await load(person("ann", "a@x"));
    const before = await people();
    await expect(load(person("bob", "a@x") + person("ann", "new@x"))).rejects.toMatchObject({
      message: expect.stringContaining("has the same dn"),
      remedy: expect.stringMatching(/--key dn\n.*different person/),
    });
    expect(await people()).toEqual(before);
  });
});

it("a JSON import keeps a name that differs from an existing attribute only in case, and warns about it", async () => {
  const { replica, importing } = await openImporter();
  await replica.create({ givenName: "One" });
  const { warnings } = await importing("people.ndjson", '{"attributes":{"givenname":"Two"}}\n', { key: false });
  expect(warnings).toEqual([expect.stringMatching(/"givenname".*"givenName"/)]);
  expect((await replica.list()).entries.map(({ attributes }) => attributes)).toContainEqual({ givenname: "Two" });
});

it.each([
  [undefined, "03/04/2026", "03/04/2026"],
  ["issued=DD/MM/YYYY", "03/04/2026", "2026-04-03"],
  ["Issued=mm/dd/yyyy", "3/4/2026 9:05", "2026-03-04 09:05"],
  ["issued=DD.MM.YYYY", "2026-04-03", "2026-04-03"],
  ["issued=YYYYMMDD", "20260403", "2026-04-03"],
  ["issued=DD/MM/YYYY", "NULL", undefined],
])("with --date %s, the cell %s is imported as %s", async (pattern, cell, issued) => {
  const { replica, importing } = await openImporter();
  await importing("invoices.csv", `name,issued\nfirst,${cell}\n`, { date: pattern ? [pattern] : [] });
  expect((await replica.list()).entries.map(({ attributes }) => attributes.issued)).toEqual([issued]);
});

it.each([
  ["issued=MM/DD/YYYY", "13/04/2026", "not a date of the form"],
  ["issued=DD/MM/YYYY", "30/02/2026", "not a date of the form"],
  ["issued=DD/MM/YYYY", "03/04/26", "not a date of the form"],
  ["issued=DD/MM/YY", "03/04/26", "COLUMN=PATTERN"],
  ["paid=DD/MM/YYYY", "03/04/2026", "does not exist"],
])("--date %s rejects a file with the cell %s, and imports nothing", async (pattern, cell, message) => {
  const { replica, importing } = await openImporter();
  const text = `name,issued\nfirst,01/01/2026\nsecond,${cell}\n`;
  await expect(importing("invoices.csv", text, { date: [pattern] })).rejects.toThrow(message);
  expect(await replica.count()).toBe(0);
});

it("a day attribute accepts timestamps from an SQL export, but does not guess the day/month order", async () => {
  const { replica, importing } = await openImporter({}, { order: { name: {}, on: { type: "string", format: "day" } } });
  await importing("orders.csv", "name,on\nfirst,1996-07-04 00:00:00.000\n", { kind: "order" });
  await expect(importing("more.csv", "name,on\nnext,03/04/2026\n", { kind: "order" })).rejects.toMatchObject({
    remedy: expect.stringContaining("--date"),
  });
  expect((await replica.list()).entries.map(({ attributes }) => attributes.on)).toEqual(["1996-07-04"]);
});

it.each([
  ["due", "DD/MM/YYYY", "05/04/2026"],
  ["due", "DD.MM.YYYY", "5.4.2026 09:30"],
  ["due", "YYYY/MM/DD", "2026/04/05"],
  ["due", "YYYYMMDD", "20260405"],
  ["terms.due", "MM-DD-YYYY", "04-05-2026"],
])("a repeated import without --date does not overwrite the days in %s with %s", async (column, pattern, cell) => {
  const { replica, importing } = await openImporter();
  const text = `ref,${column}\nB1,${cell}\n`;
  await importing("bills.csv", text, { kind: "bill", key: "ref", date: [`${column}=${pattern}`] });
  const converted = (await replica.list()).entries;
  await expect(importing("bills.csv", text, { kind: "bill", key: "ref" })).rejects.toMatchObject({
    remedy: expect.stringContaining(`--date ${column}=PATTERN`),
  });
  expect((await replica.list()).entries).toEqual(converted);
  expect(
    await importing("bills.csv", text, { kind: "bill", key: "ref", text: [column], update: [column] }),
  ).toMatchObject({ updated: 1 });
});

it("an import without --date does not add dates in another format to an attribute that holds days", async () => {
  const { replica, importing } = await openImporter();
  await replica.create({ ref: "B1", due: "2026-04-05" });
  await expect(importing("bills.csv", "ref,due\nB2,06/04/2026\n", { key: "ref" })).rejects.toThrow("holds dates");
  expect(await importing("bills.csv", "ref,due\nB2,2026-04-06\nB3,soon\n", { key: "ref" })).toMatchObject({
    created: 2,
  });
});

it("a second price list needs no --area if the schema puts new entries into the area of the others", async () => {
  const { replica, importing } = await openImporter({}, { product: { area: { type: "string", initial: "all" } } });
  const options = { kind: "product", key: "name", update: ["cents"] };
  await importing("prices.csv", "name,cents\nTea,290\n", options);
  await importing("prices.csv", "name,cents\nTea,290\nCocoa,340\n", options);
  expect((await replica.list()).entries.map(({ attributes }) => attributes.area)).toEqual(["all", "all"]);

  await importing("north.csv", "name,cents\nJam,100\n", { ...options, area: "north" });
  await expect(importing("north.csv", "name,cents\nJam,100\nHam,200\n", options)).rejects.toMatchObject({
    remedy: expect.stringContaining("--area north"),
  });
});

it.for([2, 20_000])("stops at a row of totals below %i rows, unless that row is moved up", async (length) => {
  const { importing, replica } = await openImporter();
  const rows = Array.from({ length }, (_, at) => `Item ${at},box,290\n`).join("");
  await expect(importing("sales.csv", `item,unit,cents\n${rows}Total:,,390\n`)).rejects.toThrow("looks like a total");
  expect(replica.status().totals.liveEntries).toBe(0);
  expect(await importing("sales.csv", "item,unit,cents\nTotal,,390\nJam,jar,100\n")).toMatchObject({ created: 2 });
});
