import type { Channel, Message } from "@concordat/protocol";
import { faultyStorage, memoryStorage } from "@concordat/storage";
import { expect, test } from "vitest";
import { REPLICA_LIMITS } from "../../runtime/replica-limits.js";
import { settled } from "../../testing/event-loop.js";
import { Gate } from "../../testing/gate.js";
import { gatedCommits } from "../../testing/gated-commits.js";
import { becomes, eventually, statusOf, usePairOfCopies } from "../../testing/links.js";
import {
  createEntries,
  dial,
  expectConverged,
  partner,
  refreshFrom,
  type TestNode,
  testNode,
} from "../../testing/test-topology.js";
import { tampered, withoutFeatures } from "../../testing/wire.js";

let a: TestNode;
let b: TestNode;

usePairOfCopies((pair) => {
  [a, b] = pair;
});

/** Links `from` to `to` over a channel that `wrap` modifies. Returns the types of the supplier's later messages. */
const watchedLink = async (
  from: TestNode,
  to: TestNode,
  wrap = (channel: Channel): Channel => channel,
): Promise<Message["type"][]> => {
  const replies: Message["type"][] = [];
  const watched = (channel: Channel): Channel =>
    tampered(channel, (message) => {
      replies.push(message.type);
      return message;
    });
  from.replica.setPartners([partner(from, to, { connect: async () => watched(wrap(dial(from, to))) })]);
  await becomes(from, to, "in-sync");
  await settled();
  replies.length = 0;
  return replies;
};

test("a node pushes its own change to a waiting partner without needing another request", async () => {
  const replies = await watchedLink(b, a);
  await createEntries(a, 1, "own");
  await settled();
  expect(replies).toEqual(["begin", "chunk", "end"]);
  await expectConverged([a, b]);
});

test("changes are pushed in both directions, and none is echoed back", async () => {
  const [toA, toB] = [await watchedLink(a, b), await watchedLink(b, a)];
  for (let round = 0; round < 3; round += 1) {
    await createEntries(a, 1, `of a, ${round}`);
    await settled();
    await createEntries(b, 1, `of b, ${round}`);
    await settled();
  }
  for (const replies of [toA, toB]) expect(replies).toEqual(Array(3).fill(["begin", "chunk", "end"]).flat());
  expect(statusOf(a).entriesApplied).toBe(3);
  await expectConverged([a, b]);
});

test("relayed changes are announced rather than pushed, because they may arrive over another link", async () => {
  const c = await testNode("c");
  await refreshFrom(c, a);
  await watchedLink(b, a);
  const replies = await watchedLink(c, b);
  const [uuid] = await createEntries(a, 1, "relayed");
  await eventually(async () => expect(uuid && (await c.replica.get(uuid))).toBeDefined());
  expect(replies[0]).toBe("changed");
  await expectConverged([a, b, c]);
  await c.replica.close();
});

test("a partner without features is notified during a commit, and then requests the change", async () => {
  const storage = gatedCommits(memoryStorage());
  const writer = await testNode("writer", { storage });
  await refreshFrom(writer, b);
  const replies = await watchedLink(b, writer, withoutFeatures);
  const gate = new Gate();
  storage.holdCommit(gate, 0);
  const writing = writer.replica.create({ title: "on its way" });
  await gate.reached;
  await settled();
  expect(replies).toEqual(["changed"]);
  gate.open();
  const uuid = await writing;
  await settled();
  expect(replies).toEqual(["changed", "begin", "chunk", "end"]);
  expect(await b.replica.get(uuid)).toBeDefined();
  await writer.replica.close();
});

test("a change is sent and becomes readable only once it is durable", async () => {
  const storage = gatedCommits(memoryStorage());
  const writer = await testNode("writer", { storage });
  await refreshFrom(writer, b);
  const replies = await watchedLink(b, writer);
  const shown = writer.replica.changes()[Symbol.asyncIterator]().next();
  let isShown = false;
  void shown.then(() => {
    isShown = true;
  });
  const gate = new Gate();
  storage.holdCommit(gate, 0);
  const writing = writer.replica.create({ title: "on its way" });
  await gate.reached;
  await settled();
  expect([replies, isShown]).toEqual([[], false]);
  gate.open();
  const uuid = await writing;
  expect((await shown).value).toMatchObject({ kind: "put", uuid });
  await settled();
  expect(replies).toEqual(["begin", "chunk", "end"]);
  expect(await b.replica.get(uuid)).toBeDefined();
  await writer.replica.close();
});

test("a change whose commit fails is neither sent nor readable", async () => {
  let isFull = false;
  const storage = faultyStorage(memoryStorage(), ({ operation }) =>
    isFull && operation === "commit" ? { kind: "error", code: "store_full" } : undefined,
  );
  const writer = await testNode("writer", { storage });
  await refreshFrom(writer, b);
  const replies = await watchedLink(b, writer);
  const shown = writer.replica.changes()[Symbol.asyncIterator]().next();
  isFull = true;
  await expect(writer.replica.create({ title: "lost" })).rejects.toMatchObject({ code: "store_full" });
  await settled();
  expect(replies).not.toContain("chunk");
  isFull = false;
  const uuid = await writer.replica.create({ title: "kept" });
  expect((await shown).value).toMatchObject({ kind: "put", uuid });
  await eventually(async () => expect(await b.replica.get(uuid)).toBeDefined());
  await expectConverged([b, writer]);
  await writer.replica.close();
});

test("polling backs off if a partner repeatedly replies with no changes", async () => {
  let answers = 0;
  const restless = (channel: Channel): Channel =>
    tampered(channel, (message) => {
      answers += 1;
      return message.type === "pong" ? { type: "no-changes" } : message;
    });
  await watchedLink(b, a, restless);
  for (let heartbeat = 0; heartbeat < 3 * REPLICA_LIMITS.emptyNotificationsMax; heartbeat += 1) {
    a.clock.advance(REPLICA_LIMITS.subscribeHeartbeatMs);
    await settled();
  }
  expect(answers).toBeLessThan(3 * REPLICA_LIMITS.emptyNotificationsMax);
});
