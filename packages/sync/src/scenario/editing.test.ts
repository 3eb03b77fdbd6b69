// Tests writes from forms, and how a user recovers rejected work.
import type { KindChanges, Uuid } from "@concordat/client";
import { describe, expect, test } from "vitest";
import { KINDS } from "../testing/board-kinds.js";
import { oneDevice } from "../testing/one-device.js";

const setUp = async () => {
  const all = await oneDevice(1);
  const { db, id, node } = all;
  await db.sync();
  return {
    ...all,
    task: db.kinds.task,
    colleague: (changes: KindChanges<typeof KINDS.task>) => node.db.kinds.task.modify(id, changes),
    onServer: async (uuid: Uuid = id) => (await node.db.kinds.task.get(uuid))?.attributes,
    firstId: () => db.status().rejected[0]?.id as string,
  };
};

describe("seen", () => {
  test("a form keeps the changes that arrived while it was open", async () => {
    const { colleague, db, id, onServer, task } = await setUp();
    await task.modify(id, { due: new Date(1) });
    await db.sync();
    const seen = (await task.get(id))?.attributes;
    await colleague({ title: "theirs", votes: { increment: 5 }, tags: ["theirs"], notes: { a: 1 } });
    await db.sync();
    const own = { due: new Date(2), status: "done" };
    await task.modify(id, { ...seen, ...own, votes: 1, tags: ["mine"], notes: { b: 2 } }, { seen });
    await db.sync();
    expect(await onServer()).toMatchObject({
      ...own,
      title: "theirs",
      votes: 6,
      tags: ["mine", "theirs"],
      notes: { a: 1, b: 2 },
    });
  });

  test.for([
    [{ status: "mine" }, { status: "theirs" }],
    [{ notes: { a: "mine" } }, { notes: { a: "theirs" } }],
  ] as const)("a conflict that the cache shows is listed at once: %o", async ([mine, theirs]) => {
    const { colleague, db, firstId, id, onServer, task } = await setUp();
    const seen = (await task.get(id))?.attributes;
    await colleague(theirs);
    await db.sync();
    await task.modify(id, theirs, { seen });
    await task.modify(id, mine, { seen });
    expect(db.status().rejected).toMatchObject([{ code: "version_mismatch", entry: id, writes: [{}] }]);
    expect((await task.get(id))?.attributes).toMatchObject(theirs);
    await db.retry(firstId());
    await db.sync();
    expect(await onServer()).toMatchObject(mine);
  });
});

describe("rejected work", () => {
  test("keystrokes become one item, even if they exceed the size of a transaction together", async () => {
    const { colleague, db, device, firstId, id, onServer, task } = await setUp();
    await colleague({ title: "theirs", status: "theirs" });
    for (let at = 1; at <= 40; at += 1) await task.modify(id, { title: "y".repeat(20_000 + at) });
    await task.modify(id, { status: "mine" });
    await db.sync();
    expect(db.status().rejected.map(({ writes }) => writes.length)).toEqual([40, 1]);
    expect(device.sent.length).toBeLessThan(12);
    await db.retry(firstId());
    await db.sync();
    expect([(await onServer())?.title.length, db.status().rejected.length]).toEqual([20_040, 1]);
  });

  test("a retry skips a faulty value that the user has already replaced", async () => {
    const { db, firstId, id, onServer, task } = await setUp();
    await task.create({ area: "north", title: "other", code: "a" });
    for (const code of ["a", "ab"]) await task.modify(id, { code });
    await db.sync();
    await db.retry(firstId());
    await db.sync();
    expect([(await onServer())?.code, db.status().rejected]).toEqual(["ab", []]);
  });

  test("an amendment corrects a parent, keeps the UUIDs, and keeps the steps that allows requires", async () => {
    const { db, firstId, node, onServer, task, world } = await setUp();
    world.grant("ann", ["north"], {
      allows: ({ before, after }) => before !== undefined || Object(after?.attributes).status !== "done",
    });
    const parent = await task.create({ area: "west", title: "parent", tags: ["a", "b"], notes: { a: 1 }, votes: 1 });
    const kept = await db.kinds.comment.create({ task: parent });
    const dropped = await db.kinds.comment.create({ task: parent });
    await task.modify(parent, { status: "done" });
    await db.sync();
    await expect(db.retry(firstId(), () => Promise.reject(7))).rejects.toBe(7);
    expect(db.status().rejected.map(({ writes }) => writes.length)).toEqual([4]);
    const corrected = { area: "north", tags: ["b", "c"], notes: { b: 2 }, votes: 3 };
    await db.retry(firstId(), async ({ kinds }) => {
      const blockedBy = await kinds.task.create({ area: "north", title: "new" });
      await kinds.task.modify(parent, { ...corrected, blockedBy });
      await kinds.comment.delete(dropped);
    });
    await db.sync();
    expect(await onServer(parent)).toEqual({
      ...corrected,
      title: "parent",
      status: "done",
      blockedBy: expect.any(String),
    });
    expect([(await node.db.kinds.comment.query()).entries, db.status().rejected]).toMatchObject([[{ uuid: kept }], []]);
  });

  test("an invalid entry names its attribute, and a retry uses a value that was filled in later", async () => {
    const { db, firstId, node, onServer, task } = await setUp();
    const { code: _, ...others } = KINDS.task;
    await node.restart({ ...KINDS, task: { ...others, sku: { type: "string", required: true, stored: "code" } } });
    const uuid = await task.create({ area: "north", title: "old page" });
    await task.modify(uuid, { code: "c" });
    await db.sync();
    expect(db.status().rejected).toMatchObject([{ code: "entry_invalid", entry: uuid, attribute: "code" }]);
    await db.retry(firstId());
    await db.sync();
    expect(await onServer(uuid)).toMatchObject({ sku: "c" });
  });
});
