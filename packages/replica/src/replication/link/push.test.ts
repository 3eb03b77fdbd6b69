import type { Ruv } from "@concordat/crdt";
import type { Channel } from "@concordat/protocol";
import { faultyStorage, memoryStorage } from "@concordat/storage";
import { expect, test } from "vitest";
import { SPACES } from "../../database/key-space.js";
import { REPLICA_LIMITS } from "../../runtime/replica-limits.js";
import { settled } from "../../testing/event-loop.js";
import { Gate } from "../../testing/gate.js";
import { gatedCommits } from "../../testing/gated-commits.js";
import { becomes, eventually, link, statusOf, usePairOfCopies } from "../../testing/links.js";
import { exposedStorage } from "../../testing/raw-rows.js";
import {
  createEntries,
  dial,
  expectConverged,
  partner,
  refreshFrom,
  type TestNode,
  testNode,
} from "../../testing/test-topology.js";
import { wrapped } from "../../testing/wire.js";

let a: TestNode;
let b: TestNode;

const seenOf = (ruv: Ruv | undefined) => [...(ruv ?? [])].map(([server, { seen }]) => [server, seen]).sort();

usePairOfCopies((pair) => {
  [a, b] = pair;
});

test("a write reaches an idle partner without waiting for a poll", async () => {
  await link(a, b);
  const [uuid] = await createEntries(a, 1, "pushed");
  await eventually(async () => expect(uuid && (await b.replica.get(uuid))).toBeDefined());
  const [back] = await createEntries(b, 1, "pushed back");
  await eventually(async () => expect(back && (await a.replica.get(back))).toBeDefined());
  await expectConverged([a, b]);
});

test("a write reaches a third node through a relay", async () => {
  const c = await testNode("c");
  await refreshFrom(c, a);
  await link(a, b);
  c.replica.setPartners([partner(c, b)]);
  await becomes(c, b, "in-sync");
  const [uuid] = await createEntries(a, 1, "relayed");
  await eventually(async () => expect(uuid && (await c.replica.get(uuid))).toBeDefined());
  await becomes(c, b, "in-sync");
  await expectConverged([a, b, c]);
  await c.replica.close();
});

test("every write in a burst reaches the partner", async () => {
  await link(a, b);
  for (let index = 0; index < 20; index += 1) await createEntries(a, 1, `write ${index}`);
  await eventually(() => expect(b.replica.status().totals).toEqual(a.replica.status().totals));
  expect(statusOf(b)).toMatchObject({ state: "in-sync", entriesApplied: 20, failures: 0, connected: true });
  expect(statusOf(b).bytesReceived).toBeGreaterThan(0);
  await expectConverged([a, b]);
});

test("a change is not announced to the node that supplied it", async () => {
  await link(a, b);
  await becomes(a, b, "in-sync");
  const pullsBefore = statusOf(a).pulls;
  for (let index = 0; index < 5; index += 1) {
    const [uuid] = await createEntries(a, 1, `write ${index}`);
    await eventually(async () => expect(uuid && (await b.replica.get(uuid))).toBeDefined());
  }
  await settled();
  expect(statusOf(a).pulls).toBe(pullsBefore);
  expect(statusOf(b).behindBy).toEqual({ seconds: 0, changes: 0 });
  expect(seenOf(statusOf(b).acknowledgedRuv)).toEqual(seenOf(a.replica.ruv()));
  const [uuid] = await createEntries(b, 1, "from b");
  await eventually(async () => expect(uuid && (await a.replica.get(uuid))).toBeDefined());
  await expectConverged([a, b]);
});

test("a busy node receives remote writes promptly, even while notifications of its own writes are echoed back", async () => {
  const c = await testNode("c");
  await refreshFrom(c, a);
  // The nodes form a ring, so that the writer's changes come back through another node.
  for (const [one, other] of [
    [a, b],
    [b, c],
    [c, a],
  ] as const) {
    one.replica.setPartners([partner(one, other, { type: "pull" })]);
    await becomes(one, other, "in-sync");
  }
  const pullsOfA = () => statusOf(a).pulls;
  for (let index = 0; index < 3 * REPLICA_LIMITS.emptyNotificationsMax; index += 1) {
    const before = pullsOfA();
    await createEntries(a, 1, `write ${index}`);
    await eventually(() => expect(pullsOfA()).toBeGreaterThan(before));
  }
  const [uuid] = await createEntries(b, 1, "from b");
  await eventually(async () => expect(uuid && (await a.replica.get(uuid))).toBeDefined());
  await c.replica.close();
});

/** Links `from` to `to`, and returns a function that counts the messages sent so far. */
const countedLink = async (from: TestNode, to: TestNode): Promise<() => number> => {
  let sent = 0;
  const counted = (channel: Channel): Channel =>
    wrapped(channel, {
      send: (parts) => {
        sent += 1;
        return sent > 100 ? new Promise<void>(() => undefined) : channel.send(parts);
      },
    });
  from.replica.setPartners([partner(from, to, { connect: async () => counted(dial(from, to)) })]);
  await becomes(from, to, "in-sync");
  await settled();
  return () => sent;
};

