// A callback forgets to await a helper, so the helper makes further calls after the callback has returned.
import { memoryStorage } from "@concordat/storage";
import { describe, expect, onTestFinished, test } from "vitest";
import { type KindTransaction, openReplica, type Uuid } from "../index.js";
import { gatedReads } from "../testing/gated-reads.js";

const kinds = {
  product: { sold: { merge: "counter" } },
  order: { number: { type: "integer", unique: true } },
} as const;

type Products = KindTransaction<typeof kinds>["kinds"]["product"];

const STEPS: Record<string, (product: Products, uuid: Uuid) => Promise<unknown>> = {
  write: (product, uuid) => product.modify(uuid, { sold: { increment: 1 } }),
  "read and write": async (product, uuid) => (await product.get(uuid)) && STEPS.write?.(product, uuid),
  "query and write": async (product, uuid) => (await product.count()) && STEPS.write?.(product, uuid),
};

const nested = async (depth: number, work: () => Promise<unknown>): Promise<void> => {
  await (depth === 0 ? work() : nested(depth - 1, work));
};

describe.for(["synchronous", "asynchronous"])("with %s reads", (reads) => {
  const open = async () => {
    const storage = reads === "synchronous" ? memoryStorage() : gatedReads(memoryStorage());
    const db = await openReplica({ storage, kinds });
    onTestFinished(() => db.close());
    return db;
  };

  test.for(Object.entries(STEPS))("a sale commits completely or not at all: %s", async ([, step]) => {
    const db = await open();
    const outcomes = new Set<string>();
    for (const depth of [0, 1, 3])
      for (const pauses of [0, 1, 2, 3, 4, 5, 6, 7, 10, 15, 25, 1_000]) {
        const uuids = await Promise.all([1, 2, 3].map(() => db.kinds.product.create({})));
        const book = async (product: Products) => {
          for (const uuid of uuids) await nested(depth, () => step(product, uuid));
        };
        let booking: Promise<unknown> | undefined;
        const sale = db.transact(async (tx) => {
          booking = book(tx.kinds.product).catch(() => undefined);
          await tx.kinds.order.create({ number: 1 });
          await (pauses === 1_000 ? booking : nested(pauses, async () => undefined));
        });
        // This transaction shares the commit, and can have the number only if the sale has released it.
        const [first, second] = await Promise.allSettled([sale, db.kinds.order.create({ number: 1 })]);
        await booking;
        if (first.status === "rejected") expect(first.reason.message).toMatch(/await/i);
        outcomes.add(`${first.status} ${await db.kinds.product.sum("sold")} ${second.status}`);
        await Promise.all([db.kinds.order.deleteAll({}), db.kinds.product.deleteAll({})]);
      }
    expect([...outcomes].sort()).toEqual(["fulfilled 3 rejected", "rejected 0 fulfilled"]);
  });
});

test.for<[string, (product: Products, uuid: Uuid) => Promise<unknown>, number, number]>([
  ["only reads", (product, uuid) => product.get(uuid), 3, 1],
  ["never stops reading", (product, uuid) => product.get(uuid), Number.POSITIVE_INFINITY, 0],
  ["checks a condition", (product, uuid) => product.expect(uuid, { sold: 5 }), 1, 0],
])("a late helper that %s", async ([, call, times, orders]) => {
  const db = await openReplica({ storage: memoryStorage(), kinds });
  onTestFinished(() => db.close());
  const uuid = await db.kinds.product.create({});
  const helper = async (product: Products) => {
    await nested(4, async () => undefined);
    for (let turn = 0; turn < times; turn += 1) await call(product, uuid);
  };
  const sale = db.transact(async (tx) => {
    await tx.kinds.order.create({});
    helper(tx.kinds.product).catch(() => undefined);
  });
  await sale.catch(() => undefined);
  expect(await db.kinds.order.count()).toBe(orders);
});

test.for([0, 1])("a helper that pauses between two children commits neither, at depth %i", async (depth) => {
  const families = {
    order: { area: { type: "string" } },
    line: { area: { type: "string" }, order: { reference: "order", belongs: "cascade" } },
  } as const;
  const db = await openReplica({ storage: memoryStorage(), kinds: families });
  onTestFinished(() => db.close());
  const pause = Promise.withResolvers<void>();
  const addLines = async (tx: KindTransaction<typeof families>, order: Uuid): Promise<void> => {
    await tx.kinds.line.create({ order });
    await pause.promise;
    await tx.kinds.line.create({ order });
  };
  const sell = async (tx: KindTransaction<typeof families>): Promise<void> => {
    addLines(tx, await tx.kinds.order.create({ area: "north" })).catch(() => undefined);
  };
  const sale = db.transact(depth === 0 ? sell : async (tx) => await sell(tx));
  await expect(sale).rejects.toThrow(/missing await/);
  pause.resolve();
  expect(await db.kinds.line.count()).toBe(0);

  const { result: order } = await db.transact((tx) => tx.kinds.order.create({ area: "north" }));
  await db.transact((tx) => addLines(tx, order));
  expect(await db.kinds.line.count()).toBe(2);
});
