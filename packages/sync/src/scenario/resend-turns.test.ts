// Tests that connected devices resend their writes to a restored node in the order of their first commits.
import type { Client } from "@concordat/client";
import type { SyncRequest } from "@concordat/client/protocol";
import { internalsOf } from "@concordat/replica/internal";
import { describe, expect, test, vi } from "vitest";
import { oneDevice } from "../testing/one-device.js";
import { jpeg, photoWorld } from "../testing/photo-world.js";
import { CLIENT_VERSIONS, type ClientVersion, loadClient } from "../testing/released-library.js";
import { type Board, Device, type SyncWorld } from "../testing/sync-world.js";

type Kinds = Client<Board>["kinds"];
type Syncing = Pick<Client<Board>, "sync">;

const [RETRY_MS, DEADLINE_MS] = [15_000, 300_000];
const HELD = { code: "server_busy" };

/** Syncs in rounds until all devices have finished, and returns how long they have waited. */
const syncAll = async (world: SyncWorld, ...devices: Syncing[]): Promise<number> => {
  const startMs = world.nowMs;
  for (let round = 0; round < 100; round += 1) {
    const before = world.nodes[0]?.db.token();
    const results: boolean[] = [];
    for (const db of devices)
      results.push(
        await db.sync().then(
          () => true,
          () => false,
        ),
      );
    if (results.every(Boolean)) return world.nowMs - startMs;
    if (world.nodes[0]?.db.token() === before) world.nowMs += RETRY_MS;
  }
  throw new Error("The devices never finish.");
};

const setUp = async (version: ClientVersion = "current") => {
  const { world, node, id } = await oneDevice(1);
  const library = await loadClient(version);
  const addUser = async (name: string, areas = ["north"]) => {
    world.grant(name, areas);
    const device = new Device(world, name);
    const db = await device.openTab({}, library);
    const write = async <T>(work: (kinds: Kinds) => Promise<T>): Promise<T> => {
      world.nowMs += 1_000;
      await db.sync();
      const result = await work(db.kinds);
      await db.sync();
      return result;
    };
    /** Reaches the node, but loses the connection before the first resend. */
    const connect = async (): Promise<void> => {
      device.failNextWrite("lose-request");
      await expect(db.sync()).rejects.toMatchObject({ code: "offline" });
    };
    return { device, write, connect, sync: () => db.sync(), db };
  };
  const [ann, bob] = [await addUser("ann"), await addUser("bob", ["north", "south"])];
  const state = async () => {
    const all = [await node.db.kinds.task.query({}), await node.db.kinds.comment.query({})];
    return all.flatMap(({ entries }) => entries.map(({ attributes, uuid }) => ({ uuid, attributes })));
  };
  const reports = () => [...world.rejections, ...(node.db.status().losses ?? [])];
  return { world, node, id, ann, bob, addUser, state, reports, restore: await node.backUp() };
};

describe.for(CLIENT_VERSIONS)("a calm restore loses nothing (client: %s)", (version) => {
  test.for(["a deletion", "a move", "a closing"])("if %s arrives before the earlier work", async (later) => {
    const { world, id, ann, bob, state, reports, restore } = await setUp(version);
    world.grant("ann", ["north"], { allows: ({ before }) => Object(before?.attributes).status !== "closed" });
    await ann.write(({ task }) => task.modify(id, { title: "Done", votes: { increment: 1 } }));
    const changes = later === "a move" ? { area: "south" } : { status: "closed" };
    await bob.write(({ task }) => (later === "a deletion" ? task.delete(id) : task.modify(id, changes)));
    const before = await state();
    await restore();
    await ann.connect();
    await expect(bob.sync()).rejects.toMatchObject(HELD);
    expect([await syncAll(world, bob, ann), await state(), reports()]).toEqual([0, before, []]);
  });

  test("if a later creation uses a unique value again", async () => {
    const { world, ann, bob, state, reports, restore } = await setUp(version);
    const first = await ann.write(({ task }) => task.create({ area: "north", title: "First", code: "A" }));
    await ann.write(({ task }) => task.delete(first));
    await bob.write(({ task }) => task.create({ area: "north", title: "Second", code: "A" }));
    const before = await state();
    await restore();
    await ann.connect();
    await syncAll(world, bob, ann);
    expect([await state(), reports()]).toEqual([before, []]);
  });
});

