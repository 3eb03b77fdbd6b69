import { memoryStorage } from "@concordat/storage";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { type KindTransaction, openReplica, type Uuid } from "../index.js";

const kinds = { invoice: { status: { type: "string" } }, payment: { cents: { type: "integer" } } } as const;

type Call = (tx: KindTransaction<typeof kinds>, invoice: Uuid) => Promise<unknown>;

const open = async () => {
  const warn = vi.fn();
  const log = { debug() {}, info() {}, warn, error() {} };
  const db = await openReplica({ storage: memoryStorage(), kinds, log });
  onTestFinished(() => db.close());
  const invoice = await db.kinds.invoice.create({ status: "paid" });
  const pay = (call: Call, handle: (failing: Promise<unknown>) => unknown = () => undefined) =>
    db.transact(async (tx) => {
      await handle(call(tx, invoice));
      await tx.kinds.payment.create({});
    });
  return { db, invoice, pay, warn };
};

const condition: Call = (tx, id) => tx.kinds.invoice.expect(id, { status: "open" });

const WRITES: [string, Call][] = [
  ["tx.kinds.payment.delete()", (tx, id) => tx.kinds.payment.delete(id)],
  ["tx.kinds.invoice.modifyAll()", (tx) => tx.kinds.invoice.modifyAll({}, { unknown: 1 } as never)],
  ["tx.modify()", (tx) => tx.modify("no uuid" as Uuid, {})],
];

describe("a failed call that is not awaited", () => {
  test("rolls back if it is a condition", async () => {
    const { db, pay } = await open();
    await expect(pay(condition)).rejects.toMatchObject({ code: "version_mismatch" });
    expect(await db.kinds.payment.count()).toBe(0);
  });

  test.for(WRITES)("rolls back if it is a write: %s", async ([, call]) => {
    const { db, pay } = await open();
    await expect(pay(call)).rejects.toMatchObject({ name: "ReplicaError" });
    expect(await db.kinds.payment.count()).toBe(0);
  });
});

test.for([["expect", condition] as const, ...WRITES])("a handled failure of %s is no mistake", async ([, call]) => {
  const { db, pay, warn } = await open();
  await pay(call, (failing) => failing.finally(() => undefined).catch(() => undefined));
  await pay(call, (failing) => Promise.allSettled([failing]));
  expect([await db.kinds.payment.count(), warn.mock.calls]).toEqual([2, []]);
});

describe("a callback that returns while calls wait for their turn", () => {
  test("commits those calls", async () => {
    const { db } = await open();
    await db.transact(async (tx) => {
      const count = tx.kinds.payment.count();
      for (let cents = 0; cents < 300; cents += 1) void tx.kinds.payment.create({ cents });
      await count;
    });
    expect(await db.kinds.payment.count()).toBe(300);
  });

  test("is rolled back if those calls lead to further calls", async () => {
    const { db } = await open();
    const payTwice = async (tx: KindTransaction<typeof kinds>) => {
      await tx.kinds.payment.create({});
      await tx.kinds.payment.create({});
    };
    const paid = db.transact(async (tx) => {
      const count = tx.kinds.payment.count();
      for (let left = 20; left > 0; left -= 1) payTwice(tx).catch(() => undefined);
      await count;
    });
    await expect(paid).rejects.toMatchObject({ code: "invalid_change" });
    expect(await db.kinds.payment.count()).toBe(0);
  });
});

test("the stack of a failed condition names the application's function", async () => {
  const { pay } = await open();
  const expectOpenInvoice: Call = (tx, id) => condition(tx, id);
  for (const handle of [undefined, (failing: Promise<unknown>) => failing])
    await expect(pay(expectOpenInvoice, handle)).rejects.toMatchObject({
      stack: expect.stringContaining("expectOpenInvoice"),
    });
});
