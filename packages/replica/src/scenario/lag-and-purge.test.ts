/*
 * These tests cover which tombstones a node may purge. Three nodes delete entries and values, a week passes, and some
 * of them purge. A purge waits for a partner to confirm the clock, for changes that an interrupted pull has left
 * uncovered, and for open conflicts. A node that has missed purged deletions pulls a full copy, and other nodes
 * continue normally. Nothing that was deleted may come back. See packages/replica/src/purge/README.md.
 */

import type { Uuid } from "@concordat/crdt";
import { faultyStorage, memoryStorage } from "@concordat/storage";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { outcomeOf } from "../api/failed-outcome.js";
import { type PullOutcome, REMOVE } from "../index.js";
import { REPLICA_LIMITS } from "../runtime/replica-limits.js";
import { Gate } from "../testing/gate.js";
import { becomes, eventually, statusOf } from "../testing/links.js";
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
import { cutAfter, held } from "../testing/wire.js";

const DAY_MS = 86_400_000;
const WEEK_MS = 7 * DAY_MS;

/** Three replicas in one domain that keep deletions for a week. Their clocks advance together. */
let a: TestNode;
let b: TestNode;
let c: TestNode;

beforeEach(async () => {
  [a, b, c] = (await topology(["a", "b", "c"])) as [TestNode, TestNode, TestNode];
});

afterEach(async () => {
  await expectSound([a, b, c]);
  await closeAll([a, b, c]);
});

const pass = (ms: number, nodes: readonly TestNode[] = [a, b, c]): void => {
  for (const { clock } of nodes) clock.advance(ms);
};

const both = async (left: TestNode, right: TestNode): Promise<void> => {
  await pullOnce(left, right);
  await pullOnce(right, left);
};

const purged = async ({ replica }: TestNode): Promise<number> => {
  const outcome = await outcomeOf(replica.purge());
  return outcome.kind === "purged" ? outcome.entries : -1;
};

const kindAt = async ({ replica }: TestNode, uuid: Uuid): Promise<string> => (await replica.lookup(uuid)).kind;

const kindOf = (outcome: PullOutcome | "cut"): string => (typeof outcome === "string" ? outcome : outcome.kind);

const purgedRow = ({ replica }: TestNode, server: TestNode): number =>
  replica.ruv().get(server.replica.serverUuid)?.purged ?? 0;

