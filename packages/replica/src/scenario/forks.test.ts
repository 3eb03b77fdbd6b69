/*
 * These tests cover two histories under one server UUID. A, B and C start out equal, and a snapshot of A's disk is
 * taken. A writes, and B pulls that write. Then A's disk is rolled back to the snapshot, or a clone starts from the
 * snapshot, and A writes again.
 *
 * When A connects to a partner that has the other history, A finds the fork point, and moves its later changes to a new
 * server UUID. The tests differ in which changes each node has pulled or purged by then. In the end, all nodes must be
 * equal. See packages/replica/src/lineage/README.md.
 */

import type { ServerUuid, Uuid } from "@concordat/crdt";
import { faultyStorage, memoryStorage, type Storage } from "@concordat/storage";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { seededRandom } from "../../../../scripts/testing/seeded-random.js";
import { outcomeOf } from "../api/failed-outcome.js";
import { type PullOutcome, REMOVE } from "../index.js";
import { cloneOf, goBack, photographDisk } from "../testing/disks.js";
import { becomes, eventually, statusOf } from "../testing/links.js";
import { nextSeed } from "../testing/node-seeds.js";
import {
  closeAll,
  createEntries,
  dial,
  expectConverged,
  expectSound,
  heal,
  partner,
  pullOnce,
  refreshFrom,
  restart,
  type TestNode,
  testNode,
  topology,
} from "../testing/test-topology.js";

const DAY_MS = 86_400_000;

/** Three replicas in one domain. The tests roll back A's disk. */
let a: TestNode;
let b: TestNode;
let c: TestNode;
let shared: Uuid;
let photograph: Storage;
/** A's server UUID at the time of the snapshot. */
let former: ServerUuid;

beforeEach(async () => {
  [a, b, c] = (await topology(["a", "b", "c"])) as [TestNode, TestNode, TestNode];
  shared = await a.replica.create({ title: "shared", tags: ["old"], settings: { k: 0 }, hits: 5 });
  await heal([a, b, c]);
  // Sync again, because a consumer acknowledges a pull only with its next request.
  await heal([a, b, c]);
  photograph = await photographDisk(a);
  former = a.replica.serverUuid;
});

afterEach(async () => {
  await heal([a, b, c]);
  await expectConverged([a, b, c]);
  await closeAll([a, b, c]);
});

const pass = (ms: number): void => {
  for (const { clock } of [a, b, c]) clock.advance(ms);
};

const kindOf = (outcome: PullOutcome | "cut"): string => (typeof outcome === "string" ? outcome : outcome.kind);

const shown = async ({ replica }: TestNode, uuid: Uuid): Promise<unknown> => (await replica.get(uuid))?.attributes;

const conflictKinds = async ({ replica }: TestNode): Promise<string[]> =>
  (await replica.conflicts()).conflicts.map(({ kind }) => kind);

/** A makes a change, B pulls it, and then A's disk is rolled back. */
const forgetAfter = async (change: () => Promise<unknown>): Promise<void> => {
  pass(1_000);
  await change();
  await pullOnce(b, a);
  a = await goBack(a, photograph);
  pass(1_000);
};

