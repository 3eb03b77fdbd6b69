// A restore undoes only the deletions that its node has seen. Any other deletion wins, and lists the restore.

import { deletedEntry, type EntryState, restoredEntry, type Uuid } from "@concordat/crdt";
import { describe, expect, it } from "vitest";
import { undelete } from "../conflict/undelete.js";
import { openFaultySite, valueAt } from "../testing/faulty-site.js";
import { DAY_MS, elapseAndPurge, historyNodes, writeAs } from "../testing/history-nodes.js";
import { openShops } from "../testing/shops.js";
import { follow } from "../testing/sites.js";
import { expectConverged, heal, pullOnce, refreshFrom, SCHEMA, type TestNode } from "../testing/test-topology.js";

const KEYED = "00000000-0000-4000-8000-000000000001" as Uuid;

const OUTAGE_MS = 15 * DAY_MS;

const shown = async ({ replica }: TestNode, uuid: Uuid) => (await replica.get(uuid))?.attributes;

const conflictsAt = async ({ replica }: TestNode) => (await replica.conflicts()).conflicts;

const restore = ({ replica }: TestNode, uuid: Uuid) => replica.transact((tx) => undelete(tx, uuid));

const deleteAndRestore = async (node: TestNode, uuid: Uuid): Promise<void> => {
  await node.replica.delete(uuid);
  await restore(node, uuid);
};

const purgeEntry = async (nodes: readonly TestNode[], uuid: Uuid): Promise<void> => {
  await elapseAndPurge(nodes, OUTAGE_MS);
  for (const { replica } of nodes) expect(await replica.lookup(uuid)).toMatchObject({ kind: "absent" });
};

/** Expects that the entry is deleted, and returns it after `keep-loser` has resolved its only conflict. */
const expectListed = async (node: TestNode, uuid: Uuid) => {
  const conflicts = await conflictsAt(node);
  expect([await shown(node, uuid), conflicts]).toMatchObject([undefined, [{ kind: "deletion", uuid }]]);
  await node.replica.resolveConflict(conflicts[0]?.id as string, { action: "keep-loser" });
  return shown(node, uuid);
};

describe("a deletion that a restore has not seen", () => {
  it.each([
    ["earlier", 0],
    ["later", 20_000],
  ])("wins if it is %s than the restore", async (_, delayMs) => {
    const [a, b] = await historyNodes(2);
    const user = await a.replica.create({ tags: ["admin"] });
    await heal([a, b]);
    a.clock.advance(10_000);
    b.clock.advance(delayMs);
    await a.replica.revert({ transactions: [await writeAs(a, "job", (tx) => tx.delete(user))] });
    await b.replica.delete(user);
    await heal([a, b]);
    await expectConverged([a, b]);
    expect(await expectListed(b, user)).toEqual({ tags: ["admin"] });
    await heal([a, b]);
    expect([await shown(a, user), await conflictsAt(a)]).toEqual([{ tags: ["admin"] }, []]);
  });

  it.each(["rejoins", "is refreshed"])("wins after its purge, if the restoring node %s", async (how) => {
    const [a, b, c] = await historyNodes(3);
    const user = await a.replica.create({ tags: ["admin"] });
    await heal([a, b, c]);
    await deleteAndRestore(c, user);
    await a.replica.delete(user);
    await heal([a, b]);
    await purgeEntry([a, b], user);
    c.clock.advance(OUTAGE_MS);
    if (how === "is refreshed") await refreshFrom(c, a);
    await heal([a, b, c]);
    expect(await expectListed(a, user)).toEqual({ tags: ["admin"] });
  });

  it("wins after its purge, if both nodes have missed purged deletions", async () => {
    const [a, b] = await historyNodes(2);
    const [user, other] = [await a.replica.create({ tags: ["admin"] }), await a.replica.create({})];
    await heal([a, b]);
    await deleteAndRestore(b, user);
    await b.replica.delete(other);
    await a.replica.delete(user);
    await purgeEntry([a], user);
    await purgeEntry([b], other);
    await pullOnce(a, b);
    await heal([a, b]);
    expect(await expectListed(a, user)).toEqual({ tags: ["admin"] });
  });

  it("wins after its purge, if a site has restored the entry while it was offline", async () => {
    const { hq, hq2, north, south, sync } = await openShops({ attributes: SCHEMA, history: true });
    const user = await north.replica.create({ tags: ["admin"] });
    await sync();
    await deleteAndRestore(north, user);
    await hq.replica.delete(user);
    await heal([hq, hq2]);
    await purgeEntry([hq, hq2], user);
    for (const { clock } of [north, south]) clock.advance(OUTAGE_MS);
    await follow(north, hq);
    await sync();
    await sync();
    expect(await shown(north, user)).toBeUndefined();
    expect(await expectListed(hq, user)).toEqual({ area: "north", tags: ["admin"] });
  });

  it("is listed if it has deleted another creation of the UUID", async () => {
    const [a, b] = await historyNodes(2);
    for (const { replica } of [a, b]) await replica.create({ name: "Pat" }, { uuid: KEYED });
    b.clock.advance(1_000);
    await b.replica.delete(KEYED);
    a.clock.advance(2_000);
    await deleteAndRestore(a, KEYED);
    await heal([a, b]);
    expect(await conflictsAt(a)).toMatchObject([{ kind: "deletion", uuid: KEYED }]);
  });
});

