import { expect, test } from "vitest";
import { type ClientTransaction, memoryClientStorage, openClient, type Uuid } from "../index.js";

const kinds = { order: { status: { type: "string" } }, payment: {} } as const;
const options = { url: "/sync", user: "ann", kinds, autoSync: false };

type Call = (transaction: ClientTransaction<typeof kinds>, id: Uuid) => Promise<unknown>;

test.for<[string, Call]>([
  ["expect", (tx, id) => tx.kinds.order.expect(id, { status: "open" })],
  ["delete", (tx, id) => tx.kinds.payment.delete(id)],
  ["modifyAll", (tx) => tx.kinds.order.modifyAll({}, { unknown: 1 } as never)],
])("a failed %s fails its transaction unless the callback handles the failure", async ([, call]) => {
  const db = await openClient({ ...options, storage: memoryClientStorage() });
  const id = await db.kinds.order.create({ status: "paid" });
  const pay = (handle: (failing: Promise<unknown>) => unknown) =>
    db.transact(async (tx) => {
      await handle(call(tx, id));
      await tx.kinds.payment.create({});
    });
  await expect(pay(() => undefined)).rejects.toMatchObject({ name: "ReplicaError" });
  await pay((failing) => failing.finally(() => undefined).catch(() => undefined));
  await pay((failing) => Promise.allSettled([failing]));
  expect(await db.kinds.payment.count()).toBe(2);
});

test("a callback that waits for a write through the client is told to use its transaction", async () => {
  const clock = { wallMicros: () => 0, sleep: () => new Promise<void>((resolve) => setImmediate(resolve)) };
  const db = await openClient({ ...options, storage: memoryClientStorage(), ports: { clock } });
  await expect(db.transact(() => db.kinds.payment.create({}))).rejects.toThrow("through tx");
});
