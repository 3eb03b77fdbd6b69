/*
 * A node writes while its clock is a year ahead, so no partner accepts its changes. Once the clock is correct and a
 * partner confirms that, the node restamps those changes with the current time under a new server UUID. The node must
 * not restamp if another node already has the changes, or if its clock is wrong now rather than earlier. See
 * packages/replica/src/lineage/README.md.
 */

import type { Uuid } from "@concordat/crdt";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { outcomeOf } from "../api/failed-outcome.js";
import { localTimeText } from "../runtime/local-time.js";
import { backupOf, inPieces } from "../testing/backups.js";
import { cloneOf, goBack, photographDisk, photographDiskAlone, reboot } from "../testing/disks.js";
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

/**
 * Expects all nodes to be equal and intact, and no clock to be further ahead than the number of writes would explain.
 */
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

describe("writes from a clock that was a year ahead", () => {
  test("restamped writes of every merge type replicate in order, and do not conflict with values that they had seen", async () => {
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
    // These writes use the correct clock, and overwrite values with future timestamps.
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

  test("restamped increments are counted once, even if a partner has pulled an earlier total without acknowledging it", async () => {
    const uuid = await a.replica.create({ hits: 1 });
    await heal([a, b, c]);
    await a.replica.modify(uuid, { hits: { increment: 2 } });
    // B has this increment, but has not acknowledged it to A.
    await pullOnce(b, a);
    await a.replica.modify(uuid, { hits: { increment: 4 } });
    await whileAhead(a, () => a.replica.modify(uuid, { hits: { increment: 8 } }));
    await pullOnce(b, a);
    for (const node of [a, b]) expect(await shown(node, uuid)).toEqual({ hits: 15 });
  });

  test("restamping preserves merge type changes, and references to an entry that was created twice", async () => {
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

  test("restamped writes conflict with other nodes' concurrent writes as usual", async () => {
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

  test("future timestamps are corrected after a restart too", async () => {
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

  test("future timestamps are corrected when the node pulls, even if its partner never pulls", async () => {
    const server = a.replica.serverUuid;
    await whileAhead(a, () => createEntries(a, 2));
    await pullOnce(a, b);
    expect(a.replica.serverUuid).not.toBe(server);
    expect(a.replica.ruv().get(a.replica.serverUuid)?.seen).toBeLessThan(a.clock.micros + 1_000);
  });

  test("restamped deletions are purged a week after the clock was corrected", async () => {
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

  test("all nodes agree on the result of merging a restamped entry with an earlier entry that has the same UUID", async () => {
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

  test("restamped writes keep their order, even after several clock jumps", async () => {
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

test("restamping is rolled back completely after a power failure, and the next pull restamps again", async () => {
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

test.each(["the copy", "the original"])(
  "increments with future timestamps on a cloned disk are counted once, if %s corrects them first",
  async (first) => {
    const own = await a.replica.create({ hits: 100 });
    for (const { clock } of [a, b, c]) clock.advance(1_000);
    const newer = await b.replica.create({ hits: 100 });
    await heal([a, b, c]);
    const count = async (increment: number) => {
      for (const uuid of [own, newer]) await a.replica.modify(uuid, { hits: { increment } });
    };
    await whileAhead(a, () => count(10));
    const copy = await cloneOf(await photographDiskAlone(a), a, "copy");
    await whileAhead(a, () => count(1));

    for (const node of first === "the copy" ? [copy, a] : [a, copy]) await pullOnce(b, node);
    await heal([a, b, c, copy]);

    for (const node of [a, b, c, copy])
      for (const uuid of [own, newer]) expect(await shown(node, uuid), node.name).toEqual({ hits: 111 });
    await expectConverged([a, copy]);
    await closeAll([copy]);
  },
);

describe.each(["the copy", "the original"])(
  "a disk that was rebooted while its clock was ahead (%s first)",
  (first) => {
    // The number of increments that the original and the copy each make after the disk is copied.
    test.each([
      [0, 0],
      [1, 0],
      [1, 1],
      [1, 5],
    ])("counts each increment once after it is cloned, with %i and %i further increments", async (ours, theirs) => {
      const own = await a.replica.create({ hits: 0 });
      for (const { clock } of [a, b, c]) clock.advance(1_000);
      const newer = await b.replica.create({ hits: 0 });
      await heal([a, b, c]);
      const count = async ({ replica }: TestNode, uuid: Uuid, increment: number, times = 1) => {
        for (let done = 0; done < times; done += 1) await replica.modify(uuid, { hits: { increment } });
      };
      const copy = await whileAhead(a, async () => {
        await count(a, own, 10_000, 3);
        await reboot(a);
        await count(a, newer, 1_000);
        await reboot(a);
        for (const uuid of [own, newer]) await count(a, uuid, 100);
        const clone = await cloneOf(await photographDiskAlone(a), a, "copy");
        await count(a, own, 10, ours);
        await count(clone, own, 1, theirs);
        return clone;
      });

      for (const node of first === "the copy" ? [copy, a] : [a, copy]) await pullOnce(b, node);
      await heal([a, b, c, copy]);

      for (const node of [a, b, c, copy]) {
        expect(await shown(node, own), node.name).toEqual({ hits: 30_100 + 10 * ours + theirs });
        expect(await shown(node, newer), node.name).toEqual({ hits: 1_100 });
      }
      await expectConverged([a, copy]);
      await closeAll([copy]);
    });
  },
);

test("a disk that is rolled back to future-dated increments from several boots counts each increment once", async () => {
  const uuid = await a.replica.create({ hits: 0 });
  await heal([a, b, c]);
  const photograph = await whileAhead(a, async () => {
    await a.replica.modify(uuid, { hits: { increment: 100 } });
    await reboot(a);
    await a.replica.modify(uuid, { hits: { increment: 10 } });
    const taken = await photographDiskAlone(a);
    await a.replica.modify(uuid, { hits: { increment: 1 } });
    return taken;
  });
  await heal([a, b, c]);

  a = await goBack(a, photograph);
  await heal([a, b, c]);

  for (const node of [a, b, c]) expect(await shown(node, uuid), node.name).toEqual({ hits: 111 });
});

test("a node that created its domain while its clock was ahead accepts its first partner immediately", async () => {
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

describe("two nodes whose clocks were both ahead", () => {
  /** Makes A and B exchange changes whose timestamps are a year in the future. */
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

  test("nodes with the same future-dated changes stay in sync, and report how long others will reject those changes", async () => {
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
    // Apply the remedy that the status recommends.
    c.replica.adjust({ clockSkewMaxMs: YEAR_MS + 86_400_000 });
    await becomes(c, a, "in-sync");
    expect(await shown(c, uuid)).toEqual({ hits: 5 });
    for (const { replica } of [a, c]) replica.setPartners([]);
    later();
  });

  test("a node keeps future timestamps that its partner has received in an interrupted pull", async () => {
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

test.each([
  ["rejected", 0, true],
  ["accepted", YEAR_MICROS, false],
])(
  "a node that removes a connected partner still knows that the partner has %s its future timestamps",
  async (_, partnerAheadMicros, isCorrected) => {
    const server = a.replica.serverUuid;
    a.clock.micros += partnerAheadMicros;
    b.clock.micros += partnerAheadMicros;
    a.replica.setPartners([partner(a, b, { connect: refused })]);
    b.replica.setPartners([partner(b, a)]);
    await becomes(b, a, "in-sync");
    a.replica.setPartners([]);
    const uuid = await whileAhead(
      a,
      async () => {
        const created = await a.replica.create({ title: "of next year" });
        if (isCorrected) await becomes(b, a, "clock-skew");
        else await b.replica.waitFor(a.replica.token());
        b.replica.setPartners([]);
        return created;
      },
      YEAR_MICROS - partnerAheadMicros,
    );
    for (const { clock } of [a, b]) clock.micros -= partnerAheadMicros;
    await pullOnce(a, c);
    expect(a.replica.serverUuid !== server).toBe(isCorrected);
    if (!isCorrected) for (const { clock } of [a, b, c]) clock.advance(YEAR_MS + 1_000);
    await heal([a, b, c]);
    expect(await shown(c, uuid)).toEqual({ title: "of next year" });
  },
);

test("a clock reset to 2020 by a dead battery causes no restamping, and the node reports the skew", async () => {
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
  test("a read-only partner cannot confirm the clock if other partners exist, and the status explains the delay", async () => {
    const server = a.replica.serverUuid;
    const uuid = await whileAhead(a, () => a.replica.create({ title: "of next year" }));
    const away = partner(a, c, { connect: refused });
    // After a restart, the node has no information about its partners' clocks.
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

  test("a read-only partner receives restamped writes immediately if it is the only partner", async () => {
    const uuid = await whileAhead(a, () => a.replica.create({ title: "of next year" }));
    a.replica.setPartners([partner(a, b, { type: "allow-pull" })]);
    await pullOnce(b, a);
    expect(await shown(b, uuid)).toEqual({ title: "of next year" });
  });

  test("a read-only partner with a dead clock battery does not influence this node's timestamps", async () => {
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

test("restoring a backup whose future timestamps were later corrected requires a refresh, but creates no duplicates", async () => {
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

test("a restored backup's future timestamps are corrected, and later writes reach the partner", async () => {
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

test("fork recovery runs before timestamps are corrected, so that the node still receives the other branch", async () => {
  await heal([a, b, c]);
  const photograph = await photographDisk(a);
  for (const { clock } of [a, b, c]) clock.advance(1_000);
  const forgotten = await a.replica.create({ title: "forgotten" });
  await pullOnce(c, a);
  a = await goBack(a, photograph);
  for (const { clock } of [a, b, c]) clock.advance(1_000);
  // A process that starts with the wrong clock sees no jump, and keeps its writer.
  await a.replica.close();
  await whileAhead(a, () => restart(a).then(() => a.replica.create({ title: "of next year" })));
  const cut = async () => Promise.reject(new Error("the test cuts the connection that compares histories"));
  expect(await outcomeOf(a.replica.pullFrom(dial(a, c), { connect: cut }))).toMatchObject({ kind: "forked" });
  await pullOnce(a, b);
  await pullOnce(a, c);
  await heal([a, b, c]);
  for (const node of [a, b, c]) expect(await shown(node, forgotten)).toEqual({ title: "forgotten" });
});

test("a counter assignment made while the clock was ahead does not affect a later assignment", async () => {
  const uuid = await a.replica.create({ hits: 1 }, { again: true });
  /** Sends the same client increment to two nodes, so that the next assignment has to cancel out the duplicate. */
  const countTwice = async (step: number): Promise<void> => {
    await heal([a, b, c]);
    for (const { replica } of [a, b]) await replica.modify(uuid, { hits: { by: "till", step, total: 5 * step } });
    await heal([a, b, c]);
  };
  await countTwice(1);
  await whileAhead(a, () => a.replica.modify(uuid, { hits: 100 }));
  await countTwice(2);
  await a.replica.modify(uuid, { hits: 200 });
  await b.replica.modify(uuid, { hits: { by: "web", step: 1, total: 1 } });
  await heal([a, b, c]);
  expect((await c.replica.get(uuid))?.attributes.hits).toBe(201);
});

describe("a node that changes its server UUID while its clock is ahead", () => {
  const renewals: Record<string, () => Promise<unknown>> = {
    "a renewal": () => a.replica.renewServerUuid(),
    "a refresh": () => refreshFrom(a, b),
    "a restore": async () => a.replica.restore({ backup: inPieces(await backupOf(a)) }),
  };

  test.each(Object.entries(renewals))(
    "a node still corrects its future timestamps after %s has changed its server UUID",
    async (_, renew) => {
      const uuid = await a.replica.create({ title: "before", hits: 1 });
      await heal([a, b, c]);
      await a.replica.modify(uuid, { hits: { increment: 2 } });
      await whileAhead(a, async () => {
        for (const title of ["first", "second"]) {
          await a.replica.modify(uuid, { title, hits: { increment: 4 } });
          await renew();
        }
      });
      await restart(a);
      await a.replica.modify(uuid, { hits: { increment: 8 } });
      a.clock.advance(1_000);
      await heal([a, b, c]);
      expect(await shown(b, uuid)).toEqual({ title: "second", hits: 19 });
      expect(await conflictsOf(b)).toEqual([]);
    },
  );

  test("a node does not correct timestamps that a partner has received, even after its server UUID changes", async () => {
    b.clock.micros += YEAR_MICROS;
    const uuid = await whileAhead(a, async () => {
      const created = await a.replica.create({ title: "shared" });
      await a.replica.renewServerUuid();
      await pullOnce(b, a);
      await a.replica.renewServerUuid();
      return created;
    });
    const { serverUuid } = a.replica;
    await pullOnce(a, c);
    expect(a.replica.serverUuid).toBe(serverUuid);
    for (const { clock } of [a, c]) clock.micros += YEAR_MICROS;
    await heal([a, b, c]);
    expect(await shown(c, uuid)).toEqual({ title: "shared" });
  });
});
