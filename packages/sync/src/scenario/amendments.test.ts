// Tests that the writes of a retry's callback take effect together or not at all, and that none is dropped silently.
import type { Client, ClientTransaction, Uuid } from "@concordat/client";
import { PROTOCOL_LIMITS } from "@concordat/client/protocol";
import { describe, expect, test } from "vitest";
import { KINDS } from "../testing/board-kinds.js";
import { jpeg, photoWorld } from "../testing/photo-world.js";
import { itemSizesOf, retryAll, strictServer } from "../testing/strict-server.js";
import type { Board, SyncWorld } from "../testing/sync-world.js";

type Amend = (tx: ClientTransaction<Board>) => unknown;

const firstId = <All>(db: Client<All>): string => db.status().rejected[0]?.id ?? "";

/** Makes the node reject every write that leaves one of these strings in an entry. */
const forbid = (world: SyncWorld, ...words: string[]): void =>
  world.grant("ann", ["north"], {
    allows: ({ after }) => !Object.values(after?.attributes ?? {}).some((value) => words.includes(value as string)),
  });

/** Rejects an order for its title, together with three lines. The order and each line take one vote from the stock. */
const rejectedOrder = async () => {
  const all = await strictServer();
  const { db, id: stock, node, world } = all;
  forbid(world, "Wrong");
  const sell = async (create: (tx: ClientTransaction<Board>) => Promise<Uuid>): Promise<Uuid> => {
    const { result } = await db.transact(async (tx) => {
      await tx.kinds.task.modify(stock, { votes: { increment: -1 } });
      return create(tx);
    });
    return result;
  };
  const order = await sell(({ kinds }) => kinds.task.create({ area: "north", title: "Wrong" }));
  const addLine = (text: string) => sell(({ kinds }) => kinds.comment.create({ task: order, text }));
  const lines = [await addLine("first"), await addLine("second"), await addLine("third")] as const;
  await db.sync();
  /** Corrects the title together with `amend`, while the node rejects the writes of `word`. */
  const retry = async (word: string, amend: Amend): Promise<void> => {
    forbid(world, word);
    await db.retry(firstId(db), async (tx) => {
      await tx.kinds.task.modify(order, { title: "Right" });
      await amend(tx);
    });
    await db.sync();
  };
  const texts = async () =>
    (await node.db.kinds.comment.query({})).entries.map(({ attributes }) => attributes.text).sort();
  return { ...all, lines, order, retry, stock, texts };
};

describe("if the node rejects a retry again", () => {
  type Order = Awaited<ReturnType<typeof rejectedOrder>>;
  const AMENDMENTS: Record<string, (tx: ClientTransaction<Board>, all: Order) => Promise<unknown>> = {
    "corrects a later transaction": ({ kinds }, { lines }) => kinds.comment.modify(lines[1], { text: "again" }),
    "adds a child": ({ kinds }, { order }) => kinds.comment.create({ task: order, text: "again" }),
    "creates an unrelated entry": async ({ kinds }, { lines }) => {
      await kinds.project.create({ area: "north" });
      await kinds.comment.modify(lines[2], { text: "again" });
    },
  };

  test.for(Object.entries(AMENDMENTS))("no part of an amendment that %s is applied", async ([, amend]) => {
    const all = await rejectedOrder();
    const { db, node, onServer, order, retry, texts, world } = all;
    await retry("again", (tx) => amend(tx, all));
    expect([await onServer(order), await node.db.kinds.project.count(), (await onServer())?.votes]).toEqual([
      undefined,
      0,
      40,
    ]);

    forbid(world);
    await retryAll(db);
    expect([itemSizesOf(db), (await onServer())?.votes]).toEqual([[], 36]);
    expect(await texts()).toContain("again");
  });

  test("the refund of a deleted line is not applied without the rest of the line's transaction", async () => {
    const { db, id, onServer, task, world } = await strictServer();
    forbid(world, "Wrong");
    const order = await task.create({ area: "north", title: "Wrong" });
    const { result: line } = await db.transact(async ({ kinds }) => {
      await kinds.comment.create({ task: order, text: "again" });
      return kinds.comment.create({ task: order });
    });
    await db.sync();
    forbid(world, "again");
    await db.retry(firstId(db), async ({ kinds }) => {
      await kinds.comment.delete(line);
      await kinds.task.modify(id, { votes: { increment: 1 } });
    });
    await db.sync();
    expect([itemSizesOf(db), (await onServer())?.votes]).toEqual([[3], 40]);
  });

  test("an assignment to a counter is not applied without the increments that it includes", async () => {
    const { onServer, retry, stock } = await rejectedOrder();
    await retry("third", ({ kinds }) => kinds.task.modify(stock, { votes: 10 }));
    expect((await onServer())?.votes).toBe(40);
  });

  test("the transactions after the last amended one stay separate", async () => {
    const { db, lines, retry, texts } = await rejectedOrder();
    await retry("second", ({ kinds }) => kinds.comment.modify(lines[0], { text: "better" }));
    expect([itemSizesOf(db), await texts()]).toEqual([[2], ["better", "third"]]);
  });

  test("the transactions before the first amended one stay separate", async () => {
    const { db, lines, texts, world } = await rejectedOrder();
    forbid(world, "again");
    await db.retry(firstId(db), async ({ kinds }) => {
      await kinds.comment.modify(lines[1], { text: "better" });
      await kinds.comment.modify(lines[2], { text: "again" });
    });
    await db.sync();
    expect([itemSizesOf(db), await texts()]).toEqual([[4], ["first"]]);
  });
});

