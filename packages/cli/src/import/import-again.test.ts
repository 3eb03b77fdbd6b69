import { randomUUID } from "node:crypto";
import type { Uuid } from "@concordat/crdt";
import { RowIdentity } from "@concordat/import";
import { forgetImports } from "@concordat/import/write";
import { connect, notesIn, type Replica } from "@concordat/replica";
import { describe, expect, it } from "vitest";
import { ID, nodeUnderTest } from "./testing/node-under-test.js";

const TABLE = 'name,version\n"Anna",1.10\n"Bo",1.50\n"Bo",1.50\n';
const OTHER = "0190f6e4-7d2a-7c3e-9f00-3a5b8c1d2e50" as Uuid;

describe("importing a file again creates no duplicates", () => {
  it.each<[string, Uint8Array, object?]>([
    ["the same file", Buffer.from(TABLE)],
    ["saved by a spreadsheet", Buffer.from("name;version\r\nAnna;1,1\r\nBo;1,5\r\nBo;1,5\r\n")],
    ["in another encoding", Buffer.from(`\ufeff${TABLE}`, "utf16le")],
    ["with another option", Buffer.from(TABLE), { text: ["version"] }],
  ])("creates no duplicates on a second import (%s)", async (_, again, options) => {
    const node = await nodeUnderTest();
    await node.import(Buffer.from(TABLE));
    expect((await node.import(again, options)).failure).toBeUndefined();
    expect((await node.replica.list()).entries).toHaveLength(3);
  });

  it("two concurrent imports of one file create each entry once", async () => {
    const node = await nodeUnderTest();
    const [one, other] = await Promise.all([
      node.import(Buffer.from(TABLE)),
      node.import(Buffer.from(TABLE), { id: OTHER }),
    ]);
    expect(one.counts.created + other.counts.created).toBe(3);
  });

  it("a second import keeps changes made since the first", async () => {
    const node = await nodeUnderTest();
    await node.import(Buffer.from(TABLE));
    const [{ uuid } = { uuid: ID }] = (await node.replica.list()).entries;
    await node.replica.modify(uuid, { version: 3 });
    expect((await node.import(Buffer.from(TABLE))).counts).toMatchObject({ created: 0, same: 2, kept: 1 });
    expect((await node.replica.get(uuid))?.attributes.version).toBe(3);
  });
});

it("a second import does not restore deleted entries or removed set elements", async () => {
  const node = await nodeUnderTest({ groups: { merge: "set" } });
  const file = Buffer.from(["Ann", "Ben"].map((name) => `{"name":"${name}","groups":["staff","admins"]}\n`).join(""));
  await node.import(file, { bare: true });
  const [one, other] = (await node.replica.list()).entries.map(({ uuid }) => uuid) as [Uuid, Uuid];
  await node.replica.delete(one);
  await node.replica.modify(other, { groups: { remove: ["admins"] } });
  expect((await node.import(file, { bare: true, id: OTHER })).counts).toMatchObject({ deleted: 1, kept: 1 });
  expect((await node.replica.list()).entries).toMatchObject([{ attributes: { groups: ["staff"] } }]);
});

it("the later of two lines with the same UUID wins, regardless of their sizes or the entry's current values", async () => {
  const node = await nodeUnderTest();
  const lines = (...texts: string[]): Buffer =>
    Buffer.from(texts.map((text) => `${JSON.stringify({ uuid: ID, attributes: { text } })}\n`).join(""));
  for (const draft of ["long ".repeat(150_000), "short"]) {
    expect((await node.import(lines(draft, draft, "final"))).failure).toBeUndefined();
    expect((await node.replica.get(ID))?.attributes.text).toBe("final");
  }
});

it("a keyed import preserves corrections to an entry that was imported by version 0.2.0", async () => {
  const node = await nodeUnderTest();
  const [uuid] = new RowIdentity("list").of({ line: 1, attributes: { number: 1, town: "Bern" } }).former ?? [];
  await node.replica.create({ number: 1, town: "Zug" }, { uuid });
  const { counts } = await node.import(Buffer.from('{"number":1,"town":"Bern"}\n'), { bare: true, key: "number" });
  expect(counts).toMatchObject({ kept: 1 });
});

