// Tests that a client's write states what it depended on: conditions, deletions, and the reads of `allows`.

import type { Client, ClientTransaction, Uuid } from "@concordat/client";
import { defineKinds, REMOVE } from "@concordat/replica";
import { withRemovals } from "@concordat/replica/internal";
import { describe, expect, onTestFinished, test } from "vitest";
import { KINDS } from "../testing/board-kinds.js";
import { syncWithin } from "../testing/one-device.js";
import { jpeg, photoWorld, storedFile } from "../testing/photo-world.js";
import { type Board, Device, SyncWorld, type WorldOptions } from "../testing/sync-world.js";

const codesOf = (db: Pick<Client<Board>, "status">) => db.status().rejected.map(({ code }) => code);

const firstRejected = (db: Pick<Client<Board>, "status">): string => db.status().rejected[0]?.id as string;

/** Starts two nodes with one open task, which stands for an order, and a client of the first node. */
const setUp = async (replica: WorldOptions["replica"] = {}) => {
  const world = new SyncWorld({ replica: { area: "area", chunk: { entriesMax: 1, bytesMax: 1_000_000 }, ...replica } });
  onTestFinished(() => world.close());
  const a = await world.addNode();
  const id = await a.db.kinds.task.create({ area: "north", title: "Table 4" });
  const b = await world.addNode();
  world.grant("ann", ["north"]);
  const device = new Device(world, "ann");
  const db = await device.openTab({ kinds: (replica.kinds ?? KINDS) as Board });
  await db.sync();
  return { world, a, b, id, device, db };
};

/** This code runs on a client and on a replica. */
const pay =
  (id: Uuid) =>
  async ({ kinds }: ClientTransaction<Board>): Promise<Uuid> => {
    await kinds.task.expect(id, { status: "open" });
    await kinds.task.modify(id, { status: "paid" });
    return kinds.comment.create({ task: id, text: "payment" });
  };

