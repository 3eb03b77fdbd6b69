// Destroys single entries, and checks what a node answers while it has holes, and from whom it takes the entries back.

import { Readable } from "node:stream";
import type { Uuid } from "@concordat/crdt";
import { type DiscardedEntry, defineKinds, type KindReplica, type SiteOptions } from "@concordat/replica";
import { outcomeOf } from "@concordat/replica/internal";
import { memoryStorage, StorageError } from "@concordat/storage";
import { expect, it } from "vitest";
import { CORRUPT, collect, EmbeddedNode, expectSameEntries, meet, SHOP, until } from "./embedded-nodes.js";

const kinds = defineKinds({
  order: {
    number: { type: "string", unique: true },
    note: { type: "string" },
    cents: { type: "integer", index: true },
  },
  line: { order: { reference: "order", belongs: "cascade" } },
});

/** Returns a node that has lost the order with the number `A`. */
const loseOrder = async (partialResults: boolean) => {
  const node = await new EmbeddedNode("node", {
    kinds,
    attributes: { note: { index: true } },
    history: true,
    partialResults,
  }).open();
  const lost = await node.db.create({ kind: "order", number: "A", note: "precious", cents: 5 });
  const kept = await node.db.create({ kind: "order", number: "B", cents: 5 });
  await node.db.create({ kind: "line", order: lost });
  const token = node.db.token();
  await node.spoil("precious");
  const db = node.db as unknown as KindReplica<typeof kinds>;
  return { db, untyped: node.db, kept, lost, token, ...db.kinds };
};

it.each([false, true])(
  "rejects every call that could depend on a lost entry (partialResults: %s)",
  async (isPartial) => {
    const { db, kept, line, lost, order, token, untyped } = await loseOrder(isPartial);
    expect(db.status().holes).toMatchObject({ uuids: [lost] });
    const calls: (() => unknown)[] = [
      () => untyped.get(lost),
      () => untyped.lookup(lost),
      () => order.get(lost),
      () => order.getMany([kept, lost]),
      () => order.first({ where: { number: "A" } }),
      () => order.first({ where: { cents: 5 } }),
      () => order.count(),
      () => order.countBy("cents"),
      () => order.sum("cents"),
      () => order.max("cents"),
      () => collect(order.live()),
      () => collect(order.liveTotals()),
      () => order.create({ number: "A" }),
      () => order.create({}, { uuid: lost }),
      () => order.save({ number: "A" }),
      () => order.put(lost, {}),
      () => order.modify(lost, { cents: 1 }),
      () => order.delete(kept),
      () => order.modifyAll({ cents: 5 }, { cents: 6 }),
      () => order.modifyAll({ cents: 5 }, { cents: 6 }, { batchSize: 1 }),
      () => db.transact((transaction) => transaction.kinds.order.query({ where: { cents: 5 } })),
      () => collect(untyped.entries()),
      () => collect(untyped.changes()),
      () => collect(db.backup()),
      () => db.conflicts(),
      () => db.history(),
      () => db.digest(),
      () => db.unsent(),
      () => db.waitFor(token),
      () => outcomeOf(db.purge()),
      () => db.compact(),
    ];
    for (const call of calls) await expect(async () => call(), String(call)).rejects.toMatchObject(CORRUPT);
    const lists: (() => Promise<unknown>)[] = [
      () => untyped.list(),
      () => untyped.query({}),
      () => untyped.find({ attribute: "note", value: "precious" }),
      () => order.query({ where: { number: "A" } }),
      () => order.query({ where: { cents: 5 }, total: true }),
      () => line.query({ include: { order: true } }),
    ];
    for (const list of lists)
      expect(await list().catch((error) => error), String(list)).toMatchObject(
        isPartial ? { isIncomplete: true } : CORRUPT,
      );
  },
);

it("reads and writes the other entries, by UUID and by unique value", async () => {
  const { db, kept, line, order } = await loseOrder(false);
  expect(await order.save({ number: "B", cents: 7 })).toBe(kept);
  await line.create({ order: await order.save({ number: "C" }) });
  expect(await order.first({ where: { number: "B" } })).toMatchObject({ attributes: { cents: 7 } });
  expect(await order.first({ where: { number: "D" } })).toBeUndefined();
  expect(await db.waitFor(db.token())).toEqual({ kind: "seen" });
});