describe.for([
  ["writes", PROTOCOL_LIMITS.operationsMax / 2, 1],
  ["bytes", 10, PROTOCOL_LIMITS.writeBytesMax / 16],
] as const)("if the transactions of an item together have too many %s", ([, count, length]) => {
  const setUp = async () => {
    const all = await strictServer();
    const { db, task, world } = all;
    forbid(world, "Wrong");
    const order = await task.create({ area: "north", title: "Wrong" });
    const lines: Uuid[] = [];
    for (const status of ["half", "full"])
      await db.transact(async ({ kinds }) => {
        for (let at = 0; at < count; at += 1)
          lines.push(await kinds.comment.create({ task: order, text: "x".repeat(length) }));
        await kinds.task.modify(order, { status });
      });
    await db.sync();
    return { ...all, last: lines.at(-1) as Uuid, order };
  };

  test("an amendment of both ends throws and changes nothing, and the advice works", async () => {
    const { db, last, node, onServer, order } = await setUp();
    const before = db.status();
    const retried = db.retry(firstId(db), async ({ kinds }) => {
      await kinds.task.modify(order, { title: "Right" });
      await kinds.comment.modify(last, { text: "better" });
    });
    await expect(retried).rejects.toMatchObject({
      code: "transaction_too_large",
      message: expect.stringContaining("retry()"),
    });
    expect(db.status()).toEqual(before);

    // Replacing a value that the later transactions have written too joins nothing.
    await db.retry(firstId(db), ({ kinds }) => kinds.task.modify(order, { title: "Right", status: "paid" }));
    await db.kinds.comment.modify(last, { text: "better" });
    await db.sync();
    expect([itemSizesOf(db), await node.db.kinds.comment.count()]).toEqual([[], 2 * count]);
    expect(await onServer(order)).toMatchObject({ title: "Right", status: "paid" });
  });
});

