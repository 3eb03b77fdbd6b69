import type { Uuid } from "@concordat/crdt";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { type AttributeChanges, type Attributes, type Entry, REMOVE, type Schema } from "../index.js";
import { closeAll, expectConverged, heal, refreshFrom, type TestNode, topology } from "../testing/test-topology.js";
import { apart, created, expectSameViews, shown } from "../testing/views.js";

const attributes: Schema = {
  owner: { reference: true },
  members: { merge: "set", reference: true },
  email: { unique: true },
  aliases: { merge: "set", unique: true },
};

/** Two replicas in one domain that pull only on request. After each test, their views must be equal. */
let a: TestNode;
let b: TestNode;

beforeEach(async () => {
  [a, b] = (await topology(["a", "b"], { attributes })) as [TestNode, TestNode];
});

afterEach(async () => {
  await heal([a, b]);
  await expectConverged([a, b]);
  await expectSameViews([a, b]);
  await closeAll([a, b]);
});

const late = "3f2b8c1e-9d4a-4e6f-8a7b-5c0d1e2f3a4b" as Uuid;

const read = async (node: TestNode, uuid: Uuid): Promise<Entry> => (await node.replica.get(uuid)) as Entry;

const put = (node: TestNode, uuid: Uuid, written: Attributes, hiddenValues?: Attributes) =>
  node.replica.transact((tx) => tx.put(uuid, written, { ...(hiddenValues && { hiddenValues }) }));

/** Ways to write an entry back with a new title. */
const ways: readonly (readonly [string, (uuid: Uuid, read: Attributes) => Promise<unknown>])[] = [
  ["as it was read", (uuid, all) => put(a, uuid, { ...all, title: "new" })],
  ["without its unneeded attributes", (uuid) => put(a, uuid, { title: "new" })],
  ["by replacing each attribute", (uuid, all) => a.replica.modify(uuid, { ...all, title: "new" })],
  ["with empty lists", (uuid) => a.replica.modify(uuid, { title: "new", members: [], aliases: [] })],
];

describe.each(ways)("an entry that is written back %s", (_, writeBack) => {
  test("writing an entry back keeps hidden references whose targets have not arrived", async () => {
    const here = await a.replica.create({ title: "here" });
    const group = await a.replica.create({ title: "old", owner: late, members: [here, late] });
    const before = await read(a, group);
    expect(before).toMatchObject({ hidden: ["members", "owner"], hiddenValues: { members: [late], owner: late } });
    await writeBack(group, before.attributes);
    await a.replica.create({ title: "late" }, { uuid: late });
    expect(await shown(a, group)).toMatchObject({ title: "new", owner: late });
    expect((await read(a, group)).attributes.members).toContain(late);
  });
});

test("writing an entry back preserves unique values that another entry holds", async () => {
  const [first, second] = await apart(
    [a, created({ email: "x", aliases: ["y", "z"] })],
    [b, created({ email: "x", aliases: ["y", "own"], title: "old" })],
  );
  await heal([a, b]);
  expect(await shown(a, second as Uuid)).toMatchObject({ email: "x" });
  await put(a, second as Uuid, { ...(await read(a, second as Uuid)).attributes, title: "new" });
  await a.replica.delete(first as Uuid);
  const after = (await read(a, second as Uuid)).attributes;
  expect(after).toMatchObject({ title: "new", email: "x" });
  expect(after.aliases).toContain("y");
});

describe("a hidden value", () => {
  const removals: readonly (readonly [string, AttributeChanges])[] = [
    ["by name", { owner: REMOVE, members: { remove: [late] } }],
    ["with the whole attribute", { owner: REMOVE, members: REMOVE }],
  ];

  test.each(removals)("a hidden value is removed when a write removes it %s", async (_, changes) => {
    const group = await a.replica.create({ owner: late, members: [late] });
    await a.replica.modify(group, changes);
    await a.replica.create({}, { uuid: late });
    expect(await shown(a, group)).toEqual({});
  });

  test("writing a register replaces its hidden value", async () => {
    const other = await a.replica.create({});
    const group = await a.replica.create({ owner: late });
    await put(a, group, { owner: other });
    await a.replica.create({}, { uuid: late });
    expect(await shown(a, group)).toEqual({ owner: other });
  });

  test("hiddenValues copies hidden values to another node, even if a different entry holds those unique values there", async () => {
    const other = await b.replica.create({ email: "x" });
    await put(b, late, { title: "copy", aliases: ["own"] }, { email: "x", aliases: ["y"], owner: other });
    expect(await shown(b, late)).toEqual({ title: "copy", email: "x", aliases: ["y", "own"], owner: other });
    await expect(put(b, late, { email: "x" })).resolves.toBeDefined();
    await expect(b.replica.create({ email: "x" })).rejects.toMatchObject({ code: "unique_violation" });
    await b.replica.delete(other);
    expect(await shown(b, late)).toEqual({ email: "x" });
  });

  test("hiddenValues also works for the attribute that holds the entry's area", async () => {
    a.replica.adjust({ area: "owner" });
    await put(a, late, { title: "copy" }, { owner: "5c0d1e2f-9d4a-4e6f-8a7b-3f2b8c1e3a4b" });
    expect((await read(a, late)).hiddenValues).toEqual({ owner: "5c0d1e2f-9d4a-4e6f-8a7b-3f2b8c1e3a4b" });
  });

  test("a hidden value survives a refresh", async () => {
    const group = await a.replica.create({ members: [late] });
    await refreshFrom(b, a);
    await put(b, group, {});
    await b.replica.create({}, { uuid: late });
    expect(await shown(b, group)).toEqual({ members: [late] });
  });
});
