/*
 * A node writes while its clock is a year ahead, so that no partner takes its changes. Once the clock is right and a
 * partner confirms that, the node gives those changes the present time, under a new server uuid. It must not do so if
 * another node has them, or if it is its clock now that is wrong. Model, section 1.
 */

import type { Uuid } from "@concordat/crdt";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { localTimeText } from "../runtime/local-time.js";
import { backupOf, inPieces } from "../testing/backups.js";
import { goBack, photographDisk } from "../testing/disks.js";
import { becomes, eventually, refused, statusOf } from "../testing/links.js";
import { manualClock } from "../testing/manual-clock.js";
import {
  closeAll,
  createEntries,
  dial,
  expectConverged,
  heal,
  partner,
  pullOnce,
  refreshFrom,
  restart,
  type TestNode,
  testNode,
  topology,
} from "../testing/test-topology.js";

const YEAR_MS = 365 * 86_400_000;
const YEAR_MICROS = YEAR_MS * 1_000;
const WEEK_MS = 7 * 86_400_000;

let a: TestNode;
let b: TestNode;
let c: TestNode;

beforeEach(async () => {
  [a, b, c] = (await topology(["a", "b", "c"])) as [TestNode, TestNode, TestNode];
});

/** Expects equal and sound nodes, and no clock further ahead than the writes took. */
afterEach(async () => {
  for (const { replica } of [a, b, c]) replica.setPartners([]);
  for (const { clock } of [a, b, c]) clock.advance(1_000);
  await heal([a, b, c]);
  await expectConverged([a, b, c]);
  for (const { replica, clock } of [a, b, c]) {
    const { changeId } = await replica.transact((transaction) => transaction.create({ title: "afterwards" }));
    expect(changeId?.ts).toBeLessThan(clock.micros + 1_000_000);
  }
  await closeAll([a, b, c]);
});

/** Runs `write` on `node` while only its wall clock is ahead. */
const whileAhead = async <T>(node: TestNode, write: () => Promise<T>, micros = YEAR_MICROS): Promise<T> => {
  node.clock.micros += micros;
  const result = await write();
  node.clock.micros -= micros;
  return result;
};

const shown = async ({ replica }: TestNode, uuid: Uuid) => (await replica.get(uuid))?.attributes;

const conflictsOf = async ({ replica }: TestNode) => (await replica.conflicts()).conflicts;