describe("a purge", () => {
  test("a purge removes a week-old tombstone on every node, and advances `purged`", async () => {
    const [uuid] = (await createEntries(a, 1)) as [Uuid];
    await heal([a, b, c]);
    await a.replica.delete(uuid);
    await heal([a, b, c]);
    const deletedAt = a.replica.ruv().get(a.replica.serverUuid)?.seen;
    pass(WEEK_MS - 60_000);
    for (const node of [a, b, c]) expect(await purged(node)).toBe(0);
    pass(120_000);
    for (const node of [a, b, c]) {
      expect(await kindAt(node, uuid)).toBe("tombstone");
      expect(await purged(node)).toBe(1);
      expect(await kindAt(node, uuid)).toBe("absent");
      expect(purgedRow(node, a)).toBe(deletedAt);
      expect(node.replica.status().totals).toEqual({ liveEntries: 0, tombstones: 0, recordBytes: 0 });
    }
    await expectConverged([a, b, c]);
  });

  test("a purge removes the tombstones of elements and keys, without moving the entry in the feed", async () => {
    const [x, k] = ["x".repeat(100), "k".repeat(100)];
    const uuid = await a.replica.create({ title: "stays", note: "goes", tags: [x, "y"], settings: { [k]: 1, l: 2 } });
    await a.replica.modify(uuid, { note: REMOVE, tags: { remove: [x] }, settings: { remove: [k] } });
    await heal([a, b, c]);
    const before = await a.replica.get(uuid);
    const { recordBytes } = a.replica.status().totals;
    pass(WEEK_MS + 1);
    for (const node of [a, b, c]) await purged(node);
    expect((await a.replica.get(uuid))?.attributes).toEqual(before?.attributes);
    expect(a.replica.status().totals.recordBytes).toBeLessThan(recordBytes);
    await expectConverged([a, b, c]);
    expect(kindOf(await pullOnce(b, a))).toBe("up-to-date");
  });

  test("a second purge has nothing to remove, even after a restart", async () => {
    const [uuid] = (await createEntries(a, 1)) as [Uuid];
    await a.replica.delete(uuid);
    await both(a, b);
    pass(WEEK_MS + 1);
    await purged(a);
    expect(await purged(a)).toBe(0);
    await restart(a);
    expect(await kindAt(a, uuid)).toBe("absent");
    expect(purgedRow(a, a)).toBeGreaterThan(0);
  });

  test("a large purge is split into several commits, and lets other writes run between them", async () => {
    const uuids = await createEntries(a, 600);
    await a.replica.transact(async (transaction) => {
      for (const uuid of uuids) await transaction.delete(uuid);
    });
    await both(a, b);
    pass(WEEK_MS + 1);
    const purging = outcomeOf(a.replica.purge());
    const [written] = (await createEntries(a, 1, "meanwhile")) as [Uuid];
    await purging;
    expect(await kindAt(a, written)).toBe("live");
    expect(a.replica.status().totals.tombstones).toBe(0);
  });

  test("a purge keeps tombstones from an interrupted pull until the version vector covers them", async () => {
    const uuids = await createEntries(a, 5);
    await heal([a, b, c]);
    for (const uuid of uuids) await a.replica.delete(uuid);
    expect(await pullOnce(c, a, { afterFrames: 5 })).toBe("cut");
    const { tombstones } = c.replica.status().totals;
    expect(tombstones).toBeGreaterThan(0);
    pass(WEEK_MS + 1, [c]);
    expect(await purged(c)).toBe(0);
    expect(c.replica.status().totals.tombstones).toBe(tombstones);
    await pullOnce(c, a);
    await purged(c);
    expect(c.replica.status().totals.tombstones).toBe(0);
  });

  test("a purge keeps the tombstone of an entry that the version vector does not cover, so the entry cannot reappear", async () => {
    const uuids = await createEntries(a, 5);
    expect(await pullOnce(c, a, { afterFrames: 5 })).toBe("cut");
    const [early] = (await c.replica.list()).entries;
    if (early === undefined) throw new Error("nothing came before the cut");
    await c.replica.delete(early.uuid);
    pass(3 * WEEK_MS);
    expect(await purged(c)).toBe(0);
    expect(await refreshFrom(a, c)).toMatchObject({ kind: "refreshed" });
    expect(await kindAt(a, early.uuid)).toBe("tombstone");
    for (const uuid of uuids) if (uuid !== early.uuid) expect(await kindAt(a, uuid)).toBe("live");
    await pullOnce(c, a);
    pass(WEEK_MS + 1);
    for (const node of [a, c]) await purged(node);
    expect(await kindAt(c, early.uuid)).toBe("absent");
  });

  test("a purge keeps a removal until the version vector covers all removed values, so they cannot reappear", async () => {
    const uuids = await createEntries(a, 5);
    expect(await pullOnce(c, a, { afterFrames: 5 })).toBe("cut");
    const [early] = (await c.replica.list()).entries;
    if (early === undefined) throw new Error("nothing came before the cut");
    await c.replica.modify(early.uuid, { title: REMOVE, note: "new", tags: ["x"] });
    await c.replica.modify(early.uuid, { tags: [] });
    pass(WEEK_MS + 1);
    expect(await purged(c)).toBe(0);
    await pullOnce(c, a);
    expect((await c.replica.get(early.uuid))?.attributes).toEqual({ note: "new" });
    expect((await c.replica.list()).entries).toHaveLength(uuids.length);
    await heal([a, b, c]);
    expect(await purged(c)).toBe(1);
    expect((await a.replica.get(early.uuid))?.attributes).toEqual({ note: "new" });
  });

  test("a purge keeps an unreplicated deletion for twice the retention period", async () => {
    const [uuid] = (await createEntries(a, 1)) as [Uuid];
    await both(a, b);
    await a.replica.delete(uuid);
    a.replica.setPartners([partner(a, b, { type: "allow-pull" })]);
    b.replica.setPartners([partner(b, a, { connect: () => Promise.reject(new Error("not yet")) })]);
    await pullOnce(b, a, { afterFrames: 1 });
    pass(WEEK_MS + 1);
    expect(await purged(a)).toBe(0);
    pass(WEEK_MS);
    expect(await purged(a)).toBe(1);
  });

  test("the purge runs automatically", async () => {
    const [uuid] = (await createEntries(a, 1)) as [Uuid];
    await a.replica.delete(uuid);
    await both(a, b);
    pass(WEEK_MS + 3_600_000);
    for (const node of [a, b]) await eventually(async () => expect(await kindAt(node, uuid)).toBe("absent"));
  });

  test("a purge keeps a tombstone with a lost update until that conflict is resolved", async () => {
    const uuid = await a.replica.create({ title: "one" });
    await heal([a, b, c]);
    await a.replica.delete(uuid);
    await b.replica.modify(uuid, { title: "two" });
    await heal([a, b, c]);
    pass(WEEK_MS + 1);
    expect(await purged(a)).toBe(0);
    const [conflict] = (await a.replica.conflicts()).conflicts;
    await a.replica.resolveConflict(conflict?.id ?? "", { action: "keep-winner" });
    await heal([a, b, c]);
    pass(WEEK_MS + 1);
    for (const node of [a, b, c]) await purged(node);
    for (const node of [a, b, c]) expect(await kindAt(node, uuid)).toBe("absent");
    await expectConverged([a, b, c]);
  });
});