describe("a disk that was rolled back", () => {
  test("a node detects a rollback on its first pull, switches to a new server UUID, and recovers all lost data", async () => {
    let forgotten: Uuid[] = [];
    await forgetAfter(async () => {
      forgotten = await createEntries(a, 3, "forgotten");
      await a.replica.modify(shared, { title: "forgotten" });
    });
    expect(a.replica.serverUuid).toBe(former);
    expect(await pullOnce(a, b)).toMatchObject({ kind: "forked", evidence: { kind: "other-history", server: former } });
    expect(a.replica.serverUuid).not.toBe(former);
    expect(kindOf(await pullOnce(a, b))).toBe("applied");
    expect(await a.replica.getMany(forgotten)).not.toContain(undefined);
    expect(await shown(a, shared)).toMatchObject({ title: "forgotten" });
    for (const node of [a, b]) expect(await conflictKinds(node)).toEqual([]);
    await expectConverged([a, b]);
  });

  test("a rolled-back node recovers its lost writes, and keeps the writes that it made before reconnecting", async () => {
    let forgotten: Uuid[] = [];
    await forgetAfter(async () => {
      forgotten = await createEntries(a, 2, "forgotten");
      await a.replica.modify(shared, { note: "forgotten", tags: { add: ["forgotten"] }, settings: { set: { f: 1 } } });
    });
    const again = await createEntries(a, 2, "written again");
    await a.replica.modify(shared, { tags: { add: ["again"], remove: ["old"] }, settings: { set: { k: 1 } } });
    expect(kindOf(await pullOnce(a, b))).toBe("forked");
    await heal([a, b, c]);
    for (const node of [a, b, c]) {
      expect(await node.replica.getMany([...forgotten, ...again])).not.toContain(undefined);
      expect(await shown(node, shared)).toEqual({
        title: "shared",
        note: "forgotten",
        tags: ["again", "forgotten"],
        settings: { f: 1, k: 1 },
        hits: 5,
      });
      expect(await conflictKinds(node)).toEqual([]);
    }
  });

  test("an entry created in the lost history keeps its UUID during fork recovery, so its deletion still replicates", async () => {
    let forgotten!: Uuid;
    await forgetAfter(async () => {
      forgotten = await a.replica.create({ title: "forgotten" });
    });
    await a.replica.create({ title: "written again" });
    await pullOnce(c, a);
    // This update makes the entry replicate from B through C to A, whose version vector already covers the entry's
    // creation time.
    await b.replica.modify(forgotten, { note: "updated" });
    await pullOnce(c, b);
    await c.replica.delete(forgotten);
    await pullOnce(a, c);

    expect(kindOf(await pullOnce(a, b))).toBe("forked");
    await pullOnce(a, b);
    await pullOnce(b, a);
    for (const node of [a, b]) expect(await node.replica.get(forgotten)).toBeUndefined();
    await refreshFrom(c, a, { discardLocalChanges: true });
  });

  test("fork recovery updates version vectors as shown in the timeline in lineage/README.md", async () => {
    const seen = ({ replica }: TestNode, server: ServerUuid) => replica.status().ruv.get(server)?.seen ?? 0;
    const forkPoint = seen(a, former);
    await forgetAfter(() => a.replica.create({ title: "b" }));
    const forgotten = seen(b, former);
    expect([seen(a, former), forgotten > forkPoint]).toEqual([forkPoint, true]);
    await a.replica.create({ title: "c" });
    const later = seen(a, former);
    expect(later).toBeGreaterThan(forgotten);
    expect(kindOf(await pullOnce(a, b))).toBe("forked");
    const successor = a.replica.serverUuid;
    expect([seen(a, former), seen(a, successor)]).toEqual([forkPoint, later]);
    await heal([a, b]);
    for (const node of [a, b]) expect(seen(node, former)).toBe(forgotten);
    expect(seen(b, successor)).toBe(seen(a, successor));
  });

  test("an attribute that was written in both branches of a fork is listed as a conflict with both values", async () => {
    await forgetAfter(() => a.replica.modify(shared, { title: "forgotten" }));
    await a.replica.modify(shared, { title: "again" });
    await pullOnce(a, b);
    await heal([a, b, c]);
    for (const { replica } of [a, b, c]) {
      const [conflict, ...others] = (await replica.conflicts()).conflicts;
      expect(others).toEqual([]);
      expect(conflict).toMatchObject({
        kind: "overwrite",
        winner: { value: "again" },
        losers: [{ value: "forgotten" }],
      });
    }
  });

  test("counter increments from both branches of a fork are summed", async () => {
    await forgetAfter(() => a.replica.modify(shared, { hits: { increment: 10 } }));
    await a.replica.modify(shared, { hits: { increment: 100 } });
    await a.replica.modify(shared, { hits: { increment: -1 } });
    await pullOnce(a, b);
    await heal([a, b, c]);
    for (const node of [a, b, c]) expect(await shown(node, shared)).toMatchObject({ hits: 114 });
  });

  test("a counter converges after a fork even if no partner had acknowledged its last increments", async () => {
    pass(1_000);
    await a.replica.modify(shared, { hits: { increment: 1 } });
    const young = await a.replica.create({ hits: 3 });
    await pullOnce(b, a);
    photograph = await photographDisk(a);
    await forgetAfter(() => createEntries(a, 1, "forgotten"));
    await a.replica.modify(shared, { hits: { increment: 100 } });
    await a.replica.modify(young, { hits: { increment: 100 } });
    expect(kindOf(await pullOnce(a, b))).toBe("forked");
    await heal([a, b, c]);
    // Increments between the last acknowledgement and the fork point are counted twice.
    for (const node of [a, b, c]) {
      expect(await shown(node, shared)).toMatchObject({ hits: 107 });
      expect(await shown(node, young)).toMatchObject({ hits: 106 });
    }
  });

  test("if a deletion is lost in a rollback and then repeated, both deletions are kept", async () => {
    const [one, two] = (await createEntries(a, 2, "to go")) as [Uuid, Uuid];
    await heal([a, b, c]);
    await heal([a, b, c]);
    photograph = await photographDisk(a);
    await forgetAfter(() => a.replica.delete(one));
    await a.replica.delete(two);
    expect((await a.replica.lookup(one)).kind).toBe("live");
    await pullOnce(a, b);
    await heal([a, b, c]);
    for (const { replica } of [a, b, c]) {
      for (const uuid of [one, two]) expect((await replica.lookup(uuid)).kind).toBe("tombstone");
    }
  });

  test("a supplier detects its rollback from the consumer's version vector, and supplies nothing under the old UUID", async () => {
    await forgetAfter(() => createEntries(a, 2, "forgotten"));
    const again = await createEntries(a, 2, "again");
    const before = b.replica.ruv().get(former);
    expect(await pullOnce(b, a)).toMatchObject({ kind: "unwilling", reason: "refreshing" });
    await eventually(() => expect(a.replica.serverUuid).not.toBe(former));
    expect(b.replica.ruv().get(former)).toEqual(before);
    await pullOnce(b, a);
    expect(await b.replica.getMany(again)).not.toContain(undefined);
  });

  test("a rolled-back node with no new writes still relays remote writes, even if it cannot connect to its consumer", async () => {
    const server = a.replica.serverUuid;
    await forgetAfter(() => createEntries(a, 1, "forgotten"));
    await createEntries(c, 1, "of C");
    await pullOnce(b, c);
    await c.replica.modify(shared, { note: "of C" });
    await pullOnce(a, c);
    expect(kindOf(await pullOnce(b, a))).toBe("unwilling");
    await eventually(() => expect(a.replica.serverUuid).not.toBe(server));
    b.replica.setPartners([partner(b, a)]);
    await becomes(b, a, "in-sync");
    // Node A pulls the changes again, because its version vector no longer covers them.
    await pullOnce(a, c);
    await eventually(async () => expect(await shown(b, shared)).toMatchObject({ note: "of C" }));
    b.replica.setPartners([]);
  });

  test("if the fork point is unknown to all partners, the recovered version vector does not cover missing changes", async () => {
    // The order of the old and the new server UUID decides which creation is first, so try several random UUIDs.
    for (let draw = 0; draw < 12; draw += 1) {
      // At the time of the snapshot, the other nodes have acknowledged only the cluster's initial change to D.
      const [d, e, f] = (await topology(["d", "e", "f"])) as [TestNode, TestNode, TestNode];
      const old = await d.replica.create({ title: "old" });
      for (const each of [e, f]) await pullOnce(each, d);
      const before = await photographDisk(d);
      const server = d.replica.serverUuid;
      const step = (): void => {
        for (const { clock } of [d, e, f]) clock.advance(1_000);
      };
      step();
      await d.replica.create({ title: "forgotten" });
      await pullOnce(f, d);
      step();
      await e.replica.modify(old, { tags: { add: ["of E"] } });
      const back = await goBack(d, before);
      await pullOnce(back, e);
      step();
      expect(kindOf(await pullOnce(f, back))).toBe("unwilling");
      await eventually(() => expect(back.replica.serverUuid).not.toBe(server));
      expect(kindOf(await pullOnce(f, back))).toBe("applied");
      for (const other of [e, f]) await pullOnce(back, other);
      // E has none of the withdrawn changes, but the rolled-back node cannot know that, and requires a refresh.
      expect(kindOf(await pullOnce(e, back))).toBe("refresh-required");
      await refreshFrom(e, back);
      await heal([back, e, f]);
      for (const node of [back, e, f]) expect(await shown(node, old)).toEqual({ title: "old", tags: ["of E"] });
      await expectConverged([back, e, f]);
      await closeAll([back, e, f]);
    }
  });

  test("a supply-only node continues to report a fork until a pull repairs the fork", async () => {
    const d = await testNode("d");
    const before = await photographDisk(d);
    const e = await testNode("e");
    await refreshFrom(e, d);
    const forgotten = await createEntries(d, 1, "forgotten");
    await pullOnce(e, d);
    const back = await goBack(d, before);
    const again = await createEntries(back, 1, "again");
    const server = back.replica.serverUuid;
    back.replica.setPartners([partner(back, e, { type: "allow-pull" })]);
    expect(kindOf(await pullOnce(e, back))).toBe("unwilling");
    await becomes(back, e, "duplicate-server-uuid");
    expect(statusOf(back).remedy).toContain("make the link mutual-pull");
    // The link's state ends with the next purge, but a loss stays.
    expect(back.replica.status().losses).toMatchObject([{ cause: "fork" }]);
    back.replica.setPartners([partner(back, e)]);
    await eventually(() => expect(back.replica.serverUuid).not.toBe(server));
    back.replica.setPartners([partner(back, e, { type: "allow-pull" })]);
    await heal([back, e]);
    for (const { replica } of [back, e])
      expect(await replica.getMany([...forgotten, ...again])).not.toContain(undefined);
    expect(statusOf(back)).toMatchObject({ state: "supply-only", remedy: undefined });
    await expectConverged([back, e]);
    await closeAll([back, e]);
  });

  test("a fork is detected even if the partner never pulls, or received the lost changes via another node", async () => {
    await forgetAfter(() => createEntries(a, 2, "forgotten"));
    await pullOnce(c, b);
    await createEntries(a, 1, "again");
    await createEntries(c, 1, "of the other");
    expect(kindOf(await pullOnce(a, c))).toBe("forked");
    expect(kindOf(await pullOnce(a, c))).toBe("applied");
  });

  test("fork recovery does not duplicate an entry whose creation no partner had acknowledged", async () => {
    const [unseen] = (await createEntries(a, 1, "in both histories")) as [Uuid];
    await a.replica.modify(shared, { title: "in both histories" });
    photograph = await photographDisk(a);
    await forgetAfter(() => a.replica.modify(unseen, { note: "forgotten" }));
    await a.replica.modify(unseen, { title: "again" });
    await pullOnce(a, b);
    await heal([a, b, c]);
    for (const node of [a, b, c]) {
      expect(await shown(node, unseen)).toEqual({ title: "again", note: "forgotten" });
      expect(await conflictKinds(node)).toEqual([]);
    }
  });

  test("a partner needs a refresh if it applied post-rollback writes before the fork was detected", async () => {
    let forgotten: Uuid[] = [];
    await forgetAfter(async () => {
      forgotten = await createEntries(a, 2, "forgotten");
    });
    const again = await createEntries(a, 2, "again");
    await pullOnce(c, a);
    expect(await c.replica.getMany(again)).not.toContain(undefined);
    expect(kindOf(await pullOnce(a, b))).toBe("forked");
    await pullOnce(a, b);
    await pullOnce(c, b);
    expect(await c.replica.getMany(forgotten)).toContain(undefined);
    // If C is its partner, A first pulls the changes that only C may have.
    a.replica.setPartners([partner(a, c, { connect: () => new Promise(() => undefined) })]);
    expect(await pullOnce(c, a)).toMatchObject({ kind: "unwilling", reason: "refreshing" });
    a.replica.setPartners([]);
    expect(await pullOnce(c, a)).toMatchObject({ kind: "refresh-required", lags: [{ server: former }] });
    c.replica.setPartners([partner(c, a)]);
    await becomes(c, a, "refresh-required");
    expect(statusOf(c).message).toContain("whose disk had been rolled back");
    await refreshFrom(c, a, { discardLocalChanges: true });
    for (const node of [a, c]) expect(await node.replica.getMany([...forgotten, ...again])).not.toContain(undefined);
  });

  test.each([{}, { discardLocalChanges: true }])(
    "a refresh with %j is rejected if the partner has the withdrawn changes",
    async (options) => {
      let forgotten: Uuid[] = [];
      await forgetAfter(async () => {
        forgotten = await createEntries(a, 2, "forgotten");
      });
      await a.replica.modify(shared, { hits: { increment: 1 } });
      await pullOnce(c, a);
      expect(kindOf(await pullOnce(a, b))).toBe("forked");
      await pullOnce(a, b);
      await restart(a, { onDiscard: async () => undefined });
      const outcome = await refreshFrom(a, c, options);
      expect(outcome).toMatchObject({ kind: "refused", remedy: expect.stringContaining("Refresh repl://c") });
      await refreshFrom(c, a, { discardLocalChanges: true });
      expect(await refreshFrom(a, c, options)).toMatchObject({ kind: "refreshed" });
      expect(await a.replica.getMany(forgotten)).not.toContain(undefined);
      expect(await shown(a, shared)).toMatchObject({ hits: 6 });
    },
  );

  test("a node that has withdrawn changes can still be refreshed from a new cluster that has kept them", async () => {
    await forgetAfter(() => createEntries(a, 2, "forgotten"));
    await a.replica.modify(shared, { hits: { increment: 1 } });
    await pullOnce(c, a);
    expect(kindOf(await pullOnce(a, b))).toBe("forked");
    const founder = await testNode("founder");
    await founder.replica.create({ title: "founder" });
    expect(await refreshFrom(c, founder, { keepLocalChanges: true })).toMatchObject({ kind: "refreshed" });
    await closeAll([founder]);
    for (const node of [a, b])
      expect(await refreshFrom(node, c, { discardLocalChanges: true })).toMatchObject({ kind: "refreshed" });
  });

  test("a fork is detected even if the partner receives post-rollback writes before histories are compared", async () => {
    let forgotten: Uuid[] = [];
    await forgetAfter(async () => {
      forgotten = await createEntries(a, 2, "forgotten");
    });
    const again = await createEntries(a, 2, "again");
    await pullOnce(c, a);
    const connect = async () => {
      await pullOnce(b, c);
      return dial(a, b);
    };
    expect(await outcomeOf(a.replica.pullFrom(dial(a, b), { connect }))).toMatchObject({ kind: "forked" });
    await pullOnce(a, b);
    for (const mixed of [b, c]) await refreshFrom(mixed, a, { discardLocalChanges: true });
    for (const node of [a, b, c]) expect(await node.replica.getMany([...forgotten, ...again])).not.toContain(undefined);
  });

  test("withdrawn changes are remembered across a restart", async () => {
    await forgetAfter(() => createEntries(a, 2, "forgotten"));
    await createEntries(a, 2, "again");
    await pullOnce(c, a);
    expect(kindOf(await pullOnce(a, b))).toBe("forked");
    await restart(a);
    expect(await pullOnce(c, a)).toMatchObject({ kind: "refresh-required", lags: [{ server: former }] });
    await refreshFrom(c, a, { discardLocalChanges: true });
    await heal([a, b, c]);
    await expectConverged([a, b, c]);
  });

  test("a partner that was refreshed to remove withdrawn changes does not pull them again from a third node", async () => {
    const d = await testNode("d");
    await refreshFrom(d, b);
    await forgetAfter(() => createEntries(a, 2, "forgotten"));
    await createEntries(a, 2, "again");
    for (const node of [c, d]) await pullOnce(node, a);
    expect(kindOf(await pullOnce(a, b))).toBe("forked");
    for (const node of [c, d]) await pullOnce(a, node);
    for (let refreshes = 0; refreshes < 2; refreshes += 1) {
      // A refresh for another reason has the same effect.
      if (refreshes === 0) expect(kindOf(await pullOnce(c, a))).toBe("refresh-required");
      await refreshFrom(c, a, { discardLocalChanges: true });
      await pullOnce(c, d);
      expect(kindOf(await pullOnce(c, a))).not.toBe("refresh-required");
    }
    expect(await pullOnce(d, c)).toMatchObject({ kind: "refresh-required", lags: [{ server: former }] });
    await refreshFrom(d, c, { discardLocalChanges: true });
    await heal([a, b, c, d]);
    await expectConverged([a, b, c, d]);
    await d.replica.close();
  });

  test("after fork recovery, a node ignores a partner's version vector row for a branch that neither node has", async () => {
    let forgotten: Uuid[] = [];
    await forgetAfter(async () => {
      forgotten = await createEntries(a, 2, "forgotten");
    });
    await createEntries(a, 2, "again");
    await pullOnce(c, a);
    const [ofC] = (await createEntries(c, 1, "of C alone")) as [Uuid];
    expect(kindOf(await pullOnce(a, b))).toBe("forked");
    await pullOnce(a, c);
    await pullOnce(a, b);
    expect(await a.replica.getMany([...forgotten, ofC])).not.toContain(undefined);
    await refreshFrom(c, a, { discardLocalChanges: true });
    // A has no changes under its old UUID that B would request, but B must still receive all the data.
    for (const node of [b, c]) await pullOnce(node, a);
  });

  test("withdrawn changes that are received back from a partner are relayed, even to an up-to-date consumer", async () => {
    await forgetAfter(() => createEntries(a, 1, "forgotten"));
    await createEntries(a, 1, "again");
    await pullOnce(c, a);
    expect(kindOf(await pullOnce(a, b))).toBe("forked");
    await heal([a, b]);
    expect(await a.replica.digest()).toEqual(await b.replica.digest());
    await pullOnce(a, c);
    await pullOnce(b, a);
    expect(await a.replica.digest()).toEqual(await b.replica.digest());
    await refreshFrom(c, a, { discardLocalChanges: true });
  });

  test("fork recovery succeeds even if the partner has purged changes newer than its last acknowledgement", async () => {
    const [d, e, f] = (await topology(["d", "e", "f"])) as [TestNode, TestNode, TestNode];
    const advance = (ms: number): void => {
      for (const { clock } of [d, e, f]) clock.advance(ms);
    };
    // At the time of the snapshot, F has acknowledged none of E's changes.
    const [gone] = (await createEntries(e, 1, "gone")) as [Uuid];
    await e.replica.delete(gone);
    const [kept] = (await createEntries(e, 1, "kept")) as [Uuid];
    await pullOnce(f, e);
    const before = await photographDisk(e);
    advance(1_000);
    const [forgotten] = (await createEntries(e, 1, "forgotten")) as [Uuid];
    await pullOnce(f, e);
    const back = await goBack(e, before);
    const { serverUuid } = back.replica;
    advance(8 * DAY_MS);
    await outcomeOf(f.replica.purge());
    expect((await f.replica.lookup(gone)).kind).toBe("absent");
    expect(kindOf(await pullOnce(back, f))).toBe("forked");
    expect(back.replica.serverUuid).not.toBe(serverUuid);
    await heal([back, f]);
    for (const { name, replica } of [back, f])
      expect(await replica.getMany([kept, forgotten]), name).not.toContain(undefined);
    await closeAll([d, back, f]);
  });

  test("a change lost in a rollback is fully recovered, even if a partner initially returns only part of it", async () => {
    const ofC = await createEntries(c, 2, "of C");
    await pullOnce(a, c);
    await a.replica.transact(async (transaction) => {
      for (const uuid of ofC) await transaction.modify(uuid, { note: "forgotten" });
      await transaction.modify(shared, { title: REMOVE });
    });
    expect(await pullOnce(c, a, { afterFrames: 4 })).toBe("cut");
    await forgetAfter(() => createEntries(a, 1, "forgotten"));
    await createEntries(a, 1, "again");
    await pullOnce(a, c);
    expect(await a.replica.getMany(ofC)).toMatchObject([{ attributes: { note: "forgotten" } }, {}]);
    expect(await shown(a, shared)).toHaveProperty("title");
    expect(kindOf(await pullOnce(a, b))).toBe("forked");
    await heal([a, b, c]);
    for (const node of [a, b, c]) expect(await shown(node, shared)).not.toHaveProperty("title");
  });

  test("a rolled-back node with a slow clock does not reuse the IDs of lost changes", async () => {
    const leaping = (fraction: number) => ({ random: { ...seededRandom(nextSeed()), fraction: () => fraction } });
    // Use the smaller clock jump first, because new change IDs that are lower than the lost IDs are a known limitation
    // (see docs/limitations.md).
    await restart(a, leaping(0.1));
    pass(-60_000);
    const forgotten = await createEntries(a, 3, "forgotten");
    await pullOnce(b, a);
    a = await goBack(a, photograph);
    await restart(a, leaping(0.9));
    const again = await createEntries(a, 3, "again");
    expect(await pullOnce(c, a, { afterFrames: 4 })).toBe("cut");
    await pullOnce(c, b);
    expect(kindOf(await pullOnce(a, b))).toBe("forked");
    await heal([a, b, c]);
    for (const node of [a, b, c]) expect(await node.replica.getMany([...forgotten, ...again])).not.toContain(undefined);
  });

  test("a withdrawn deletion that is received back from a partner is purged together with its republished copy", async () => {
    await forgetAfter(() => createEntries(a, 1, "forgotten"));
    await a.replica.delete(shared);
    await pullOnce(c, a);
    expect(kindOf(await pullOnce(a, b))).toBe("forked");
    await heal([a, b]);
    // A now has the deletion under both server UUIDs, and no version vector will ever cover it under the old one.
    await pullOnce(a, c);
    pass(15 * DAY_MS);
    for (const { replica } of [a, b]) await outcomeOf(replica.purge());
    await pullOnce(b, a);
    await refreshFrom(c, a, { discardLocalChanges: true });
    for (const { replica } of [a, b, c]) expect((await replica.lookup(shared)).kind).toBe("absent");
  });

  test("a rolled-back node with no new writes supplies everything to a consumer that pulled before the rollback", async () => {
    const [d, e, f, g] = (await topology(["d", "e", "f", "g"])) as [TestNode, TestNode, TestNode, TestNode];
    const before = await photographDisk(e);
    await createEntries(f, 2, "of F");
    await pullOnce(e, f);
    await pullOnce(d, e);
    const back = await goBack(e, before);
    const ofG = await createEntries(g, 2, "of G");
    await pullOnce(back, g);
    await pullOnce(back, f);
    await pullOnce(d, back);
    expect(await d.replica.getMany(ofG)).not.toContain(undefined);
    await heal([d, back, f, g]);
    await expectConverged([d, back, f, g]);
    await closeAll([d, back, f, g]);
  });

  test("connected nodes recover from a fork automatically and converge", async () => {
    const forgotten: Uuid[] = [];
    await forgetAfter(async () => forgotten.push(...(await createEntries(a, 3, "forgotten"))));
    await createEntries(a, 2, "again");
    a.replica.setPartners([partner(a, b)]);
    b.replica.setPartners([partner(b, a)]);
    await becomes(a, b, "in-sync");
    await becomes(b, a, "in-sync");
    expect(a.replica.serverUuid).not.toBe(former);
    expect(await a.replica.getMany(forgotten)).not.toContain(undefined);
    await eventually(() => expectConverged([a, b]));
    for (const { replica } of [a, b]) replica.setPartners([]);
  });

  test("a rollback is detected at startup, before any write, if a partner is reachable", async () => {
    await forgetAfter(() => createEntries(a, 2, "forgotten"));
    await restart(a, { partners: [partner(a, b)] });
    const { changeId } = await a.replica.transact((transaction) =>
      transaction.create({ title: "right after the start" }),
    );
    expect(changeId?.server).toBe(a.replica.serverUuid);
    expect(changeId?.server).not.toBe(former);
    a.replica.setPartners([]);
  });

  test("a node can write after startup even if no partner is reachable", async () => {
    await forgetAfter(() => createEntries(a, 2, "forgotten"));
    await restart(a, { partners: [partner(a, b, { connect: () => Promise.reject(new Error("no route")) })] });
    const { changeId } = await a.replica.transact((transaction) => transaction.create({ title: "alone" }));
    expect(changeId?.server).toBe(former);
    a.replica.setPartners([]);
    await pullOnce(a, b);
  });

  test("the first write is delayed by at most two seconds if a partner does not answer", async () => {
    await restart(a, { partners: [partner(a, b, { connect: () => new Promise(() => undefined) })] });
    const writing = a.replica.create({ title: "late" });
    a.clock.advance(2_000);
    await writing;
    a.replica.setPartners([]);
  });

  test("a rollback does not revive a purged entry, even if the partner now has another server UUID", async () => {
    // With its next commit, A records that the other nodes have the shared entry.
    await createEntries(b, 1, "of B");
    await pullOnce(a, b);
    photograph = await photographDisk(a);
    await refreshFrom(b, a);
    await forgetAfter(() => createEntries(a, 1, "forgotten"));
    await b.replica.delete(shared);
    await pullOnce(c, b);
    pass(8 * DAY_MS);
    for (const { replica } of [b, c]) await outcomeOf(replica.purge());
    expect((await b.replica.lookup(shared)).kind).toBe("absent");
    expect(kindOf(await pullOnce(a, b))).toBe("forked");
    await heal([a, b, c]);
    for (const { name, replica } of [a, b, c]) expect((await replica.lookup(shared)).kind, name).toBe("absent");
  });

  test("a rollback does not resurrect an idle node's last entry after other nodes have deleted and purged it", async () => {
    // As in a snapshot of a running machine, the disk is missing the data that the replica writes when it closes.
    let isClosing = false;
    const storage = faultyStorage(a.options.storage, ({ operation }) =>
      isClosing && operation === "commit" ? { kind: "error", code: "store_io" } : undefined,
    );
    await restart(a, { storage });
    pass(1_000);
    const [last] = (await createEntries(a, 1, "last")) as [Uuid];
    await heal([a, b, c]);
    await outcomeOf(a.replica.purge());
    isClosing = true;
    photograph = await photographDisk(a);
    await b.replica.delete(last);
    await forgetAfter(() => createEntries(a, 1, "forgotten"));
    await pullOnce(c, b);
    pass(8 * DAY_MS);
    for (const { replica } of [b, c]) await outcomeOf(replica.purge());
    expect(kindOf(await pullOnce(a, b))).toBe("forked");
    await heal([a, b, c]);
    for (const { name, replica } of [a, b, c]) expect((await replica.lookup(last)).kind, name).toBe("absent");
  });

  // Neither A nor B can distinguish these two cases, so in the second case an entry that B has deleted and purged
  // reappears.
  test.each([
    ["only the rolled-back node had", false],
    ["a partner had pulled without the snapshot recording it", true],
  ])("fork recovery keeps an entry that %s, even if the partner has purged a later deletion", async (_, isShared) => {
    pass(1_000);
    const [entry] = (await createEntries(a, 1, "unconfirmed")) as [Uuid];
    const later = await photographDisk(a);
    if (!isShared) a = await goBack(a, photograph);
    await createEntries(a, 1, "forgotten");
    await pullOnce(b, a);
    pass(1_000);
    await b.replica.delete(isShared ? entry : await b.replica.create({ title: "another" }));
    await pullOnce(c, b);
    pass(8 * DAY_MS);
    for (const { replica } of [b, c]) await outcomeOf(replica.purge());
    a = await goBack(a, later);
    expect(kindOf(await pullOnce(a, b))).toBe("forked");
    await heal([a, b, c]);
    for (const { name, replica } of [a, b, c]) expect((await replica.lookup(entry)).kind, name).toBe("live");
  });

  test("the fork point is found even if the entry that identifies it has since moved to a derived UUID", async () => {
    pass(1_000);
    const uuid = await b.replica.create({ title: "of B" });
    pass(1_000);
    await a.replica.create({ title: "of A", hits: 5 }, { uuid });
    photograph = await photographDisk(a);
    await createEntries(a, 1, "forgotten");
    await pullOnce(c, a);
    a = await goBack(a, photograph);
    await pullOnce(a, b);
    expect(kindOf(await pullOnce(a, c))).toBe("forked");
    await heal([a, b, c]);
    for (const node of [a, b, c]) expect(await shown(node, uuid)).toEqual({ title: "of A", hits: 5 });
  });

  test("fork recovery without a known fork point does not resurrect an entry that a partner has deleted", async () => {
    const entry = await a.replica.create({ title: "deleted", note: "known" });
    for (const node of [b, c]) await pullOnce(node, a);
    photograph = await photographDisk(a);
    await forgetAfter(() => createEntries(a, 1, "forgotten"));
    await b.replica.delete(entry);
    // B's request reveals the fork, so A sends no changes. A cannot ask B for the fork point.
    expect(kindOf(await pullOnce(b, a))).toBe("unwilling");
    await eventually(() => expect(a.replica.serverUuid).not.toBe(former));
    await heal([a, b, c]);
    for (const { name, replica } of [a, b, c]) expect((await replica.lookup(entry)).kind, name).toBe("tombstone");
  });

  test("a value that a partner removed stays removed when fork recovery republishes its entry", async () => {
    await forgetAfter(() => createEntries(a, 1, "forgotten"));
    const entry = await a.replica.create({ title: "again", note: "n", tags: ["x", "y"], settings: { k: 1, l: 2 } });
    await pullOnce(c, a);
    expect(kindOf(await pullOnce(a, b))).toBe("forked");
    pass(1_000);
    await a.replica.modify(entry, { note: "unknown to C" });
    pass(1_000);
    await c.replica.modify(entry, {
      title: REMOVE,
      note: REMOVE,
      tags: { remove: ["x"] },
      settings: { remove: ["k"] },
    });
    await pullOnce(a, c);
    await refreshFrom(c, a, { discardLocalChanges: true });
    await heal([a, b, c]);
    for (const node of [a, b, c])
      expect(await shown(node, entry), node.name).toEqual({ tags: ["y"], settings: { l: 2 } });
  });

  test("a node accepts a partner's new changes, but ignores its own withdrawn changes if the partner resends them", async () => {
    await forgetAfter(() => createEntries(a, 1, "forgotten"));
    const [counted, deleted] = [await a.replica.create({ hits: 3 }), await a.replica.create({ title: "deleted" })];
    await a.replica.modify(shared, { hits: { increment: 10 } });
    await pullOnce(c, a);
    await c.replica.modify(counted, { hits: { increment: 1 } });
    expect(kindOf(await pullOnce(a, b))).toBe("forked");
    await a.replica.delete(deleted);
    await pullOnce(a, c);
    await refreshFrom(c, a, { discardLocalChanges: true });
    await heal([a, b, c]);
    for (const node of [a, b, c]) {
      const all = await Promise.all([shared, counted, deleted].map((uuid) => shown(node, uuid)));
      expect(all, node.name).toMatchObject([{ hits: 15 }, { hits: 4 }, undefined]);
    }
  });

  describe("when a partner with withdrawn changes has purged a deletion that the node has missed", () => {
    let forgotten: Uuid[];
    let counted: Uuid;
    let deleted: Uuid;

    beforeEach(async () => {
      deleted = await c.replica.create({ title: "deleted by C" });
      await pullOnce(b, c);
      await forgetAfter(async () => {
        forgotten = await createEntries(a, 2, "forgotten");
      });
      counted = await a.replica.create({ hits: 3 });
      await a.replica.modify(shared, { hits: { increment: 10 } });
      await pullOnce(c, a);
      await c.replica.modify(counted, { hits: { increment: 1 } });
      expect(kindOf(await pullOnce(a, b))).toBe("forked");
      await pullOnce(a, b);
      await c.replica.delete(deleted);
      pass(15 * DAY_MS);
      await outcomeOf(c.replica.purge());
      expect(kindOf(await pullOnce(a, c))).toBe("applied");
    });

    afterEach(() => refreshFrom(c, a, { discardLocalChanges: true }));

    test("the rejoin ignores the withdrawn changes", async () => {
      const all = await Promise.all([shared, counted, deleted].map((uuid) => shown(a, uuid)));
      expect(all).toMatchObject([{ hits: 15 }, { hits: 4 }, undefined]);
    });

    test("the rejoin keeps the entries from the branch that the partner never had", async () => {
      expect(await a.replica.getMany(forgotten)).not.toContain(undefined);
    });
  });

  test("a refresh is required if the partner has purged changes after the fork point, but local changes are preserved", async () => {
    await forgetAfter(() => a.replica.delete(shared));
    await pullOnce(c, b);
    pass(8 * DAY_MS);
    for (const { replica } of [b, c]) await outcomeOf(replica.purge());
    await restart(a);
    const [own] = (await createEntries(a, 1, "only here")) as [Uuid];
    a.replica.setPartners([partner(a, b, { automaticRefresh: true })]);
    await becomes(a, b, "in-sync");
    expect((await a.replica.lookup(own)).kind).toBe("live");
    expect((await a.replica.lookup(shared)).kind).toBe("absent");
    a.replica.setPartners([]);
  });
});