describe("writes by a clock that was a year ahead", () => {
  test("reach other nodes in one pull, whatever their kind, in their order, and conflict with nothing that they had seen", async () => {
    const before = { title: "one", tags: ["x", "y"], settings: { k: 1 }, hits: 3 };
    const uuid = await a.replica.create(before);
    const gone = await a.replica.create({ title: "to be deleted" });
    await heal([a, b, c]);
    await b.replica.modify(uuid, { tags: { add: ["of B"] }, hits: { increment: 10 } });
    await pullOnce(a, b);
    const created = await whileAhead(a, async () => {
      await a.replica.modify(uuid, {
        title: "two",
        tags: { add: ["z"], remove: ["x", "of B"] },
        settings: { set: { k: 2 } },
      });
      await a.replica.modify(uuid, { hits: { increment: 4 } });
      await a.replica.delete(gone);
      return a.replica.create({ title: "new", hits: 1 });
    });
    // Writes by the right clock, over values with a future time.
    await a.replica.modify(uuid, { title: "three", tags: { remove: ["z"], add: ["x"] }, hits: { increment: 5 } });
    await a.replica.modify(created, { hits: { increment: 1 } });
    expect(await pullOnce(c, a)).toMatchObject({ kind: "applied" });
    for (const node of [a, c]) {
      expect(await shown(node, uuid)).toEqual({ title: "three", tags: ["x", "y"], settings: { k: 2 }, hits: 22 });
      expect(await shown(node, created)).toEqual({ title: "new", hits: 2 });
      expect(await node.replica.get(gone)).toBeUndefined();
      expect(await conflictsOf(node)).toEqual([]);
    }
  });

  test("count once, also when a partner has an earlier total than this node knows of", async () => {
    const uuid = await a.replica.create({ hits: 1 });
    await heal([a, b, c]);
    await a.replica.modify(uuid, { hits: { increment: 2 } });
    // B has it, and has not acknowledged it to A.
    await pullOnce(b, a);
    await a.replica.modify(uuid, { hits: { increment: 4 } });
    await whileAhead(a, () => a.replica.modify(uuid, { hits: { increment: 8 } }));
    await pullOnce(b, a);
    for (const node of [a, b]) expect(await shown(node, uuid)).toEqual({ hits: 15 });
  });

  test("show the same when an attribute has changed its kind, and when a reference names one of two creations", async () => {
    const schema = { ...a.replica.schema, owner: { reference: true } };
    for (const { replica } of [a, b, c]) await replica.setSchema(schema);
    const target = "0b1c2d3e-0000-4000-8000-00000000000a" as Uuid;
    for (const { replica } of [a, b]) await replica.create({ title: "created twice" }, { uuid: target });
    const uuid = await a.replica.create({ hits: 5 });
    await heal([a, b, c]);
    await whileAhead(a, async () => {
      await a.replica.setSchema({ ...schema, hits: { merge: "register" } });
      await a.replica.modify(uuid, { hits: 7, owner: target });
      await a.replica.setSchema(schema);
      await a.replica.modify(uuid, { hits: { increment: 1 } });
    });
    expect(await shown(a, uuid)).toEqual({ hits: 8, owner: target });
    await pullOnce(c, a);
    for (const node of [a, c]) expect(await shown(node, uuid)).toEqual({ hits: 8, owner: target });
  });

  test("conflict with concurrent writes of other nodes as usual", async () => {
    const uuid = await a.replica.create({ title: "one" });
    await heal([a, b, c]);
    await whileAhead(a, () => a.replica.modify(uuid, { title: "of A" }));
    await pullOnce(c, a);
    for (const { clock } of [a, b, c]) clock.advance(1_000);
    await b.replica.modify(uuid, { title: "of B, later" });
    await heal([a, b, c]);
    for (const node of [a, b, c]) {
      expect(await shown(node, uuid)).toEqual({ title: "of B, later" });
      expect(await conflictsOf(node)).toHaveLength(1);
    }
  });

  test("are restamped after a restart, too", async () => {
    const uuid = await whileAhead(a, async () => {
      const created = await a.replica.create({ title: "of next year", hits: 1 });
      await restart(a);
      return created;
    });
    await restart(a);
    await a.replica.modify(uuid, { hits: { increment: 1 } });
    await pullOnce(b, a);
    expect(await shown(b, uuid)).toEqual({ title: "of next year", hits: 2 });
  });

  test("are restamped when the node pulls, though its partner never does", async () => {
    const server = a.replica.serverUuid;
    await whileAhead(a, () => createEntries(a, 2));
    await pullOnce(a, b);
    expect(a.replica.serverUuid).not.toBe(server);
    expect(a.replica.ruv().get(a.replica.serverUuid)?.seen).toBeLessThan(a.clock.micros + 1_000);
  });

  test("are purged a week after the clock was set right, if they are deletions", async () => {
    const [first, second] = (await createEntries(a, 2)) as [Uuid, Uuid];
    await heal([a, b, c]);
    await whileAhead(a, async () => {
      await a.replica.delete(first);
      await a.replica.delete(second);
    });
    await heal([a, b, c]);
    for (const { clock } of [a, b, c]) clock.advance(WEEK_MS + 300_001);
    await heal([a, b, c]);
    for (const { replica } of [a, b, c]) {
      expect(await replica.purge()).toMatchObject({ kind: "purged" });
      expect((await replica.lookup(second)).kind).toBe("absent");
    }
  });

  test("join the entry that another node created earlier, on every node alike", async () => {
    const uuid = "77777777-7777-4777-8777-777777777777" as Uuid;
    await b.replica.create({ title: "earlier" }, { uuid });
    a.clock.advance(1_000);
    await whileAhead(a, async () => {
      await a.replica.create({ title: "later" }, { uuid });
      await pullOnce(a, b);
    });
    await heal([a, b, c]);
    for (const node of [a, b, c]) {
      expect(await shown(node, uuid)).toEqual({ title: "later" });
      expect(await conflictsOf(node)).toHaveLength(1);
    }
  });

  test("keep their order, however often the clock jumped", async () => {
    const uuid = await a.replica.create({ tags: ["x"] });
    await heal([a, b, c]);
    for (const [round, years] of [1, 20, 3, 0, 50].entries())
      await whileAhead(
        a,
        () => a.replica.modify(uuid, { tags: round % 2 ? { add: ["x"] } : { remove: ["x"] } }),
        years * YEAR_MICROS,
      );
    await heal([a, b, c]);
    for (const node of [a, b, c]) expect((await shown(node, uuid))?.tags ?? []).toEqual([]);
  });
});

test("a power failure before the new stamps are durable undoes them all, and the next pull restamps again", async () => {
  const uuid = await whileAhead(a, () => a.replica.create({ hits: 1 }));
  const server = a.replica.serverUuid;
  const photograph = await photographDisk(a);
  await pullOnce(a, b);
  expect(a.replica.serverUuid).not.toBe(server);
  a = await goBack(a, photograph);
  expect(a.replica.serverUuid).toBe(server);
  await pullOnce(b, a);
  expect(await shown(b, uuid)).toEqual({ hits: 1 });
});

