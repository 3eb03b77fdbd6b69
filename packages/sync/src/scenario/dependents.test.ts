// Tests the parts of the rule for dependencies that the outbox's model test does not reach.
import { describe, expect, test } from "vitest";
import { syncWithin } from "../testing/one-device.js";
import { loadClient } from "../testing/released-library.js";
import { itemSizesOf, retryAll, strictServer } from "../testing/strict-server.js";
import { Device } from "../testing/sync-world.js";

test("a reversal follows its payment even if another transaction has overwritten the status in between", async () => {
  const { db, onServer, record, rejectNext } = await strictServer();
  rejectNext();
  await record({ status: "paid", votes: { increment: -30 } });
  await record({ status: "served" });
  await record({ status: "open", votes: { increment: 30 } });
  await db.sync();
  expect([itemSizesOf(db), (await onServer())?.votes]).toEqual([[6], 40]);
});

test("an increment of zero reverses nothing", async () => {
  const { db, record, rejectNext } = await strictServer();
  rejectNext();
  for (const increment of [9, 0, 9, 0]) await record({ status: increment ? "paid" : "open", votes: { increment } });
  await db.sync();
  expect(itemSizesOf(db)).toEqual([2]);
});

describe.for(["lose-request", "lose-response", "delay"] as const)("after the fault %s", (fault) => {
  test.for(["a reference", "a plain string", "a set element", "an edit"] as const)(
    "a transaction that uses a rejected new entry in %s is rejected with it",
    async (use) => {
      const { db, device, id, onServer, task, world } = await strictServer();
      world.grant("ann", ["north"], { allows: ({ after }) => Object(after?.attributes).title !== "Wrong" });
      const uuid = await task.create({ area: "north", title: "Wrong" });
      await db.transact(async ({ kinds }) => {
        await kinds.task.modify(id, { votes: { increment: 1 } });
        if (use === "a reference") await kinds.comment.create({ task: uuid });
        else if (use === "an edit") await kinds.task.modify(uuid, { status: "done" });
        else await kinds.task.modify(id, use === "a plain string" ? { code: uuid } : { tags: { add: [uuid] } });
      });
      device.failNextWrite(fault);
      await expect(db.sync()).rejects.toMatchObject({ code: "offline" });
      await db.sync();
      await world.deliverDelayed();
      expect([itemSizesOf(db), (await onServer())?.votes]).toEqual([[3], 40]);
      expect(world.rejections.filter(({ code }) => code !== "not_allowed")).toEqual([]);

      await db.retry(db.status().rejected[0]?.id ?? "", ({ kinds }) => kinds.task.modify(uuid, { title: "Right" }));
      await db.sync();
      expect([itemSizesOf(db), (await onServer())?.votes]).toEqual([[], 41]);
    },
  );

  describe("a correction", () => {
    test.for([55, 40])("to %i ignores a seen number that was rejected, and replaces the item", async (votes) => {
      const { db, id, onServer, rejectNext, task } = await strictServer();
      rejectNext();
      await task.modify(id, { votes: 550 });
      await db.sync();
      await task.modify(id, { votes }, { seen: { votes: 550 } });
      await db.sync();
      expect([itemSizesOf(db), (await onServer())?.votes]).toEqual([[], votes]);
    });

    test.for([
      { isCopied: false, expected: [[1], 28] },
      // The rejected count joins the older item, which changes the same counter.
      { isCopied: true, expected: [[2], 38] },
    ])("never erases a sale because of an older rejection (copied: $isCopied)", async ({ expected, isCopied }) => {
      const { db, id, onServer, rejectNext, task, world } = await strictServer();
      rejectNext();
      await task.modify(id, { votes: { increment: -1 } });
      await db.sync();
      world.nowMs += 1_000;
      const read = (await task.get(id))?.attributes;
      await task.modify(id, { votes: { increment: -2 } });
      await db.sync();
      await task.modify(id, { votes: { count: 30 } }, { seen: isCopied ? { ...read } : read });
      await db.sync();
      expect([itemSizesOf(db), (await onServer())?.votes]).toEqual(expected);
    });

    test("in a retry reaches a new entry, and leaves the increments of later sales in place", async () => {
      const { db, onServer, task, world } = await strictServer();
      world.grant("ann", ["north"], { allows: ({ after }) => !(Object(after?.attributes).votes > 100) });
      const uuid = await task.create({ area: "north", title: "Tea", votes: 550 });
      await db.transact(async ({ kinds }) => {
        await kinds.task.modify(uuid, { votes: { increment: -1 } });
        await kinds.comment.create({ task: uuid });
      });
      await db.sync();
      for (const { id } of db.status().rejected)
        await db.retry(id, ({ kinds }) => kinds.task.modify(uuid, { votes: 54 }));
      await db.sync();
      expect([itemSizesOf(db), (await onServer(uuid))?.votes]).toEqual([[], 54]);
    });
  });

  test("a report that a firewall always refuses does not block the queue", async () => {
    const { db, device, id, onServer, rejectNext, task } = await strictServer();
    device.faultOf = ({ writes }) => (writes.some(({ withdrawn }) => withdrawn) ? "lose-request" : undefined);
    rejectNext();
    for (const votes of [550, 55, { increment: 1 }]) await task.modify(id, { votes });
    await syncWithin(db, 4);
    expect([itemSizesOf(db), (await onServer())?.votes]).toEqual([[2], 41]);
  });

  test.for([
    ["its head", "head", "outcome_unknown"],
    ["the first assignment", "outbox/1", "write_lost"],
    ["everything", undefined, "outcome_unknown"],
  ] as const)("a store that loses %s lists the dependent assignment too", async ([, key, code]) => {
    const { device, id, onServer, db: first } = await strictServer();
    await first.close();
    // A frozen tab hears nothing of other tabs' writes.
    const open = async (name: string) => Object.assign(await device.storage.open(name), { watch: () => undefined });
    const frozen = await device.openTab({ storage: { open } });
    await frozen.kinds.task.modify(id, { votes: 550 });
    device.failNextWrite("lose-request");
    await expect(frozen.sync()).rejects.toMatchObject({ code: "offline" });
    for (const votes of [55, { increment: 1 }]) await frozen.kinds.task.modify(id, { votes });

    const store = await open(`concordat ${JSON.stringify(["http://localhost/sync", "ann"])}`);
    const cleared = [...(await store.read()).keys()].map((one) => [one, undefined] as const);
    await store.write(new Map<string, string | undefined>(key ? [[key, ""]] : cleared), { key: "", value: undefined });
    const db = await device.openTab();
    for (const tab of [db, frozen, db]) await tab.sync();
    expect(db.status().rejected).toMatchObject([{ code, mayHaveBeenApplied: true }]);
    expect(await onServer()).toMatchObject({ votes: 41 });
  });

  test("a corrected number and a written default arrive", async () => {
    const { rejectNext, world } = await strictServer();
    const node = await world.addCluster();
    const id = await node.db.kinds.task.create({ area: "north", title: "Tea", votes: 40 });
    const db = await new Device(world, "ann", node).openTab();
    await db.sync();
    rejectNext();
    for (const changes of [{ votes: 550 }, { votes: 55 }, { status: "open" }]) await db.kinds.task.modify(id, changes);
    await db.sync();
    expect(itemSizesOf(db)).toEqual([2]);
    await retryAll(db);
    expect((await node.db.get(id))?.attributes).toMatchObject({ votes: 55, status: "open" });
  });

  test.for(["retry", "discard"] as const)("%s works on the writes of version 2.0.0", async (choice) => {
    const { device, id, onServer, rejectNext } = await strictServer();
    const released = await device.withNewStorage().openTab({}, await loadClient());
    await released.sync();
    rejectNext();
    for (const title of ["ke", "kept"]) await released.kinds.task.modify(id, { title });
    await released.sync();
    await released.kinds.task.modify(id, { votes: { increment: 4 } });
    const db = await device.openTab();
    await db.sync();
    expect(db.status().rejected).not.toEqual([]);
    for (const item of db.status().rejected) await db[choice](item.id);
    await db.sync();
    const { title, votes } = Object(await onServer());
    expect([itemSizesOf(db), title === "kept", votes]).toEqual([[], choice === "retry", 44]);
  });
});

test("a retry keeps the steps of a transaction whose values no dependent transaction has corrected", async () => {
  const { db, onServer, world } = await strictServer();
  let isAvailable = false;
  // A new task must begin without a code.
  const allows = ({ before, after }: { before: unknown; after: { attributes: object } | undefined }) =>
    isAvailable && (before !== undefined || Object(after?.attributes).code === undefined);
  world.grant("ann", ["north"], { allows });
  const { result: uuid } = await db.transact(async ({ kinds }) => {
    const created = await kinds.task.create({ area: "north", title: "Tea" });
    await kinds.task.modify(created, { code: "T1" });
    return created;
  });
  await db.kinds.comment.create({ task: uuid });
  await db.sync();
  isAvailable = true;
  await retryAll(db);
  expect([itemSizesOf(db), (await onServer(uuid))?.code]).toEqual([[], "T1"]);
});
