// A device loses a response, and retries on a node that cannot reach the first node and is not its partner.

import type { Client, Uuid } from "@concordat/client";
import { REMOVE } from "@concordat/replica";
import { reportUnordered, undelete } from "@concordat/replica/internal";
import { describe, expect, test } from "vitest";
import { oneDevice, syncWithin } from "../testing/one-device.js";
import { jpeg, photoWorld } from "../testing/photo-world.js";
import type { Board, NodeOptions, TestNode } from "../testing/sync-world.js";

const AREAS = ["north", "south"];

const findingsOn = ({ db }: TestNode) => (db.status().losses ?? []).flatMap((loss) => loss.unorderedWrites ?? []);

/** Starts two nodes that replicate only through a hub. */
const twoNodes = async (options: NodeOptions) => {
  const {
    db,
    device,
    id,
    node: hub,
    world,
  } = await oneDevice(1, { replica: { area: "area" }, sync: { deletedReferences: "accept" } });
  const [first, second] = [await world.addNode(options), await world.addNode(options)];
  const replicate = async (): Promise<void> => {
    for (const node of [second, first, second]) {
      await world.pull(hub, node);
      await world.pull(node, hub);
    }
  };
  const syncWith = async (node: TestNode): Promise<void> => {
    world.nowMs += 1_000;
    device.node = node;
    await syncWithin(db, 4);
  };
  const loseResponseOf = async (node: TestNode): Promise<void> => {
    device.node = node;
    device.failNextWrite("lose-response");
    await expect(db.sync()).rejects.toThrow();
    world.nowMs += 1_000;
  };
  // Every token then has a row of each node, and so does not show which node has issued it.
  for (const node of [first, second]) await node.db.kinds.task.create({ area: "north", title: "Other" });
  await replicate();
  await syncWith(first);
  return { db, device, first, hub, id, loseResponseOf, replicate, second, syncWith, world };
};

const addAdmin = (db: Client<Board>, id: Uuid) => db.kinds.task.modify(id, { tags: { add: ["admin"] } });

