import { memoryStorage } from "@concordat/storage";
import { describe, expect, it, onTestFinished } from "vitest";
import { type Kinds, openReplica, REMOVE, type Replica, type Transaction, type Uuid } from "../index.js";
import { FIXED_KINDS } from "../testing/fixed-kinds.js";

const open = async (kinds: Kinds = FIXED_KINDS, options: { area?: string; unnamed?: string } = {}) => {
  const replica = await openReplica({ storage: memoryStorage(), kinds, history: true, ...options });
  onTestFinished(() => replica.close());
  return replica as unknown as Replica;
};

const put = (db: Replica, ...given: Parameters<Transaction["put"]>) => db.transact((tx) => tx.put(...given));

describe("the declaration of a fixed area", () => {
  it.each<[string, Kinds[string]]>([
    ["another attribute", { area: { type: "string" }, note: { type: "string", fixed: true } }],
    ["an attribute that is stored under another name", { area: { stored: "shop", fixed: true } }],
    ["a set", { area: { merge: "set", fixed: true } }],
    ["an area with a default", { area: { type: "string", default: "all", fixed: true } }],
    ["a value that is not a boolean", { area: { fixed: "yes" as never } }],
  ])("is rejected for %s", async (_, order) => {
    await expect(open({ order })).rejects.toMatchObject({ code: "invalid_schema" });
  });

  it("is rejected outside a kind", async () => {
    const opening = openReplica({ storage: memoryStorage(), attributes: { area: { fixed: true } } });
    await expect(opening).rejects.toMatchObject({ code: "invalid_schema" });
  });

  it("applies to a renamed area attribute, and to entries without a kind", async () => {
    const db = await open({ order: { branch: { stored: "shop", fixed: true } } }, { area: "shop", unnamed: "order" });
    const order = await db.create({ shop: "north" });
    await expect(db.modify(order, { shop: "south" })).rejects.toMatchObject({ code: "invalid_change" });
  });
});

describe("a local write", () => {
  type Entries = Record<"order" | "line" | "other" | "deleted" | "note" | "movedNote", Uuid>;

  const prepare = async (): Promise<[Replica, Entries]> => {
    const db = await open();
    const create = (kind: string, area = "north") => db.create({ kind, area });
    const [order, other, deleted] = [await create("order"), await create("order", "south"), await create("order")];
    const [note, movedNote] = [await create("note"), await create("note")];
    const line = await db.create({ kind: "line", order });
    await db.create({ kind: "stamp", note });
    await db.delete(deleted);
    await db.modify(movedNote, { area: "south" });
    return [db, { order, line, other, deleted, note, movedNote }];
  };

  const inSouth = { kind: "order", area: "south" };

  it.each<[string, (db: Replica, entries: Entries) => Promise<unknown>]>([
    ["modify the area", (db, { order }) => db.modify(order, { area: "south" })],
    ["remove the area", (db, { order }) => db.modify(order, { area: REMOVE })],
    ["put another area", (db, { order }) => put(db, order, inSouth)],
    ["give a child a parent in another area", (db, { line, other }) => db.modify(line, { order: other })],
    ["detach and move a child", (db, { line }) => db.modify(line, { order: REMOVE, area: "south" })],
    ["move the parent of a fixed child", (db, { note }) => db.modify(note, { area: "south" })],
    ["change to a kind that can move", (db, { order }) => db.modify(order, { kind: "note" })],
    ["remove the kind", (db, { order }) => db.modify(order, { kind: REMOVE })],
    ["give a fixed kind to a moved entry", (db, { movedNote }) => db.modify(movedNote, { kind: "order" })],
    ["create a deleted UUID elsewhere", (db, { deleted }) => db.create(inSouth, { uuid: deleted, again: true })],
    [
      "create a deleted UUID without an area",
      (db, { deleted }) => put(db, deleted, { kind: "order" }, { again: true }),
    ],
    [
      "create a deleted UUID with a kind that can move",
      (db, { deleted }) => put(db, deleted, { kind: "note", area: "north" }, { again: true }),
    ],
    [
      "delete an entry and create it elsewhere in one transaction",
      (db, { order }) => db.transact((tx) => tx.delete(order).then(() => tx.put(order, inSouth, { again: true }))),
    ],
    [
      "move and delete an entry in one transaction",
      (db, { order }) => db.transact((tx) => tx.modify(order, { area: "south" }).then(() => tx.delete(order))),
    ],
  ])("cannot %s", async (_, write) => {
    const [db, entries] = await prepare();
    const before = await db.list();
    await expect(write(db, entries)).rejects.toMatchObject({
      code: "invalid_change",
      message: expect.stringContaining("fixed"),
    });
    expect(await db.list()).toEqual(before);
  });

  it("can do everything that leaves an entry in its area", async () => {
    const [db, { deleted, line, order }] = await prepare();
    await db.modify(order, { area: "north", text: "cake" });
    await put(db, order, { kind: "order" });
    await put(db, deleted, { kind: "order", area: "north" }, { again: true });
    await db.modify(line, { order: deleted });
    for (const uuid of [order, deleted, line]) expect((await db.get(uuid))?.attributes.area).toBe("north");
  });

  it("can give an entry and its children their first area", async () => {
    const db = await open();
    const order = await db.create({ kind: "order" });
    const line = await db.create({ kind: "line", order });
    await db.modify(order, { area: "north" });
    expect((await db.get(line))?.attributes.area).toBe("north");
  });
});