test("a domain of one node, founded while its clock was ahead, accepts its first partner at once", async () => {
  const clock = manualClock(1_700_000_000_000_000 + YEAR_MICROS);
  const alone = { ...(await testNode("alone", { clock })), clock };
  const uuid = await alone.replica.create({ hits: 1 });
  alone.clock.micros -= YEAR_MICROS;
  await alone.replica.modify(uuid, { hits: { increment: 1 } });
  const joining = await testNode("joining");
  expect(await refreshFrom(joining, alone)).toMatchObject({ kind: "refreshed" });
  for (const node of [alone, joining]) expect(await shown(node, uuid)).toEqual({ hits: 2 });
  await joining.replica.modify(uuid, { hits: { increment: 1 } });
  await heal([alone, joining]);
  await expectConverged([alone, joining]);
  await closeAll([alone, joining]);
});

describe("two nodes whose clocks were ahead together", () => {
  /** A and B have each other's changes of next year. */
  const together = async (): Promise<Uuid> => {
    const uuid = await a.replica.create({ hits: 1 });
    await heal([a, b, c]);
    for (const { clock } of [a, b]) clock.micros += YEAR_MICROS;
    for (const { replica } of [a, b]) await replica.modify(uuid, { hits: { increment: 1 } });
    for (let round = 0; round < 2; round += 1) {
      await pullOnce(a, b);
      await pullOnce(b, a);
    }
    for (const { clock } of [a, b]) clock.micros -= YEAR_MICROS;
    return uuid;
  };
  const later = (): void => {
    for (const { clock } of [a, b, c]) clock.advance(YEAR_MS + 1_000);
  };

  test("withdraw nothing that the other claims, replicate with each other, and report which node accepts nothing until when", async () => {
    const uuid = await together();
    const servers = [a, b].map(({ replica }) => replica.serverUuid);
    const untilMicros = Math.max(...[...a.replica.ruv().values()].map(({ seen }) => seen));
    await a.replica.modify(uuid, { hits: { increment: 1 } });
    await pullOnce(b, a);
    await b.replica.modify(uuid, { hits: { increment: 1 } });
    await pullOnce(a, b);
    for (const node of [a, b]) expect(await shown(node, uuid)).toEqual({ hits: 5 });
    expect([a, b].map(({ replica }) => replica.serverUuid)).toEqual(servers);

    a.replica.setPartners([partner(a, c)]);
    c.replica.setPartners([partner(c, a)]);
    await becomes(a, c, "clock-skew");
    await becomes(c, a, "clock-skew");
    for (const node of [a, c]) expect(statusOf(node).message).toContain(localTimeText(untilMicros).slice(0, 10));
    expect(statusOf(a).remedy).toContain("max_clock_skew");
    expect(statusOf(c).remedy).toContain("Check the status of repl://a");
    // The remedy that the status names.
    c.replica.adjust({ clockSkewMaxMs: YEAR_MS + 86_400_000 });
    await becomes(c, a, "in-sync");
    expect(await shown(c, uuid)).toEqual({ hits: 5 });
    for (const { replica } of [a, c]) replica.setPartners([]);
    later();
  });

  test("withdraw nothing that the other has from an interrupted pull", async () => {
    const uuid = await a.replica.create({ hits: 1 });
    await heal([a, b, c]);
    for (const { clock } of [a, b]) clock.micros += YEAR_MICROS;
    await a.replica.modify(uuid, { hits: { increment: 1 } });
    await createEntries(a, 9);
    expect(await pullOnce(b, a, { afterFrames: 4 })).toBe("cut");
    for (const { clock } of [a, b]) clock.micros -= YEAR_MICROS;
    const server = a.replica.serverUuid;
    await pullOnce(a, c);
    expect(a.replica.serverUuid).toBe(server);
    later();
    await heal([a, b, c]);
    for (const node of [a, b, c]) expect(await shown(node, uuid)).toEqual({ hits: 2 });
  });
});

test("a clock that an empty battery sets back to 2020 restamps nothing, and its node reports which clocks differ", async () => {
  const uuid = await a.replica.create({ title: "of today" });
  const server = a.replica.serverUuid;
  a.clock.micros -= 3 * YEAR_MICROS;
  a.replica.setPartners([partner(a, b)]);
  await becomes(a, b, "clock-skew");
  expect(statusOf(a).message).toContain("behind the clock of repl://b");
  expect(a.replica.serverUuid).toBe(server);
  a.replica.setPartners([]);
  a.clock.micros += 3 * YEAR_MICROS;
  const created = (await a.replica.get(uuid))?.createdAt.ts ?? 0;
  expect(Math.abs(created - a.clock.micros)).toBeLessThan(1_000_000);
});