describe("a purge when clocks differ", () => {
  test("nothing is purged early when the local clock jumps ahead by a month", async () => {
    const [uuid] = (await createEntries(a, 1)) as [Uuid];
    await a.replica.delete(uuid);
    await both(a, b);
    a.clock.advance(0);
    a.clock.micros += 30 * DAY_MS * 1_000;
    expect(await purged(a)).toBe(0);
    expect(await kindAt(a, uuid)).toBe("tombstone");
    pass(WEEK_MS - 60_000);
    expect(await purged(a)).toBe(0);
    pass(120_000);
    await purged(a);
    expect(await kindAt(a, uuid)).toBe("absent");
  });

  test("nothing is purged early when a partner's clock is far ahead", async () => {
    const [uuid] = (await createEntries(a, 1)) as [Uuid];
    await a.replica.delete(uuid);
    b.clock.micros += 30 * DAY_MS * 1_000;
    await pullOnce(a, b);
    expect(await purged(a)).toBe(0);
  });

  test("nothing is purged after startup until a partner has responded", async () => {
    const [uuid] = (await createEntries(a, 1)) as [Uuid];
    await a.replica.delete(uuid);
    await both(a, b);
    await restart(a);
    a.replica.setPartners([partner(a, b, { connect: () => new Promise(() => undefined), type: "allow-pull" })]);
    pass(WEEK_MS + 1);
    await expect(a.replica.purge()).rejects.toMatchObject({ code: "not_purged", outcome: { kind: "no-clock-heard" } });
    await pullOnce(b, a);
    await purged(a);
    expect(await kindAt(a, uuid)).toBe("absent");
  });

  test("a node without partners purges according to its own clock", async () => {
    const alone = await testNode("alone");
    const [uuid] = (await createEntries(alone, 1)) as [Uuid];
    await alone.replica.delete(uuid);
    alone.clock.advance(WEEK_MS + 1);
    await purged(alone);
    expect(await kindAt(alone, uuid)).toBe("absent");
    await closeAll([alone]);
  });
});

