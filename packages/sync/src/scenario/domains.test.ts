// Tests a client that meets another cluster, such as an empty one, or one that was rebuilt from an export.
import type { Uuid } from "@concordat/client";
import { expect, onTestFinished, test } from "vitest";
import { CLIENT_VERSIONS, loadClient } from "../testing/released-library.js";
import { DAY_MS, Device, type Library, SyncWorld, type TestNode } from "../testing/sync-world.js";

const STOCK = "0b9f6c1e-5d0a-4c57-9a43-2f1e8d7c6b5a" as Uuid;

/** Starts a till that has made three sales in its home cluster. */
const setUp = async (library?: Library) => {
  // A node that waited for the writes of another cluster would exceed the test's time limit.
  const world = new SyncWorld({ sync: { replicationTimeoutMs: 30_000 } });
  onTestFinished(() => world.close());
  world.grant("ann", ["north"]);
  const cluster = async (votes: number): Promise<TestNode> => {
    const node = await world.addCluster();
    await node.db.kinds.task.create({ area: "north", title: "stock", votes }, { uuid: STOCK });
    return node;
  };
  const home = await cluster(0);
  const device = new Device(world, "ann");
  const db = await device.openTab({}, library);
  /** Sells at a node, and returns the node's total. */
  const visit = async (node: TestNode, sales: number): Promise<number | undefined> => {
    device.node = node;
    await db.sync();
    for (let at = 0; at < sales; at += 1) await db.kinds.task.modify(STOCK, { votes: { increment: 1 } });
    await db.sync();
    expect(db.status()).toMatchObject({ rejected: [], unsent: 0 });
    return (await node.db.kinds.task.get(STOCK))?.attributes.votes;
  };
  await visit(home, 3);
  return { world, cluster, home, device, db, visit };
};

test.for(CLIENT_VERSIONS)("the client %s counts each sale once in both clusters", async (version) => {
  const { cluster, home, visit } = await setUp(await loadClient(version));
  const rebuilt = await cluster(3);
  const totals = [await visit(rebuilt, 2), await visit(home, 1), await visit(rebuilt, 1), await visit(home, 0)];
  expect(totals).toEqual([5, 6, 7, 7]);
});

test("a node logs the user and the domain whose transactions it does not replay, once", async () => {
  const { world, cluster, home, visit } = await setUp();
  await visit(await cluster(0), 1);
  expect(world.logged).toEqual([expect.stringMatching(new RegExp(`"ann".*${home.db.domainUuid}`))]);
});

test("an empty cluster serves its own data, and rejects nothing", async () => {
  const { world, db, visit } = await setUp();
  await visit(await world.addCluster(), 0);
  expect(await db.kinds.task.count()).toBe(0);
});

test.for([
  [4, 7],
  [5, 3],
])("after %i other clusters, the home cluster counts %i sales", async ([others = 0, total]) => {
  const { cluster, home, visit } = await setUp();
  for (let at = 0; at < others; at += 1) await visit(await cluster(0), 1);
  expect(await visit(home, 0)).toBe(total);
});

test.for([0, 6])("a rebuilt cluster that is restored twice replays only its own sales (day %i)", async (days) => {
  const { world, cluster, visit } = await setUp();
  world.options.sync = { replicationTimeoutMs: 0 };
  world.nowMs += days * (DAY_MS + 1);
  const rebuilt = await cluster(3);
  const restore = await rebuilt.backUp();
  await visit(rebuilt, 2);
  for (const total of [6, 7]) {
    await restore();
    expect(await visit(rebuilt, 1)).toBe(total);
  }
});

test("a client that leaves its cluster in the middle of a replay replays nothing in the next", async () => {
  const { world, cluster, device, db, visit } = await setUp();
  world.options.sync = { replicationTimeoutMs: 0 };
  const second = await cluster(3);
  const restore = await second.backUp();
  await visit(second, 2);
  await restore();
  device.failNextWrite("lose-request");
  await expect(db.sync()).rejects.toMatchObject({ code: "offline" });
  expect(await visit(await cluster(5), 1)).toBe(6);
});

test("a client's new ID does not inherit the transactions that were declined under its old ID", async () => {
  const { world, cluster, db, visit } = await setUp();
  world.options.sync = { replicationTimeoutMs: 0 };
  const rebuilt = await cluster(3);
  const restore = await rebuilt.backUp();
  await visit(rebuilt, 1);
  // The client can no longer resend that sale, so the gap gives the client a new ID.
  world.nowMs += 6.5 * DAY_MS;
  await restore();
  await db.sync();
  // Only that sale is listed, and none of those that the other cluster has confirmed.
  expect(db.status().rejected).toMatchObject([{ code: "outcome_unknown" }]);
  for (const { id } of db.status().rejected) await db.discard(id);
  expect(await visit(rebuilt, 2)).toBe(5);
});

test("a file request with the token of another cluster does not wait", async () => {
  const { cluster, device } = await setUp();
  const { token } = JSON.parse(device.heard.at(-1) as string);
  const url = `http://localhost/sync?entry=${STOCK}&file=photo&token=${token}`;
  const response = await (await cluster(0)).handle(new Request(url, { headers: { "x-session": "ann" } }));
  // The node gets as far as noticing that a task has no such attribute.
  expect(await response.json()).toMatchObject({ rejected: { code: "invalid_change" } });
});