describe("a disk that was cloned", () => {
  test("when two clones replicate with partners, one clone switches to a new server UUID, and no data is lost", async () => {
    const twin = await cloneOf(photograph, a, "twin");
    pass(1_000);
    const mine = await createEntries(a, 2, "of the original");
    pass(1_000);
    const theirs = await createEntries(twin, 2, "of the copy");
    await pullOnce(b, a);
    expect(kindOf(await pullOnce(b, twin))).toBe("unwilling");
    await eventually(() => expect(twin.replica.serverUuid).not.toBe(former));
    expect(a.replica.serverUuid).toBe(former);
    await heal([a, b, c, twin]);
    for (const node of [a, b, c, twin]) {
      expect(await node.replica.getMany([...mine, ...theirs])).not.toContain(undefined);
      expect(await conflictKinds(node)).toEqual([]);
    }
    await expectConverged([a, b, c, twin]);
    await closeAll([twin]);
  });

  test.each(["partner", "original"])(
    "a clone loses no write if it is refreshed before it has connected to its %s",
    async (from) => {
      const twin = await cloneOf(photograph, a, "twin");
      pass(1_000);
      const theirs = await createEntries(twin, 2, "of the copy");
      pass(1_000);
      const mine = await createEntries(a, 2, "of the original");
      await pullOnce(b, a);
      expect(await refreshFrom(twin, from === "partner" ? b : a)).toMatchObject({ kind: "refreshed", discarded: 0 });
      await heal([a, b, c, twin]);
      for (const node of [a, b, c, twin])
        expect(await node.replica.getMany([...mine, ...theirs]), node.name).not.toContain(undefined);
      await closeAll([twin]);
    },
  );

  test("clones converge even if one clone's version vector covers the timestamps of a partner's withdrawn changes", async () => {
    const twin = await cloneOf(photograph, a, "twin");
    pass(1_000);
    const mine = await createEntries(a, 2, "of the original");
    await pullOnce(b, a);
    pass(1_000);
    await createEntries(twin, 1, "of the copy");
    expect(kindOf(await pullOnce(a, twin))).toBe("forked");
    await pullOnce(a, b);
    await heal([a, twin]);
    await refreshFrom(b, a, { discardLocalChanges: true });
    await heal([a, b, c, twin]);
    expect(await twin.replica.getMany(mine)).not.toContain(undefined);
    await expectConverged([a, b, c, twin]);
    await closeAll([twin]);
  });

  test("when a clone connects to its original, the pulling node switches to a new server UUID", async () => {
    const twin = await cloneOf(photograph, a, "twin");
    pass(1_000);
    const mine = await createEntries(a, 2, "of the original");
    const theirs = await createEntries(twin, 2, "of the copy");
    expect(await pullOnce(twin, a)).toMatchObject({
      kind: "forked",
      evidence: { kind: "same-server", server: former },
    });
    expect(twin.replica.serverUuid).not.toBe(former);
    await heal([a, b, c, twin]);
    for (const node of [a, b, c, twin])
      expect(await node.replica.getMany([...mine, ...theirs])).not.toContain(undefined);
    await expectConverged([a, b, c, twin]);
    await closeAll([twin]);
  });

  test("a clone does not resurrect a purged entry, even if no partner had acknowledged the entry to the original node", async () => {
    pass(1_000);
    const [gone] = (await createEntries(a, 1, "gone")) as [Uuid];
    await pullOnce(b, a);
    photograph = await photographDisk(a);
    await b.replica.delete(gone);
    await pullOnce(c, b);
    pass(8 * DAY_MS);
    for (const { replica } of [b, c]) await outcomeOf(replica.purge());
    const twin = await cloneOf(photograph, a, "twin");
    expect(kindOf(await pullOnce(twin, b))).toBe("applied");
    expect((await twin.replica.lookup(gone)).kind).toBe("absent");
    expect(kindOf(await pullOnce(a, twin))).toBe("forked");
    await heal([a, b, c, twin]);
    for (const { name, replica } of [a, b, c, twin]) expect((await replica.lookup(gone)).kind, name).toBe("absent");
    await expectConverged([a, b, c, twin]);
    await closeAll([twin]);
  });

  test("a clone does not republish changes made before it was cloned, even after an unrelated deletion is purged", async () => {
    const [gone] = (await createEntries(b, 1, "gone")) as [Uuid];
    pass(1_000);
    await b.replica.delete(gone);
    await heal([a, b, c]);
    pass(8 * DAY_MS);
    for (const { replica } of [a, b, c]) await outcomeOf(replica.purge());
    await createEntries(a, 1, "acknowledged");
    await heal([a, b, c]);
    const entry = await a.replica.create({ title: "removed", hits: 3 });
    await pullOnce(b, a);
    const twin = await cloneOf(await photographDisk(a), a, "twin");
    expect(kindOf(await pullOnce(a, twin))).toBe("forked");
    await b.replica.modify(entry, { title: REMOVE });
    await heal([a, b, c, twin]);
    for (const node of [a, b, c, twin]) expect(await shown(node, entry), node.name).toEqual({ hits: 3 });
    await closeAll([twin]);
  });

  test.each([
    ["new", 0],
    ["older than the recorded commits", 8 * DAY_MS],
  ])(
    "replicas still share the cluster's initial change if the first node is cloned before any write: %s",
    async (_, laterMs) => {
      const [d, e] = (await topology(["d", "e"])) as [TestNode, TestNode];
      for (const { clock } of [d, e]) clock.advance(laterMs);
      await outcomeOf(d.replica.purge());
      const founder = d.replica.serverUuid;
      const twin = await cloneOf(await photographDisk(d), d, "twin");
      expect(kindOf(await pullOnce(twin, d))).toBe("forked");
      expect(twin.replica.serverUuid).not.toBe(founder);
      expect(twin.replica.ruv().get(founder)).toEqual(e.replica.ruv().get(founder));
      const uuids: Uuid[] = [];
      for (const node of [d, e, twin]) uuids.push(...(await createEntries(node, 1, node.name)));
      await heal([d, e, twin]);
      for (const { replica } of [d, e, twin]) expect(await replica.getMany(uuids)).not.toContain(undefined);
      await expectConverged([d, e, twin]);
      await closeAll([d, e, twin]);
    },
  );

  test("a node that is configured as its own partner reports the problem, and changes its server UUID only once", async () => {
    a.replica.setPartners([partner(a, a)]);
    await becomes(a, a, "duplicate-server-uuid");
    await eventually(() => expect(a.replica.serverUuid).not.toBe(former));
    const { serverUuid } = a.replica;
    await becomes(a, a, "duplicate-server-uuid");
    expect(statusOf(a).message).toContain("has the same server UUID");
    expect(statusOf(a).remedy).toContain("this node's own address");
    a.replica.pullNow();
    await becomes(a, a, "duplicate-server-uuid");
    expect(a.replica.serverUuid).toBe(serverUuid);
    a.replica.setPartners([]);
  });
});

