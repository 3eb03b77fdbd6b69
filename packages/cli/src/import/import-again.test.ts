import type { Uuid } from "@concordat/crdt";
import { connect } from "@concordat/replica";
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
    await node.import(again, options);
    expect((await node.replica.list()).entries).toHaveLength(3);
  });

  it("two concurrent imports of one file create each entry once", async () => {
    const node = await nodeUnderTest();
    const [one, other] = await Promise.all([node.import(Buffer.from(TABLE)), node.import(Buffer.from(TABLE))]);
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
  expect((await node.import(file, { bare: true })).counts).toMatchObject({ deleted: 1, kept: 1 });
  expect((await node.replica.list()).entries).toMatchObject([{ attributes: { groups: ["staff"] } }]);
});

it("accepts a repeated line of an export only with the same values", async () => {
  const [source, node] = [await nodeUnderTest(), await nodeUnderTest()];
  await source.replica.create({ text: "draft" });
  const line = await source.exported();
  await expect(node.import(Buffer.from(line + line.replace("draft", "final")))).rejects.toThrow(
    "line 2 has the same uuid",
  );
  expect((await node.import(Buffer.from(line + line))).counts).toMatchObject({ created: 1, same: 1 });
});

it("rows without a key get the same UUIDs as in 0.3.0", async () => {
  const node = await nodeUnderTest();
  await node.import(Buffer.from(TABLE));
  await node.import(Buffer.from('{"attributes":{"name":"Cy","born":null}}\n'), { key: false });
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
  await node.import(file);
  await expect(node.import(file)).rejects.toThrow("title (1)");
  expect((await node.replica.list()).entries.map(({ uuid, attributes }) => [uuid, attributes])).toEqual([
    [ID, { title: "later", town: "Lund", note: "only here" }],
  ]);
});

it("clearing a cell removes the nested property that an earlier import wrote", async () => {
  const node = await nodeUnderTest();
  const previous = Buffer.from("name,home.town,home.zip\nAnna,Lund,2\n");
  await node.import(previous, { key: "name" });
  await node.import(Buffer.from("name,home.town,home.zip\nAnna,,2\n"), { key: "name", previous });
  expect((await node.replica.list()).entries[0]?.attributes).toEqual({ name: "Anna", home: { zip: 2 } });
});

describe("a reused key value", () => {
  const list = (row: string): Buffer => Buffer.from(`number,name,town\n${row}\n`);
  it("creates exactly one new entry after its entry's key has changed", async () => {
    const node = await nodeUnderTest();
    await node.import(list("1,Anna,Lund"), { key: "number" });
    const anna = (await node.replica.list()).entries[0]?.uuid as Uuid;
    await node.replica.modify(anna, { number: 2 });
    const before = await node.replica.get(anna);
    for (const created of [1, 0])
      expect((await node.import(list("1,Bo,Oslo"), { key: "number" })).counts).toMatchObject({ created });
    expect(await node.replica.get(anna)).toEqual(before);
  });

  it("does not recreate a deleted entry when its row has changed", async () => {
    const node = await nodeUnderTest();
    const rows = (town: string): Buffer => Buffer.from(`number,name,born,town\n1,Anna,1970,${town}\n`);
    await node.import(rows("Lund"), { key: "number" });
    await node.replica.delete((await node.replica.list()).entries[0]?.uuid as Uuid);
    expect((await node.import(rows("Oslo"), { key: "number" })).counts.deleted).toBe(1);
  });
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
    const { id } = await node.import(file, { replace: true, key: false });
    const { entries } = await node.replica.list();
    const changed = entries.find(({ attributes }) => attributes.name === "a")?.uuid as Uuid;
    await node.replica.modify(changed, { note: "mine" });
    expect(await node.undo(id)).toMatchObject({ removed: 1, restored: 1, left: 1, examples: [changed] });
    expect((await node.replica.get(before))?.attributes).toEqual({ name: "before", town: "Lund" });
    expect(await node.undo(id)).toMatchObject({ removed: 0, restored: 0, left: 1 });
    expect(await node.imports()).toMatchObject([{ id, undoneAt: expect.any(String), left: 1 }]);

    await node.import(file, { replace: true, key: false });
    const names = (await node.replica.list()).entries.map(({ attributes }) => attributes.name);
    expect(names.sort()).toEqual(["a", "b", "replaced"]);
  });

  it("undo removes the dangling references that the import wrote, and their conflicts", async () => {
    const node = await nodeUnderTest({ maker: { reference: true } });
    const uuid = await node.replica.create({ name: "tea" });
    const { id } = await node.import(Buffer.from(`uuid,maker\n${uuid},${OTHER}\n`), { applyEdits: true });
    expect((await node.replica.get(uuid))?.hiddenValues).toEqual({ maker: OTHER });
    await node.undo(id);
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
    const { id } = await node.import(Buffer.from(`uuid,phone\n${uuid},2\n`), { applyEdits: true });
    await meet();
    await node.undo(id);
    expect((await node.replica.get(uuid))?.attributes).toEqual({ phone: 1, town: "Oslo" });
  });
});