describe("an upload between two amended transactions", () => {
  test("follows the creation of its entry, and survives a second rejection", async () => {
    const { comment, db, onNode, world } = await photoWorld();
    forbid(world, "Wrong", "again");
    const order = await db.kinds.task.create({ area: "north", title: "Wrong" });
    const photo = await comment.create({ task: order });
    await comment.putFile(photo, "photo", jpeg("valve"));
    const line = await comment.create({ task: order, text: "first" });
    await db.sync();
    await db.retry(firstId(db), async ({ kinds }) => {
      await kinds.task.modify(order, { title: "Right" });
      await kinds.comment.modify(line, { text: "again" });
    });
    await db.sync();
    expect([itemSizesOf(db), await onNode(photo)]).toEqual([[4], undefined]);

    await db.retry(firstId(db), ({ kinds }) => kinds.comment.modify(line, { text: "better" }));
    await db.sync();
    expect([itemSizesOf(db), await onNode(photo)]).toEqual([[], "valve"]);
  });

  test("still precedes a transaction that has waited for it", async () => {
    const { comment, db, id, node, onNode, task, world } = await photoWorld();
    forbid(world, "Depot", task);
    await comment.putFile(id, "photo", jpeg("valve"));
    await db.kinds.task.modify(task, { status: "done" });
    await db.sync();
    expect(itemSizesOf(db)).toEqual([2]);

    const photosAtCheck: unknown[] = [];
    const allows = async ({ kind }: { kind: string }) => kind !== "task" || photosAtCheck.push(await onNode()) > 0;
    world.grant("ann", ["north"], { allows });
    await db.retry(firstId(db), async ({ kinds }) => {
      await kinds.comment.modify(id, { text: "The valve" });
      await kinds.task.modify(task, { status: "checked" });
    });
    await db.sync();
    expect([itemSizesOf(db), photosAtCheck]).toEqual([[], ["valve"]]);
    expect((await node.db.kinds.task.get(task))?.attributes.status).toBe("checked");
  });
});

describe("an item that begins with an upload to its own new entry", () => {
  /** Queues a second faulty creation behind an older upload. */
  const setUp = async () => {
    const all = await photoWorld();
    const { comment, db, device, task, world } = all;
    forbid(world, "Wrong", "again");
    const line = await comment.create({ task, text: "Wrong" });
    await comment.putFile(line, "photo", jpeg("valve"));
    // The sync ends between the rejection and the upload's turn.
    device.faultOf = () => (db.status().rejected.length > 0 ? "lose-response" : undefined);
    await expect(db.sync()).rejects.toMatchObject({ code: "offline" });
    device.faultOf = () => undefined;
    await db.retry(firstId(db), ({ kinds }) => kinds.comment.modify(line, { text: "again" }));
    await comment.putFile(line, "photo", jpeg("pump"));
    await db.sync();
    expect(db.status().rejected[0]?.writes.map(({ op }) => op)).toEqual(["modify", "create", "modify"]);
    return { ...all, line };
  };

  test("keeps a correction in the creation", async () => {
    const { comment, db, line, onNode } = await setUp();
    await db.retry(firstId(db), ({ kinds }) => kinds.comment.modify(line, { text: "better" }));
    await db.sync();
    expect([itemSizesOf(db), await onNode(line)]).toEqual([[], "pump"]);
    expect((await comment.get(line))?.attributes.text).toBe("better");
  });

  test("shows why the creation fails after a plain retry", async () => {
    const { db } = await setUp();
    await retryAll(db);
    expect(db.status().rejected.map(({ code }) => code)).toContain("not_allowed");
  });
});

describe.for(["retry", "discard"] as const)("if another tab is first to %s an item", (call) => {
  const setUp = async () => {
    const all = await strictServer();
    const { db, device, rejectNext, task } = all;
    rejectNext();
    const order = await task.create({ area: "north", title: "Tea" });
    await db.sync();
    const tab = await device.openTab();
    return { ...all, item: firstId(db), order, tab };
  };

  test.for(["before", "during"])("%s a correction, retry throws, and writes nothing", async (when) => {
    const { db, item, onServer, order, tab } = await setUp();
    if (when === "before") await tab[call](item);
    const retrying = db.retry(item, async ({ kinds }) => {
      await tab[call](item);
      await kinds.task.modify(order, { title: "Coffee" });
    });
    await expect(retrying).rejects.toMatchObject({ code: "version_mismatch" });
    await db.sync();
    expect([itemSizesOf(db), (await onServer(order))?.title]).toEqual([[], call === "retry" ? "Tea" : undefined]);
  });

  test("a retry without a correction resolves", async () => {
    const { db, item, tab } = await setUp();
    await db.retry(item, () => tab[call](item));
    await expect(db.retry(item)).resolves.toBeUndefined();
  });
});