describe("renewServerUuid", () => {
  test("a manually restored node switches to a new server UUID, and pulls its lost changes from its partners", async () => {
    pass(1_000);
    const lost = await createEntries(a, 3, "after the backup");
    await pullOnce(b, a);
    a = await goBack(a, photograph);
    const renewed = await a.replica.renewServerUuid();
    expect(renewed).toBe(a.replica.serverUuid);
    expect(renewed).not.toBe(former);
    expect(await pullOnce(a, b)).toEqual({ kind: "applied", entries: 3 });
    expect(await a.replica.getMany(lost)).not.toContain(undefined);
    const { changeId } = await a.replica.transact((transaction) => transaction.create({ title: "goes on" }));
    expect(changeId?.server).toBe(renewed);
  });

  test("a node keeps its new server UUID even if the disk fails right after the UUID is committed", async () => {
    let commits = -1;
    const storage = faultyStorage(memoryStorage(), ({ operation }) => {
      if (operation === "commit" && commits >= 0) commits += 1;
      return operation !== "commit" && commits > 0 ? { kind: "error", code: "store_io" } : undefined;
    });
    const node = await testNode("node", { storage });
    await createEntries(node, 2);
    commits = 0;
    const renewed = await node.replica.renewServerUuid();
    commits = -1;
    expect(node.replica.serverUuid).toBe(renewed);
    await createEntries(node, 1);
    await expectSound([node]);
    await restart(node);
    expect(node.replica.serverUuid).toBe(renewed);
    await expectSound([node]);
    await node.replica.close();
  });

  test("renewing the server UUID of an empty replica changes nothing else", async () => {
    await refreshFrom(c, b);
    const before = await c.replica.digest();
    const renewed = await c.replica.renewServerUuid();
    await restart(c);
    expect(c.replica.serverUuid).toBe(renewed);
    expect(await c.replica.digest()).toEqual(before);
  });
});