test("an idle link sends nothing", async () => {
  const sent = await countedLink(b, a);
  // The link sends a hello, one pull and one follow request, and then another follow request for each change.
  expect(sent()).toBe(3);
  await createEntries(a, 1, "pushed");
  await settled();
  expect(sent()).toBe(4);
  await expectConverged([a, b]);
});

test("a write is supplied only once it is durable", async () => {
  const storage = gatedCommits(memoryStorage());
  const writer = await testNode("writer", { storage });
  await refreshFrom(writer, b);
  const sent = await countedLink(b, writer);
  const before = sent();
  const gate = new Gate();
  storage.holdCommit(gate, 0);
  const writing = writer.replica.create({ title: "on its way" });
  await gate.reached;
  await settled();
  expect(sent()).toBe(before);
  expect(b.replica.status().totals.liveEntries).toBe(3);
  gate.open();
  const uuid = await writing;
  await settled();
  expect(await b.replica.get(uuid)).toBeDefined();
  expect(sent()).toBe(before + 1);
  await writer.replica.close();
});

test("the first write after a refresh is supplied without scanning all entries", async () => {
  let scans = 0;
  const storage = exposedStorage();
  const copy = await testNode("copy", { storage });
  await refreshFrom(copy, a);
  const { store } = storage;
  const takeSnapshot = store.snapshot.bind(store);
  store.snapshot = async () => {
    const snapshot = await takeSnapshot();
    const scan = snapshot.scan.bind(snapshot);
    snapshot.scan = (range, limits) => {
      if (range.from[0] === SPACES.entry.byte) scans += 1;
      return scan(range, limits);
    };
    return snapshot;
  };
  await link(a, copy);
  const scansOfWrite = async (): Promise<number> => {
    scans = 0;
    const uuid = await copy.replica.create({ title: "news" });
    await settled();
    expect(await a.replica.get(uuid)).toBeDefined();
    return scans;
  };
  expect([await scansOfWrite(), await scansOfWrite()]).toEqual([0, 0]);
  await expectConverged([a, copy]);
  await copy.replica.close();
});

test("a failed write is not announced, and does not disturb the link", async () => {
  let isFull = false;
  const storage = faultyStorage(memoryStorage(), ({ operation }) =>
    isFull && operation === "commit" ? { kind: "error", code: "store_full" } : undefined,
  );
  const writer = await testNode("writer", { storage });
  await refreshFrom(writer, b);
  const sent = await countedLink(b, writer);
  isFull = true;
  await expect(writer.replica.create({ title: "lost" })).rejects.toThrow();
  await settled();
  const afterwards = sent();
  await settled();
  expect(sent()).toBe(afterwards);
  expect(statusOf(b)).toMatchObject({ state: "in-sync", failures: 0 });
  isFull = false;
  const uuid = await writer.replica.create({ title: "there" });
  await settled();
  expect(await b.replica.get(uuid)).toBeDefined();
  await writer.replica.close();
});

test("an idle link receives heartbeats, and stays open", async () => {
  await link(a, b);
  const before = statusOf(b).lastPullAtMicros ?? 0;
  b.clock.advance(REPLICA_LIMITS.subscribeHeartbeatMs);
  a.clock.advance(REPLICA_LIMITS.subscribeHeartbeatMs);
  await eventually(() => expect(statusOf(b).lastPullAtMicros).toBeGreaterThan(before));
  expect(statusOf(b)).toMatchObject({ state: "in-sync", connected: true });
  expect(statusOf(a).lastSuppliedAtMicros).toBe(a.clock.micros);
});

test("a correction of a partner's clock is detected at the next heartbeat", async () => {
  const secondsAhead = () => Math.round((statusOf(a).peer?.clockAheadNowMicros ?? 0) / 1e6);
  b.clock.micros += 60_000_000;
  await link(a, b);
  expect(secondsAhead()).toBe(60);
  b.clock.micros -= 60_000_000;
  expect(secondsAhead()).toBe(60);
  for (const { clock } of [a, b]) clock.advance(REPLICA_LIMITS.subscribeHeartbeatMs);
  await eventually(() => expect(secondsAhead()).toBe(0));
  await becomes(a, b, "in-sync");
});

test("announce() reaches all nodes without affecting any entry, digest or change feed", async () => {
  const c = await testNode("c");
  await refreshFrom(c, a);
  await link(a, b);
  c.replica.setPartners([partner(c, b)]);
  const [digest, feed] = [await a.replica.digest(), c.replica.changes()];
  const next = feed[Symbol.asyncIterator]().next();
  const { server, ts } = await a.replica.announce();
  expect(server).toBe(a.replica.serverUuid);
  await eventually(() => expect(c.replica.ruv().get(server)?.seen).toBe(ts));
  // B pulls from A, and A learns about the other nodes' progress only through B.
  await eventually(() => expect(statusOf(a).acknowledgedRuv?.get(server)?.seen).toBe(ts));
  expect(await c.replica.digest()).toEqual(digest);
  const [uuid] = await createEntries(a, 1, "the first that shows");
  expect((await next).value).toMatchObject({ uuid });
  await c.replica.close();
});
