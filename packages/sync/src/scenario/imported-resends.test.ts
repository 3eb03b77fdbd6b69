// Tests a device that stays off until the operator has imported the entries which a restore has discarded.
import type { Client } from "@concordat/client";
import { REMOVE, recoverDiscarded, type Uuid } from "@concordat/replica";
import { describe, expect, test } from "vitest";
import { oneDevice } from "../testing/one-device.js";
import type { Board, WorldOptions } from "../testing/sync-world.js";

type Tasks = Pick<Client<Board>["kinds"]["task"], "create" | "expect" | "modify">;

const NEW_TASK = { area: "north", title: "Order", status: "draft", tags: ["new"], notes: { de: "neu" } };

const EDITS: Record<string, (tasks: Tasks, id: Uuid) => Promise<unknown>> = {
  "a register": (tasks, id) => tasks.modify(id, { status: "paid" }),
  "a register with a condition": async (tasks, id) => {
    await tasks.expect(id, { status: "draft" });
    await tasks.modify(id, { status: "paid" });
  },
  "the removal of a value": (tasks, id) => tasks.modify(id, { status: REMOVE }),
  "map keys": (tasks, id) => tasks.modify(id, { notes: { set: { en: "paid" }, remove: ["de"] } }),
  "set elements": (tasks, id) => tasks.modify(id, { tags: { add: ["paid"], remove: ["new"] } }),
};

const setUp = async (hasAllows: boolean) => {
  const discarded: string[] = [];
  const replica: WorldOptions["replica"] = {
    onDiscard: async (entries) => {
      for await (const { state } of entries) discarded.push(state);
    },
  };
  const { world, node, id, db } = await oneDevice(1, { replica });
  world.grant("ann", ["north"], hasAllows ? { allows: () => true } : {});
  await db.sync();
  const restore = await node.backUp();
  const restoreAndImport = async (): Promise<void> => {
    await restore();
    await node.db.transact(async (transaction) => {
      for (const state of discarded) await recoverDiscarded(transaction, state);
    });
  };
  const readTasks = async () => (await node.db.kinds.task.query()).entries.map(({ attributes }) => attributes);
  const readReports = () => [
    ...db.status().rejected,
    ...(node.db.status().losses?.flatMap(({ unorderedWrites = [] }) => unorderedWrites) ?? []),
  ];
  return { world, node, id, db, restoreAndImport, readTasks, readReports };
};

const HISTORIES = ["the same transaction", "the same request", "a later request"].flatMap((edited) =>
  [false, true].map((hasAllows) => ({ edited, hasAllows })),
);

describe.for(HISTORIES)("a new entry that is edited in $edited (allows: $hasAllows)", ({ edited, hasAllows }) => {
  test.for(Object.entries(EDITS))("is resent without a wait after %s", async ([, edit]) => {
    const { id, db, restoreAndImport, readTasks, readReports } = await setUp(hasAllows);
    const { result: created } = await db.transact(async ({ kinds: { task } }) => {
      const uuid = await task.create(NEW_TASK);
      if (edited === "the same transaction") await edit(task, uuid);
      await task.modify(id, { votes: { increment: 1 } });
      return uuid;
    });
    if (edited === "a later request") await db.sync();
    if (edited !== "the same transaction") await db.transact(({ kinds }) => edit(kinds.task, created));
    await db.sync();
    const before = await readTasks();
    await restoreAndImport();
    await db.sync();
    expect([await readTasks(), readReports()]).toEqual([before, []]);
  });
});

test("a transaction that creates an entry still waits for the missing write to another entry", async () => {
  const { world, node, id, db } = await oneDevice(1);
  await node.db.kinds.task.modify(id, { status: "started" });
  const restore = await node.backUp();
  await node.db.kinds.task.modify(id, { status: "closed" });
  await db.sync();
  await db.transact(async ({ kinds: { task } }) => {
    await task.modify(await task.create(NEW_TASK), { status: "paid" });
    await task.modify(id, { status: "started" });
  });
  await db.sync();
  await restore();
  await expect(db.sync()).rejects.toMatchObject({ code: "server_busy" });
  world.nowMs += 300_000;
  await db.sync();
  expect(db.status()).toMatchObject({ unsent: 0, rejected: [] });
});
