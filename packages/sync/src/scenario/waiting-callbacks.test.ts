// Tests that a transaction reads the state in which it began, whatever a sync or another tab changes during its callback.
import type { ClientStorage, ClientTransaction, Uuid } from "@concordat/client";
import { describe, expect, test } from "vitest";
import { jpeg, photoWorld } from "../testing/photo-world.js";
import { retryAll, strictServer } from "../testing/strict-server.js";
import type { Board } from "../testing/sync-world.js";

type Transaction = Pick<ClientTransaction<Board>, "kinds">;
type Work = (tx: Transaction) => Promise<unknown>;

const SOURCES = ["a sync", "another tab", "another tab that syncs"] as const;
const CALLS = ["transact", "retry"] as const;

/** `run` calls a callback in `call`, and `interfere` returns once a write from `source` is visible outside the callback. */
const setUp = async (source: (typeof SOURCES)[number], call: (typeof CALLS)[number]) => {
  const all = await strictServer();
  const { db, device, id, node, rejectNext, world } = all;
  await node.db.kinds.task.modify(id, { title: "Tea", notes: { set: { size: "small" } } });
  const comment = await node.db.kinds.comment.create({ task: id, text: "first" });
  await db.sync();
  const tab = await device.openTab();
  const interfere = async (work: Work): Promise<void> => {
    if (source === "a sync") await node.db.transact((tx) => work(tx as unknown as Transaction));
    else await tab.transact(work);
    if (source !== "another tab") await tab.sync();
    const expected = await readAll(tab);
    await expect.poll(() => readAll(db), { interval: 1 }).toEqual(expected);
  };
  const run = async (work: Work): Promise<void> => {
    if (call === "transact") return void (await db.transact(work));
    rejectNext();
    await db.kinds.project.create({ area: "north" });
    await db.sync();
    world.grant("ann", ["north", "south"]);
    await db.sync();
    await db.retry(db.status().rejected[0]?.id ?? "", work);
  };
  const syncAndListCodes = (): Promise<string[]> => db.sync().then(() => db.status().rejected.map(({ code }) => code));
  return { ...all, comment, interfere, run, syncAndListCodes };
};

const readAll = async ({ kinds: { comment, task } }: Transaction) => [
  (await task.query({})).entries,
  (await task.query({ where: { area: "south" } })).entries,
  (await comment.query({ include: { task: true } })).entries,
  await task.sum("votes"),
];

describe.for(SOURCES.flatMap((source) => CALLS.map((call) => [source, call] as const)))(
  "if %s changes the entries during the callback of %s",
  ([source, call]) => {
    const CHANGES: Record<string, (tx: Transaction, task: Uuid, comment: Uuid) => Promise<unknown>> = {
      "an edit": ({ kinds }, task) => kinds.task.modify(task, { title: "Mate", votes: { increment: 1 } }),
      "a new entry": ({ kinds }) => kinds.task.create({ area: "south", title: "Mate" }),
      "a move": ({ kinds }, task) => kinds.task.modify(task, { area: "south" }),
      "a deleted child": ({ kinds }, _, comment) => kinds.comment.delete(comment),
      "a deleted parent": ({ kinds }, task) => kinds.task.delete(task),
    };

    test.for(Object.entries(CHANGES))("no read sees %s", async ([, change]) => {
      const { comment, db, id, interfere, run } = await setUp(source, call);
      await run(async (tx) => {
        const before = await readAll(db);
        await interfere((other) => change(other, id, comment));
        expect(await readAll(db)).not.toEqual(before);
        expect(await readAll(tx)).toEqual(before);
        await interfere(({ kinds }) => kinds.task.create({ area: "north", title: "Later" }));
        expect(await readAll(tx)).toEqual(before);
      });
    });

    test.for([
      ["a register", { title: "Tea, hot" }, { title: "Tea, iced" }],
      ["a map key", { notes: { set: { size: "large" } } }, { notes: { set: { size: "tiny" } } }],
    ] as const)("a write to %s does not replace the new value", async ([, theirs, mine]) => {
      const { db, id, interfere, run, syncAndListCodes } = await setUp(source, call);
      await run(async (tx) => {
        await interfere(({ kinds }) => kinds.task.modify(id, theirs));
        await tx.kinds.task.modify(id, mine);
      });
      expect(await syncAndListCodes()).toEqual(["version_mismatch"]);
      expect(db.status().rejected[0]?.mismatches).toHaveLength(1);
    });

    test("an assignment to a counter keeps the new increment", async () => {
      const { id, interfere, onServer, run, syncAndListCodes } = await setUp(source, call);
      await run(async (tx) => {
        await interfere(({ kinds }) => kinds.task.modify(id, { votes: { increment: 1 } }));
        await tx.kinds.task.modify(id, { votes: 50 });
      });
      expect([await syncAndListCodes(), (await onServer())?.votes]).toEqual([[], 51]);
    });

    test("a deletion does not remove a new child", async () => {
      const { id, interfere, node, run, syncAndListCodes } = await setUp(source, call);
      await run(async (tx) => {
        await interfere(({ kinds }) => kinds.comment.create({ task: id }));
        await tx.kinds.task.delete(id);
      });
      expect([await syncAndListCodes(), await node.db.kinds.comment.count()]).toEqual([["version_mismatch"], 2]);
    });

    test("deleteAll spares a new match", async () => {
      const { id, interfere, node, run, syncAndListCodes } = await setUp(source, call);
      await run(async (tx) => {
        await interfere(({ kinds }) => kinds.comment.create({ task: id, text: "second" }));
        expect(await tx.kinds.comment.deleteAll({ task: id })).toBe(1);
      });
      expect(await syncAndListCodes()).toEqual([]);
      expect((await node.db.kinds.comment.query({})).entries).toMatchObject([{ attributes: { text: "second" } }]);
    });
  },
);