describe.for([
  { role: "sites", site: { reads: AREAS, writes: AREAS } },
  { role: "full nodes", site: undefined },
])("between $role", ({ site }) => {
  test.for([true, false])("a retry deletes an original on an unreachable node (allowed: %s)", async (isAllowed) => {
    const { db, first, hub, loseResponseOf, replicate, second, syncWith, world } = await twoNodes({ site });
    const uuid = await db.kinds.task.create({ area: "north", title: "Tea" });
    await loseResponseOf(first);
    world.grant("ann", AREAS, { allows: ({ after }) => isAllowed && after === undefined });
    await syncWith(second);
    await db.retry(db.status().rejected[0]?.id as string, ({ kinds }) => kinds.task.delete(uuid));
    await syncWith(second);
    await replicate();
    const found = await Promise.all([hub, first, second].map((node) => node.db.get(uuid)));
    expect([found.filter(Boolean).length, db.status().rejected]).toEqual([isAllowed ? 0 : 3, []]);
    expect((await hub.db.verify()).problems).toEqual([]);
  });

  test.for(["first", "second"] as const)("a returned set element is reported (last response: %s)", async (last) => {
    const nodes = await twoNodes({ site });
    const { db, first, hub, id, loseResponseOf, replicate, second, syncWith, world } = nodes;
    await syncWith(nodes[last]);
    await addAdmin(db, id);
    await loseResponseOf(first);
    await first.db.kinds.task.modify(id, { tags: { remove: ["admin"] } });
    await syncWith(second);
    await replicate();
    expect((await first.db.kinds.task.get(id))?.attributes.tags).toEqual(["admin"]);
    expect(findingsOn(hub)).toEqual([{ uuid: id, attribute: "tags", user: "ann" }]);

    await hub.db.acknowledgeLoss(hub.db.status().losses?.[0]?.id ?? "");
    await replicate();
    await world.addNode();
    for (const node of world.nodes) expect(node.db.status().losses ?? []).toEqual([]);
  });

  test("a late request that follows its retry is reported", async () => {
    const { db, device, hub, id, replicate, second, syncWith, world } = await twoNodes({ site });
    await addAdmin(db, id);
    device.failNextWrite("delay");
    await expect(db.sync()).rejects.toThrow();
    await syncWith(second);
    await second.db.kinds.task.modify(id, { tags: { remove: ["admin"] } });
    world.nowMs += 1_000;
    await world.deliverDelayed();
    await replicate();
    expect(findingsOn(hub)).toMatchObject([{ uuid: id, attribute: "tags" }]);
  });

  test.for(["first", "second"] as const)("a request that never arrived is not reported (retry: %s)", async (next) => {
    const nodes = await twoNodes({ site });
    const { db, device, first, id, replicate, syncWith, world } = nodes;
    await addAdmin(db, id);
    device.failNextWrite("lose-request");
    await expect(db.sync()).rejects.toThrow();
    await first.restart();
    await syncWith(nodes[next]);
    await replicate();
    expect((await first.db.kinds.task.get(id))?.attributes.tags).toEqual(["admin"]);
    for (const node of world.nodes) expect(node.db.status().losses ?? []).toEqual([]);
  });

  test("an increment that only the first node has counted is reported", async () => {
    const { db, hub, first, id, loseResponseOf, replicate, second, syncWith } = await twoNodes({ site });
    await db.transact(async ({ kinds }) => {
      await kinds.task.modify(id, { votes: { increment: -1 } });
      await kinds.task.create({ area: "south", title: "Sale", blockedBy: id });
    });
    await loseResponseOf(first);
    await second.db.kinds.task.delete(id);
    await syncWith(second);
    await replicate();
    expect(findingsOn(hub)).toEqual([{ uuid: id, attribute: "votes", user: "ann" }]);
  });

  test("a removed map key that returns is listed as a conflict", async () => {
    const { db, first, hub, id, loseResponseOf, replicate, second, syncWith } = await twoNodes({ site });
    await db.kinds.task.modify(id, { notes: { set: { role: "admin" } } });
    await loseResponseOf(first);
    await first.db.kinds.task.modify(id, { notes: { remove: ["role"] } });
    await syncWith(second);
    await replicate();
    expect((await hub.db.conflicts()).conflicts).toMatchObject([{ uuid: id, attribute: "notes" }]);
  });

  test("the retry of a creation undoes neither the removal of an initial element nor a deletion", async () => {
    const { db, first, hub, loseResponseOf, replicate, second, syncWith } = await twoNodes({ site });
    const edited = await db.kinds.task.create({ area: "north", title: "Edited", tags: ["admin"] });
    const deleted = await db.kinds.task.create({ area: "north", title: "Deleted" });
    await loseResponseOf(first);
    await first.db.kinds.task.modify(edited, { tags: { remove: ["admin"] } });
    await first.db.kinds.task.delete(deleted);
    await syncWith(second);
    await replicate();
    expect((await hub.db.kinds.task.get(edited))?.attributes.tags).toEqual([]);
    expect(await hub.db.kinds.task.get(deleted)).toBeUndefined();
  });

  test("an undelete that loses to the retry of its deletion is listed as a conflict", async () => {
    const { db, first, hub, id, loseResponseOf, replicate, second, syncWith } = await twoNodes({ site });
    await db.kinds.task.delete(id);
    await loseResponseOf(first);
    await first.db.transact((transaction) => undelete(transaction, id));
    await syncWith(second);
    await replicate();
    const { conflicts } = await hub.db.conflicts();
    expect(conflicts).toMatchObject([{ kind: "deletion", uuid: id }]);
    await hub.db.resolveConflict(conflicts[0]?.id ?? "", { action: "keep-loser" });
    await replicate();
    expect(await second.db.kinds.task.get(id)).toBeDefined();
  });
});

