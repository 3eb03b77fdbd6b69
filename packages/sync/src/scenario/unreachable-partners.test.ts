// A node executes a resend while another node, which may have a later write, is unreachable.
import { REMOVE } from "@concordat/replica";
import { expect, test } from "vitest";
import { oneDevice, syncWithin } from "../testing/one-device.js";
import { jpeg, photoWorld } from "../testing/photo-world.js";
import type { NodeOptions, TestNode } from "../testing/sync-world.js";

/** Adds a partner that cannot be reached. */
const addUnreachable = (node: TestNode, { origin }: TestNode): void =>
  void node.db.addPartner({
    origin,
    type: "pull",
    automaticRefresh: false,
    connect: () => Promise.reject(new Error("unreachable")),
  });

const findingsOn = ({ db }: TestNode) => (db.status().losses ?? []).flatMap((loss) => loss.unorderedWrites ?? []);

test.for([true, false])("a resent change of a set is reported if a partner is missing (%s)", async (isMissing) => {
  const { db, id, node, world } = await oneDevice(1);
  const [partner, restore] = [await world.addNode(), await node.backUp()];
  await db.sync();
  await db.kinds.task.modify(id, { tags: { add: ["admin"] }, title: "Manager" });
  await db.sync();
  await restore();
  if (isMissing) addUnreachable(node, partner);
  await db.sync();
  expect(findingsOn(node)).toMatchObject(isMissing ? [{ uuid: id, attribute: "tags" }] : []);
});

test("a resent change of a set without elements is not reported, even if a partner is missing", async () => {
  const { db, id, node, world } = await oneDevice(1);
  const [partner, restore] = [await world.addNode(), await node.backUp()];
  await db.sync();
  await db.kinds.task.modify(id, { tags: { add: [], remove: [] }, title: "Manager" });
  await db.sync();
  await restore();
  addUnreachable(node, partner);
  await db.sync();
  expect((await node.db.kinds.task.get(id))?.attributes.title).toBe("Manager");
  expect(findingsOn(node)).toEqual([]);
});

test.for([
  { area: "north", findings: 1 },
  { area: "south", findings: 0 },
])("an offline site that reads $area causes $findings findings for a set in north", async ({ area, findings }) => {
  const { db, id, node, world } = await oneDevice(1);
  await world.addNode({ site: { reads: [area], writes: [] } });
  const restore = await node.backUp();
  await db.sync();
  await db.kinds.task.modify(id, { tags: { add: ["admin"] } });
  await db.sync();
  await restore();
  await db.sync();
  expect(findingsOn(node)).toHaveLength(findings);
});

const NORTH = { reads: ["north"], writes: ["north"] };
const SMALL_CHUNKS = { entriesMax: 1, bytesMax: 1_000_000 };

/** Lets a new node confirm that a device has added an element, and removes the element there. */
const removeOnNewNode = async (options: NodeOptions) => {
  const { db, device, id, world } = await oneDevice(1, { replica: { area: "area", chunk: SMALL_CHUNKS } });
  world.grant("ann", ["north"]);
  const [first, second] = [await world.addNode(options), await world.addNode(options)];
  // Without an earlier pull of some change, a node would receive the entries in the order of their UUIDs.
  await first.db.kinds.task.create({ area: "north", title: "Other" });
  await world.pull(second, first);
  const backup = await Array.fromAsync(first.db.backup(), (bytes) => bytes.slice());
  device.node = first;
  await syncWithin(db, 4);
  await db.kinds.task.modify(id, { tags: { add: ["admin"] } });
  await db.sync();
  world.nowMs += 1_000;
  // A pull sends entries in the order of their last change, so these writes put the receipt far ahead of the task.
  for (let at = 0; at < 100; at += 1) await first.db.kinds.task.create({ area: "north", title: "Other" });
  await first.db.kinds.task.modify(id, { tags: { remove: ["admin"] } });
  world.nowMs += 1_000;
  const resendTo = async (node: TestNode): Promise<void> => {
    device.node = node;
    await syncWithin(db, 4);
    expect((await node.db.kinds.task.get(id))?.attributes.tags).toEqual(["admin"]);
  };
  return { backup, first, id, resendTo, second, world };
};

const ROLES = [
  { role: "site", site: NORTH },
  { role: "full node", site: undefined },
];

test.for(ROLES)("a $role reports a set's change that a node without a link to it has confirmed", async ({ site }) => {
  const { id, resendTo, second } = await removeOnNewNode({ site });
  await resendTo(second);
  expect(findingsOn(second)).toMatchObject([{ uuid: id, attribute: "tags" }]);
});

test("a node reports a set's change of which an interrupted pull has brought only the receipt", async () => {
  const { first, id, resendTo, second, world } = await removeOnNewNode({});
  await world.pull(second, first, 60);
  expect((await second.db.kinds.task.query()).entries.length).toBeGreaterThan(2);
  await resendTo(second);
  expect(findingsOn(second)).toMatchObject([{ uuid: id, attribute: "tags" }]);
});

test.for(ROLES)("the cold spare of a $role does not report a set's change that it has lost", async ({ site }) => {
  const { backup, first, resendTo, world } = await removeOnNewNode({ site });
  const spare = await world.addCluster({ origin: first.origin, site });
  await spare.db.restore({ backup: ReadableStream.from(backup), discardLocalChanges: true });
  await resendTo(spare);
  expect(findingsOn(spare)).toEqual([]);
});

test("a site that has joined again on an empty disk does not report a set's change that it has lost", async () => {
  const { first, resendTo, world } = await removeOnNewNode({ site: NORTH });
  world.nodes[0]?.sites.splice(0);
  const successor = await world.addNode({ origin: first.origin, site: NORTH });
  await resendTo(successor);
  expect(findingsOn(successor)).toEqual([]);
});

test("a resent increment of a deleted entry is reported if a partner is missing", async () => {
  const { db, id, node, world } = await oneDevice(1, { sync: { deletedReferences: "accept" } });
  const [partner, restore] = [await world.addNode(), await node.backUp()];
  await db.sync();
  await db.transact(async ({ kinds }) => {
    await kinds.task.modify(id, { votes: { increment: -1 } });
    await kinds.task.create({ area: "north", title: "Sale", blockedBy: id });
  });
  await db.sync();
  await restore();
  await node.db.kinds.task.delete(id);
  addUnreachable(node, partner);
  await db.sync();
  expect(findingsOn(node)).toMatchObject([{ uuid: id, attribute: "votes" }]);
});

test("a resent upload is listed as a conflict with a partner's later removal", async () => {
  const { comment, db, id, node, world } = await photoWorld();
  const [partner, restore] = [await world.addNode(), await node.backUp()];
  await comment.putFile(id, "photo", jpeg("tea"));
  await db.sync();
  await world.pull(partner, node);
  world.nowMs += 1_000;
  await partner.db.modify(id, { image: REMOVE });
  world.nowMs += 1_000;
  await restore();
  await db.sync();
  await world.pull(node, partner);
  expect((await node.db.conflicts()).conflicts).toMatchObject([{ uuid: id, attribute: "image" }]);
});