describe("a condition", () => {
  test("rejects the second payment, ignores other attributes, and survives an amended retry", async () => {
    const { a, id, db } = await setUp();
    await db.transact(pay(id));
    await a.db.transact(pay(id));
    for (const side of [db, a.db])
      await expect(side.transact(pay(id))).rejects.toMatchObject({ code: "version_mismatch", attribute: "status" });
    await db.sync();
    await db.retry(firstRejected(db), (tx) => tx.kinds.task.modify(id, { status: "void" }));
    await db.sync();
    expect(db.status().rejected).toMatchObject([{ attribute: "status", writes: [{ op: "modify" }, { op: "create" }] }]);
    expect(await a.db.kinds.comment.count()).toBe(1);

    await a.db.kinds.task.modify(id, { status: "open", title: "Table 5" });
    await db.sync();
    await db.retry(firstRejected(db));
    await db.sync();
    expect([codesOf(db), await a.db.kinds.comment.count()]).toEqual([[], 2]);
  });

  test("is named as the cause of a rejection, before and after a retry", async () => {
    const { a, id, db } = await setUp();
    const rejected = [{ message: expect.stringContaining("A retry fails too") }];
    await db.transact(pay(id));
    await a.db.transact(pay(id));
    await db.sync();
    expect(db.status().rejected).toMatchObject(rejected);
    await db.retry(firstRejected(db));
    await db.sync();
    expect(db.status().rejected).toMatchObject(rejected);
  });

  test("is not blamed if it holds, and another attribute has changed", async () => {
    const { a, id, db } = await setUp();
    await db.transact(async (tx) => {
      await pay(id)(tx);
      await tx.kinds.task.modify(id, { title: "Table 5" });
    });
    await a.db.kinds.task.modify(id, { title: "Table 6" });
    await db.sync();
    expect(db.status().rejected[0]?.message).toBe('Cannot save "title". Somebody else has changed the same value.');
  });

  test.for([
    [{ votes: 0 }, { votes: 1 }],
    [{ tags: [] }, { tags: ["b", "a"] }],
    [{ notes: {} }, { notes: { b: 1, a: 2 } }],
    [{ due: undefined }, { due: new Date(0) }],
    [{ status: undefined }, { status: "paid" }],
  ] as const)("compares %o as a read returns it, on both sides", async ([before, after]) => {
    const { a, id, db } = await setUp();
    const comment = (values: object) => async (tx: ClientTransaction<Board>) => {
      await tx.kinds.task.expect(id, values);
      await tx.kinds.comment.create({ task: id });
    };
    for (const side of [db, a.db]) await side.transact(comment(before));
    await db.sync();
    await db.transact(comment(before));
    await a.db.kinds.task.modify(id, after as never);
    await db.sync();
    for (const side of [db, a.db]) await side.transact(comment(after));
    await db.sync();
    expect([codesOf(db), await a.db.kinds.comment.count()]).toEqual([["version_mismatch"], 4]);
  });

  test("needs only the right to read, and is an error where it could protect nothing", async () => {
    const { world, a, id, db } = await setUp();
    world.grant("ann", ["north", "south"], { writes: ["south"] });
    await db.transact(async ({ kinds }) => {
      await kinds.task.expect(id, { title: "Table 4" });
      await kinds.project.create({ area: "south" });
    });
    await db.sync();
    expect([codesOf(db), await a.db.kinds.project.count()]).toEqual([[], 1]);
    for (const side of [db, a.db]) {
      await expect(side.kinds.task.expect(id, {})).rejects.toMatchObject({ code: "invalid_argument" });
      const misspelt = (tx: ClientTransaction<Board>) => tx.kinds.task.expect(id, { state: "open" } as never);
      await expect(side.transact(misspelt)).rejects.toMatchObject({ code: "invalid_change" });
    }
  });

  test("keeps its writes when a retry corrects an earlier transaction", async () => {
    const { world, a, id, db } = await setUp();
    world.grant("ann", ["north"], { allows: () => false });
    await db.kinds.task.modify(id, { status: "served" });
    await db.transact(async ({ kinds }) => {
      await kinds.task.expect(id, { status: "served" });
      await kinds.task.modify(id, { status: "paid" });
      await kinds.comment.create({ task: id });
    });
    await db.sync();
    world.grant("ann", ["north"]);
    await db.retry(firstRejected(db));
    await db.sync();
    expect([codesOf(db), await a.db.kinds.comment.count()]).toEqual([[], 1]);
  });

  test.for([true, false])("is replayed on a second node (confirmed: %s)", async (isConfirmed) => {
    const { world, a, b, id, device, db } = await setUp();
    await db.transact(pay(id));
    const other = await db.kinds.task.create({ area: "north", title: "Table 5", votes: 1 });
    await db.transact(pay(other));
    await db.kinds.task.delete(other);
    if (!isConfirmed) device.failNextWrite("lose-response");
    await db.sync().catch(() => undefined);
    device.node = b;
    await db.sync();
    expect([codesOf(db), await b.db.kinds.task.count(), await b.db.kinds.comment.count()]).toEqual([[], 1, 1]);
    await world.meet();
    expect(await a.db.kinds.comment.count({ task: id })).toBe(1);
  });

  test("does not fail on the writes of its own transaction after an incomplete pull", async () => {
    const { world, a, b, id, device, db } = await setUp();
    const { result: payment } = await db.transact(pay(id));
    await db.sync();
    for (let at = 0; at < 60; at += 1) await a.db.kinds.salary.create({});
    await a.db.kinds.comment.modify(payment, { text: "checked" });
    await world.pull(b, a, 40);
    expect([await b.db.kinds.task.count({ status: "paid" }), await b.db.kinds.comment.count()]).toEqual([1, 0]);
    device.node = b;
    await db.sync();
    expect([codesOf(db), await b.db.kinds.comment.count()]).toEqual([[], 1]);
  });
});

