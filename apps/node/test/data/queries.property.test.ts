import { rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { connect, type KindReplica, type Kinds, openReplica, type Replica, type Uuid } from "@concordat/replica";
import { memoryStorage, type Storage } from "@concordat/storage";
import { lmdbStorage } from "@concordat/storage-lmdb";
import { postgresStorage } from "@concordat/storage-postgres";
import { startPostgres } from "@concordat/storage-postgres/testing";
import * as fc from "fast-check";
import { afterAll, describe, expect, onTestFinished, test } from "vitest";
import {
  expectedOrder,
  expectedTotals,
  type ModelEntry,
  ORDER,
  orders,
  type Query,
  queries,
  type Totals,
  totalsQueries,
} from "../testing/query-model.js";

const server = await startPostgres({ fsync: false });
afterAll(() => server?.stop());

type Rules = Readonly<Record<string, object>>;

const SINGLE: Rules = {
  shop: { index: true },
  status: { index: true },
  cents: { ordered: true },
  at: { ordered: true },
  tags: { ordered: true },
  extra: { index: true, ordered: true },
  paid: { index: true },
};

const COMPOUND: Rules = {
  shop: { indexWith: ["at", "cents"] },
  status: { indexWith: ["shop", "cents"] },
  at: { indexWith: ["shop", "status", "cents", "paid"] },
  paid: { indexWith: ["extra"] },
  extra: { indexWith: ["cents"] },
};

const INDEXES: Readonly<Record<string, readonly Rules[]>> = {
  "no index": [],
  "single indexes": [SINGLE],
  "compound indexes": [COMPOUND],
  "all indexes": [SINGLE, COMPOUND],
};

/** The methods under test, loosely typed so that they accept generated queries. */
interface Orders {
  query(options: object): Promise<{ entries: readonly { uuid: Uuid }[]; next: string | undefined }>;
  count(where: object): Promise<number>;
  totals(options: object): Promise<unknown>;
  live(options: object): AsyncIterable<{ entries: readonly { uuid: Uuid }[] }>;
  liveTotals(options: object): AsyncIterable<unknown>;
  create(attributes: object): Promise<Uuid>;
  modify(uuid: Uuid, changes: object): Promise<void>;
  delete(uuid: Uuid): Promise<void>;
}

const ordersOf = ({ kinds }: { readonly kinds: object }): Orders => (kinds as { order: Orders }).order;

/**
 * Opens a replica with the given indexes. Its entries come from a peer that has no schema, and can therefore write
 * invalid values.
 */
const openWith = async (storage: Storage, indexes: readonly Rules[], count: number) => {
  const order = Object.fromEntries(
    Object.entries(ORDER).map(([name, rules]) => [name, Object.assign({}, rules, ...indexes.map((one) => one[name]))]),
  );
  const peer: Replica = await openReplica({ storage: memoryStorage(), attributes: { tags: { merge: "set" } } });
  const model = new Map<Uuid, ModelEntry>();
  await peer.transact(async (tx) => {
    for (const [at, entry] of (await fc.sample(orders(true), { numRuns: count, seed: count })).entries()) {
      const uuid = await tx.create({ ...entry, kind: at % 10 === 0 ? "other" : "order" });
      if (at % 10 !== 0) model.set(uuid, entry);
    }
  });
  const replica: KindReplica<Kinds> = await openReplica({ storage, kinds: { order } as Kinds });
  const link = connect(peer, replica as Replica);
  await replica.waitFor(peer.token());
  link.disconnect();
  await peer.close();
  const isOrdered = (name: string): boolean => order[name].ordered === true;
  return { replica, model, isOrdered };
};

type Opened = Awaited<ReturnType<typeof openWith>>;

/** Reads the first pages of a query, and compares them with the start of the expected result. */
const checkQuery = async (source: Orders, { model, isOrdered }: Opened, query: Query): Promise<void> => {
  const expected = expectedOrder(model, query, isOrdered);
  const found: Uuid[] = [];
  let after: string | undefined;
  for (let pages = 0; pages < 4 && (pages === 0 || after !== undefined); pages += 1) {
    const page = await source.query({ ...query, after });
    expect(page.entries.length).toBe(Math.min(query.limit ?? expected.length, expected.length - found.length));
    found.push(...page.entries.map(({ uuid }) => uuid));
    after = page.next;
  }
  expect(found).toEqual(after === undefined ? expected : expected.slice(0, found.length));
  expect(await source.count(query.where)).toBe(expectedOrder(model, { where: query.where }, isOrdered).length);
};

const checkTotals = async (source: Orders, { model }: Opened, totals: Totals): Promise<void> =>
  expect(await source.totals(totals)).toEqual(expectedTotals(model, totals));

const writes = fc.array(fc.tuple(fc.constantFrom("create", "modify", "delete"), fc.nat(), orders(false)), {
  minLength: 1,
  maxLength: 8,
});

/** Applies the same writes to the replica and to the model. */
const write = async (
  source: Orders,
  { model }: Opened,
  all: typeof writes extends fc.Arbitrary<infer W> ? W : never,
) => {
  for (const [action, pick, entry] of all) {
    const uuid = [...model.keys()][pick % model.size] as Uuid;
    const { extra: _, ...changes } = entry;
    if (action === "create") model.set(await source.create(entry), entry);
    else if (action === "modify") {
      await source.modify(uuid, changes);
      model.set(uuid, { ...model.get(uuid), ...changes });
    } else if (model.delete(uuid)) await source.delete(uuid);
  }
};

/** Reads a live query until it yields `expected`. The test times out if that result never arrives. */
const follow = <T>(results: AsyncIterable<T>, shown: (result: T) => unknown) => {
  const iterator = results[Symbol.asyncIterator]();
  let latest: unknown;
  return {
    async reach(expected: unknown): Promise<void> {
      while (!isDeepStrictEqual(latest, expected)) latest = shown((await iterator.next()).value);
    },
    stop: () => iterator.return?.(),
  };
};

const CASES = [
  ...Object.keys(INDEXES).map((indexes) => ["memory", indexes, 700, 50] as const),
  ["memory", "all indexes", 40, 120] as const,
  // LMDB needs its own case, because it returns views into its buffers instead of copies.
  ["LMDB", "compound indexes", 700, 40] as const,
  ...(server ? [["PostgreSQL", "all indexes", 700, 20] as const] : []),
];

describe.each(CASES)("in %s, with %s and %i entries,", (store, indexes, count, numRuns) => {
  const using = async (body: (opened: Opened) => Promise<void>): Promise<void> => {
    const schema = `queries_${crypto.randomUUID().slice(0, 8)}`;
    const folder = join(tmpdir(), schema);
    onTestFinished(() => rm(folder, { recursive: true, force: true }));
    const embedded = store === "LMDB" ? lmdbStorage(folder) : memoryStorage();
    const storage = store === "PostgreSQL" ? postgresStorage(`${server?.url}?schema=${schema}`) : embedded;
    const opened = await openWith(storage, INDEXES[indexes] ?? [], count);
    try {
      await body(opened);
      expect((await opened.replica.verify()).problems).toEqual([]);
    } finally {
      await opened.replica.close();
    }
  };

  test("queries and totals return the same results as a full scan", () =>
    using((opened) =>
      fc.assert(
        fc.property(queries, totalsQueries, async (query, totals) => {
          await checkQuery(ordersOf(opened.replica), opened, query);
          await checkTotals(ordersOf(opened.replica), opened, totals);
        }),
        { numRuns, seed: 1, endOnFailure: true },
      ),
    ));

  test("new writes are visible to queries inside the transaction and to live queries", () =>
    using((opened) =>
      fc.assert(
        fc.property(queries, totalsQueries, writes, async (query, totals, written) => {
          const { replica, model, isOrdered } = opened;
          const entries = follow(ordersOf(replica).live(query), (result) => result.entries.map(({ uuid }) => uuid));
          const rows = follow(ordersOf(replica).liveTotals(totals), (result) => result);
          const reachModel = async (): Promise<void> => {
            await entries.reach(expectedOrder(model, query, isOrdered).slice(0, query.limit));
            await rows.reach(expectedTotals(model, totals));
          };
          await reachModel();
          await replica.transact(async (tx) => {
            await write(ordersOf(tx), opened, written);
            await checkQuery(ordersOf(tx), opened, query);
            await checkTotals(ordersOf(tx), opened, totals);
          });
          await reachModel();
          await Promise.all([entries.stop(), rows.stop()]);
        }),
        { numRuns: numRuns / 5, seed: 2, endOnFailure: true },
      ),
    ));
});
