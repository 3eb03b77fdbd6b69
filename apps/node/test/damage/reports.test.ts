// Checks that a node reports only the damage and the losses that it has, and offers only remedies that can work.

import { cpSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { ServerTable } from "@concordat/crdt";
import { defineKinds, type Uuid } from "@concordat/replica";
import { internalsOf } from "@concordat/replica/internal";
import { ByteArena } from "@concordat/storage";
import { afterEach, expect, it, vi } from "vitest";
import { databaseFile, flipBitIn } from "../testing/damaged-files.js";
import { DAY_MS, EmbeddedNode, expectSameEntries, meet, SHOP, until } from "./embedded-nodes.js";

afterEach(() => vi.restoreAllMocks());

const startPair = async (node = new EmbeddedNode("node")) => {
  const hub = await new EmbeddedNode("hub").open();
  const shared = (await hub.fill("shared")) as [Uuid, ...Uuid[]];
  await meet(await node.open(), hub);
  return { hub, node, shared };
};

/** Lets `node` pull, without sending its own writes. */
const receive = async (node: EmbeddedNode, hub: EmbeddedNode): Promise<void> => {
  const ends = [hub.link(node, { type: "allow-pull" }), node.link(hub, { type: "pull" })];
  await until(() => node.db.status().partners[0]?.state === "in-sync");
  for (const end of ends) end();
};

it.each(["Array buffer allocation failed", "Maximum call stack size exceeded"])(
  "a fault of the process fails one read or one start: %s",
  async (message) => {
    const { node } = await startPair();
    await node.open();
    const fail = (): never => {
      throw new RangeError(message);
    };
    const take = vi.spyOn(ByteArena.prototype, "take").mockImplementation(fail);
    await expect(node.db.digest()).rejects.toThrow(message);
    take.mockRestore();
    expect(await node.entries()).toHaveLength(20);
    vi.spyOn(ServerTable.prototype, "reserve").mockImplementationOnce(fail);
    await expect(node.open()).rejects.toThrow(message);
    expect(await (await node.open()).entries()).toHaveLength(20);
  },
);

it("reports no loss for an entry that arrived before the first unsent write", async () => {
  const { hub, node } = await startPair();
  await hub.fill("received");
  await receive(node, hub);
  await node.fill("own");
  await node.spoil("received-7.");
  await meet(node, hub);
  expect(node.db.status().losses).toBeUndefined();
  await expectSameEntries(hub, node);
});

it("reports an entry that another node changed after an unsent write, as present", async () => {
  const { hub, node, shared } = await startPair();
  await node.db.modify(shared[0], { sold: { increment: 1 } });
  await hub.db.modify(shared[0], { sold: { increment: 2 } });
  await receive(node, hub);
  await node.spoil("shared-0.");
  await meet(node, hub);
  expect(node.db.status().losses).toMatchObject([{ uuids: [shared[0]], missing: [] }]);
});

it("reports no loss for an entry that a site can only read", async () => {
  const { hub, node } = await startPair(new EmbeddedNode("shop", {}, { ...SHOP, reads: ["all", "north"] }));
  await node.fill("own");
  await hub.db.create({ area: "all", name: "paprika" });
  await receive(node, hub);
  await node.spoil("paprika");
  await meet(node, hub);
  expect(node.db.status().losses).toBeUndefined();
  await expectSameEntries(hub, node);
});

it("ends a loss when a site has delivered the write again", async () => {
  const { hub, node } = await startPair();
  const shop = await new EmbeddedNode("shop", {}, SHOP).open();
  await meet(shop, node);
  const sales = await shop.fill("sale");
  await meet(shop, node);
  await node.fill("own");
  await node.spoil("sale-7.");
  await meet(node, hub);
  expect(node.db.status().losses).toMatchObject([{ missing: [sales[7]] }]);
  await meet(shop, node);
  await until(() => !node.db.status().losses);
  expect(await node.db.count()).toBe(60);
});

it("ends a site's loss on the site and on its hub, once another hub has delivered the write", async () => {
  const { hub, node: other } = await startPair();
  const shop = await new EmbeddedNode("shop", {}, SHOP).open();
  await meet(shop, other);
  await shop.fill("sale");
  await meet(shop, other);
  await shop.spoil("sale-7.");
  await meet(shop, hub);
  const report = (origin = "shop") =>
    internalsOf(hub.db).lossReports.observe(internalsOf(shop.db).lossReports.reported.map((id) => ({ id, origin })));
  await report();
  for (const { db } of [shop, hub]) expect(db.status().losses).toHaveLength(1);
  await meet(other, hub);
  await meet(shop, hub);
  expect(shop.db.status().losses).toBeUndefined();
  await report("another shop");
  expect(hub.db.status().losses).toHaveLength(1);
  await report();
  expect(hub.db.status().losses).toBeUndefined();
});

it("stops listing an entry as missing once it has been entered again", async () => {
  const { hub, node } = await startPair();
  const [uuid] = (await node.fill("own")) as [Uuid];
  await node.spoil("own-0.");
  await meet(node, hub);
  expect(node.db.status().losses).toMatchObject([{ missing: [uuid] }]);
  await node.db.create({ name: "again" }, { uuid });
  await until(() => node.db.status().losses?.[0]?.missing?.length === 0);
});

it("does not call a repair automatic while the only partner is damaged too", async () => {
  const { hub, node } = await startPair();
  for (const one of [hub, node]) await one.disable("shared-7.");
  node.link(hub, { automaticRefresh: true });
  await until(() => node.db.status().partners[0]?.message.includes("waiting for a repair"));
  expect(node.db.status()).toMatchObject({
    damage: { repair: "manual" },
    partners: [{ reason: "partner-refreshing" }],
  });
});

it("a site reports a hub that is waiting for a repair", async () => {
  const { hub, node } = await startPair(new EmbeddedNode("shop", {}, SHOP));
  await hub.disable("shared-7.");
  hub.link(node);
  node.link(hub);
  await until(() => node.db.status().partners[0]?.message.includes("waiting for a repair"));
  expect(node.db.status().partners).toMatchObject([{ state: "unwilling" }]);
});

it("clears a failure of retention with the repair", async () => {
  const kinds = defineKinds({ order: { placedAt: { type: "date", ordered: true } } });
  const retention = { order: { by: "placedAt", keepMs: DAY_MS } };
  const { hub, node } = await startPair(new EmbeddedNode("node", { kinds, retention }));
  await node.spoil("shared-7.");
  await until(() => node.db.status().retention?.[0]?.state === "failed");
  await meet(node, hub);
  await until(() => node.db.status().retention?.[0]?.state !== "failed");
});

it("keeps the node ID by which retention recognizes a supplier", async () => {
  const { hub, node } = await startPair();
  const nodeId = () => internalsOf(node.db).queries.database.suppliers.nodeId;
  const before = nodeId();
  await node.disable("shared-7.");
  await meet(node, hub);
  expect(nodeId()).toBe(before);
});

it("names the newest database if CURRENT is damaged", async () => {
  const { node } = await startPair(new EmbeddedNode("node", { keepReplacedDatabase: true }));
  await node.fill("own");
  const name = basename(databaseFile(node.directory), ".mdb");
  const zero = (directory: string) => writeFileSync(join(directory, "CURRENT"), Buffer.alloc(32));
  await expect(node.damage(zero)).rejects.toThrow(`newest change is ${name}`);
});

it("logs the damage of a database that it does not use", async () => {
  const log = { debug: vi.fn(), info: vi.fn(), warn: vi.fn(), error: vi.fn() };
  const { hub, node } = await startPair(new EmbeddedNode("node", { log }));
  await hub.db.close();
  flipBitIn(hub.directory, "shared-7.");
  cpSync(databaseFile(hub.directory), join(node.directory, "db-copy.mdb"));
  await node.db.compact();
  expect(log.warn).toHaveBeenCalledWith("copy_damaged", expect.any(String), { name: "db-copy" });
});