test("a write keeps its turn in a second restore, although the first restore has rejected its predecessor", async () => {
  const { world, node, id, ann, bob, restore } = await setUp();
  await ann.write(({ task }) => task.create({ area: "north", title: "Rejected" }));
  await ann.write(({ task }) => task.modify(id, { title: "Earlier" }));
  await bob.write(({ task }) => task.modify(id, { status: "closed" }));
  world.grant("ann", ["north"], { allows: ({ before }) => !!before && Object(before.attributes).status !== "closed" });
  for (const _ of ["first", "second"]) {
    world.nowMs += 1_000;
    await restore();
    await ann.connect();
    // After a failure, a client names its transactions before it sends them again.
    const question = JSON.parse(ann.device.sent.at(-1) ?? "") as SyncRequest;
    const writes = question.writes.map(({ changeToken, nonce, number, token }) => ({
      changeToken,
      nonce,
      number,
      token,
    }));
    expect((await node.post("ann", { ...question, writes })).status).toBe(200);
    await expect(bob.sync()).rejects.toMatchObject(HELD);
    await syncAll(world, ann, bob);
    expect(ann.db.status().rejected).toMatchObject([{ code: "not_allowed", writes: [{ op: "create" }] }]);
  }
});

test("a new write on a spare whose clock is behind does not advance the turns of earlier writes", async () => {
  const { world, id, ann, bob, reports } = await setUp();
  const spare = await world.addNode();
  const restoreSpare = await spare.backUp();
  world.nowMs += 120_000;
  await bob.write(({ task }) => task.modify(id, { title: "ready" }));
  await ann.write(({ task }) => task.modify(id, { title: "served" }));
  world.nowMs -= 120_000;
  for (const { device } of [ann, bob]) device.node = spare;
  await syncAll(world, bob, ann);
  await ann.write(({ task }) => task.create({ area: "north", title: "Unrelated" }));
  await restoreSpare();
  await Promise.all([ann.connect(), bob.connect()]);
  await syncAll(world, ann, bob);
  expect([(await spare.db.kinds.task.get(id))?.attributes.title, reports()]).toEqual(["served", []]);
});

test("a resent sale and a new edit do not wait", async () => {
  const { node, id, ann, bob, restore } = await setUp();
  await ann.write(({ task }) => task.modify(id, { title: "Earlier" }));
  await bob.write(({ task }) => task.modify(id, { votes: { increment: 1 } }));
  await restore();
  await ann.connect();
  await bob.write(({ task }) => task.modify(id, { status: "new" }));
  expect((await node.db.kinds.task.get(id))?.attributes).toMatchObject({ votes: 1, status: "new" });
});

test.for(["is connected", "connects later"])(
  "a device with only new work does not hold up the resend that it needs, if the other device %s",
  async (when) => {
    const { world, node, ann, bob, reports, restore } = await setUp();
    const order = await ann.write(({ task }) => task.create({ area: "north", title: "placed" }));
    await ann.write(({ task }) => task.modify(order, { title: "ready" }));
    await bob.sync();
    await restore();
    await bob.db.kinds.task.modify(order, { title: "served" });
    if (when === "is connected") await ann.connect();
    await expect(bob.sync()).rejects.toMatchObject(HELD);
    await ann.sync();
    expect(await syncAll(world, bob)).toBe(0);
    expect([(await node.db.kinds.task.get(order))?.attributes.title, reports()]).toEqual(["served", []]);
  },
);

test("a waiting request continues as soon as it has its turn", async () => {
  const { world, node, id, ann, bob, reports, restore } = await setUp();
  await ann.write(({ task }) => task.modify(id, { title: "Earlier" }));
  await bob.write(({ task }) => task.delete(id));
  world.options.sync = { replicationTimeoutMs: 300 };
  await node.restart();
  await restore();
  await Promise.all([ann.connect(), bob.connect()]);
  bob.device.prepare = async (request) => {
    if (request.writes.some(({ operations }) => operations)) setImmediate(() => void ann.sync());
    return request;
  };
  await bob.sync();
  expect([await node.db.kinds.task.get(id), reports()]).toEqual([undefined, []]);
});

