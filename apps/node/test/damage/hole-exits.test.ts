// Checks how holes end when no intact full node can help, and what the nodes report in the meantime.

import type { SiteOptions, Uuid } from "@concordat/replica";
import { systemClock } from "@concordat/replica";
import { expect, it } from "vitest";
import { CORRUPT, collect, EmbeddedNode, expectSameEntries, meet, move, SHOP, until } from "./embedded-nodes.js";

/** A clock whose long sleeps are short, so that partners have 300 ms to return lost history records. */
const HURRIED = {
  ...systemClock,
  sleep: (ms: number, signal?: AbortSignal, isIdle?: boolean) =>
    systemClock.sleep(ms > 20_000 && ms <= 30_000 ? 300 : ms, signal, isIdle),
};

/** Renames a new entry, so that only the history has the old name. */
const rename = async ({ db }: EmbeddedNode, oldName: string) => {
  const uuid = await db.create({ area: "north", name: oldName });
  await db.modify(uuid, { name: "Green tea" });
  await db.compact();
  return uuid;
};

it("lists entries while only history records are lost, and gives the records up when told to", async () => {
  const node = await new EmbeddedNode("node", { history: true }).open();
  const sinceMicros = Date.now() * 1_000;
  const uuid = await rename(node, "Misspelt");
  await node.spoil("Misspelt");
  const { holes } = node.db.status();
  expect(holes).toMatchObject({ isHistoryOnly: true, repair: "automatic", uuids: [] });
  expect(await node.entries()).toMatchObject([{ uuid }]);
  await expect(node.db.history()).rejects.toMatchObject(CORRUPT);

  await node.db.acknowledgeLoss(holes?.id as string);
  await until(() => node.isRepaired);
  await node.open();
  expect(node.db.status().historyLostUntilMicros).toBeGreaterThanOrEqual(sinceMicros);
  expect(node.db.status().losses).toBeUndefined();
  await collect(node.db.backup());
  await expectSameEntries(node);
});

it("recognizes lost history records that no feed row names, at both ends of the history", async () => {
  const hub = await new EmbeddedNode("hub", { history: true }).open();
  const node = await new EmbeddedNode("node", { clock: HURRIED }).open();
  await rename(hub, "Misspelt");
  await meet(node, hub);
  await node.spoil("Misspelt");
  expect(await node.db.count()).toBe(1);
  await until(() => node.isRepaired);
  await meet(node, hub);
  await expectSameEntries(hub, node);
});

it("never takes an entry with the UUID of a history record for a record", async () => {
  const node = await new EmbeddedNode("node", { history: true, clock: HURRIED }).open();
  await node.fill("other", 2);
  await node.db.create({ name: "Precious" }, { uuid: "ffffffff-0001-8000-8000-000000000001" as Uuid });
  await node.spoil("Precious");
  expect(node.db.status().holes).toMatchObject({ isBeyondPartners: true });
  await expect(node.db.list()).rejects.toMatchObject(CORRUPT);
});

it.each([
  ["a full node", undefined],
  ["a site", SHOP],
])("%s gives up history records that its partner lacks, and a revert there reports the gap", async (_, site) => {
  const hub = await new EmbeddedNode("hub", { history: true }).open();
  const node = await new EmbeddedNode("node", { clock: HURRIED }, site).open();
  await hub.fill("shared", 2);
  await meet(node, hub);
  const since = new Date(Date.now() + 1);
  await until(() => Date.now() > since.getTime());
  await rename(node, "Misspelt");
  await node.fill("later", 1);
  await node.spoil("Misspelt");
  await until(() => node.isRepaired);
  await meet(node, hub);
  await expectSameEntries(hub, node);
  expect(await hub.db.revert({ since }, { dryRun: true })).toMatchObject({ recordsSince: expect.anything() });
});

/** Returns a sole hub that has lost a sale of `north`, after `south` has written something that `north` has not seen. */
const loseSale = async (southRights: SiteOptions, beforeSale = async (_hub: EmbeddedNode) => ({})) => {
  const hub = await new EmbeddedNode("hub").open();
  const north = await new EmbeddedNode("north", {}, SHOP).open();
  const south = await new EmbeddedNode("south", {}, southRights).open();
  await hub.fill("shared", 2);
  const options = await beforeSale(hub);
  for (const site of [south, north]) await meet(site, hub);
  const sale = "uuid" in options ? (options.uuid as Uuid) : await north.db.create({ area: "north", name: "Morning" });
  await meet(north, hub);
  await south.db.create({ area: "south" });
  await meet(south, hub);
  await hub.spoil("Morning");
  for (const site of [south, north]) {
    hub.link(site);
    site.link(hub);
  }
  return { hub, north, sale };
};

const SOUTH = { reads: ["south"], writes: ["south"] };

it("a sole hub takes a sale back from its shop, although another shop has sold since", async () => {
  const { hub, sale } = await loseSale(SOUTH);
  await until(() => hub.isRepaired);
  expect((await hub.db.get(sale))?.attributes).toMatchObject({ name: "Morning" });
});

const moveFromSouth = async ({ db }: EmbeddedNode) => {
  const uuid = await db.create({ area: "south", name: "Morning" });
  await db.transact((transaction) => move(transaction, uuid, "north"));
  return { uuid };
};

it.each([
  ["was allowed to write the same area", { ...SOUTH, was: ["north"] }, undefined],
  ["once had the entry", SOUTH, moveFromSouth],
])("a sole hub says that it needs a restore if the other shop %s", async (_, rights, beforeSale) => {
  const { hub, north, sale } = await loseSale(rights, beforeSale);
  await until(() => hub.db.status().holes?.isBeyondPartners);
  expect(hub.db.status().holes?.sources).toEqual([]);
  await expect(hub.db.get(sale)).rejects.toMatchObject(CORRUPT);

  // The shop keeps receiving the other changes, and neither node blames the other.
  await until(() => north.db.status().partners[0]?.reason === "partner-refreshing");
  await north.db.modify(sale, { sold: { increment: 1 } });
  await until(() => hub.db.status().partners.some(({ message }) => message.includes("wait for the repair")));
  const product = await hub.db.create({ area: "north" });
  await until(() => north.db.get(product));
  const states = [hub, north].flatMap(({ db }) => db.status().partners.map(({ state }) => state));
  expect(states).not.toContain("protocol-error");
});

it("two full nodes that have each lost an unsent write both say that they need a restore", async () => {
  const nodes = [await new EmbeddedNode("hub").open(), await new EmbeddedNode("node").open()] as const;
  const [hub, node] = nodes;
  await hub.fill("shared", 2);
  await meet(node, hub);
  for (const one of nodes) {
    await one.fill("unsent", 1);
    await one.spoil("unsent-0.");
  }
  hub.link(node);
  node.link(hub);
  await until(() => nodes.every(({ db }) => db.status().holes?.isBeyondPartners));
});