describe("a deletion", () => {
  const kinds = defineKinds({ ...KINDS, task: { ...KINDS.task, tip: { type: "json" } } });

  test.for([
    [undefined, 0],
    [0, undefined],
    [undefined, []],
    [{}, []],
    [undefined, null],
    ["", undefined],
  ])("notices a change from %o to %o", async ([before, after]) => {
    const { a, id, db } = await setUp({ kinds });
    await a.db.kinds.task.modify(id, withRemovals({ tip: before } as never));
    await db.sync();
    await db.kinds.task.delete(id);
    await a.db.kinds.task.modify(id, withRemovals({ tip: after } as never));
    await db.sync();
    expect(db.status().rejected).toMatchObject([{ code: "version_mismatch", entry: id }]);
  });

  test.for([
    [{ votes: 0, tags: [], notes: {}, status: "open" }, { title: "y" }],
    [
      { votes: 2, tags: ["b", "a"], notes: { b: 1, a: 2 } },
      { votes: 0, tags: [], notes: {} },
    ],
    [
      { due: new Date(5), tip: { b: new Uint8Array(1), a: [null, 0.5] } },
      { tags: { add: ["c"] }, notes: { set: { a: 0 } } },
    ],
    [{ status: "paid" }, { status: REMOVE, votes: { increment: 0 }, tags: { remove: ["c"] } }],
  ])("accepts the user's own writes, whether sent or not (%#)", async ([created, changes]) => {
    const { a, db } = await setUp({ kinds });
    for (const sentSteps of [0, 1, 2]) {
      const task = await db.kinds.task.create({ area: "north", title: "x", ...created } as never);
      await db.kinds.comment.create({ task });
      if (sentSteps > 0) await db.sync();
      await db.kinds.task.modify(task, changes as never);
      if (sentSteps > 1) await db.sync();
      await db.kinds.task.delete(task);
    }
    await db.sync();
    expect([codesOf(db), await a.db.kinds.task.count()]).toEqual([[], 1]);
  });

  test("notices a new or changed child, and a retry removes only what is visible then", async () => {
    const { a, id, db } = await setUp();
    await db.kinds.task.delete(id);
    const child = await a.db.kinds.comment.create({ task: id });
    await db.sync();
    expect(db.status().rejected).toMatchObject([{ code: "version_mismatch", entry: id }]);
    await db.retry(firstRejected(db));
    await a.db.kinds.comment.modify(child, { text: "changed" });
    await db.sync();
    expect(codesOf(db)).toEqual(["version_mismatch"]);
    await db.retry(firstRejected(db));
    await db.sync();
    expect([codesOf(db), await a.db.kinds.task.count()]).toEqual([[], 0]);
  });

  test.for([true, false])("notices another user's file (%s), but not its own upload", async (isReplaced) => {
    const { comment, comments, db, id } = await photoWorld();
    await comments.modify(id, { photo: storedFile("first") });
    await db.sync();
    await comment.putFile(id, "photo", jpeg("mine"));
    await comment.delete(id);
    if (isReplaced) await comments.modify(id, { photo: storedFile("theirs") });
    await db.sync();
    expect(await comments.count()).toBe(isReplaced ? 1 : 0);
  });

  test("succeeds from a page that lacks a child kind and an attribute", async () => {
    const { world, a, id } = await setUp();
    await a.db.kinds.comment.create({ task: id });
    await a.db.kinds.task.modify(id, { due: new Date(0), votes: 0 });
    const old = await new Device(world, "ann").openTab({ kinds: { task: { title: KINDS.task.title } } });
    await old.sync();
    await old.kinds.task.delete(id);
    await old.sync();
    expect([codesOf(old), await a.db.kinds.comment.count()]).toEqual([[], 0]);
  });
});

describe("allows", () => {
  test("reads the writes before its own, but no later ones, and gives a reason", async () => {
    const { world, db } = await setUp();
    world.grant("ann", ["north"], {
      allows: async (change, { kinds }) => {
        const task = change.kind === "comment" && change.after?.attributes.task;
        expect(kinds.task).not.toHaveProperty("modify");
        return !task || (await kinds.task.get(task))?.attributes.status === "open" || { reason: "Paid. ".repeat(50) };
      },
    });
    const { result: task } = await db.transact(async ({ kinds }) => {
      const created = await kinds.task.create({ area: "north", title: "Table 5" });
      await kinds.comment.create({ task: created });
      await kinds.task.modify(created, { status: "paid" });
      return created;
    });
    await db.kinds.comment.create({ task });
    await db.sync();
    const reason = "Paid. ".repeat(50).slice(0, 200);
    expect(db.status().rejected).toMatchObject([{ code: "not_allowed", reason, message: reason, writes: [{}] }]);
  });

  test("sees the move of a new child as a move, and not as a second creation", async () => {
    const { world, db, id } = await setUp();
    const changes: string[] = [];
    world.grant("ann", ["north", "south"], {
      allows: ({ before, kind }) => {
        if (kind === "comment") changes.push(before ? "move" : "creation");
        return true;
      },
    });
    await db.transact(async ({ kinds }) => {
      await kinds.comment.create({ task: id });
      await kinds.task.modify(id, { area: "south" });
    });
    await db.sync();
    expect(changes).toEqual(["creation", "move"]);
  });

  test("sees the other transactions of the same commit", async () => {
    const { world, a, id } = await setUp();
    world.grant("ann", ["north"], { allows: async (_, { kinds }) => (await kinds.comment.count({ task: id })) <= 1 });
    const tablets = await Promise.all([1, 2, 3, 4].map(() => new Device(world, "ann").openTab()));
    for (const tablet of tablets) await tablet.sync().then(() => tablet.kinds.comment.create({ task: id }));
    await Promise.all(tablets.map((tablet) => tablet.sync()));
    expect(await a.db.kinds.comment.count()).toBe(1);
  });

  test("with a faulty query is logged, and rejects nothing", async () => {
    const { world, id, db } = await setUp();
    world.grant("ann", ["north"], { allows: async (_, { kinds }) => (await kinds.task.count({ x: 1 } as never)) > 0 });
    await db.kinds.comment.create({ task: id });
    await expect(syncWithin(db, 2)).rejects.toMatchObject({ code: "server_error" });
    expect([codesOf(db), world.logged.at(-1)]).toMatchObject([[], { code: "invalid_argument" }]);
  });
});
