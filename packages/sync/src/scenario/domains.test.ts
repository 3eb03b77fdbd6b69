// Tests a client that meets another cluster, such as an empty one, or one that was rebuilt from an export.
import type { Uuid } from "@concordat/client";
import type { SyncResponse } from "@concordat/client/protocol";
import { tokenOfRows } from "@concordat/replica/internal";
import { decodeToken } from "@concordat/replica/sync";
import { expect, onTestFinished, test, vi } from "vitest";
import { photoWorld, storedFile } from "../testing/photo-world.js";
import { CLIENT_VERSIONS, loadClient } from "../testing/released-library.js";
import { Device, type Library, SyncWorld, type TestNode } from "../testing/sync-world.js";
import { hashedUuid } from "../write/hashed-uuid.js";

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

test.for(CLIENT_VERSIONS)("the client %s keeps its data while the server is empty", async (version) => {
  const { world, home, device, db, visit } = await setUp(await loadClient(version));
  const empty = await world.addCluster();
  device.node = empty;
  await db.kinds.task.modify(STOCK, { votes: { increment: 1 } });
  for (const _ of ["with the write", "without it"])
    await expect(db.sync()).rejects.toMatchObject({ code: "wrong_database" });
  expect(db.status()).toMatchObject({ problem: { code: "wrong_database" }, rejected: [], unsent: 1 });
  expect([(await db.kinds.task.get(STOCK))?.attributes.votes, await empty.db.kinds.task.count()]).toEqual([4, 0]);
  expect(world.logged).toEqual([expect.stringContaining("another database")]);

  expect(await visit(home, 1)).toBe(5);
  expect(db.status().problem).toBeUndefined();
});

test.for(["GET", "PUT", "DELETE"])(
  "a %s request for a file with another cluster's token is refused",
  async (method) => {
    const { cluster, device } = await setUp();
    const { token } = JSON.parse(device.heard.at(-1) as string);
    const url = `http://localhost/sync?entry=${STOCK}&file=photo&token=${token}`;
    const response = await (await cluster(0)).handle(new Request(url, { method, headers: { "x-session": "ann" } }));
    expect([response.status, await response.json()]).toMatchObject([409, { code: "wrong_database" }]);
  },
);

test.for([200, 201, 202])("a download is refused even if the token has %i more rows", async (length) => {
  const { addDevice, comments, id, node, world } = await photoWorld();
  await comments.modify(id, { photo: storedFile("tea") });
  const rows = Array.from({ length }, (_, at) => ({ server: hashedUuid("node", at) as never, seen: 1 }));
  const device = addDevice();
  const db = await device.open();
  const { fetch } = device;
  const lengthening = vi.spyOn(device, "fetch").mockImplementation(async (url, init) => {
    const body = (await (await fetch(url, init)).json()) as SyncResponse;
    return Response.json({ ...body, token: tokenOfRows([...decodeToken(body.token), ...rows]) });
  });
  await db.sync();
  lengthening.mockRestore();
  device.node = await world.addCluster();
  await expect(db.kinds.comment.getFile(id, "photo")).rejects.toMatchObject({ code: "wrong_database" });
  device.node = node;
  expect(await (await db.kinds.comment.getFile(id, "photo"))?.text()).toBe("tea");
});

test("a switch sends the unsent writes once, and binds all tabs to the new cluster", async () => {
  const { cluster, home, device, db, visit } = await setUp();
  const [rebuilt, other] = [await cluster(3), await device.openTab()];
  await db.kinds.task.modify(STOCK, { votes: { increment: 10 } });
  device.node = rebuilt;
  await Promise.all([db.switchDatabase(), other.switchDatabase()]);
  expect(await visit(rebuilt, 1)).toBe(14);

  device.node = home;
  await expect(other.sync()).rejects.toMatchObject({ code: "wrong_database" });
});

test("a switch lists a write that the former cluster may have applied", async () => {
  const { cluster, device, db } = await setUp();
  await db.kinds.task.modify(STOCK, { votes: { increment: 10 } });
  device.failNextWrite("lose-response");
  await expect(db.sync()).rejects.toMatchObject({ code: "offline" });
  device.node = await cluster(13);
  await db.switchDatabase();
  expect(db.status()).toMatchObject({ rejected: [{ code: "outcome_unknown", mayHaveBeenApplied: true }], unsent: 0 });
  expect((await db.kinds.task.get(STOCK))?.attributes.votes).toBe(13);
});

test.for([true, false])("a switch returns the confirmed writes that may be missing (synced: %s)", async (isSynced) => {
  const { cluster, device, db } = await setUp();
  const task = { area: "north", title: "Buy tea" };
  const [exported, later] = [await db.kinds.task.create(task), await db.kinds.task.create(task)];
  await db.sync();
  device.node = await cluster(3);
  await device.node.db.kinds.task.create(task, { uuid: exported });
  await db.kinds.task.modify(STOCK, { votes: { increment: 10 } });
  const { client } = JSON.parse(device.sent.at(-1) as string);
  const fetch: Device["fetch"] = (url, init) =>
    isSynced || String(init.body).includes(client) ? device.fetch(url, init) : Promise.reject(new TypeError("offline"));
  const tab = await device.openTab({ fetch });
  const { unverified } = await tab.switchDatabase();
  expect(unverified.map(({ writes }) => writes.map(({ uuid }) => uuid))).toEqual(
    [STOCK, STOCK, STOCK, ...(isSynced ? [] : [exported]), later].map((uuid) => [uuid]),
  );
  expect(tab.status().problem?.code).toBe(isSynced ? undefined : "offline");
});

test("a switch changes nothing if the server has the device's database, or cannot be reached", async () => {
  const { home, device, db, visit } = await setUp();
  device.node = undefined;
  await expect(db.switchDatabase()).rejects.toMatchObject({ code: "offline" });
  device.node = home;
  await db.switchDatabase();
  expect(await visit(home, 1)).toBe(4);
  expect(new Set(device.sent.map((body) => JSON.parse(body).client)).size).toBe(1);
});

test("a rebuilt cluster that is restored gets only its own sales again", async () => {
  const { world, cluster, device, db, visit } = await setUp();
  world.options.sync = { replicationTimeoutMs: 0 };
  const rebuilt = await cluster(3);
  const restore = await rebuilt.backUp();
  device.node = rebuilt;
  await db.switchDatabase();
  await visit(rebuilt, 2);
  await restore();
  expect(await visit(rebuilt, 1)).toBe(6);
});