describe("if the original of a rejected new entry returns from another node", () => {
  /** A restored node rejects the resent creation of an order, and the unsent `edits` of that order with it. */
  const setUp = async (...edits: string[]) => {
    const all = await strictServer();
    const { db, node, task, world } = all;
    const partner = await world.addNode();
    const restore = await node.backUp();
    const order = await task.create({ area: "north", title: "Wrong", votes: 480 });
    await db.sync();
    await world.pull(partner, node);
    await restore();
    forbid(world, "Wrong", "bad");
    for (const title of edits) await task.modify(order, { title });
    await db.kinds.comment.create({ task: order });
    await db.sync();
    const tab = await all.device.openTab();
    const bringBack = (): Promise<void> => world.meet().then(() => tab.sync());
    return { ...all, bringBack, order };
  };

  test.for([
    ["a register", "before", { title: "Right" }],
    ["a register", "during", { title: "Right" }],
    ["a counter", "before", { title: "Right", votes: 48 }],
  ] as const)(
    "a correction of %s throws if it has returned %s the retry, and the advice loses nothing",
    async ([, when, changes]) => {
      const { bringBack, db, node, onServer, order, task } = await setUp();
      if (when === "before") await bringBack();
      const retried = db.retry(firstId(db), async ({ kinds }) => {
        if (when === "during") await bringBack();
        await kinds.task.modify(order, changes);
      });
      await expect(retried).rejects.toMatchObject({ code: "version_mismatch", entry: order });
      expect(db.status()).toMatchObject({ unsent: 0, rejected: [{ writes: [{ uuid: order }, { kind: "comment" }] }] });
      expect(db.status().rejected[0]).not.toHaveProperty("mismatches");

      await db.retry(firstId(db));
      await task.modify(order, changes);
      await db.sync();
      expect([itemSizesOf(db), await node.db.kinds.comment.count()]).toEqual([[], 1]);
      expect(await onServer(order)).toMatchObject({ votes: 480, ...changes });
    },
  );

  test.for(["before", "during"])("a deletion throws if it has returned %s the retry", async (when) => {
    const { bringBack, db, onServer, order } = await setUp();
    if (when === "before") await bringBack();
    const retried = db.retry(firstId(db), async ({ kinds }) => {
      if (when === "during") await bringBack();
      await kinds.task.delete(order);
    });
    await expect(retried).rejects.toMatchObject({ code: "version_mismatch", entry: order });

    await db.retry(firstId(db));
    await db.kinds.task.delete(order);
    await db.sync();
    expect([itemSizesOf(db), await onServer(order)]).toEqual([[], undefined]);
  });

  test("an amendment can still correct the item's own edit of the entry", async () => {
    const { bringBack, db, onServer, order } = await setUp("bad");
    await bringBack();
    await db.retry(firstId(db), ({ kinds }) => kinds.task.modify(order, { title: "Right" }));
    await db.sync();
    expect([itemSizesOf(db), (await onServer(order))?.title]).toEqual([[], "Right"]);
  });

  test("a plain retry applies the user's own correction of the value that was rejected", async () => {
    const { db, device, node, onServer, task, world } = await strictServer();
    const other = await world.addNode();
    await other.restart({ ...KINDS, task: { ...KINDS.task, code: { type: "integer" } } });
    const order = await task.create({ area: "north", title: "Tea", code: "T1" });
    device.failNextWrite("lose-response");
    await expect(db.sync()).rejects.toMatchObject({ code: "offline" });
    await task.modify(order, { code: "T2" });
    device.node = other;
    await db.sync();
    expect(db.status().rejected).toMatchObject([{ code: "entry_invalid", attribute: "code" }]);

    await other.restart();
    await world.meet();
    device.node = node;
    await db.sync();
    await retryAll(db);
    expect([itemSizesOf(db), (await onServer(order))?.code]).toEqual([[], "T2"]);
  });
});