describe("a partner that only pulls", () => {
  test("does not confirm this node's clock while other partners may: the node waits for them, and says so", async () => {
    const server = a.replica.serverUuid;
    const uuid = await whileAhead(a, () => a.replica.create({ title: "of next year" }));
    const away = partner(a, c, { connect: refused });
    // A restart forgets the partners' clocks.
    await restart(a);
    a.replica.setPartners([partner(a, b, { type: "allow-pull" }), away]);
    await expect(pullOnce(b, a)).rejects.toMatchObject({ code: "clock_skew" });
    expect(a.replica.serverUuid).toBe(server);
    expect(statusOf(a)).toMatchObject({
      state: "clock-skew",
      message: expect.stringContaining("has confirmed its clock"),
    });
    a.replica.setPartners([partner(a, b, { type: "allow-pull" }), partner(a, c)]);
    await eventually(() => expect(a.replica.serverUuid).not.toBe(server));
    expect(statusOf(a)).toMatchObject({ state: "supply-only", remedy: undefined });
    await pullOnce(b, a);
    expect(await shown(b, uuid)).toEqual({ title: "of next year" });
  });

  test("gets restamped writes at once when this node has no other partner", async () => {
    const uuid = await whileAhead(a, () => a.replica.create({ title: "of next year" }));
    a.replica.setPartners([partner(a, b, { type: "allow-pull" })]);
    await pullOnce(b, a);
    expect(await shown(b, uuid)).toEqual({ title: "of next year" });
  });

  test("does not make this node follow a clock with an empty battery", async () => {
    const server = a.replica.serverUuid;
    await a.replica.create({ title: "of today" });
    a.replica.setPartners([partner(a, b, { type: "allow-pull" })]);
    await restart(a);
    a.replica.setPartners([partner(a, b, { type: "allow-pull" })]);
    for (const { clock } of [a, b]) clock.micros -= 3 * YEAR_MICROS;
    await pullOnce(b, a).catch(() => undefined);
    expect(a.replica.serverUuid).toBe(server);
    expect(statusOf(a)).toMatchObject({
      state: "clock-skew",
      remedy: expect.stringContaining("Check this node's clock"),
    });
    for (const { clock } of [a, b]) clock.micros += 3 * YEAR_MICROS;
  });
});

test("a backup with future changes, restored after they were restamped, doubles nothing: its node must be refreshed", async () => {
  const uuid = await a.replica.create({ hits: 1 });
  await heal([a, b, c]);
  await whileAhead(a, () => a.replica.modify(uuid, { hits: { increment: 1 } }));
  const backup = await photographDisk(a);
  await heal([a, b, c]);
  const restored = await goBack(await testNode("restored"), backup);
  await restored.replica.renewServerUuid();
  for (const { clock } of [a, b, c, restored]) clock.advance(YEAR_MS + 1_000);
  expect(await pullOnce(restored, a)).toMatchObject({ kind: "refresh-required" });
  await refreshFrom(restored, a, { discardLocalChanges: true });
  await heal([a, b, c, restored]);
  for (const node of [a, b, c, restored]) expect(await shown(node, uuid)).toEqual({ hits: 2 });
  await expectConverged([a, restored]);
  await closeAll([restored]);
});

test("a restored backup gives its changes of a wrong clock the right time, and what follows reaches the partner", async () => {
  await heal([a, b]);
  const early = await whileAhead(a, () => a.replica.create({ title: "of next year" }));
  const backup = inPieces(await backupOf(a));
  expect(await a.replica.restore({ backup, discardLocalChanges: true })).toMatchObject({ kind: "restored" });
  const late = await a.replica.create({ title: "after the restore" });
  await heal([a, b]);
  await heal([a, b]);
  expect(await shown(b, early)).toEqual({ title: "of next year" });
  expect(await shown(b, late)).toEqual({ title: "after the restore" });
  await expectConverged([a, b]);
});

test("a fork that has shown is healed first, because a restamped node would never get the other history", async () => {
  await heal([a, b, c]);
  const photograph = await photographDisk(a);
  for (const { clock } of [a, b, c]) clock.advance(1_000);
  const forgotten = await a.replica.create({ title: "forgotten" });
  await pullOnce(c, a);
  a = await goBack(a, photograph);
  for (const { clock } of [a, b, c]) clock.advance(1_000);
  await whileAhead(a, () => a.replica.create({ title: "of next year" }));
  const cut = async () => Promise.reject(new Error("the test cuts the connection that compares histories"));
  expect(await a.replica.pullFrom(dial(a, c), { connect: cut })).toMatchObject({ kind: "forked" });
  await pullOnce(a, b);
  await pullOnce(a, c);
  await heal([a, b, c]);
  for (const node of [a, b, c]) expect(await shown(node, forgotten)).toEqual({ title: "forgotten" });
});
