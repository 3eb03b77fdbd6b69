// A restored node executes a resend while its partner, which has a later write, is unreachable.
import { expect, test } from "vitest";
import { oneDevice } from "../testing/one-device.js";
import { jpeg, photoWorld } from "../testing/photo-world.js";
import type { TestNode } from "../testing/sync-world.js";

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
  await partner.db.modify(id, { image: undefined });
  world.nowMs += 1_000;
  await restore();
  await db.sync();
  await world.pull(node, partner);
  expect((await node.db.conflicts()).conflicts).toMatchObject([{ uuid: id, attribute: "image" }]);
});