describe("a node that was offline for longer than the retention period", () => {
  /** A and B make `change` and purge it while C is offline for more than a week. */
  const without = async (change: () => Promise<unknown>): Promise<void> => {
    await change();
    await both(a, b);
    pass(WEEK_MS + 1);
    for (const node of [a, b]) await purged(node);
  };

  test("a node that was offline past the retention period catches up by pulling, and resurrects no deleted data", async () => {
    const [uuid] = (await createEntries(a, 1)) as [Uuid];
    const other = await a.replica.create({ title: "one", note: "two" });
    await heal([a, b, c]);
    await without(async () => {
      await a.replica.delete(uuid);
      await a.replica.modify(other, { note: REMOVE });
    });
    const [own] = (await createEntries(c, 1, "only here")) as [Uuid];
    const server = c.replica.serverUuid;
    c.replica.setPartners([partner(c, b)]);
    await becomes(c, b, "in-sync");
    expect(c.replica.serverUuid).toBe(server);
    expect(await kindAt(c, uuid)).toBe("absent");
    expect((await c.replica.get(other))?.attributes).toEqual({ title: "one" });
    expect(purgedRow(c, a)).toBe(purgedRow(b, a));
    await heal([a, b, c]);
    for (const node of [a, b, c]) expect(await kindAt(node, own)).toBe("live");
    await expectConverged([a, b, c]);
  });

  test("a partner waits for a node that was offline past the retention period to catch up before pulling from it", async () => {
    const [uuid] = (await createEntries(a, 1)) as [Uuid];
    await heal([a, b, c]);
    await without(() => a.replica.delete(uuid));
    const [own] = (await createEntries(c, 1, "from the one that lags")) as [Uuid];
    expect(await pullOnce(a, c)).toMatchObject({ kind: "unwilling", reason: "supplier-lags" });
    a.replica.setPartners([partner(a, c)]);
    await eventually(() => expect(statusOf(a).message).toContain("to pull the changes that it missed"));
    expect(statusOf(a)).toMatchObject({ state: "catching-up", remedy: undefined });
    c.replica.setPartners([partner(c, a)]);
    await becomes(a, c, "in-sync");
    expect(await kindAt(a, own)).toBe("live");
    expect(await kindAt(a, uuid)).toBe("absent");
  });

  test("a partner that never catches up is reported with a remedy", async () => {
    const [uuid] = (await createEntries(a, 1)) as [Uuid];
    await heal([a, b, c]);
    await without(() => a.replica.delete(uuid));
    a.replica.setPartners([partner(a, c)]);
    await eventually(() => expect(statusOf(a).state).toBe("catching-up"));
    await eventually(() => expect(a.clock.sleepsMs).toContain(15_000));
    a.clock.advance(15_000);
    await becomes(a, c, "unwilling");
    expect(statusOf(a).message).toContain("repl://c was offline");
    expect(statusOf(a).remedy).toContain("refresh repl://c from this node");
  });

  test("a node that missed purged deletions still sends changes to a partner that it never pulls from", async () => {
    const [gone, changed, updated] = (await createEntries(c, 3)) as [Uuid, Uuid, Uuid];
    await c.replica.modify(changed, { tags: ["x", "y"] });
    await heal([a, b, c]);
    await without(async () => {
      for (const uuid of [gone, updated]) await a.replica.delete(uuid);
      await a.replica.modify(changed, { title: REMOVE, tags: { remove: ["x"] } });
    });
    a.replica.setPartners([partner(a, c, { type: "pull" })]);
    await c.replica.modify(changed, { tags: { add: ["z"] } });
    await c.replica.modify(updated, { note: "late" });
    const [own] = (await createEntries(c, 1, "new")) as [Uuid];
    await eventually(async () => expect(await kindAt(a, own)).toBe("live"));
    expect(statusOf(a).state).toBe("in-sync");
    expect(await kindAt(a, gone)).toBe("absent");
    expect((await a.replica.get(changed))?.attributes).toEqual({ tags: ["y", "z"] });
    expect((await a.replica.conflicts()).conflicts).toMatchObject([{ kind: "deletion", uuid: updated }]);
  });

  test("two nodes in one domain with no common history report no-overlap", async () => {
    const sameDomain = (server: number) => ({
      fraction: () => 0.5,
      bytes: (length: number) => {
        calls += 1;
        return new Uint8Array(length).fill(calls === 3 ? server : 7);
      },
    });
    let calls = 0;
    const one = await testNode("one", { random: sameDomain(1) });
    calls = 0;
    const two = await testNode("two", { random: sameDomain(2) });
    expect(one.replica.domainUuid).toBe(two.replica.domainUuid);
    expect(await pullOnce(one, two)).toMatchObject({ kind: "unwilling", reason: "no-overlap" });
    one.replica.setPartners([partner(one, two, { automaticRefresh: true })]);
    await becomes(one, two, "no-overlap");
    expect(statusOf(one).message).toContain("no changes in common");
    expect(statusOf(one).remedy).toContain("To replace this node's data, call refresh(");
    await closeAll([one, two]);
  });
});

