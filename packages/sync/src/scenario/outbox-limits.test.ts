// Shows the five documented limits of the rule for dependencies, with their remedies. The model test avoids these cases.
import { expect, test } from "vitest";
import { itemSizesOf, retryAll, strictServer } from "../testing/strict-server.js";

const PAYMENT = { status: "paid", votes: { increment: -30 } };

test.for([
  [false, 1],
  [true, 0],
] as const)(
  "a refund that only creates an entry needs a condition (condition: %s)",
  async ([hasCondition, refunds]) => {
    const { db, id, node, record, rejectNext } = await strictServer();
    rejectNext();
    await record({ status: "paid" });
    await db.transact(async ({ kinds }) => {
      if (hasCondition) await kinds.task.expect(id, { status: "paid" });
      await kinds.task.modify(id, { status: "open" });
      await kinds.comment.create({ task: id, text: "refund" });
    });
    await db.sync();
    expect(await node.db.kinds.comment.count()).toBe(refunds);
  },
);

test.for([
  [[39, 38], [4]],
  [[{ increment: -1 }, { increment: -1 }], [2]],
] as const)("sales depend on each other only if they assign the stock: %j", async ([changes, sizes]) => {
  const { db, record, rejectNext } = await strictServer();
  rejectNext();
  for (const votes of changes) await record({ votes });
  await db.sync();
  expect(itemSizesOf(db)).toEqual(sizes);
});

test("visits that toggle a status and count guests up and down are listed together", async () => {
  const { db, record, rejectNext } = await strictServer();
  rejectNext();
  for (const increment of [2, -2, 3, -3])
    await record({ status: increment > 0 ? "taken" : "open", votes: { increment } });
  await db.sync();
  expect(itemSizesOf(db)).toEqual([8]);
});

test.for([
  [false, -20],
  [true, 10],
] as const)(
  "a payment that is repeated and then retried needs a condition (condition: %s)",
  async ([hasCondition, votes]) => {
    const { db, id, onServer, rejectNext } = await strictServer();
    rejectNext();
    for (const _ of ["rejected", "repeated"]) {
      await db.transact(async ({ kinds }) => {
        if (hasCondition) await kinds.task.expect(id, { status: "open" });
        await kinds.task.modify(id, PAYMENT);
      });
      await db.sync();
    }
    await retryAll(db);
    expect(await onServer()).toMatchObject({ votes });
  },
);

test("a transaction with several writes keeps its difference, so its retry fails after another assignment", async () => {
  const { db, id, onServer, record, rejectNext, task } = await strictServer();
  rejectNext();
  await record({ votes: 45 });
  await db.sync();
  await task.modify(id, { votes: 60 });
  expect(db.status().rejected).toMatchObject([{ mismatches: [{ written: 45, current: 60 }] }]);
  await retryAll(db);
  expect([await onServer(), db.status().rejected]).toMatchObject([{ votes: 60 }, [{ code: "version_mismatch" }]]);
});
