// Damages the files of embedded replicas, and checks what their repair keeps, claims and reports.

import { readdirSync, statSync } from "node:fs";
import { Readable } from "node:stream";
import { openUnmaintained, type SiteOptions, salvagedCopy, type Uuid } from "@concordat/replica";
import { outcomeOf } from "@concordat/replica/internal";
import { type Storage, StorageError } from "@concordat/storage";
import { lmdbStorage } from "@concordat/storage-lmdb";
import { describe, expect, it } from "vitest";
import { damageMetadata, databaseFile, editDatabase, flipBitIn } from "../testing/damaged-files.js";
import { collect, DAY_MS, EmbeddedNode, expectSameEntries, meet, SHOP, until } from "./embedded-nodes.js";

/** Sets up a node with 20 unsent entries, 20 unsent increments and an unsent deletion. Its hub has also written. */
const withUnsentWrites = async (site?: SiteOptions, aheadMs = 0) => {
  const hub = await new EmbeddedNode("hub", { history: true }).open();
  const node = await new EmbeddedNode("node", {}, site).open();
  const [counter, deletedHere, deletedThere] = (await hub.fill("shared")) as [Uuid, Uuid, Uuid];
  await meet(node, hub);
  node.aheadMs = aheadMs;
  const own = await node.fill("own");
  await Promise.all(own.map(() => node.db.modify(counter, { sold: { increment: 1 } })));
  await node.db.delete(deletedHere);
  node.aheadMs = 0;
  await hub.db.delete(deletedThere);
  await hub.db.modify(counter, { sold: { increment: 5 } });
  const totals = async ({ db } = hub) => ({
    entries: await db.count(),
    sold: (await db.get(counter))?.attributes.sold,
  });
  return { hub, node, own: own as [Uuid, ...Uuid[]], token: node.db.token(), totals };
};

describe.each([
  ["a full node with holes", undefined, "spoil"],
  ["a site with holes", SHOP, "spoil"],
  ["a full node that is out of service", undefined, "disable"],
  ["a site that is out of service", SHOP, "disable"],
] as const)("%s", (_, site, harm) => {
  it("loses nothing if the partner has the damaged entry, and its writes can be awaited and purged", async () => {
    const { hub, node, own, token, totals } = await withUnsentWrites(site);
    await node[harm]("shared-7.");
    await meet(node, hub);
    expect(await totals()).toEqual({ entries: 38, sold: 25 });
    expect(node.db.status().losses).toBeUndefined();
    expect(await hub.db.waitFor(token, { timeoutMs: 0 })).toMatchObject({ kind: "seen" });
    await hub.db.delete(own[0]);
    for (const one of [hub, node]) one.aheadMs = 60 * DAY_MS;
    await meet(node, hub);
    await outcomeOf(hub.db.purge());
    expect(hub.db.status().totals.tombstones).toBe(0);
    await expectSameEntries(hub, node);
  });

  it.each([0, 60])("keeps its readable writes, and vouches for no lost write, after %i days offline", async (days) => {
    const { hub, node, own, token, totals } = await withUnsentWrites(site);
    const third = await new EmbeddedNode("third").open();
    for (const one of [hub, node, third]) one.aheadMs = days * DAY_MS;
    await meet(third, hub);
    await outcomeOf(hub.db.purge());
    await node[harm]("own-7.");

    const ends = [hub.link(node, { type: "allow-pull" }), node.link(hub, { type: "pull", automaticRefresh: true })];
    await until(() => node.isRepaired);
    for (const end of ends) end();
    await node.open();
    expect(await node.db.unsent()).toMatchObject({ entries: 21 });
    expect(node.db.status().losses).toMatchObject([{ uuids: [own[7]] }]);

    await meet(node, hub);
    await meet(third, hub);
    expect(await totals(third)).toEqual({ entries: 37, sold: 25 });
    await expectSameEntries(hub, node, third);
    expect(await node.db.unsent()).toMatchObject({ entries: 0 });
    expect(await outcomeOf(node.db.waitUntilSent({ token, timeoutMs: 0 }))).toEqual({ kind: "timeout" });
    for (const { db } of [hub, node])
      expect(await outcomeOf(db.waitFor(token, { timeoutMs: 0 }))).toMatchObject({ kind: "timeout" });

    await hub.db.delete(own[0]);
    for (const one of [hub, node, third]) one.aheadMs += 60 * DAY_MS;
    await outcomeOf(hub.db.purge());
    await meet(node, hub);
    await meet(third, hub);
    expect(await totals()).toEqual({ entries: 36, sold: 25 });
    await expectSameEntries(hub, node, third);
  });

  it.each([
    ["shared-7.", 38],
    ["own-7.", 37],
  ])("corrects the timestamps of a clock that was ahead, after damage to %s", async (text, entries) => {
    const { hub, node, totals } = await withUnsentWrites(site, DAY_MS);
    await node[harm](text);
    await meet(node, hub);
    expect(await totals()).toEqual({ entries, sold: 25 });
    await expectSameEntries(hub, node);
  });

  it("reports a loss until a full node acknowledges it, and keeps the damaged files until a compaction", async () => {
    const { hub, node } = await withUnsentWrites(site);
    await node[harm]("own-7.");
    await meet(node, hub);
    const originals = () => readdirSync(node.directory).filter((name) => name.includes(".damaged-"));
    expect(originals()).toHaveLength(1);
    await node.db.compact();
    expect(originals()).toEqual([]);
    const ends = [hub.link(node), node.link(hub)];
    expect(await node.db.refresh()).toMatchObject({ kind: "refreshed" });
    for (const end of ends) end();

    const id = node.db.status().losses?.[0]?.id ?? "";
    if (site) await expect(node.db.acknowledgeLoss(id)).rejects.toMatchObject({ code: "read_only" });
    await expect(hub.db.acknowledgeLoss("north")).rejects.toMatchObject({ code: "invalid_argument" });
    await hub.db.acknowledgeLoss(id);
    await meet(node, hub);
    expect((await node.open()).db.status().losses).toBeUndefined();
  });

  it("takes a plain copy if nothing is readable", async () => {
    const { hub, node, totals } = await withUnsentWrites(site);
    await node.damage((directory) => editDatabase(directory, (bytes) => bytes.fill(0x5a)));
    await meet(node, hub);
    expect(await totals(node)).toEqual({ entries: 19, sold: 5 });
    expect(node.db.status().losses).toHaveLength(1);
  });
});

