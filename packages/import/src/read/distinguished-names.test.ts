import { type Kinds, REMOVE, type Uuid } from "@concordat/replica";
import { describe, expect, it } from "vitest";
import { withNotes } from "../write/import-notes.js";
import { RowKey } from "../write/row-key.js";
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
      message: expect.stringMatching(new RegExp(`"E200".*${first}.*"E100"`)),
      remedy: expect.stringMatching(/same person.*employeeNumber.*--key dn\n.*different person/),
    });
    expect(await values(key)).toEqual(["E100"]);
  });

  it.each(["by editing the entry", "with --key dn"])("lets the operator renumber the person %s", async (way) => {
    const { first, load, replica, uuids, values } = await openWithSmith();
    if (way === "with --key dn") await load(smith("E200"), { key: "dn" });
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

  it("stops the return of a number that an earlier import has replaced", async () => {
    const { load } = await openWithSmith();
    await load(smith("E200"), { key: "dn" });
    await expect(load(smith("E100"), { key })).rejects.toMatchObject({ code: "import_stopped" });
  });

  it("keeps a key that was changed in the database, and not in the file", async () => {
    const { first, load, replica, values } = await openWithSmith();
    await replica.modify(first, { employeeNumber: "E101" });
    expect(await load(smith("E100"), { key })).toMatchObject({ created: 0, skipped: { changed: 1 } });
    expect(await values(key)).toEqual(["E101"]);
  });

  it("updates an entry that has no key yet", async () => {
    const { load, replica, values } = await openDirectory();
    await replica.create({ kind: "person", dn: "cn=John Smith,dc=test" });
    expect(await load(smith("E200"), { key })).toMatchObject({ created: 0, updated: 1 });
    expect(await values(key)).toEqual(["E200"]);
  });

  it("stops at a namesake without the key, until the stored entry has lost the key too", async () => {
    const { first, load, replica, values } = await openWithSmith();
    const text = record("cn=John Smith,dc=test", { password: "new" }) + smith("E300", "cn=Ann");
    await expect(load(text, { key })).rejects.toMatchObject({
      message: expect.stringMatching(new RegExp(`has no employeeNumber, but entry ${first}.*"E100"`)),
      remedy: expect.stringMatching(/same person.*employeeNumber.*\n.*different person/),
    });
    expect(await values("password")).toEqual([]);
    await replica.modify(first, { employeeNumber: REMOVE });
    expect(await load(text, { key })).toMatchObject({ created: 1, updated: 1 });
  });

  it("updates an entry whose key only the database has", async () => {
    const { load, replica, uuids, values } = await openDirectory();
    const text = (password: string) => record("cn=John Smith,dc=test", { password });
    await load(text("old"), { key: "dn" });
    await replica.modify((await uuids())[0] as Uuid, { employeeNumber: "E100" });
    await load(text("new") + smith("E300", "cn=Ann"), { key });
    expect(await values("password", key)).toEqual(["new E100"]);
  });

  it("stops the import without --key too", async () => {
    const { load } = await openWithSmith();
    await expect(load(smith("E200", "CN=John Smith, DC=test"))).rejects.toThrow("has the same dn");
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
      const counts = await load(record(RESPELLED, { o: "1", password: "new" }), options);
      expect(counts).toMatchObject({ created: 0, updated: 1, missing: 0 });
      expect(await values("password")).toEqual(["new"]);
    },
  );

  it("does not make a file without a kind seem unrelated", async () => {
    const { load } = await openFilled();
    await load(record(ANN, { cn: "Ann", password: "old" }), { kind: undefined });
    const text = record(RESPELLED, { cn: "Ann", password: "new" });
    expect(await load(text, { key: "dn", kind: undefined })).toMatchObject({ updated: 1 });
  });

  it("does not bring back a deleted entry", async () => {
    const { load, replica, uuids } = await openDirectory(kinds);
    await load(record(ANN, { cn: "Ann" }));
    for (const uuid of await uuids()) await replica.delete(uuid);
    expect(await load(record(RESPELLED, { cn: "Ann" }))).toMatchObject({ created: 0, skipped: { deleted: 1 } });
  });

  it("is rejected within one file", async () => {
    const { load, uuids } = await openDirectory(kinds);
    await expect(load(record(ANN) + record(RESPELLED))).rejects.toThrow(/line 3 .*different spelling/);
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
    ["fallback for a key", record(ANN, { mail: "ann@test" }), { key: "mail" }],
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

it("skips a deleted entry whose note version 1.3 has named after the spelling of its dn", async () => {
  const { load, replica } = await openDirectory();
  const attributes = { kind: "person", dn: RESPELLED, cn: "Ann" };
  const uuid = await replica.create(attributes);
  await load(record(RESPELLED, { cn: "Ann" }) + record("uid=bob"));
  const [key, row] = [new RowKey(replica, {}, ["dn"]), { uuid, attributes, isDerived: true }];
  await withNotes(replica, async (notes) => {
    delete (await notes.of(key.nameOf(key.normalized(row)))).means;
    (await notes.of(key.nameOf(row))).means = uuid;
  });
  await replica.delete(uuid);
  expect(await load(record(RESPELLED, { cn: "Ann" }))).toMatchObject({ created: 0, skipped: { deleted: 1 } });
});

it("compares a dn in a CSV file as LDAP does, but not the other values of a column with that name", async () => {
  const { load } = await openImporting();
  const options = { kind: "thing", key: "dn" };
  await load(`dn;cents\n${ANN};1\nDN50;2\n`, options);
  expect(await load(`dn;cents\n${RESPELLED};1\ndn50;2\n`, options)).toMatchObject({ created: 1, updated: 1 });
});

it.each([{ key: "dn" }, { key: ["dn", "o"] }])(
  "rejects a CSV file that has one key in two spellings with %j, instead of dropping a row",
  async (options) => {
    const { content, load } = await openImporting();
    const text = `dn;o;cents\n${ANN};a;1\n${RESPELLED};a;2\n`;
    await expect(load(text, { kind: "thing", ...options })).rejects.toThrow(/line 3 .*different spelling/);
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

  it.each([[[key]], [[key, "uid"]], [[key, "uid", "room"]]])(
    "can gain, change and lose a value in %j",
    async (columns) => {
      const { load, uuids, values } = await openDirectory();
      const withRoom = (...mails: string[]): string => `${edition(...mails)}dn: uid=cy\nuid: cy\nmail: cy\nroom: 1\n`;
      await load(withRoom("bob"), { key: columns });
      const before = await uuids();
      for (const mails of [["bob", "rob"], ["bob", "bert"], ["bert"]]) {
        await load(withRoom(...mails), { key: columns });
        expect([await uuids(), await values("uid", key)]).toEqual([before, ["ann ann", `bob ${mails}`, "cy cy"]]);
      }
    },
  );

  it("still matches a person whose key was changed in the database", async () => {
    const { load, replica, values } = await openDirectory();
    await load(edition("bob"), { key });
    const ann = (await replica.list()).entries.find(({ attributes }) => attributes.uid === "ann")?.uuid as Uuid;
    await replica.modify(ann, { mail: "anna" });
    for (const mails of [["bob", "rob"], ["bob"]]) {
      await load(edition(...mails), { key });
      expect(await values("uid", key)).toEqual(["ann anna", `bob ${mails}`]);
    }
  });

  it.each([[[key]], [[key, "uid"]]])("finds a moved entry when its only value in %j changes form", async (columns) => {
    const { load, uuids } = await openDirectory();
    await load(edition("bob"), { key: columns });
    const before = await uuids();
    for (const [at, mails] of [["bob", "rob"], ["bob"]].entries()) {
      await load(edition(...mails).replace("dn: uid=ann", `dn: uid=ann,ou=${at}`), { key: columns });
      expect(await uuids()).toEqual(before);
    }
  });

  it.each([
    [["bob"], ["bob", "rob"]],
    [["bob", "rob"], ["bob"]],
  ])("does not bring back a deleted person when another key changes from %j to %j", async (before, after) => {
    const { load, replica, values } = await openDirectory();
    await load(edition(...before), { key });
    await replica.delete(
      (await replica.list()).entries.find(({ attributes }) => attributes.uid === "ann")?.uuid as Uuid,
    );
    await load(edition(...after), { key });
    expect(await values("uid")).toEqual(["bob"]);
  });

  it.each([
    [["bob"], ["bob", "rob"]],
    [["bob", "rob"], ["bob"]],
  ])("stops at a moved entry whose key changes from %j to %j, until the dn is corrected", async (before, after) => {
    const { load, replica, uuids } = await openDirectory();
    await load(person("bob", ...before), { key });
    const [bob] = await uuids();
    const moved = person("bob", ...after).replace("dn: uid=bob", "dn: uid=bob,ou=sales");
    await expect(load(moved, { key })).rejects.toThrow(new RegExp(`line 1 .* mail .*${bob}`));
    await replica.modify(bob as Uuid, { dn: "uid=bob,ou=sales" });
    await load(moved, { key });
    expect(await uuids()).toEqual([bob]);
  });

  it("does not stop a nightly import in which people join, share a value and leave", async () => {
    const { load } = await openDirectory();
    const [bob, cy, di] = [person("bob", "bob", "info"), person("cy", "cy", "info"), person("di", "di")];
    const created: number[] = [];
    for (const text of [bob, cy + bob, cy + bob, cy, cy + di]) created.push((await load(text, { key })).created);
    expect(created).toEqual([1, 1, 0, 0, 1]);
  });

  it("adds a successor once the entry of the person who has left lacks the shared value", async () => {
    const { load, replica, uuids } = await openDirectory();
    await load(person("bob", "bob", "info"), { key });
    const successor = person("cy", "cy", "info");
    await expect(load(successor, { key })).rejects.toMatchObject({ code: "import_stopped" });
    expect(await load(successor, { key, kind: "guest" })).toMatchObject({ created: 1 });
    for (const uuid of await uuids()) await replica.modify(uuid, { mail: ["bob"] });
    expect(await load(successor, { key })).toMatchObject({ created: 1 });
  });

  it("stops at a namesake who has only other values", async () => {
    const { load } = await openDirectory();
    await load(edition("bob"), { key });
    await expect(load(edition("b1", "b2"), { key })).rejects.toMatchObject({
      message: expect.stringMatching(/"uid=bob" has the mail "b1", "b2", but .* the mail "bob"/),
      remedy: expect.stringContaining("different person"),
    });
  });
});