describe("a node that was offline for less than the retention period", () => {
  test("a node that has seen changes exactly up to the purge point does not need a full copy", async () => {
    const uuids = await createEntries(a, 3);
    await heal([a, b, c]);
    await a.replica.delete(uuids[0] as Uuid);
    await heal([a, b, c]);
    pass(WEEK_MS + 1);
    await purged(a);
    await createEntries(a, 2, "after the purge");
    expect(await pullOnce(b, a)).toEqual({ kind: "applied", entries: 2 });
    expect(await pullOnce(a, b)).toEqual({ kind: "up-to-date" });
  });

  test("a node purges the same tombstones as its supplier before applying the supplier's changes", async () => {
    const [uuid] = (await createEntries(a, 1)) as [Uuid];
    await heal([a, b, c]);
    await a.replica.delete(uuid);
    await heal([a, b, c]);
    pass(WEEK_MS + 1);
    await purged(a);
    await createEntries(a, 1, "something to stream");
    await pullOnce(b, a);
    expect(await kindAt(b, uuid)).toBe("absent");
    expect(purgedRow(b, a)).toBe(purgedRow(a, a));
  });

  test("a node receives an entry that reuses the UUID of a purged entry", async () => {
    const [uuid] = (await createEntries(a, 1)) as [Uuid];
    await heal([a, b, c]);
    await a.replica.delete(uuid);
    await heal([a, b, c]);
    pass(WEEK_MS + 1);
    await purged(a);
    await a.replica.create({ title: "again" }, { uuid });
    await pullOnce(b, a);
    await pullOnce(c, b);
    for (const { name, replica } of [a, b, c])
      expect((await replica.get(uuid))?.attributes, name).toEqual({ title: "again" });
    for (const { replica } of [a, b, c]) expect((await replica.conflicts()).conflicts).toEqual([]);
    await expectConverged([a, b, c]);
  });

  test("a node receives an entry that is recreated after two nodes deleted it concurrently", async () => {
    const apartMs = 1_800_000;
    const [uuid, other] = (await createEntries(a, 2)) as [Uuid, Uuid];
    await heal([a, b, c]);
    await a.replica.delete(uuid);
    await a.replica.delete(other);
    pass(apartMs);
    await b.replica.delete(uuid);
    await heal([a, b, c]);
    pass(WEEK_MS - apartMs + 1);
    // Each node now purges a later deletion by A, while A's earlier deletion has to be kept until B's concurrent
    // deletion can be purged too.
    for (const node of [a, b, c]) await purged(node);
    for (const node of [a, b, c]) expect(await kindAt(node, other)).toBe("absent");
    pass(apartMs);
    expect(await purged(a)).toBe(1);
    for (const node of [b, c]) expect(await kindAt(node, uuid)).toBe("tombstone");
    await a.replica.create({ title: "again" }, { uuid });
    await pullOnce(b, a);
    await pullOnce(c, b);
    for (const { name, replica } of [a, b, c])
      expect((await replica.get(uuid))?.attributes, name).toEqual({ title: "again" });
    await expectConverged([a, b, c]);
  });

  test("a node that writes nothing for a year stays in sync", async () => {
    for (let week = 0; week < 53; week += 1) {
      const [gone] = (await createEntries(a, 1, `week ${week}`)) as [Uuid];
      await both(a, b);
      await b.replica.delete(gone);
      await both(a, b);
      expect(kindOf(await pullOnce(c, b))).toBe("applied");
      pass(WEEK_MS + 1);
      for (const node of [a, b]) await purged(node);
    }
    await heal([a, b, c]);
    await purged(c);
    await createEntries(c, 1, "back at work");
    expect(kindOf(await pullOnce(a, c))).toBe("applied");
    await heal([a, b, c]);
    await expectConverged([a, b, c]);
  });

  test("nodes stay in sync after a server has left the domain permanently", async () => {
    const [uuid] = (await createEntries(c, 1)) as [Uuid];
    await heal([a, b, c]);
    await a.replica.delete(uuid);
    for (let week = 0; week < 4; week += 1) {
      await both(a, b);
      pass(WEEK_MS + 1, [a, b]);
      for (const node of [a, b]) await purged(node);
      await createEntries(a, 1, `week ${week}`);
    }
    expect(kindOf(await pullOnce(b, a))).toBe("applied");
    await expectConverged([a, b]);
  });
});