it.each([
  ["store_full", "holes"],
  ["store_io", "holes"],
  ["store_full", "damaged metadata"],
  ["store_io", "damaged metadata"],
] as const)("a repair loses nothing more if the disk fails with %s at any step, with %s", async (code, harm) => {
  const { hub, node, totals } = await withUnsentWrites(SHOP);
  await Promise.all([hub.db.close(), node.db.close()]);
  flipBitIn(node.directory, "own-7.");
  if (harm !== "holes") damageMetadata(node.directory);
  for (let allowed = 0, hasFailed = true; hasFailed; allowed += 1) {
    const [failing, partner] = [node.copy(), await hub.copy().open()];
    let left = allowed;
    let crashed: EmbeddedNode | undefined;
    const step = (): void => {
      left -= 1;
      if (left >= 0) return;
      // A crash leaves the files as they are at this moment, without any cleanup.
      if (code === "store_io") crashed ??= failing.copy();
      throw new StorageError(code, "The test has stopped the disk.");
    };
    const failable =
      <A extends unknown[], R>(call: (...args: A) => Promise<R>) =>
      async (...args: A): Promise<R> => {
        step();
        return call(...args);
      };
    failing.wrap = (storage) => {
      const openStore = storage.openStore.bind(storage);
      storage.makeCurrent = failable(storage.makeCurrent.bind(storage));
      storage.drop = failable(storage.drop.bind(storage));
      storage.openStore = async (name) => {
        const store = await openStore(name);
        return Object.assign(store, { commit: failable(store.commit.bind(store)) });
      };
      return storage;
    };
    const end = partner.link(failing, { type: "allow-pull" });
    try {
      (await failing.open()).link(partner, { automaticRepair: false });
      await failing.db.refresh();
    } catch (error) {
      expect(error).toMatchObject({ code });
    }
    hasFailed = left < 0;
    await failing.db?.close();
    end();
    const restarted = await (crashed ?? failing.copy()).open();
    await meet(restarted, partner);
    expect(await totals(partner), `step ${allowed}`).toEqual({ entries: 37, sold: 25 });
    expect(restarted.db.status().losses, `step ${allowed}`).toHaveLength(1);
    await expectSameEntries(partner, restarted);
  }
});

it("a repair keeps no history record of a lost increment, which a revert would subtract", async () => {
  const hub = await new EmbeddedNode("hub").open();
  const node = await new EmbeddedNode("node").open();
  const [lost, kept] = (await hub.fill("shared")) as [Uuid, Uuid];
  await hub.db.setHistory({ enabled: true });
  await meet(node, hub);
  for (const uuid of [lost, kept]) await node.db.modify(uuid, { sold: { increment: 3 } });
  await node.spoil("shared-0.");
  await meet(node, hub);
  expect(hub.db.status().history?.records).toBe(1);
});

