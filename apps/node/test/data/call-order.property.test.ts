// The calls on one transaction take effect in the order in which they were made, even if none waits for the others.
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { memoryClientStorage, openClient } from "@concordat/client";
import { type KindTransaction, openReplica, type Uuid } from "@concordat/replica";
import { memoryStorage } from "@concordat/storage";
import { lmdbStorage } from "@concordat/storage-lmdb";
import * as fc from "fast-check";
import { expect, onTestFinished, test } from "vitest";

const kinds = {
  order: { area: { type: "string" }, total: { type: "integer" } },
  line: {
    order: { reference: "order", belongs: "cascade" },
    code: { type: "integer", unique: true },
    price: { type: "integer", ordered: true },
    tags: { merge: "set", type: "integer" },
    units: { merge: "counter" },
  },
} as const;

type Tx = KindTransaction<typeof kinds>;

interface Database {
  transact<T>(work: (tx: Tx) => Promise<T>): Promise<{ readonly result: T }>;
}

/** The arguments of one call. The call gets its own copy of `values`, which the test changes right afterwards. */
interface Drawn {
  readonly order: Uuid;
  readonly line: Uuid;
  readonly number: number;
  readonly values: { price: number; tags: number[] };
}

type Call = (tx: Tx, drawn: Drawn) => Promise<unknown>;

const pricesOf = ({ entries }: { entries: readonly { attributes: { price?: unknown } }[] }) =>
  entries.map(({ attributes }) => attributes.price).sort();

const SHARED: Record<string, Call> = {
  create: ({ kinds }, { order, values }) => kinds.line.create(Object.assign(values, { order })).then(() => "created"),
  modify: ({ kinds }, { line, values }) => kinds.line.modify(line, values),
  increment: ({ kinds }, { line }) => kinds.line.modify(line, { units: { increment: 1 } }),
  delete: ({ kinds }, { line }) => kinds.line.delete(line),
  deleteParent: ({ kinds }, { order }) => kinds.order.delete(order),
  modifyAll: ({ kinds }, { order, values }) => kinds.line.modifyAll({ order }, values),
  deleteAll: ({ kinds }, { number }) => kinds.line.deleteAll({ price: number }),
  expect: ({ kinds }, { line, number }) => kinds.line.expect(line, { price: number }),
  get: ({ kinds }, { line }) => kinds.line.get(line).then((entry) => entry?.attributes.price),
  query: ({ kinds }, { values }) => kinds.line.query({ where: { tags: { in: values.tags } } }).then(pricesOf),
  count: ({ kinds }, { order }) => kinds.line.count({ order }),
  sum: ({ kinds }) => kinds.line.sum("price"),
  max: ({ kinds }) => kinds.line.max("price"),
};

const ON_NODE: Record<string, Call> = {
  ...SHARED,
  put: ({ kinds }, { line, order, values }) => kinds.line.put(line, Object.assign(values, { order })),
  save: ({ kinds }, { number, order, values }) =>
    kinds.line.save(Object.assign(values, { order, code: number })).then(() => "saved"),
  untypedModify: (tx, { line, values }) => tx.modify(line, values),
  untypedPut: (tx, { line, order, values }) => tx.put(line, Object.assign(values, { kind: "line", order })),
  untypedDelete: (tx, { line }) => tx.delete(line),
  untypedLookup: (tx, { line }) => tx.lookup(line).then(({ kind }) => kind),
  untypedCount: (tx) => tx.count({ kind: "line" }),
};

const callsAmong = (calls: Record<string, Call>) => {
  const call = fc.record({ name: fc.constantFrom(...Object.keys(calls)), at: fc.nat(3), number: fc.nat(3) });
  return fc.array(call, { minLength: 2, maxLength: 10 });
};

/** Makes the calls on new entries, and returns their outcomes and the final state. */
const outcomesOf = async (
  db: Database,
  table: Record<string, Call>,
  calls: readonly { name: string; at: number; number: number }[],
  areOverlapping: boolean,
) => {
  const { result: ids } = await db.transact(async ({ kinds }) => {
    const orders = [await kinds.order.create({ area: "home" }), await kinds.order.create({ area: "home" })];
    const lines = [];
    for (const code of [0, 1, 2, 3])
      lines.push(await kinds.line.create({ order: orders[code % 2] as Uuid, code, price: code, tags: [code] }));
    return lines.map((line, at) => ({ line, order: orders[at % 2] as Uuid }));
  });
  const outcomes: Promise<unknown>[] = [];
  const committed = db.transact(async (tx) => {
    for (const { name, at, number } of calls) {
      const values = { price: number, tags: [number, at] };
      const call = (table[name] as Call)(tx, { ...(ids[at] as Drawn), number, values });
      values.price = -1;
      values.tags.fill(-1);
      outcomes.push(call.catch((error) => error.code));
      if (!areOverlapping) await outcomes.at(-1);
    }
    return Promise.all(outcomes);
  });
  const results = await committed.then(
    ({ result }) => result,
    (error) => error.code,
  );
  const { result: state } = await db.transact(async ({ kinds }) => {
    const { entries } = await kinds.line.query();
    await kinds.line.deleteAll({});
    await kinds.order.deleteAll({});
    return entries.map(({ attributes: { code, price, tags, units } }) => JSON.stringify([code, price, tags, units]));
  });
  return { results, state: state.sort() };
};

const expectSameOutcomes = (open: () => Promise<unknown>, table: Record<string, Call>) =>
  fc.assert(
    fc.property(callsAmong(table), async (calls) => {
      const db = (await open()) as Database;
      expect(await outcomesOf(db, table, calls, true)).toEqual(await outcomesOf(db, table, calls, false));
    }),
  );

test.for([
  ["memory", undefined],
  ["memory", "area"],
  ["LMDB", undefined],
  ["LMDB", "area"],
] as const)("overlapping calls equal sequential calls in %s storage, with the area %s", async ([storage, area]) => {
  const folder = await mkdtemp(join(tmpdir(), "call-order-"));
  const db = await openReplica({ storage: storage === "LMDB" ? lmdbStorage(folder) : memoryStorage(), kinds, area });
  onTestFinished(async () => {
    await db.close();
    await rm(folder, { recursive: true });
  });
  await expectSameOutcomes(async () => db, ON_NODE);
});

test("overlapping calls equal sequential calls in the client", () =>
  expectSameOutcomes(
    () => openClient({ url: "/sync", user: "ann", kinds, autoSync: false, storage: memoryClientStorage() }),
    SHARED,
  ));
