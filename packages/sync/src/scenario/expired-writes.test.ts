// Tests that a device lists the expired writes which its node lacks, instead of deleting their last copy.
import { describe, expect, test } from "vitest";
import { oneDevice } from "../testing/one-device.js";
import { jpeg, photoWorld } from "../testing/photo-world.js";
import { DAY_MS } from "../testing/sync-world.js";

const setUp = async () => {
  const shop = await oneDevice(1);
  const sell = async (...titles: string[]): Promise<void> => {
    for (const title of titles) await shop.db.kinds.task.create({ area: "north", title });
    await shop.db.sync();
  };
  const listed = () => shop.db.status().rejected.map(({ code, writes }) => [code, writes[0]?.changes.title]);
  return { ...shop, sell, listed };
};

test.for([7, 30])("after %i days, exactly the missing writes are listed, and can be retried", async (days) => {
  const { world, node, db, sell, listed } = await setUp();
  await sell("Saved");
  const restore = await node.backUp();
  const titles = Array.from({ length: 30 }, (_, at) => `Lost ${at}`);
  await sell(...titles);
  await restore();
  world.nowMs += days * DAY_MS;
  await node.db.purge();
  await db.sync();
  expect(listed()).toEqual(titles.map((title) => ["outcome_unknown", title]));
  expect(node.db.status().losses?.[0]?.message).toContain("list of rejected writes on the device");
  for (const { id } of db.status().rejected) await db.retry(id);
  await db.sync();
  expect([await node.db.kinds.task.count(), listed()]).toEqual([32, []]);
});

test.for([1, 2, 3, 4])("the list survives the loss of response %i, and a restart of the client", async (lost) => {
  const { world, node, device, db, sell } = await setUp();
  const restore = await node.backUp();
  await sell("Lost");
  await restore();
  world.nowMs += 7 * DAY_MS;
  let count = 0;
  device.faultOf = () => (++count === lost ? "lose-response" : undefined);
  await db.sync().catch(() => undefined);
  await db.close();
  device.faultOf = () => undefined;
  const reopened = await device.openTab();
  await reopened.sync();
  expect(reopened.status().rejected).toMatchObject([{ writes: [{ changes: { title: "Lost" } }] }]);
});

test("no later write is rejected because of a listed write", async () => {
  const { world, node, db, id } = await setUp();
  const restore = await node.backUp();
  await db.sync();
  await db.kinds.task.modify(id, { votes: { increment: 1 } });
  await db.sync();
  await restore();
  world.nowMs += 7 * DAY_MS;
  await db.kinds.task.modify(id, { votes: 5, status: "counted" });
  await db.sync();
  expect([(await node.db.kinds.task.get(id))?.attributes.status, db.status().rejected.length]).toEqual(["counted", 1]);
});

test.for([false, true])("nothing that another cluster has confirmed is listed (restored: %s)", async (isRestored) => {
  const { world, device, db, sell, listed } = await setUp();
  await sell("Elsewhere");
  device.node = await world.addCluster();
  await db.switchDatabase();
  if (isRestored) {
    await device.node.db.kinds.task.create({ area: "north", title: "Imported" });
    const restore = await device.node.backUp();
    await sell("Lost");
    await restore();
  }
  world.nowMs += 7 * DAY_MS;
  await db.sync();
  expect(listed()).toEqual(isRestored ? [["outcome_unknown", "Lost"]] : []);
});

test("an upload is listed with its file", async () => {
  const { world, node, db, comment, id, onNode } = await photoWorld();
  const restore = await node.backUp();
  await comment.putFile(id, "photo", jpeg("signed"));
  await db.sync();
  await restore();
  world.nowMs += 7 * DAY_MS;
  await db.sync();
  expect(db.status().rejected).toMatchObject([{ code: "outcome_unknown", entry: id, attribute: "photo" }]);
  for (const item of db.status().rejected) await db.retry(item.id);
  await db.sync();
  expect(await onNode()).toBe("signed");
});

test.for(["queued", "resent"])("an upload is listed if the %s deletion of its entry is rejected", async (state) => {
  const { world, node, db, comment, id, task, onNode } = await photoWorld();
  const restore = await node.backUp();
  await comment.putFile(id, "photo", jpeg("signed"));
  await db.sync();
  world.nowMs += 3 * DAY_MS;
  await db.kinds.task.delete(task);
  if (state === "resent") await db.sync();
  await restore();
  world.grant("ann", ["north"], { allows: () => false });
  world.nowMs += 4 * DAY_MS;
  await db.sync();
  const codes = db.status().rejected.map(({ code }) => code);
  expect(codes.sort()).toEqual(["not_allowed", "outcome_unknown"]);
  world.grant("ann", ["north"]);
  for (const item of db.status().rejected) if (item.attribute === "photo") await db.retry(item.id);
  await db.sync();
  expect(await onNode()).toBe("signed");
});

describe.for(["resent", "unanswered"])("a write that was %s during a gap", (cause) => {
  test.for([true, false])("is listed only if a further restore loses it (lost: %s)", async (isLost) => {
    const { world, node, db, device, sell, listed } = await setUp();
    const restore = await node.backUp();
    await sell("Expired");
    world.nowMs += 3 * DAY_MS;
    if (cause === "unanswered") device.failNextWrite("lose-request");
    await sell("Confirmed in the gap").catch(() => undefined);
    await restore();
    world.nowMs += 4 * DAY_MS;
    const restoreEarlier = await node.backUp();
    await db.sync();
    expect(await node.db.kinds.task.count()).toBe(2);
    const restoreLater = await node.backUp();
    await node.db.kinds.task.create({ area: "north", title: "Seen by the device" });
    await db.sync();
    await (isLost ? restoreEarlier : restoreLater)();
    world.nowMs += 7 * DAY_MS;
    await db.sync();
    expect(listed().map(([, title]) => title)).toEqual(isLost ? ["Expired", "Confirmed in the gap"] : ["Expired"]);
  });
});