describe("if only the node knows that the original of a rejected new entry has returned", () => {
  const setUp = async () => {
    const all = await strictServer();
    const { db, node, task, world } = all;
    const [partner, restore] = [await world.addNode(), await node.backUp()];
    const order = await task.create({ area: "north", title: "Tea", votes: 5 });
    await db.sync();
    await world.pull(partner, node);
    await restore();
    forbid(world, "Tea");
    await db.sync();
    forbid(world);
    return { ...all, order, pull: () => world.pull(node, partner) };
  };

  test.for([{ title: "Coffee" }, { votes: 3 }])(
    "the correction %o comes back, and its retry is an edit",
    async (edit) => {
      const { db, onServer, order, pull } = await setUp();
      await pull();
      await db.retry(firstId(db), ({ kinds }) => kinds.task.modify(order, edit));
      await db.sync();
      expect(db.status().rejected).toMatchObject([{ code: "version_mismatch", entry: order }]);
      await retryAll(db);
      expect([await onServer(order), db.status().rejected]).toMatchObject([{ title: "Tea", votes: 5, ...edit }, []]);
    },
  );

  test.for([true, false])("a deletion comes back only if the node has the entry (%s)", async (hasEntry) => {
    const { db, onServer, order, pull } = await setUp();
    if (hasEntry) await pull();
    await db.retry(firstId(db), ({ kinds }) => kinds.task.delete(order));
    await db.sync();
    expect(db.status().rejected).toMatchObject(hasEntry ? [{ mismatches: [{ current: { title: "Tea" } }] }] : []);
    await retryAll(db);
    expect([await onServer(order), db.status().rejected]).toEqual([undefined, []]);
  });
});

test("a rejected deletion lists the entries that have changed since, and no others", async () => {
  const { db, id, node, rejectNext } = await strictServer();
  const [kept, edited] = [
    await node.db.kinds.comment.create({ task: id }),
    await node.db.kinds.comment.create({ task: id }),
  ];
  await db.sync();
  rejectNext();
  await db.transact(async ({ kinds }) => {
    await kinds.comment.modify(kept, { text: "Mine" });
    await kinds.task.delete(id);
  });
  await db.sync();
  expect(db.status().rejected.flatMap(({ mismatches = [] }) => mismatches)).toEqual([]);

  await node.db.kinds.comment.modify(edited, { text: "Theirs" });
  const added = await node.db.kinds.comment.create({ task: id, text: "Cake" });
  await db.sync();
  const listed = db.status().rejected.flatMap(({ mismatches = [] }) => mismatches);
  expect(Object.fromEntries(listed.map(({ current, entry }) => [entry, Object(current).text]))).toEqual({
    [edited]: "Theirs",
    [added]: "Cake",
  });
});

test.for([
  { when: "before the rejection", isLate: false },
  { when: "after the rejection", isLate: true },
])("a retry keeps the set elements that the user has changed back $when", async ({ isLate }) => {
  const { db, id, onServer, rejectNext, task } = await strictServer();
  await task.modify(id, { tags: ["old"] });
  await db.sync();
  rejectNext();
  await task.modify(id, { title: "Tea", tags: { add: ["undone", "kept"], remove: ["old"] } });
  if (isLate) await db.sync();
  await task.modify(id, { tags: { add: ["old"], remove: ["undone", "kept"] } });
  await task.modify(id, { tags: { add: ["kept"] } });
  await db.sync();
  await retryAll(db);
  expect([[...((await onServer())?.tags ?? [])].sort(), db.status().rejected]).toEqual([["kept", "old"], []]);
});

test("a retry adds a set element that the user had removed only before the item", async () => {
  const { db, id, onServer, rejectNext, task } = await strictServer();
  await task.modify(id, { tags: { remove: ["urgent"] } });
  await db.sync();
  rejectNext();
  await task.modify(id, { tags: { add: ["urgent"] } });
  await db.sync();
  await retryAll(db);
  expect((await onServer())?.tags).toEqual(["urgent"]);
});

test("a retry never applies an increment without the set element that it counts", async () => {
  const { db, id, onServer, rejectNext, task } = await strictServer();
  rejectNext();
  await task.modify(id, { tags: { add: ["ann"] }, votes: { increment: 1 } });
  await db.sync();
  await task.modify(id, { tags: { remove: ["ann"] } });
  await retryAll(db);
  expect(await onServer()).toMatchObject({ tags: ["ann"], votes: 41 });
});