it("a site delivers again the sale that its hub had acknowledged and then lost", async () => {
  const other = await new EmbeddedNode("other").open();
  const shop = await new EmbeddedNode("shop", {}, SHOP).open();
  const hub = await new EmbeddedNode("hub").open();
  await other.fill("shared");
  await meet(hub, other);
  await meet(shop, hub);
  await shop.fill("sale");
  await meet(shop, hub);
  await hub.spoil("sale-7.");
  await meet(hub, other);
  await meet(shop, hub);
  await meet(hub, other);
  expect(await other.db.count()).toBe(40);
  await expectSameEntries(hub, other, shop);
});

it("a node that has purged does not mistake a damaged entry for a deleted one", async () => {
  const { hub, node } = await withUnsentWrites();
  for (const one of [hub, node]) one.aheadMs = 60 * DAY_MS;
  await outcomeOf(node.db.purge());
  await node.spoil("shared-7.");
  await meet(node, hub);
  expect(JSON.stringify(await hub.entries())).toContain("shared-7.");
  expect(node.db.status().losses, "the purged deletion").toHaveLength(1);
  await expectSameEntries(hub, node);
});

it("a node waits for an operator after the second damage within a day", async () => {
  const { hub, node, totals } = await withUnsentWrites();
  await node.spoil("own-7.");
  await node.spoil("shared-7.");
  const end = node.link(hub, { automaticRefresh: true });
  await until(() => node.db.status().partners[0]?.state === "refresh-required");
  expect(node.db.status().holes?.repair).toBe("manual");
  expect(await node.db.refresh()).toMatchObject({ kind: "refreshed" });
  end();
  await meet(node, hub);
  expect(await totals()).toEqual({ entries: 37, sold: 25 });
  expect(node.db.status().losses).toHaveLength(1);
});

it("a node does not repair itself from another cluster, and a restore hands over its later entries", async () => {
  const discarded: unknown[] = [];
  const node = await new EmbeddedNode("node", {
    onDiscard: async (entries) => void discarded.push(...(await collect(entries))),
  }).open();
  const stranger = await new EmbeddedNode("stranger").open();
  await Promise.all([node.fill("early"), stranger.fill("other")]);
  const backup = Readable.from(await collect(node.db.backup()));
  await node.fill("late");
  await node.spoil("late-7.");
  const end = node.link(stranger, { automaticRefresh: true });
  await until(() => node.db.status().partners[0]?.message.includes("different database"));
  end();
  await until(() => !node.db.status().refresh);
  expect(await node.db.restore({ backup, discardLocalChanges: true })).toMatchObject({ kind: "restored", entries: 20 });
  expect(discarded).toHaveLength(19);
  expect(node.db.status().losses).toHaveLength(1);
  expect(await node.db.count()).toBe(20);
});

it("a site survives the loss of any one page, including the pages of the server table and the identity", async () => {
  const { hub, node, totals } = await withUnsentWrites(SHOP);
  await node.fill("more", 40);
  // A compaction leaves few old pages from which the salvage could recover the lost rows.
  await node.db.compact();
  await Promise.all([hub.db.close(), node.db.close()]);
  for (let at = 0; at < statSync(databaseFile(node.directory)).size; at += 4_096) {
    const [damaged, partner] = [node.copy(), hub.copy()];
    editDatabase(damaged.directory, (bytes) => bytes.fill(0, at, at + 4_096));
    const exported = await openUnmaintained({
      storage: (await salvagedCopy(lmdbStorage(damaged.directory))) as Storage,
    });
    expect((await collect(exported.entries())).length, `offset ${at}`).toBeGreaterThan(25);
    await exported.close();
    const { holes } = (await damaged.open()).db.status();
    // The site would wait for 30 seconds before it gives up history records that only the site had.
    if (holes?.isHistoryOnly) await damaged.db.acknowledgeLoss(holes.id);
    await meet(damaged, await partner.open());
    const found = await totals(partner);
    if (damaged.db.status().losses) expect(found.entries, `offset ${at}`).toBeGreaterThan(25);
    else expect(found, `offset ${at}`).toEqual({ entries: 78, sold: 25 });
    await expectSameEntries(partner, damaged);
    await Promise.all([damaged.db.close(), partner.db.close()]);
  }
});

it.each(["healthy", "offline", "damaged"])("a damaged site is repaired at once if its own hub is %s", async (state) => {
  const { hub, node } = await withUnsentWrites(SHOP);
  const other = await new EmbeddedNode("other").open();
  await meet(other, hub);
  await node.spoil("shared-7.");
  if (state === "damaged") await hub.spoil("shared-7.");
  for (const one of [hub, other]) one.link(node);
  node.link(hub, state === "offline" ? { connect: () => Promise.reject(new Error("The hub is offline.")) } : {});
  node.link(other);
  await until(() => node.isRepaired);
  expect(node.db.status().site?.follows).toBe((state === "healthy" ? hub : other).origin);
  await until(async () => (await node.db.count()) === 38);
});
