import type { Kinds, Uuid } from "@concordat/replica";
import { describe, expect, it } from "vitest";
import type { FileImportOptions } from "./import-file.js";
import { openImporting } from "./testing/importing-replica.js";

const [ANN, RESPELLED] = ["uid=ann,ou=People,dc=test", "UID=Ann, ou=people, dc=test"];

const record = (dn: string, attributes: Record<string, string> = {}): string =>
  `${Object.entries({ dn, ...attributes })
    .map(([name, value]) => `${name}: ${value}\n`)
    .join("")}\n`;

const openDirectory = async (kinds?: Kinds) => {
  const { replica, load, ...rest } = await openImporting(kinds);
  const uuids = async (): Promise<Uuid[]> => (await replica.list()).entries.map(({ uuid }) => uuid);
  const importing = (text: string, options: FileImportOptions = {}) =>
    load(text, { kind: "person", ...options }, "export.ldif");
  return { ...rest, replica, uuids, load: importing };
};

describe("a known dn with another key", () => {
  const key = "employeeNumber";
  const smith = (employeeNumber: string, dn = "cn=John Smith,dc=test") => record(dn, { employeeNumber });
  const openWithSmith = async () => {
    const directory = await openDirectory();
    await directory.load(smith("E100"), { key });
    return { ...directory, first: (await directory.uuids())[0] as Uuid };
  };

  it.each([
    ["the same spelling", smith("E200"), {}],
    ["another spelling", smith("E200", "CN=john smith, DC=test"), {}],
    ["--replace", smith("E200"), { replace: true }],
    ["--dry-run", smith("E200"), { dryRun: true }],
    [
      "earlier batches",
      Array.from({ length: 500 }, (_, at) => smith(`N${at}`, `cn=${at}`)).join("") + smith("E200"),
      {},
    ],
  ])("stops an import with --key and %s, which changes nothing", async (_, text, options) => {
    const { first, load, values } = await openWithSmith();
    await expect(load(text, { key, ...options })).rejects.toMatchObject({
      code: "import_stopped",
      message: expect.stringMatching(new RegExp(`employeeNumber is new.*${first}`)),
      remedy: expect.stringMatching(/same person.*--key dn\n.*different person/),
    });
    expect(await values(key)).toEqual(["E100"]);
  });

  it.each(["by editing the entry", "with --key dn"])("lets the operator renumber the person %s", async (way) => {
    const { first, load, replica, uuids, values } = await openWithSmith();
    if (way === "with --key dn") await load(smith("E200"), { key: "dn", update: [key] });
    else await replica.modify(first, { employeeNumber: "E200" });
    expect(await load(smith("E200"), { key })).toMatchObject({ unchanged: 1 });
    expect([await uuids(), await values(key)]).toEqual([[first], ["E200"]]);
  });

  it.each(["deleted", "renamed"])("gives a namesake a new entry once the first entry has been %s", async (way) => {
    const { first, load, replica } = await openWithSmith();
    await (way === "deleted" ? replica.delete(first) : replica.modify(first, { dn: "cn=John Smith (left),dc=test" }));
    expect(await load(smith("E200"), { key })).toMatchObject({ created: 1, updated: 0 });
    expect((await replica.get(first))?.attributes.employeeNumber).toBe(way === "deleted" ? undefined : "E100");
  });

  it.each([
    ["whose key was changed in the database", "E101", smith("E100")],
    ["that has no key", undefined, smith("E200")],
    [
      "if the record has no key",
      "E100",
      record("cn=John Smith,dc=test", { password: "new" }) + smith("E300", "cn=Ann"),
    ],
  ])("never gives a record an entry %s", async (_, employeeNumber, text) => {
    const { content, load, replica } = await openDirectory();
    await replica.create({ kind: "person", dn: "cn=John Smith,dc=test", ...(employeeNumber && { employeeNumber }) });
    const before = await content();
    await expect(load(text, { key, replace: true })).rejects.toThrow("has the same dn");
    expect(await content()).toEqual(before);
  });

  it("takes an attribute that the record lacks for a difference", async () => {
    const { content, first, load, replica } = await openWithSmith();
    await replica.modify(first, { role: "admin" });
    await expect(load(smith("E100"), { key })).rejects.toThrow("role (1)");
    await load(smith("E100"), { key, update: ["role"] });
    expect((await content())[0]).not.toHaveProperty("role");
  });
});