test("a callback counts an unsent increment once, although a sync confirms it meanwhile", async () => {
  const { db, id, interfere, onServer, task } = await setUp("a sync", "transact");
  await task.modify(id, { votes: { increment: 1 } });
  await db.transact(async (tx) => {
    await interfere(({ kinds }) => kinds.task.modify(id, { votes: { increment: 100 } }));
    expect(await tx.kinds.task.sum("votes")).toBe(41);
    await tx.kinds.task.modify(id, { votes: 50 });
    expect(await tx.kinds.task.sum("votes")).toBe(50);
  });
  await db.sync();
  expect((await onServer())?.votes).toBe(150);
});

test("a transaction still waits for an upload, although another tab's callback began before both", async () => {
  const { db, device, id, node, onNode, task, world } = await photoWorld();
  const tab = await device.open();
  const photosAtCheck: unknown[] = [];
  const allows = async ({ kind }: { kind: string }) => kind !== "task" || photosAtCheck.push(await onNode()) > 0;
  world.grant("ann", ["north"], { allows });
  await db.transact(async (tx) => {
    await tab.kinds.comment.putFile(id, "photo", jpeg("valve"));
    await tab.kinds.task.modify(task, { status: "done" });
    await tx.kinds.project.create({ area: "north" });
  });
  await db.sync();
  expect([photosAtCheck, await node.db.kinds.project.count()]).toEqual([["valve"], 1]);
});

test("a retry follows the writes that another tab stores first", async () => {
  const { db: tab, device, id, onServer, rejectNext, world } = await strictServer();
  let beforeWrite: (() => Promise<void>) | undefined;
  const open: ClientStorage["open"] = async (name) => {
    const store = await device.storage.open(name);
    const write: typeof store.write = async (...all) => {
      const interfere = beforeWrite;
      beforeWrite = undefined;
      await interfere?.();
      return store.write(...all);
    };
    return { ...store, write };
  };
  const db = await device.openTab({ storage: { open } });
  rejectNext();
  await db.kinds.task.modify(id, { status: "retried" });
  await db.sync();
  beforeWrite = async () => {
    world.nowMs += 1_000;
    await tab.kinds.task.modify(id, { status: "earlier" });
  };
  await db.retry(db.status().rejected[0]?.id ?? "");
  expect((await db.kinds.task.get(id))?.attributes.status).toBe("retried");

  world.grant("ann", ["north"], { allows: () => false });
  await db.sync();
  world.grant("ann", ["north"]);
  await retryAll(db);
  expect((await onServer())?.status).toBe("retried");
});

test("a count is rejected with a discarded increment, although the outbox is renumbered meanwhile", async () => {
  const { db: former, device, id, onServer, task, world } = await strictServer();
  await task.modify(id, { title: "Tea" });
  await former.sync();
  // The client needs a new ID after the rejection of an increment that may have been applied.
  world.grant("ann", ["north"], { allows: ({ after }) => Object(after?.attributes).votes === 50 });
  await task.modify(id, { votes: { increment: 1 } });
  device.failNextWrite("lose-request");
  await former.sync().catch(() => undefined);
  await former.sync();
  // The erasure removes the confirmed transactions, so the numbers decrease under the new ID.
  await former.close({ erase: true });
  const [db, tab] = [await device.openTab(), await device.openTab()];
  await db.sync();
  await db.discard(db.status().rejected[0]?.id ?? "");

  await db.kinds.task.modify(id, { votes: { increment: -2 } });
  await db.transact(async (tx) => {
    await tab.sync();
    await tab.discard(tab.status().rejected[0]?.id ?? "");
    await tx.kinds.task.modify(id, { votes: 50 });
  });
  world.grant("ann", ["north"]);
  await db.sync();
  expect(new Set(device.sent.map((body) => JSON.parse(body).client)).size).toBe(2);
  expect([db.status().rejected.length, (await onServer())?.votes]).toEqual([1, 40]);
});

test.for([true, false])("a transaction follows an upload that another tab settles (allowed: %s)", async (isAllowed) => {
  const { comment, db, device, id, node, task, world } = await photoWorld();
  const tab = await device.open();
  world.grant("ann", ["north"], { allows: ({ kind }) => isAllowed || kind !== "comment" });
  await comment.putFile(id, "photo", jpeg("valve"));
  await db.transact(async (tx) => {
    // An unrelated rejection must not take the transaction along.
    await tab.kinds.project.create({ area: "west" });
    await tab.sync();
    for (const item of tab.status().rejected) await tab.discard(item.id);
    if ((await tx.kinds.comment.get(id))?.attributes.photo) await tx.kinds.task.modify(task, { status: "done" });
  });
  await db.sync();
  const isDone = (await node.db.kinds.task.get(task))?.attributes.status === "done";
  expect([isDone, db.status().rejected.length]).toEqual([isAllowed, isAllowed ? 0 : 1]);
});