describe("an interrupted refresh", () => {
  test("an interrupted refresh restarts if the supplier has run a purge, so that the copy contains no purged data", async () => {
    const d = await testNode("d");
    const uuids = await createEntries(a, 6);
    await both(a, b);
    const cut = cutAfter(dial(d, a), 4);
    await expect(refreshFrom(d, a, { over: cut })).rejects.toMatchObject({ code: "connection_lost" });
    await a.replica.transact(async (transaction) => {
      for (const uuid of uuids) await transaction.delete(uuid);
    });
    pass(WEEK_MS + 1);
    await purged(a);
    await expect(refreshFrom(d, a)).rejects.toMatchObject({ code: "stream_digest" });
    expect(await refreshFrom(d, a)).toMatchObject({ kind: "refreshed" });
    for (const uuid of uuids) expect(await kindAt(d, uuid)).toBe("absent");
    await expectConverged([a, d]);
    await closeAll([d]);
  });
});

test("a pull during a purge does not revive the entry, even if the supplier has not seen the deletion", async () => {
  const [deleted, kept] = (await createEntries(a, 2)) as [Uuid, Uuid];
  await a.replica.modify(kept, { note: "gone" });
  await both(a, b);
  await both(a, b);
  await a.replica.delete(deleted);
  await a.replica.modify(kept, { note: REMOVE });
  for (const uuid of [deleted, kept]) await b.replica.modify(uuid, { title: "late" });
  const gate = new Gate();
  const over = held(dial(a, b), ({ type }) => (type === "begin" ? gate.pass() : undefined));
  const pulling = outcomeOf(a.replica.pullFrom(over));
  await gate.reached;
  pass(WEEK_MS + 1);
  expect(await purged(a)).toBeGreaterThan(0);
  gate.open();
  expect(await pulling).toEqual({ kind: "superseded" });
  expect(await kindAt(a, deleted)).toBe("absent");
  await heal([a, b]);
  expect((await a.replica.get(kept))?.attributes).toEqual({ title: "late" });
  await expectConverged([a, b]);
});

test("a pull during a purge does not bring back the tombstone, even if the supplier still has it", async () => {
  const [uuid] = (await createEntries(a, 1)) as [Uuid];
  await heal([a, b, c]);
  await a.replica.delete(uuid);
  await pullOnce(b, a);
  const gate = new Gate();
  const over = held(dial(c, a), ({ type }) => (type === "begin" ? gate.pass() : undefined));
  const pulling = outcomeOf(c.replica.pullFrom(over));
  await gate.reached;
  await pullOnce(c, b);
  pass(WEEK_MS + 1);
  for (const node of [b, c]) await purged(node);
  await b.replica.create({ title: "again" }, { uuid });
  await pullOnce(c, b);
  gate.open();
  expect(await pulling).toEqual({ kind: "superseded" });
  expect((await c.replica.get(uuid))?.attributes).toEqual({ title: "again" });
  await heal([a, b, c]);
  await expectConverged([a, b, c]);
});

test("a node finishes an interrupted purge before it applies an entry that reuses a purged UUID", async () => {
  let commits = Number.NEGATIVE_INFINITY;
  const storage = faultyStorage(memoryStorage(), ({ operation }) => {
    if (operation !== "commit") return undefined;
    commits += 1;
    return commits > 1 ? { kind: "error", code: "store_io" } : undefined;
  });
  const d = await testNode("d", { storage });
  // Delete one more entry than a single commit purges, all in one change.
  const uuids = (await createEntries(a, REPLICA_LIMITS.purgedEntriesMax + 1)).sort();
  const last = uuids.at(-1) as Uuid;
  await refreshFrom(d, a);
  await a.replica.transact(async (transaction) => {
    for (const uuid of uuids) await transaction.delete(uuid);
  });
  await both(d, a);
  commits = 0;
  pass(WEEK_MS + 1, [a, b, c, d]);
  await expect(d.replica.purge()).rejects.toMatchObject({ code: "store_io" });
  await restart(d);
  commits = Number.NEGATIVE_INFINITY;
  expect(purgedRow(d, a)).toBeGreaterThan(0);
  expect(await kindAt(d, last)).toBe("tombstone");
  await purged(a);
  await a.replica.create({ title: "again" }, { uuid: last });
  await pullOnce(d, a);
  expect((await d.replica.get(last))?.attributes).toEqual({ title: "again" });
  await expectConverged([a, d]);
  await closeAll([d]);
});
