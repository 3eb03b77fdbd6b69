// The transactions of one request share commits, unless the user's rights have `allows`. An `allows` that accepts
// everything therefore selects the general path, with which the shared commits are compared.
import type { Uuid } from "@concordat/replica";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { oneDevice } from "../testing/one-device.js";

/** Queues one transaction for each title. Each transaction also adds a vote to the same task. */
const backlogOf = async (titles: readonly string[]) => {
  const opened = await oneDevice(1);
  const { db, id, node } = opened;
  await db.sync();
  for (const title of titles)
    await db.transact(async ({ kinds }) => {
      await kinds.task.create({ area: "north", title });
      await kinds.task.modify(id, { votes: { increment: 1 } });
    });
  node.commits = 0;
  return { ...opened, votes: async () => (await node.db.kinds.task.get(id))?.attributes.votes };
};

test("a backlog takes one commit for 25 transactions, and each keeps its own change ID", async () => {
  const { db, node, votes } = await backlogOf(Array(50).fill("Sale"));
  await db.sync();
  const { entries } = await node.db.kinds.task.query({ where: { title: "Sale" } });
  expect([await votes(), new Set(entries.map(({ createdAt }) => createdAt.ts)).size]).toEqual([50, 50]);
  expect(node.commits).toBeLessThanOrEqual(3);
});

test("large transactions do not share a commit", async () => {
  const { db, node } = await backlogOf(Array(3).fill("x".repeat(40_000)));
  await db.sync();
  expect(node.commits).toBe(3);
});

test("a failed commit applies nothing of its group, and the retry applies everything once", async () => {
  const { db, node, votes } = await backlogOf(Array(30).fill("Sale"));
  node.commitError = new Error("The disk has failed.");
  await expect(db.sync()).rejects.toThrow();
  expect([node.commits, await node.db.kinds.task.count()]).toEqual([1, 1]);
  node.commitError = undefined;
  await db.sync();
  expect([await votes(), db.status().rejected]).toEqual([30, []]);
});

test("an allows that reads the replica directly sees the earlier transactions of the request", async () => {
  const { db, node, votes, world } = await backlogOf(Array(6).fill("Sale"));
  world.grant("ann", ["north"], { allows: async () => (await node.db.kinds.task.count()) < 4 });
  await db.sync();
  expect(await votes()).toBe(3);
});

const ACTIONS = ["create", "vote", "vote", "comment", "rename", "move", "delete", "forbidden"] as const;

type Step = readonly [action: (typeof ACTIONS)[number], target: number];

/** Queues `steps` while the server changes two of the tasks, and returns what everybody sees after the sync. */
const outcomeOf = async (steps: readonly Step[], losesResponse: boolean, allows: (() => true) | undefined) => {
  const { db, device, ids, node, world } = await oneDevice(4);
  world.grant("ann", ["north", "south"], allows && { allows });
  await db.sync();
  await node.db.kinds.task.delete(ids[0] as Uuid);
  await node.db.kinds.task.modify(ids[1] as Uuid, { title: "Renamed on the server" });
  const { comment, task } = db.kinds;
  for (const [at, [action, target]] of steps.entries()) {
    const uuid = ids[target % ids.length] as Uuid;
    const writes = {
      create: async () => ids.push(await task.create({ area: "north", title: "New" })),
      vote: () => task.modify(uuid, { votes: { increment: at } }),
      comment: () => comment.create({ task: uuid, text: "Seen" }),
      rename: () => task.modify(uuid, { title: `Title ${at}` }),
      move: () => task.modify(uuid, { area: at % 2 === 0 ? "south" : "north" }),
      delete: () => task.delete(uuid),
      forbidden: async () => ids.push(await task.create({ area: "west", title: "Elsewhere" })),
    };
    if (await task.get(uuid)) await writes[action]();
  }
  if (losesResponse) device.failNextWrite("lose-response");
  await db.sync().catch(() => db.sync());
  const pages = [node.db.kinds, db.kinds].flatMap((kinds) => [kinds.task.query(), kinds.comment.query()]);
  const entries = (await Promise.all(pages)).map((page) => page.entries.map((one) => [one.uuid, one.attributes]));
  return { entries, reported: world.rejections, rejected: db.status().rejected.map(({ code }) => code) };
};

/** A case opens two nodes, so this property uses a fifth of the usual number of cases. */
const RUNS = Math.ceil((fc.readConfigureGlobal().numRuns ?? 100) / 5);

test("shared commits store and reject the same as separate commits", { timeout: RUNS * 10_000 }, async () => {
  const steps = fc.array(fc.tuple(fc.constantFrom(...ACTIONS), fc.nat(20)), { maxLength: 25, size: "max" });
  await fc.assert(
    fc.property(steps, fc.boolean(), async (plan, losesResponse) => {
      expect(await outcomeOf(plan, losesResponse, undefined)).toEqual(await outcomeOf(plan, losesResponse, () => true));
    }),
    { numRuns: RUNS },
  );
});
