// A restored node executes a resend while its partner, which has a later write, is unreachable.
import { expect, test } from "vitest";
import { oneDevice } from "../testing/one-device.js";
import { jpeg, photoWorld } from "../testing/photo-world.js";
import type { TestNode } from "../testing/sync-world.js";

/** Adds a partner that cannot be reached, and returns a function that removes it. */
const addUnreachable = (node: TestNode, { origin }: TestNode): (() => void) =>
  node.db.addPartner({ origin, type: "pull", connect: () => Promise.reject(new Error("unreachable")) });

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