const startPair = async (site?: SiteOptions) => {
  const [hub, node] = [await new EmbeddedNode("hub").open(), await new EmbeddedNode("node", {}, site).open()];
  const shared = (await hub.fill("shared")) as [Uuid, ...Uuid[]];
  await meet(node, hub);
  return { hub, node, shared };
};

it.each([
  ["a site", SHOP],
  ["a full node", undefined],
])("%s with unsent writes fetches its first and last entry, and takes no copy", async (_, site) => {
  const { hub, node, shared } = await startPair(site);
  const { serverUuid } = node.db;
  const [first, middle, last] = [0, 10, 19].map((at) => shared.toSorted()[at]) as [Uuid, Uuid, Uuid];
  await node.db.modify(middle, { sold: { increment: 1 } });
  for (const uuid of [first, last]) await node.spoil(`shared-${shared.indexOf(uuid)}.`);
  await node.fill("sale");
  await hub.db.modify(first, { sold: { increment: 2 } });
  await meet(node, hub);
  expect([node.db.serverUuid, node.db.status().losses]).toEqual([serverUuid, undefined]);
  await expectSameEntries(hub, node);
});

it("creates entries whose random UUIDs fall into a wide hole", async () => {
  const { hub, node } = await startPair(SHOP);
  await node.fill("own", 1);
  // The site cannot name these 11 entries, because they arrived in a copy.
  await node.spoil("shared-1");
  for (const uuid of await node.fill("sale")) await node.db.modify(uuid, { sold: { increment: 1 } });
  await meet(node, hub);
  expect(await hub.db.count()).toBe(41);
  await expectSameEntries(hub, node);
});

it("counts each increment once if a writer continues after its counter has returned", async () => {
  const { hub, node, shared } = await startPair(SHOP);
  await node.db.modify(shared[0], { sold: { increment: 3 } });
  await meet(node, hub);
  await node.spoil("shared-0.");
  await meet(node, hub);
  await node.db.modify(shared[0], { sold: { increment: 1 } });
  await meet(node, hub);
  expect((await hub.db.get(shared[0]))?.attributes.sold).toBe(4);
});

it("a restore on one node repairs two full nodes without proof, and keeps the readable writes of both", async () => {
  const discarded: DiscardedEntry[] = [];
  const onDiscard = async (entries: AsyncIterable<DiscardedEntry>) => void discarded.push(...(await collect(entries)));
  const [hub, node] = [await new EmbeddedNode("hub", { onDiscard }).open(), await new EmbeddedNode("node").open()];
  await hub.fill("shared");
  await meet(node, hub);
  const backup = Readable.from(await collect(hub.db.backup()));
  for (const one of [hub, node]) {
    await one.fill("unsent", 1);
    await one.spoil("unsent-0.");
    await one.fill("later", 5);
  }
  await hub.db.restore({ backup, discardLocalChanges: true });
  for (const { attributes, uuid } of discarded) await hub.db.create(attributes, { uuid });
  await meet(node, hub);
  expect(await hub.db.count()).toBe(30);
  await expectSameEntries(hub, node);
});

it("fetches entries that need several replies", async () => {
  const { hub, node } = await startPair();
  for (const filler of "abc") await hub.db.create({ name: "large entry", text: filler.repeat(1_500_000) });
  await meet(node, hub);
  const { serverUuid } = node.db;
  await node.spoil("large entry");
  await meet(node, hub);
  expect([node.db.serverUuid, await node.db.count()]).toEqual([serverUuid, 23]);
});

it("two full nodes fill each other's holes", async () => {
  const { hub, node } = await startPair();
  await hub.spoil("shared-3.");
  await node.spoil("shared-4.");
  await meet(node, hub);
  await until(() => hub.isRepaired && node.isRepaired);
  await expectSameEntries(hub, node);
});

it("a sole hub takes back an entry that its site has changed meanwhile, but none that the site can only read", async () => {
  const { hub, node, shared } = await startPair({ ...SHOP, reads: ["all", "north"] });
  const product = await hub.db.create({ area: "all", name: "shared-0. product" });
  await meet(node, hub);
  await hub.spoil("shared-0.");
  await node.db.modify(shared[0], { sold: { increment: 1 } });
  await meet(node, hub);
  expect((await hub.db.get(shared[0]))?.attributes).toMatchObject({ name: "shared-0.", sold: 1 });
  expect(hub.db.status().holes?.uuids).toEqual([product]);
});

