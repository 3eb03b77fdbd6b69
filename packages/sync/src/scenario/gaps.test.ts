// Tests how a node reports confirmed writes that it lacks, and that their device no longer keeps.
import { expect, test } from "vitest";
import { oneDevice, syncWithin } from "../testing/one-device.js";
import { jpeg, photoWorld } from "../testing/photo-world.js";
import { CLIENT_VERSIONS, loadClient } from "../testing/released-library.js";
import { DAY_MS, Device, type TestNode } from "../testing/sync-world.js";

const TASK = { area: "north", title: "Buy tea" };
const OVER_SIX_DAYS_MS = 6.5 * DAY_MS;

const gapsOf = ({ db }: TestNode) => db.status().losses?.flatMap(({ gaps = [] }) => gaps) ?? [];

test.for(CLIENT_VERSIONS)("a gap of the client %s is reported once, until it is acknowledged", async (version) => {
  const { world, node, device } = await oneDevice(1);
  const db = await device.withNewStorage().openTab({}, await loadClient(version));
  const sell = () => db.kinds.task.create(TASK).then(() => db.sync());
  await sell();
  const restore = await node.backUp();
  await sell().then(sell);
  world.nowMs += OVER_SIX_DAYS_MS;
  await sell();
  await restore();
  let requests = 0;
  device.faultOf = () => (requests++ === 1 ? "lose-response" : undefined);
  await syncWithin(db, 2);

  expect(await node.db.kinds.task.count()).toBe(3);
  expect(world.logged).toEqual([expect.stringMatching(/2 to 3 .* "ann"/)]);
  await node.restart();
  expect(gapsOf(node)).toMatchObject([{ user: "ann", first: 2, last: 3 }]);
  for (const { id } of node.db.status().losses ?? []) await node.db.acknowledgeLoss(id);
  await sell();
  expect(gapsOf(node)).toEqual([]);
});

test("a gap ends when replication delivers its transactions", async () => {
  const { world, node, db } = await oneDevice(1);
  await world.addNode();
  const restore = await node.backUp();
  await db.kinds.task.create(TASK);
  await db.sync();
  await world.meet();
  world.nowMs += OVER_SIX_DAYS_MS;
  await restore();
  await db.sync();
  expect(gapsOf(node)).toHaveLength(1);
  await world.meet();
  expect(gapsOf(node)).toEqual([]);
});

test("many gaps make a bounded number of findings, and displace no earlier finding", async () => {
  const { world, node } = await oneDevice(1);
  const restore = await node.backUp();
  const users = Array.from({ length: 40 }, (_, at) => `till ${at}`);
  const tills = [];
  for (const user of users) {
    world.grant(user, ["north"]);
    const till = await new Device(world, user).openTab();
    await till.kinds.task.create(TASK);
    await till.sync();
    tills.push(till);
  }
  world.nowMs += OVER_SIX_DAYS_MS;
  await restore();
  for (const till of tills) await till.sync();
  expect(node.db.status().losses).toHaveLength(4);
  expect(gapsOf(node).map(({ user }) => user)).toEqual(users.slice(0, 35));
  expect(world.logged).toHaveLength(40);
});

test("a second loss is reported, although the client has changed its ID after the first gap", async () => {
  const { world, node, db } = await oneDevice(1);
  const restore = await node.backUp();
  for (const waitMs of [OVER_SIX_DAYS_MS, 0]) {
    await db.kinds.task.create(TASK);
    await db.sync();
    world.nowMs += waitMs;
  }
  await restore();
  await db.sync().then(db.sync);
  await restore();
  await db.sync();
  expect(gapsOf(node)).toMatchObject([{ last: 1 }, { user: "ann", last: 0 }]);
});

test.for([false, true])("a transaction outlives a change of ID, and counts once (replicated: %s)", async (isShared) => {
  const { world, node, db, id } = await oneDevice(1);
  await world.addNode();
  const restore = await node.backUp();
  const vote = (increment: number) => db.kinds.task.modify(id, { votes: { increment } }).then(() => db.sync());
  const read = async () => (await db.kinds.task.get(id))?.attributes.votes;
  await db.sync();
  await vote(1);
  world.nowMs += OVER_SIX_DAYS_MS;
  await vote(10);
  if (isShared) await world.meet();
  await restore();
  await db.sync();
  await vote(100);
  await restore();
  await db.sync();
  expect(await read()).toBe(110);
  await world.meet();
  await db.sync();
  expect([await read(), db.status().rejected]).toEqual([isShared ? 111 : 110, []]);
});

test.for([true, false])("a lost upload is reported after six days (synced since: %s)", async (hasSynced) => {
  const { world, node, db, comment, id } = await photoWorld();
  const restore = await node.backUp();
  await comment.putFile(id, "photo", jpeg("tea"));
  await db.sync();
  world.nowMs += OVER_SIX_DAYS_MS;
  await node.db.kinds.task.create(TASK);
  if (hasSynced) await db.sync();
  await restore();
  await db.sync();
  expect(gapsOf(node)).toMatchObject([{ user: "ann", last: 0 }]);
});

test.for([
  ["no gap if the first gap has closed", true, []],
  ["a gap if the forgotten transaction is still missing", false, [{ last: 1 }, { last: 0 }]],
] as const)("after a resend and a change of ID, the next restore reports %s", async ([, isShared, expected]) => {
  const { world, node, db } = await oneDevice(1);
  await world.addNode();
  const restore = await node.backUp();
  const sell = () => db.kinds.task.create(TASK).then(() => db.sync());
  await sell();
  if (isShared) await world.meet();
  world.nowMs += OVER_SIX_DAYS_MS;
  await sell();
  await restore();
  await sell();
  expect(gapsOf(node)).toMatchObject([{ last: 1 }]);
  await world.meet();

  const restoreAgain = await node.backUp();
  await sell();
  await restoreAgain();
  await db.sync();
  expect(await node.db.kinds.task.count()).toBe(isShared ? 5 : 4);
  expect(gapsOf(node)).toMatchObject(expected);
});