test("a retry tells no site about a set in another area", async () => {
  const { db, first, hub, id, loseResponseOf, replicate, second, syncWith, world } = await twoNodes({
    site: { reads: AREAS, writes: AREAS },
  });
  const south = await hub.db.kinds.task.create({ area: "south", title: "South" });
  const reader = await world.addNode({ site: { reads: ["south"], writes: [] } });
  await replicate();
  await syncWith(first);
  await db.transact(async ({ kinds }) => {
    await kinds.task.modify(south, { votes: { increment: 1 } });
    await kinds.task.modify(id, { tags: { add: ["admin"] } });
  });
  await db.transact(async ({ kinds }) => {
    for (const uuid of [south, id]) await kinds.task.modify(uuid, { tags: { add: ["owner"] } });
  });
  await loseResponseOf(first);
  await syncWith(second);
  await replicate();
  await world.pull(reader, hub);
  expect(
    findingsOn(hub)
      .map(({ uuid }) => uuid)
      .sort(),
  ).toEqual([id, south].sort());
  expect(hub.db.status().losses).toMatchObject([{ unlistedWrites: 1 }]);
  const stored = Buffer.concat(await Array.fromAsync(reader.db.backup(), (bytes) => bytes.slice()));
  expect([south, id].map((uuid) => stored.includes(uuid))).toEqual([true, false]);
});

test("a removed file that a retry brings back is listed as a conflict", async () => {
  const { comment, commentsOf, db, device, id, node: hub, world } = await photoWorld();
  const [first, second] = [await world.addNode(), await world.addNode()];
  device.node = first;
  await db.sync();
  await comment.putFile(id, "photo", jpeg("tea"));
  device.intercept = (deliver) => deliver().then(() => Promise.reject(new TypeError("The response was lost.")));
  await expect(db.sync()).rejects.toThrow();
  world.nowMs += 1_000;
  await commentsOf(first).modify(id, { photo: REMOVE });
  world.nowMs += 1_000;
  [device.node, device.intercept] = [second, (deliver) => deliver()];
  await syncWithin(db, 4);
  for (const node of [second, first]) await world.pull(hub, node);
  expect((await hub.db.conflicts()).conflicts).toMatchObject([{ uuid: id, attribute: "image" }]);
});

describe("an acknowledged finding", () => {
  const setUp = async (tags: readonly string[]) => {
    const nodes = await twoNodes({});
    const { db, first, hub, id, loseResponseOf, replicate, second, syncWith, world } = nodes;
    const late = await world.addNode();
    for (const tag of tags) await db.kinds.task.modify(id, { tags: { add: [tag] } });
    await loseResponseOf(first);
    await syncWith(second);
    await replicate();
    const acknowledge = () => hub.db.acknowledgeLoss(hub.db.status().losses?.[0]?.id ?? "");
    return { ...nodes, acknowledge, late };
  };

  const bobs = { uuid: "00000000-0000-4000-8000-000000000001" as Uuid, attribute: "title", user: "bob" };
  const reportOwn = ({ db }: TestNode) => db.transact(async (transaction) => reportUnordered(transaction, [bobs]));

  test("does not come back on a node that joins, refreshes or restores a backup", async () => {
    const { acknowledge, first, hub, late, replicate, world } = await setUp(["one", "two", "three"]);
    await acknowledge();
    await replicate();
    await world.copy(late, hub);
    await world.copy(first, hub);
    await (await hub.backUp())();
    await world.addNode();
    for (const { db } of world.nodes) {
      expect(db.status().losses ?? []).toEqual([]);
      expect((await db.verify()).problems).toEqual([]);
    }
  });

  test("hides no later finding of a node that gets the acknowledgement before the receipts", async () => {
    const { acknowledge, hub, late, world } = await setUp(["one"]);
    await acknowledge();
    await world.pull(late, hub);
    expect(findingsOn(late)).toEqual([]);
    await reportOwn(late);
    expect(findingsOn(late)).toEqual([bobs]);
  });

  test("hides no third execution", async () => {
    const { db, first, hub, id, loseResponseOf, replicate, second, syncWith, world } = await twoNodes({});
    const third = await world.addNode();
    await addAdmin(db, id);
    for (const node of [first, second]) await loseResponseOf(node);
    await replicate();
    await hub.db.acknowledgeLoss(hub.db.status().losses?.[0]?.id ?? "");
    await syncWith(third);
    await world.pull(hub, third);
    expect(findingsOn(hub)).toEqual([{ uuid: id, attribute: "tags", user: "ann" }]);
  });

  test("hides no finding that only another node has listed", async () => {
    const { acknowledge, first, replicate } = await setUp(["one"]);
    await reportOwn(first);
    await acknowledge();
    await replicate();
    expect(findingsOn(first)).toEqual([bobs]);
  });
});