it("a site cannot replace a lost entry of another area with its own", async () => {
  const { hub, node } = await startPair(SHOP);
  const uuid = await hub.db.create({ area: "south", name: "secret" });
  await meet(node, hub);
  await hub.spoil("secret");
  await node.db.create({ area: "north" }, { uuid });
  const sale = await node.db.create({ area: "north" });
  hub.link(node);
  await until(() => hub.db.get(sale));
  await expect(hub.db.get(uuid)).rejects.toMatchObject(CORRUPT);
});

it.each([
  ["a site", SHOP],
  ["a full node", undefined],
])("%s never covers a write that its supplier has lost", async (_, site) => {
  const { hub, node, shared } = await startPair(site);
  await hub.db.modify(shared[0], { sold: { increment: 1 } });
  const token = hub.db.token();
  await hub.spoil("shared-0.");
  await hub.fill("later", 1);
  hub.link(node);
  node.link(hub);
  await until(() => /repair/.test(node.db.status().partners[0]?.message ?? ""));
  expect(await node.db.count()).toBe(site ? 21 : 20);
  expect(await outcomeOf(node.db.waitFor(token, { timeoutMs: 0 }))).toMatchObject({ kind: "timeout" });
  expect(await outcomeOf(hub.db.waitUntilSent({ token, timeoutMs: 0 }))).toEqual({ kind: "timeout" });
  expect(await outcomeOf(node.db.refresh())).toMatchObject({ kind: "refused" });
  await expect(hub.db.get(shared[0])).rejects.toMatchObject(CORRUPT);
});

it.each(["holes", "a later salvage"])("the older version of an unsent entry survives %s", async (after) => {
  const { hub, node } = await startPair();
  const uuid = await node.db.create({ name: "older value" });
  await (await node.open()).db.modify(uuid, { name: "newer value" });
  await node.spoil("newer value");
  await expect(node.db.get(uuid)).rejects.toMatchObject(CORRUPT);
  if (after !== "holes") await node.disable("shared-7.");
  const end = node.link(hub);
  await node.db.refresh();
  end();
  expect((await node.db.get(uuid))?.attributes.name).toBe("older value");
  expect(node.db.status().losses).toHaveLength(1);
});

it("a backup needs an acknowledgement, and records the holes", async () => {
  const { hub, node, shared } = await startPair();
  await node.spoil("shared-0.");
  await node.db.acknowledgeLoss(node.db.status().holes?.id ?? "");
  const backup = await collect((await node.open()).db.backup());
  const restored = new EmbeddedNode("restored");
  const inMemory = new EmbeddedNode("memory", { storage: memoryStorage() });
  for (const one of [restored, inMemory]) {
    await (await one.open()).db.restore({ backup: Readable.from(backup) });
    await expect(one.db.get(shared[0]), one.name).rejects.toMatchObject(CORRUPT);
  }
  await meet(restored, hub);
  await expectSameEntries(hub, restored);
});

it("a full disk or a crash while entries are fetched leaves the holes as they were", async () => {
  const { hub, node, shared } = await startPair(SHOP);
  let isFull = false;
  node.wrap = (storage) => {
    const openStore = storage.openStore.bind(storage);
    storage.openStore = async (name) => {
      const store = await openStore(name);
      const commit = store.commit.bind(store);
      store.commit = (batch) =>
        isFull ? Promise.reject(new StorageError("store_full", "The disk is full.")) : commit(batch);
      return store;
    };
    return storage;
  };
  await node.spoil("shared-0.");
  isFull = true;
  const ends = [hub.link(node), node.link(hub)];
  await until(() => node.db.status().partners[0]?.state === "storage-full");
  for (const end of ends) end();
  const crashed = await node.copy().open();
  isFull = false;
  for (const one of [node, crashed]) {
    await expect(one.db.get(shared[0])).rejects.toMatchObject(CORRUPT);
    await meet(one, hub);
    await expectSameEntries(hub, one);
  }
});