it("does not restore a deleted entry that 0.3.0 imported by key", async () => {
  const node = await nodeUnderTest();
  const uuid = "b0552392-5c7f-8540-a1e5-fe6471340ba1" as Uuid;
  await node.replica.transact(async (transaction) => {
    await transaction.create({ number: 7, name: "Dora" }, { uuid });
    notesIn(transaction).write(uuid, `\n${JSON.stringify({ makers: {} })}`);
  });
  await node.replica.delete(uuid);
  expect((await node.import(Buffer.from("number,name\n7,Dora\n"), { key: "number" })).counts.deleted).toBe(1);
});

it("rows without a key get the same UUIDs as in 0.3.0", async () => {
  const node = await nodeUnderTest();
  await node.import(Buffer.from(TABLE));
  await node.import(Buffer.from('{"attributes":{"name":"Cy","born":null}}\n'));
  expect((await node.replica.list()).entries.map(({ uuid }) => uuid)).toEqual([
    "0ad631fe-7c0a-8cf1-a94f-69c590851364",
    "0ad631fe-7c0a-8cf1-af99-bdf46b1ead7a",
    "0dc3c11c-d097-85be-afd5-eb2b4a191a70",
    "3132aed1-96d2-8313-a2ae-d196d2737b70",
  ]);
});

it("merges a UUID conflict entry from an old export into the original entry, without removing values", async () => {
  const node = await nodeUnderTest();
  const later = { uuid: OTHER, conflictOf: ID, attributes: { title: "later", note: "only here" } };
  const lines = [later, { uuid: ID, attributes: { title: "earlier", town: "Lund" } }];
  const file = Buffer.from(lines.map((line) => `${JSON.stringify(line)}\n`).join(""));
  for (const _ of ["first", "again"]) {
    expect((await node.import(file)).failure).toBeUndefined();
    const { entries } = await node.replica.list();
    expect(entries.map(({ uuid, attributes }) => [uuid, attributes])).toEqual([
      [ID, { title: "later", town: "Lund", note: "only here" }],
    ]);
  }
});

it("clearing a cell removes the nested property that an earlier import wrote", async () => {
  const node = await nodeUnderTest();
  await node.import(Buffer.from("name,home.town,home.zip\nAnna,Lund,2\n"), { key: "name" });
  await node.import(Buffer.from("name,home.town,home.zip\nAnna,,2\n"), { key: "name", id: OTHER });
  expect((await node.replica.list()).entries[0]?.attributes).toEqual({ name: "Anna", home: { zip: 2 } });
});

describe("a reused key value", () => {
  const list = (row: string): Buffer => Buffer.from(`number,name,town\n${row}\n`);
  it.each<[string, (replica: Replica, uuid: Uuid) => Promise<unknown>]>([
    ["after a deletion", (replica, uuid) => replica.delete(uuid)],
    ["after its entry's key changed", (replica, uuid) => replica.modify(uuid, { number: 2 })],
  ])("a key value reused %s creates exactly one new entry", async (_, free) => {
    const node = await nodeUnderTest();
    await node.import(list("1,Anna,Lund"), { key: "number" });
    const anna = (await node.replica.list()).entries[0]?.uuid as Uuid;
    await free(node.replica, anna);
    const before = await node.replica.get(anna);
    const { counts } = await node.import(list("1,Bo,Oslo\n1,Bo,Oslo"), { key: "number", id: OTHER });
    expect(counts).toMatchObject({ created: 1, same: 1 });
    expect(await node.replica.get(anna)).toEqual(before);
  });

  it("does not recreate a deleted entry when its row has changed only slightly", async () => {
    const node = await nodeUnderTest();
    const rows = (town: string): Buffer => Buffer.from(`number,name,born,town\n1,Anna,1970,${town}\n`);
    await node.import(rows("Lund"), { key: "number" });
    await node.replica.delete((await node.replica.list()).entries[0]?.uuid as Uuid);
    expect((await node.import(rows("Oslo"), { key: "number", id: OTHER })).counts.deleted).toBe(1);
  });
});

it("writes only the cells that changed in the file, even after the import record has expired", async () => {
  const node = await nodeUnderTest();
  await node.import(Buffer.from("name,town,phone\nBen,Basel,555\n"));
  await forgetImports(node.replica, Date.now() + 1_000);
  await node.replica.modify((await node.replica.list()).entries[0]?.uuid as Uuid, { phone: 999 });
  await node.import(Buffer.from("name,town,phone\nBen,Zug,555\n"), { key: "name", id: OTHER });
  const { entries } = await node.replica.list();
  expect(entries.map(({ attributes }) => attributes)).toEqual([{ name: "Ben", town: "Zug", phone: 999 }]);
});

