import { memoryClientStorage, openClient } from "@concordat/client";
import { defineKinds, openReplica, REMOVE } from "@concordat/replica";
import { memoryStorage } from "@concordat/storage";
import { expect, onTestFinished, test } from "vitest";
import { createSync } from "../index.js";

const kindsWith = (fixed: boolean) =>
  defineKinds({
    order: { area: { type: "string", index: true, fixed } },
    line: {
      area: { type: "string", index: true },
      order: { reference: "order", belongs: true },
      text: { type: "string" },
    },
  });

/** Opens a node with fixed areas, and a client that may write to two areas. */
const open = async ({ knowsRule }: { readonly knowsRule: boolean }) => {
  const node = await openReplica({ storage: memoryStorage(), kinds: kindsWith(true) });
  const areas = ["north", "south"];
  const route = createSync(node, {
    rightsOf: () => ({ user: "ann", reads: areas, writes: areas, kinds: ["order", "line"] }),
  });
  const db = await openClient({
    url: "http://localhost/sync",
    user: "ann",
    kinds: kindsWith(knowsRule),
    storage: memoryClientStorage(),
    autoSync: false,
    fetch: (url, init) => route(new Request(url, init)),
  });
  onTestFinished(() => db.close().then(() => node.close()));
  return { node, db, ...db.kinds };
};

test("the client rejects a move without asking the server", async () => {
  const { line, order } = await open({ knowsRule: true });
  const [north, south] = [await order.create({ area: "north" }), await order.create({ area: "south" })];
  const child = await line.create({ order: north });
  for (const move of [
    () => order.modify(north, { area: "south" }),
    () => order.modify(north, { area: REMOVE }),
    () => order.modifyAll({}, { area: "south" }),
    () => line.modify(child, { order: south }),
  ])
    await expect(move()).rejects.toMatchObject({ code: "invalid_change", attribute: "area" });
  expect((await line.get(child))?.attributes.area).toBe("north");
});

test("the server rejects the move of a client that does not know the rule", async () => {
  const { db, node, order } = await open({ knowsRule: false });
  const uuid = await order.create({ area: "north" });
  await order.modify(uuid, { area: "south" });
  await db.sync();
  for (const kind of [order, node.kinds.order]) expect((await kind.get(uuid))?.attributes.area).toBe("north");
});

test("a child whose parent is in another area can still be edited", async () => {
  const { db, line, node } = await open({ knowsRule: true });
  const parent = db.newUuid();
  const child = await node.kinds.line.create({ area: "north", order: parent });
  await node.kinds.order.create({ area: "south" }, { uuid: parent });
  await db.sync();
  await line.modify(child, { text: "Tea" });
  await db.sync();
  expect((await node.kinds.line.get(child))?.attributes).toMatchObject({ area: "north", text: "Tea" });
});
