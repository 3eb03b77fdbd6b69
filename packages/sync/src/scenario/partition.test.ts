// Tests a client that moves between two nodes that cannot reach each other.
import { PROTOCOL_LIMITS } from "@concordat/client/protocol";
import { expect, onTestFinished, test } from "vitest";
import { DAY_MS, Device, SyncWorld, type TestNode } from "../testing/sync-world.js";

const setUp = async () => {
  const world = new SyncWorld({ replica: { history: true } });
  onTestFinished(() => world.close());
  const a = await world.addNode();
  const id = await a.db.kinds.task.create({ area: "north", title: "x" });
  const b = await world.addNode();
  world.grant("ann", ["north"]);
  const device = new Device(world, "ann");
  const db = await device.openTab();
  await db.sync();
  const book = async (increment: number, node: TestNode): Promise<void> => {
    device.node = node;
    await db.kinds.task.modify(id, { votes: { increment } });
    await db.sync();
  };
  const votesOn = async (node: TestNode) => (await node.db.kinds.task.get(id))?.attributes.votes;
  return { world, a, b, id, device, db, book, votesOn };
};

test.for([1, -1])("increments that the client can no longer resend still count (sign %i)", async (sign) => {
  const { world, a, b, db, book, votesOn } = await setUp();
  await book(50 * sign, a);
  world.nowMs += 6.5 * DAY_MS;
  await book(5 * sign, a);
  await book(sign, b);
  expect(await votesOn(b)).toBe(6 * sign);
  await world.meet();
  expect([await votesOn(a), await votesOn(b), db.status().rejected]).toEqual([56 * sign, 56 * sign, []]);
  await b.db.revert({ by: "user ann" });
  expect(await votesOn(b)).toBe(0);
});

test("an unanswered increment is rejected by a node that lacks the client's earlier increments", async () => {
  const { world, a, b, device, db, book, votesOn } = await setUp();
  await book(50, a);
  world.nowMs += 6.5 * DAY_MS;
  device.failNextWrite("lose-request");
  await expect(book(5, a)).rejects.toMatchObject({ code: "offline" });
  await book(1, b);
  // The first increment is listed too, because it has expired, and this node lacks it.
  const listed = [50, 5].map((increment) => ({
    code: "outcome_unknown",
    mayHaveBeenApplied: true,
    writes: [{ changes: { votes: { increment } } }],
  }));
  expect(db.status().rejected).toMatchObject(listed);
  await world.meet();
  expect(await votesOn(a)).toBe(51);
});

test("the last increment of a transaction of the maximum size is not mistaken for a provisional total", async () => {
  const { world, a, b, id, db, book, votesOn } = await setUp();
  await db.transact(async ({ kinds }) => {
    for (let at = 1; at < PROTOCOL_LIMITS.operationsMax; at += 1) await kinds.project.create({ area: "north" });
    await kinds.task.modify(id, { votes: { increment: 50 } });
  });
  await db.sync();
  await world.meet();
  await book(5, a);
  await book(1, b);
  expect(await votesOn(b)).toBe(56);
});

test("a long queue drains while a load balancer alternates between the nodes", async () => {
  const { world, a, b, id, device, db, votesOn } = await setUp();
  for (let at = 0; at < 250; at += 1) await db.kinds.task.modify(id, { votes: { increment: 1 } });
  device.faultOf = () => {
    device.node = device.node === a ? b : a;
    return device.heard.length > 12 ? "lose-request" : undefined;
  };
  await db.sync();
  await world.meet();
  expect(await votesOn(b)).toBe(250);
});