it("repeated nightly imports do not accumulate import records, and the records eventually drop old values", async () => {
  const node = await nodeUnderTest();
  await node.replica.create({ number: 1, name: "Erika Mustermann" });
  const notes = async (): Promise<string> => {
    let all = "";
    await node.replica.transact(async (transaction) => {
      for await (const [, text] of notesIn(transaction).list("")) all += text;
    });
    return all;
  };
  const saids: number[] = [];
  for (let night = 0; night < 6; night += 1) {
    const list = Buffer.from(`number,name,stock\n1,Somebody else,${night}\n`);
    expect((await node.import(list, { key: "number", id: randomUUID() as Uuid })).counts.changed).toBe(1);
    expect((await notes()).includes("Erika")).toBe(night === 0);
    await forgetImports(node.replica, Date.now() + 1_000);
    saids.push((await notes()).split('"prints"').length - 1);
  }
  expect(saids).toEqual([1, 2, 2, 2, 2, 2]);
  expect(await node.imports()).toEqual([]);
});

describe("undoing an import", () => {
  it("undo reverts only unmodified values, can be run only once, and allows the file to be imported again", async () => {
    const node = await nodeUnderTest();
    const before = await node.replica.create({ name: "before", town: "Lund" });
    const lines = [
      { uuid: before, attributes: { name: "replaced" } },
      ...["a", "b"].map((name) => ({ attributes: { name } })),
    ];
    const file = Buffer.from(lines.map((line) => `${JSON.stringify(line)}\n`).join(""));
    await node.import(file);
    const { entries } = await node.replica.list();
    const changed = entries.find(({ attributes }) => attributes.name === "a")?.uuid as Uuid;
    await node.replica.modify(changed, { note: "mine" });
    expect(await node.undo(ID)).toEqual({ removed: 1, restored: 1, left: 1, examples: [changed] });
    expect((await node.replica.get(before))?.attributes).toEqual({ name: "before", town: "Lund" });
    expect(await node.undo(ID)).toMatchObject({ removed: 0, restored: 0, left: 1 });
    expect(await node.imports()).toMatchObject([{ id: ID, undoneAt: expect.any(String) }]);

    await node.import(file, { id: OTHER });
    const names = (await node.replica.list()).entries.map(({ attributes }) => attributes.name);
    expect(names.sort()).toEqual(["a", "b", "replaced"]);
  });

  it("undo removes the dangling references that the import wrote, and their conflicts", async () => {
    const node = await nodeUnderTest({ maker: { reference: true } });
    const uuid = await node.replica.create({ name: "tea" });
    await node.import(Buffer.from(`uuid,maker\n${uuid},${OTHER}\n`));
    expect((await node.replica.get(uuid))?.hiddenValues).toEqual({ maker: OTHER });
    await node.undo(ID);
    expect((await node.replica.get(uuid))?.hiddenValues).toBeUndefined();
  });

  it("undo preserves a change that another node made before the import but replicated after it", async () => {
    const [node, away] = [await nodeUnderTest(), await nodeUnderTest()];
    const meet = async (): Promise<void> => {
      const connection = connect(node.replica, away.replica);
      await away.replica.waitFor(node.replica.token());
      await node.replica.waitFor(away.replica.token());
      connection.disconnect();
    };
    const uuid = await node.replica.create({ phone: 1, town: "Lund" });
    await meet();
    await away.replica.modify(uuid, { town: "Oslo" });
    await node.import(Buffer.from(`uuid,phone\n${uuid},2\n`));
    await meet();
    await node.undo(ID);
    expect((await node.replica.get(uuid))?.attributes).toEqual({ phone: 1, town: "Oslo" });
  });

  it("undo reverts all runs of a resumed import", async () => {
    const node = await nodeUnderTest();
    await node.import(Buffer.from(TABLE));
    await node.import(Buffer.from(TABLE), { text: ["version"] });
    expect(await node.undo(ID)).toMatchObject({ left: 0 });
    expect((await node.replica.list()).entries).toEqual([]);
  });
});