test.for([true, false])(
  "a later restore names no sale that was resent during a gap (in the backup: %s)",
  async (isKept) => {
    const { world, node, db } = await oneDevice(1);
    const restore = await node.backUp();
    const sell = () => db.kinds.task.create(TASK).then(() => db.sync());
    await sell();
    world.nowMs += OVER_SIX_DAYS_MS;
    await sell().then(sell);
    await restore();
    await db.sync().then(db.sync);
    await db.kinds.task.create(TASK);
    world.nowMs += OVER_SIX_DAYS_MS;
    const restoreAgain = isKept ? await node.backUp() : restore;
    await db.sync();
    await restoreAgain();
    await db.sync();
    expect(await node.db.kinds.task.count()).toBe(isKept ? 4 : 2);
    expect(gapsOf(node)).toMatchObject([{ first: 1, last: 1 }, ...(isKept ? [] : [{ last: 0 }])]);
  },
);

test.for([true, false])("an unanswered edit survives repeated gaps (first confirmed in a gap: %s)", async (isInGap) => {
  const { world, node, db, device, id } = await oneDevice(1);
  const restore = await node.backUp();
  await db.kinds.task.create(TASK).then(() => db.sync());
  world.nowMs += OVER_SIX_DAYS_MS;
  const restoreRecent = await node.backUp();
  await db.kinds.task.modify(id, { status: "done" });
  device.failNextWrite("lose-response");
  await expect(db.sync()).rejects.toThrow();
  for (const next of [isInGap ? restore : restoreRecent, restore, restore]) await next().then(() => db.sync());
  // The device may list the expired creation that has caused the gap, but not the edit.
  const edits = db.status().rejected.filter(({ writes }) => writes.some(({ op }) => op !== "create"));
  expect([(await node.db.kinds.task.get(id))?.attributes.status, edits]).toEqual(["done", []]);
});

const LATE_TOTALS = [1, 2, 3, 4].flatMap((shared) =>
  [1, -1].flatMap((sign) => [false, true].map((isNew) => ({ isNew, shared, sign }))),
);

test.for(LATE_TOTALS)(
  "a resend during a gap hides none of $shared replicated increments (sign $sign, new entry: $isNew)",
  async ({ isNew, shared, sign }) => {
    const { world, node, db, id: old } = await oneDevice(1);
    const partner = await world.addNode();
    await db.sync();
    const id = isNew ? await db.kinds.task.create(TASK) : old;
    const vote = (amount: number) =>
      db.kinds.task.modify(id, { votes: { increment: sign * amount } }).then(() => db.sync());
    await (isNew ? vote(1) : node.db.kinds.task.modify(id, { votes: { increment: sign } }));
    const restore = await node.backUp();
    for (const count of [1, 2, 3, 4]) {
      await vote(10 ** count);
      if (count === shared) await world.meet();
      if (count === 1) world.nowMs += OVER_SIX_DAYS_MS;
    }
    await restore();
    await syncWithin(db, 4);
    const read = () =>
      Promise.all([node.db, partner.db, db].map(async ({ kinds }) => (await kinds.task.get(id))?.attributes.votes));
    expect((await read())[0]).toBe(sign * 11_101);
    await world.meet();
    await db.sync();
    expect(await read()).toEqual(Array(3).fill(sign * 11_111));
    await vote(100_000);
    await world.meet();
    expect([await read(), gapsOf(node)]).toEqual([Array(3).fill(sign * 111_111), []]);
  },
);

test("another node counts and relays a provisional total, and agrees after the next increment", async () => {
  const { world, node, db, id } = await oneDevice(1);
  const [partner, relay] = [await world.addNode(), await world.addNode()];
  const vote = (increment: number) => db.kinds.task.modify(id, { votes: { increment } }).then(() => db.sync());
  const read = async (one: TestNode) => (await one.db.kinds.task.get(id))?.attributes.votes;
  await db.sync();
  const restore = await node.backUp();
  await vote(1);
  await world.pull(partner, node);
  world.nowMs += OVER_SIX_DAYS_MS;
  await vote(10);
  await restore();
  await syncWithin(db, 4);

  await world.pull(relay, node);
  await relay.db.kinds.task.modify(id, { votes: { increment: 100 } });
  expect(await read(relay)).toBe(110);
  await world.pull(partner, relay);
  expect(await read(partner)).toBe(111);
  await world.meet();
  await vote(1_000);
  await world.meet();
  expect(await Promise.all([node, partner, relay].map(read))).toEqual([1_111, 1_111, 1_111]);
});

test("a token does not grow with the rejections during a gap", async () => {
  const { world, node, db, device } = await oneDevice(1);
  const restore = await node.backUp();
  await db.kinds.task.create(TASK);
  await db.sync();
  world.nowMs += OVER_SIX_DAYS_MS;
  for (let count = 0; count < 20; count += 1) await db.kinds.task.create(TASK);
  await db.sync();
  await restore();
  world.grant("ann", ["north"], { allows: () => false });
  await syncWithin(db, 2);

  expect([gapsOf(node).length, db.status().rejected.length]).toEqual([1, 20]);
  const lengths = device.sent.map((body): number => JSON.parse(body).token?.length ?? 0);
  expect(Math.max(...lengths.slice(-10))).toBeLessThanOrEqual(Math.max(...lengths.slice(0, -10)));
});