it("a restore reaches a node that has purged the deletion that it undoes", async () => {
  const [a, b] = await historyNodes(2);
  const tea = await a.replica.create({ name: "Tea", tags: ["hot"], hits: 3 });
  await a.replica.delete(tea);
  await heal([a, b]);
  await restore(b, tea);
  await purgeEntry([a], tea);
  b.clock.advance(OUTAGE_MS);
  await heal([a, b]);
  expect([await shown(a, tea), await conflictsAt(a)]).toEqual([{ name: "Tea", tags: ["hot"], hits: 3 }, []]);
});

it("a site that takes a new copy before it has sent a restore gives up an entry that has moved away", async () => {
  const { hq, north, sync } = await openShops({ attributes: SCHEMA, history: true });
  const order = await north.replica.create({ hits: 1 });
  await sync();
  await deleteAndRestore(north, order);
  await hq.replica.modify(order, { area: "south" });
  await refreshFrom(north, hq);
  await sync();
  await sync();
  expect([await shown(north, order), await shown(hq, order)]).toEqual([undefined, { area: "south", hits: 1 }]);
});

it("an entry does not grow with each restore, and leaves nothing behind once it is deleted and purged", async () => {
  const [a] = await historyNodes(1, { history: false });
  const tea = await a.replica.create({ name: "Tea" });
  const bytesAfter = async (restores: number): Promise<number> => {
    for (let done = 0; done < restores; done += 1) await deleteAndRestore(a, tea);
    return a.replica.status().totals.recordBytes;
  };
  expect(await bytesAfter(1)).toBe(await bytesAfter(20));
  await a.replica.delete(tea);
  await purgeEntry([a], tea);
  expect(a.replica.status().totals).toMatchObject({ liveEntries: 0, tombstones: 0, recordBytes: 0 });
});

describe("a tampered site", () => {
  /** Deletes an entry in `area` on the hubs, and returns a restore by the site that claims to have seen the deletion. */
  const forgeRestore = async (area: string) => {
    const site = await openFaultySite();
    const { delta, hq, now, pass, sync } = site;
    await hq.replica.create({ area, secret: "kept" }, { uuid: KEYED });
    const blank = await delta({}, KEYED);
    pass(1_000);
    const { changeId } = await hq.replica.transact((tx) => tx.delete(KEYED));
    await sync();
    const restored = (at = now()): EntryState =>
      restoredEntry(deletedEntry(blank, changeId ?? expect.unreachable()), at);
    return { ...site, restored };
  };

  it.each(["south", "all"])("cannot restore an entry in the area %s, which it may not write", async (area) => {
    const { hq, restored, send } = await forgeRestore(area);
    await send(hq, [restored()]);
    expect([await shown(hq, KEYED), await conflictsAt(hq)]).toMatchObject([undefined, [{ kind: "waiting" }]]);
  });

  it("cannot restore an entry into its own area", async () => {
    const { hq, now, restored, send } = await forgeRestore("south");
    const entry = restored();
    await send(hq, [{ ...entry, attributes: new Map(entry.attributes).set("area", valueAt(now(), "liar")) }]);
    expect([await shown(hq, KEYED), await conflictsAt(hq)]).toMatchObject([undefined, [{ kind: "waiting" }]]);
  });

  it("cannot change a read-only entry by restoring its own creation of that UUID", async () => {
    const { hq, restored, send } = await forgeRestore("liar");
    await hq.replica.create({ area: "all", price: 1 }, { uuid: KEYED, again: true });
    await send(hq, [restored()]);
    expect([await shown(hq, KEYED), await conflictsAt(hq)]).toMatchObject([
      { area: "all", price: 1 },
      [{ kind: "waiting" }],
    ]);
  });

  it("cannot join another area's entry by restoring its own creation of that UUID", async () => {
    const { hq, restored, send } = await forgeRestore("liar");
    await hq.replica.create({ area: "south", price: 1 }, { uuid: KEYED, again: true });
    await send(hq, [restored()]);
    expect(await shown(hq, KEYED)).toEqual({ area: "south", price: 1 });
  });

  it("cannot restore an entry on one hub only, under a change ID that the other hub would never request", async () => {
    const { hq, hq2, restored, send, sync } = await forgeRestore("liar");
    const { createdAt: changeId } = (await hq.replica.get(await hq.replica.create({}))) ?? expect.unreachable();
    await send(hq, [restored({ ...changeId, ts: changeId.ts - 1 })]);
    await sync();
    expect(await shown(hq, KEYED)).toEqual(await shown(hq2, KEYED));
  });

  it("can restore an entry in its own area", async () => {
    const { hq, read, restored, send, sync } = await forgeRestore("liar");
    await send(hq, [restored()]);
    await sync();
    expect([await read("secret", KEYED), await conflictsAt(hq)]).toEqual([["kept", "kept", undefined], []]);
  });
});
