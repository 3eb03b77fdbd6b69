// Tests transactions that delete, or count on, an entry that somebody else has deleted in the meantime.
import type { ClientTransaction } from "@concordat/client";
import type { Uuid } from "@concordat/replica";
import { describe, expect, test } from "vitest";
import { oneDevice, syncWithin } from "../testing/one-device.js";
import { votesOn, withoutMembers } from "../testing/plain-client.js";
import { type Board, Device, type Fault } from "../testing/sync-world.js";

type Companion = (transaction: ClientTransaction<Board>, account: Uuid) => Promise<unknown>;

const refund: Companion = ({ kinds }, account) => kinds.task.modify(account, { votes: { increment: 7 } });
const addCreditNote: Companion = ({ kinds }, account) => kinds.comment.create({ task: account });
const setStatus: Companion = ({ kinds }, account) => kinds.task.modify(account, { status: "free" });

/** Lets two offline tablets delete the same entry, each together with another write. */
const voidTwice = async (companion: Companion, hasCheck = true) => {
  const { world, node, ids, db: first } = await oneDevice(2);
  const [sale, account] = ids as [Uuid, Uuid];
  const device = new Device(world, "ann");
  if (!hasCheck) device.prepare = async (request) => withoutMembers(request, "seen");
  const second = await device.openTab();
  for (const db of [first, second]) {
    await db.sync();
    await db.transact(async (transaction) => {
      await companion(transaction, account);
      await transaction.kinds.task.delete(sale);
    });
  }
  for (const db of [first, second]) await db.sync();
  const { comment, task } = node.db.kinds;
  const effects = async () => ({ votes: (await task.get(account))?.attributes.votes, notes: await comment.count() });
  return { effects, sale, second };
};

test.for([
  ["counts", refund, { votes: 7, notes: 0 }],
  ["creates", addCreditNote, { votes: 0, notes: 1 }],
] as const)("a second deletion that also %s is rejected, and so is its retry", async ([, companion, once]) => {
  const { effects, sale, second } = await voidTwice(companion);
  for (const { id } of second.status().rejected) await second.retry(id);
  await second.sync();
  expect(second.status().rejected).toMatchObject([
    { code: "entry_not_found", entry: sale, message: expect.stringContaining("already deleted") },
  ]);
  expect(await effects()).toEqual(once);
});

test("a second deletion is accepted if the rest of its transaction is idempotent", async () => {
  expect((await voidTwice(setStatus)).second.status().rejected).toEqual([]);
});

test("a second deletion is accepted from a client whose deletions carry no check", async () => {
  const { effects, second } = await voidTwice(refund, false);
  expect([second.status().rejected, await effects()]).toEqual([[], { votes: 14, notes: 0 }]);
});

test.for([
  ["accept", ["Sale"]],
  ["reject", []],
] as const)("with deletedReferences: %s, counting on a deleted entry keeps %j", async ([deletedReferences, kept]) => {
  const { node, id, db } = await oneDevice(1, { sync: { deletedReferences } });
  await db.sync();
  for (const [created, changes] of [
    [{ title: "Sale", blockedBy: id }, {}],
    [{ title: "No reference", code: id }, {}],
    [{ title: "More than an increment", blockedBy: id }, { status: "sold" }],
  ] as const)
    await db.transact(async ({ kinds }) => {
      await kinds.task.modify(id, { votes: { increment: -1 }, ...changes });
      await kinds.task.create({ area: "north", ...created });
    });
  await node.db.kinds.task.delete(id);
  await db.sync();
  expect((await node.db.kinds.task.query()).entries.map(({ attributes }) => attributes.title)).toEqual(kept);
  expect((await node.db.conflicts()).conflicts).toHaveLength(kept.length);
});

describe("a sale whose increment is skipped, because its product is deleted", () => {
  const setUp = async () => {
    const all = await oneDevice(1, { replica: { history: true }, sync: { deletedReferences: "accept" } });
    const { db, id, node, world } = all;
    const partner = await world.addNode();
    await db.sync();
    const sell = (increment: number) =>
      db.transact(async ({ kinds }) => {
        await kinds.task.modify(id, { votes: { increment } });
        await kinds.task.create({ area: "north", title: "Sale", blockedBy: id });
      });
    /** Deletes the product, lets `resend` run, reverts the deletion, and makes another sale. */
    const sellAfterRevert = async (resend: () => Promise<unknown>): Promise<void> => {
      const { transactionId } = await node.db.transact((tx) => tx.delete(id));
      await resend();
      await node.db.revert({ transactions: [transactionId as Uuid] });
      await syncWithin(db, 3);
      await sell(10);
      await syncWithin(db, 3);
      await world.meet();
    };
    return { ...all, partner, sell, sellAfterRevert };
  };

  test.for([
    ["a confirmed sale", undefined],
    ["an unanswered sale", "lose-response"],
  ] as const)("does not hide the original of %s after a restore and a revert", async ([, fault]) => {
    const { db, device, id, node, partner, sell, sellAfterRevert, world } = await setUp();
    const restore = await node.backUp();
    await sell(1);
    if (fault) device.failNextWrite(fault);
    await db.sync().catch(() => undefined);
    await world.meet();
    await restore();
    await sellAfterRevert(() => syncWithin(db, 3));
    expect([await votesOn(node, id), await votesOn(partner, id), db.status().rejected]).toEqual([11, 11, []]);
  });

  test("does not hide the original on a node that the client has left after a lost response", async () => {
    const { db, device, id, node, partner, sell, sellAfterRevert, world } = await setUp();
    await world.meet();
    await db.sync();
    device.node = partner;
    await sell(1);
    device.failNextWrite("lose-response");
    await expect(db.sync()).rejects.toMatchObject({ code: "offline" });
    device.node = node;
    await sellAfterRevert(() => syncWithin(db, 3));
    expect([await votesOn(node, id), await votesOn(partner, id), db.status().rejected]).toEqual([11, 11, []]);
  });

  test("causes no warning on another node, although the response that closed the ID was lost", async () => {
    const { db, device, id, node, partner, sell, world } = await setUp();
    const other = await node.db.kinds.task.create({ area: "north", title: "Tea" });
    const fail = async (fault: Fault): Promise<void> => {
      device.failNextWrite(fault);
      await expect(db.sync()).rejects.toMatchObject({ code: "offline" });
    };
    await sell(1);
    await fail("lose-request");
    const { transactionId } = await node.db.transact((tx) => tx.delete(id));
    await db.sync();
    await node.db.revert({ transactions: [transactionId as Uuid] });
    await world.meet();
    await db.sync();
    await sell(10);
    await fail("lose-request");
    await fail("lose-response");
    await db.sync();
    await db.kinds.task.modify(other, { votes: { increment: 5 } });
    await db.sync();

    world.logged.length = 0;
    device.node = partner;
    await syncWithin(db, 3);
    expect([await votesOn(partner, id), await votesOn(partner, other), world.logged]).toEqual([10, 5, []]);
  });

  test("keeps the client's ID while the product stays deleted", async () => {
    const { db, device, id, node, sell } = await setUp();
    const other = await node.db.kinds.task.create({ area: "north", title: "Tea" });
    const restore = await node.backUp();
    for (const increment of [1, 1]) await sell(increment);
    await db.sync();
    await restore();
    await node.db.kinds.task.delete(id);
    await syncWithin(db, 3);
    await db.kinds.task.modify(other, { votes: { increment: 5 } });
    await db.sync();
    const clients = new Set(device.sent.map((body) => JSON.parse(body).client));
    expect([await votesOn(node, other), clients.size]).toEqual([5, 1]);
  });
});