describe.each([
  ["no schema", undefined],
  ["an index", { person: { dn: { type: "string", index: true } } }],
  ["a unique constraint", { person: { dn: { type: "string", unique: true } } }],
] as const)("another spelling of a dn with %s", (_, kinds) => {
  /** Adds enough entries for an index lookup to be cheaper than a scan. */
  const openFilled = async () => {
    const directory = await openDirectory(kinds);
    for (let at = 0; at < 40; at += 1) await directory.replica.create({ at });
    return directory;
  };

  it.each([{}, { key: "dn" }, { key: ["dn", "o"] }, { key: "dn", kind: undefined }])(
    "updates the entry with the options %j",
    async (options) => {
      const { load, values } = await openFilled();
      await load(record(ANN, { o: "1", password: "old" }), options);
      const counts = await load(record(RESPELLED, { o: "1", password: "new" }), { ...options, update: ["password"] });
      expect(counts).toMatchObject({ created: 0, updated: 1, missing: 0 });
      expect(await values("password")).toEqual(["new"]);
    },
  );

  it("does not make a file without a kind seem unrelated", async () => {
    const { load } = await openFilled();
    await load(record(ANN, { cn: "Ann", password: "old" }), { kind: undefined });
    const text = record(RESPELLED, { cn: "Ann", password: "new" });
    expect(await load(text, { key: "dn", kind: undefined, replace: true })).toMatchObject({ updated: 1 });
  });

  it("does not bring back a deleted entry", async () => {
    const { load, replica, uuids } = await openDirectory(kinds);
    await load(record(ANN, { cn: "Ann" }));
    for (const uuid of await uuids()) await replica.delete(uuid);
    expect(await load(record(RESPELLED, { cn: "Ann" }))).toMatchObject({ created: 0, skipped: { deleted: 1 } });
  });

  it("is rejected within one file", async () => {
    const { load, uuids } = await openDirectory(kinds);
    await expect(load(record(ANN) + record(RESPELLED))).rejects.toThrow(/line 3 has the same dn/);
    expect(await uuids()).toEqual([]);
  });

  it("finds the target of a reference", async () => {
    const { links, load, replica } = await openFilled();
    await replica.create({ kind: "person", dn: RESPELLED, id: "ann" });
    const text = record("uid=bob", { id: "bob", to: "UID=Cy" }) + record("uid=cy", { id: "cy", to: ANN });
    await load(text, { reference: ["to=person.dn"] });
    expect(await links()).toEqual({ bob: "cy", cy: "ann" });
  });

  it.each([
    ["key", record(ANN), {}],
    ["reference", record("uid=bob", { to: ANN }), { reference: ["to=person.dn"] }],
  ])("in two stored entries is reported for a %s", async (_, text, options) => {
    const { content, load, replica } = await openFilled();
    const twins = [
      await replica.create({ kind: "person", dn: ANN }),
      await replica.create({ kind: "person", dn: RESPELLED }),
    ];
    const before = await content();
    const error = await load(text, options).catch((error) => error);
    for (const uuid of twins) expect([error.message, error.details].join()).toContain(uuid);
    expect(await content()).toEqual(before);
  });
});

it("compares a dn in a CSV file as LDAP does, but not the other values of a column with that name", async () => {
  const { load } = await openImporting();
  const options = { kind: "thing", key: "dn" };
  await load(`dn;cents\n${ANN};1\nDN50;2\n`, options);
  expect(await load(`dn;cents\n${RESPELLED};1\ndn50;2\n`, { ...options, replace: true })).toMatchObject({
    created: 1,
    updated: 1,
  });
});

it.each([{ key: "dn" }, { key: ["dn", "o"] }])(
  "rejects a CSV file that has one key in two spellings with %j, instead of dropping a row",
  async (options) => {
    const { content, load } = await openImporting();
    const text = `dn;o;cents\n${ANN};a;1\n${RESPELLED};a;2\n`;
    await expect(load(text, { kind: "thing", ...options })).rejects.toThrow(/line 3 has the same dn/);
    expect(await content()).toEqual([]);
  },
);

it("accepts two spellings of a dn in a CSV file if another part of the key differs", async () => {
  const { load } = await openImporting();
  const text = `dn;o;cents\n${ANN};a;1\n${RESPELLED};b;2\n`;
  expect(await load(text, { kind: "thing", key: ["dn", "o"] })).toMatchObject({ created: 2 });
});

describe("a key with several values", () => {
  const key = "mail";
  const person = (uid: string, ...mails: string[]): string =>
    `dn: uid=${uid}\nuid: ${uid}\n${mails.map((mail) => `mail: ${mail}\n`).join("")}\n`;
  const edition = (...mails: string[]): string => person("ann", "ann") + person("bob", ...mails);

  it("stops once it gains a value, and is updated by its dn", async () => {
    const { load, uuids, values } = await openDirectory();
    await load(edition("bob"), { key });
    const before = await uuids();
    await expect(load(edition("bob", "rob"), { key, replace: true })).rejects.toThrow("has the same dn");
    await load(edition("bob", "rob"), { key: "dn", update: [key] });
    expect([await uuids(), await values("uid", key)]).toEqual([before, ["ann ann", "bob bob,rob"]]);
  });

  it.each([[[key]], [[key, "uid"]]])("finds a moved entry when its only value in %j changes form", async (columns) => {
    const { load, uuids } = await openDirectory();
    await load(edition("bob"), { key: columns });
    const before = await uuids();
    await load(person("ann", "ann").replace("uid=ann", "uid=ann,ou=1") + person("cy", "cy", "c"), {
      key: columns,
      update: ["dn"],
    });
    expect(await uuids()).toSatisfy((all: Uuid[]) => all.length === 3 && before.every((uuid) => all.includes(uuid)));
  });

  it("does not stop a nightly import in which people join, share a value and leave", async () => {
    const { load } = await openDirectory();
    const [bob, cy, di] = [person("bob", "bob", "info"), person("cy", "cy", "info"), person("di", "di")];
    const created: number[] = [];
    for (const text of [bob, cy + bob, cy + bob, cy, cy + di])
      created.push((await load(text, { key, update: false })).created);
    expect(created).toEqual([1, 1, 0, 0, 1]);
  });
});
