// Tests that the work of a client's query depends on its result, and not on the size of the kind.
import { setImmediate } from "node:timers/promises";
import { type Client, memoryClientStorage, subscribe } from "@concordat/client";
import { defineKinds, type KindReplica, type Uuid } from "@concordat/replica";
import { MemoryIndex } from "@concordat/replica/portable/internal";
import { expect, onTestFinished, test, vi } from "vitest";
import { Device, SyncWorld } from "../testing/sync-world.js";

const kinds = defineKinds({
  task: {
    area: { type: "string", index: true },
    status: { type: "string", index: true },
    rank: { type: "integer", ordered: true },
  },
  comment: { task: { reference: "task", belongs: "cascade" } },
});

type Db = Client<typeof kinds>;

const openBoard = async () => {
  const world = new SyncWorld({ replica: { kinds } });
  onTestFinished(() => world.close());
  const server = (await world.addNode()).db as unknown as KindReplica<typeof kinds>;
  const tasks: Uuid[] = [];
  await server.transact(async (tx) => {
    for (let rank = 0; rank < 200; rank += 1) {
      tasks.push(await tx.kinds.task.create({ area: "north", status: rank % 2 ? "open" : "done", rank }));
      await tx.kinds.comment.create({ task: tasks[rank] as Uuid });
    }
  });
  world.grant("ann", ["north"], { kinds: ["task", "comment"] });
  // With the default limits, a kind of this size is loaded into memory.
  const db = await new Device(world, "ann").openTab({ kinds, storage: memoryClientStorage() });
  await db.sync();
  return { db, tasks };
};

/** Returns how many entries the indexes offer as candidates while `work` runs. */
const candidatesOf = async (work: () => Promise<unknown>): Promise<number> => {
  const { find } = MemoryIndex.prototype;
  let count = 0;
  const spy = vi.spyOn(MemoryIndex.prototype, "find").mockImplementation(function (this: unknown, search, accept) {
    find.call(this, search, (entry) => {
      count += 1;
      return accept(entry);
    });
  });
  await work().finally(() => spy.mockRestore());
  return count;
};

const newestOpen = { where: { status: "open" }, orderBy: "rank", reverse: true, limit: 3 } as const;

test("lookups, pages and cascades read only their results, also in a transaction", async () => {
  const { db, tasks } = await openBoard();
  const { comment, task } = db.kinds;
  const { next: after } = await task.query({ ...newestOpen, limit: 50 });
  const reads: Record<string, (client: Db) => Promise<unknown>> = {
    value: () => task.query({ where: { rank: 7 } }),
    values: () => task.count({ or: [{ rank: { in: [1, 2] } }, { rank: 3 }] }),
    reference: () => comment.query({ where: { task: tasks[0] as Uuid } }),
    range: () => task.count({ rank: { gte: 100, lt: 102 } }),
    page: () => task.query(newestOpen),
    laterPage: () => task.query({ ...newestOpen, after }),
    transaction: ({ transact }) => transact((tx) => tx.kinds.task.first({ where: { rank: 7 } })),
    cascade: () => task.delete(tasks[0] as Uuid),
  };
  const counts: Record<string, number> = {};
  for (const [name, read] of Object.entries(reads)) counts[name] = await candidatesOf(() => read(db));
  expect(counts).toEqual({
    value: 1,
    values: 3,
    reference: 1,
    range: 3,
    page: 4,
    laterPage: 4,
    transaction: 1,
    cascade: 1,
  });
});

test("a live page and live totals do not start over for a change", async () => {
  const { db, tasks } = await openBoard();
  const shown: Record<string, unknown> = {};
  subscribe(db.kinds.task.live(newestOpen), ({ entries }) =>
    Object.assign(shown, { top: entries[0]?.attributes.rank }),
  );
  subscribe(db.kinds.task.liveTotals({ where: { status: "open" } }), ([row]) =>
    Object.assign(shown, { open: row?.count }),
  );
  await setImmediate();
  const close = () => db.kinds.task.modify(tasks[199] as Uuid, { status: "done" }).then(() => setImmediate());
  expect([await candidatesOf(close), shown]).toEqual([2, { top: 197, open: 99 }]);
});

test("a live page yields when only its cursor changes", async () => {
  const { db, tasks } = await openBoard();
  const hasNext: boolean[] = [];
  subscribe(db.kinds.task.live({ where: { rank: { gte: 197 } }, limit: 3 }), ({ next }) =>
    hasNext.push(next !== undefined),
  );
  for (const rank of [500, 600, 0]) {
    await setImmediate();
    await db.kinds.task.modify(tasks[0] as Uuid, { rank });
  }
  await setImmediate();
  expect(hasNext).toEqual([false, true, false]);
});

test("each subscriber of a live query receives every result, whenever it starts and whoever stops", async () => {
  const { db } = await openBoard();
  const where = { status: "new" };
  const [page, totals, status] = [db.kinds.task.live({ where }), db.kinds.task.liveTotals({ where }), db.liveStatus()];
  const listen = () => {
    const counts: [number[], number[], number[]] = [[], [], []];
    const stops = [
      subscribe(page, ({ added }) => counts[0].push((counts[0].at(-1) ?? 0) + added.length)),
      subscribe(totals, ([row]) => counts[1].push(row?.count ?? 0)),
      subscribe(status, ({ unsent }) => counts[2].push(unsent)),
    ];
    return { counts, stops };
  };
  const addTask = async (): Promise<void> => {
    await setImmediate();
    await db.kinds.task.create({ area: "north", ...where });
    await setImmediate();
  };
  const [first, second] = [listen(), listen()];
  await addTask();
  await addTask();
  for (const stop of first.stops) stop();
  const late = listen();
  await addTask();
  expect(first.counts).toEqual(Array(3).fill([0, 1, 2]));
  expect(second.counts).toEqual(Array(3).fill([0, 1, 2, 3]));
  expect(late.counts).toEqual(Array(3).fill([2, 3]));
});