test("all devices share one deadline for an absent device, and then still take turns", async () => {
  const { world, node, ann, bob, addUser, restore } = await setUp();
  const [absent, cook] = [await addUser("absent"), await addUser("cook")];
  for (const [author, editor] of [
    [absent, cook],
    [absent, bob],
    [ann, cook],
    [ann, bob],
  ] as const) {
    const order = await author.write(({ task }) => task.create({ area: "north", title: "placed" }));
    await editor.write(({ task }) => task.modify(order, { title: "ready" }));
    await author.write(({ task }) => task.modify(order, { title: "served" }));
  }
  await restore();
  expect(await syncAll(world, cook, bob, ann)).toBe(DEADLINE_MS);
  expect([await node.db.kinds.task.count({ title: "served" }), world.rejections.length]).toEqual([2, 2]);
});

test("a device that disconnects loses its turn after a minute", async () => {
  const { world, id, ann, bob, restore } = await setUp();
  await ann.write(({ task }) => task.modify(id, { title: "Earlier" }));
  await bob.write(({ task }) => task.modify(id, { status: "later" }));
  await restore();
  await ann.connect();
  expect(await syncAll(world, bob)).toBe(60_000);
});

test.for(["its position", "a resend", "new client IDs"])(
  "a client that keeps claiming the first turn with %s delays the others only until the deadline",
  async (lie) => {
    const { world, node, id, ann, bob, restore } = await setUp();
    await ann.write(({ task }) => task.modify(id, { title: "Earlier" }));
    await bob.write(({ task }) => task.modify(id, { status: "later" }));
    await restore();
    const sentBefore = ann.device.sent.length;
    await ann.connect();
    const requests = ann.device.sent.slice(sentBefore).map((body): SyncRequest => JSON.parse(body));
    const request = requests.at(lie === "a resend" ? -1 : 0) as SyncRequest;
    const writes = request.writes.map((write) => ({ ...write, operations: undefined }));
    const clientOf = () => (lie === "new client IDs" ? `client ${world.nowMs}` : request.client);
    const liar = { sync: async () => void (await node.post("ann", { ...request, client: clientOf(), writes })) };
    const waitedMs = await syncAll(world, liar, bob);
    expect(waitedMs).toBeGreaterThan(0);
    expect(waitedMs).toBeLessThanOrEqual(DEADLINE_MS);
  },
);

test.for(["transaction", "upload"])(
  "the first %s waits for replication again after a second restore",
  async (write) => {
    const { world, node, device, db, id, task, onNode } = await photoWorld({ replicationTimeoutMs: 50 });
    const restore = await node.backUp();
    if (write === "upload") await db.kinds.comment.putFile(id, "photo", jpeg("signed"));
    else await db.kinds.task.modify(task, { title: "Sold" });
    await db.sync();
    await restore();
    // The device learns that it has to resend, and so gets a token that the backup covers.
    const { intercept } = device;
    device.intercept = () => Promise.reject(new TypeError("offline"));
    if (write === "transaction") device.failNextWrite("lose-request");
    await expect(db.sync()).rejects.toMatchObject({ code: "offline" });
    device.intercept = intercept;
    await restore();
    const waitForRows = vi.spyOn(internalsOf(node.db), "waitForRows");
    await syncAll(world, db);
    expect(waitForRows.mock.calls.filter(([, options]) => options?.timeoutMs === 50)).toHaveLength(1);
    expect(write === "upload" ? await onNode() : (await node.db.get(task))?.attributes.title).toMatch(/signed|Sold/);
  },
);

describe("an upload", () => {
  const setUpPhotos = async () => {
    const { addDevice, ...rest } = await photoWorld();
    const other = await addDevice().open();
    return { ...rest, other, restore: await rest.node.backUp() };
  };

  test.for([true, false])("precedes a later deletion (with a later edit of its device: %s)", async (hasEdit) => {
    const { world, node, device, db, id, other, restore } = await setUpPhotos();
    const task = await db.kinds.task.create({ area: "north", title: "Other" });
    await db.kinds.comment.putFile(id, "photo", jpeg("signed"));
    await syncAll(world, db, other);
    await other.kinds.comment.delete(id);
    await syncAll(world, other, db);
    if (hasEdit) await db.kinds.task.modify(task, { title: "Later" }).then(() => db.sync());
    await restore();
    const { intercept } = device;
    device.intercept = () => Promise.reject(new TypeError("offline"));
    await db.sync().catch(() => undefined);
    await expect(other.sync()).rejects.toMatchObject(HELD);
    device.intercept = intercept;
    await syncAll(world, other, db);
    expect([await node.db.kinds.comment.get(id), world.rejections]).toEqual([undefined, []]);
  });

  test("regains its turn after its transfer has failed", async () => {
    const { world, node, device, db, id, task, other, onNode, restore } = await setUpPhotos();
    const second = await db.kinds.comment.create({ task });
    for (const comment of [id, second]) {
      await db.kinds.comment.putFile(comment, "photo", jpeg(comment));
      await syncAll(world, db, other);
      world.nowMs += 1_000;
      await (comment === id ? other.kinds.task.modify(task, { title: "Later" }) : other.kinds.comment.delete(second));
      await syncAll(world, other, db);
      world.nowMs += 1_000;
    }
    await restore();
    const { intercept } = device;
    device.intercept = (deliver, method) => (method === "PUT" ? Promise.reject(new TypeError("offline")) : deliver());
    await expect(db.sync()).rejects.toMatchObject({ code: "offline" });
    device.intercept = intercept;
    expect(await syncAll(world, other, db)).toBeLessThan(DEADLINE_MS);
    expect([await onNode(), await node.db.get(second), world.rejections]).toEqual([id, undefined, []]);
  });

  test("keeps its turn if a second restore interrupts the resends", async () => {
    const { world, comments, device, db, id, task, onNode, restore } = await setUpPhotos();
    const second = await db.kinds.comment.create({ task });
    for (const comment of [id, second]) {
      await db.kinds.comment.putFile(comment, "photo", jpeg("signed")).then(() => db.sync());
      world.nowMs += 1_000;
    }
    await restore();
    const { intercept } = device;
    device.intercept = async (deliver) => ((await onNode()) ? Promise.reject(new TypeError("offline")) : deliver());
    await expect(db.sync()).rejects.toMatchObject({ code: "offline" });
    await restore();
    device.intercept = intercept;
    await syncAll(world, db);
    const [earlier, later] = [await comments.get(id), await comments.get(second)];
    expect(earlier?.modifiedAt.ts).toBeLessThan(later?.modifiedAt.ts as number);
  });

  test("of a client of version 2.0.0 precedes a later deletion", async () => {
    const { world, id, addDevice, node } = await photoWorld();
    const [camera, other] = [addDevice(), await addDevice().open()];
    const db = await camera.open({}, await loadClient());
    const restore = await node.backUp();
    await db.sync();
    await db.kinds.comment.putFile(id, "photo", jpeg("signed"));
    await syncAll(world, db, other);
    await other.kinds.comment.delete(id);
    await other.sync();
    await restore();
    camera.intercept = () => Promise.reject(new TypeError("offline"));
    await db.sync().catch(() => undefined);
    world.nowMs += RETRY_MS;
    await expect(other.sync()).rejects.toMatchObject(HELD);
    camera.intercept = (deliver) => deliver();
    await syncAll(world, db, other);
    expect([await node.db.kinds.comment.get(id), world.rejections]).toEqual([undefined, []]);
  });

  test("waits for the absent device that has created its entry", async () => {
    const { world, db, other, onNode, restore } = await setUpPhotos();
    const task = await other.kinds.task.create({ area: "north", title: "Other" });
    const comment = await other.kinds.comment.create({ task });
    await syncAll(world, other, db);
    await db.kinds.comment.putFile(comment, "photo", jpeg("signed"));
    await db.sync();
    await restore();
    await expect(db.sync()).rejects.toMatchObject(HELD);
    await syncAll(world, other, db);
    expect([await onNode(comment), world.rejections]).toEqual(["signed", []]);
  });
});
