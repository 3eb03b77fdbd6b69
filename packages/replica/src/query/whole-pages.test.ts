import { memoryStorage } from "@concordat/storage";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { listEntries, openReplica, type ReplicaOf, type Uuid } from "../index.js";
import { withLimits } from "../testing/with-limits.js";

const attributes = {
  kind: { type: "string", index: true },
  name: { type: "string", ordered: true },
  place: { type: "string" },
} as const;

/** The products need several reads, and the number of orders exceeds the limit for sorting in memory. */
const [PRODUCTS, ORDERS] = [300, 40];
const LIMITS = { gatheredEntriesMax: 16 };

let replica: ReplicaOf<typeof attributes>;

beforeAll(async () => {
  replica = await openReplica({ storage: memoryStorage(), attributes });
  await replica.transact(async (tx) => {
    for (let at = 0; at < PRODUCTS; at += 1) await tx.create({ kind: "product", name: `a${at}` });
    for (let at = 0; at < ORDERS; at += 1) await tx.create({ kind: "order", name: `b${100 + at}`, place: "x" });
  });
});

afterAll(() => replica.close());

const namesOf = (entries: readonly { readonly attributes: { readonly name?: string } }[]) =>
  entries.map(({ attributes }) => attributes.name);
const ordersFrom = (first: number, count: number): string[] =>
  Array.from({ length: count }, (_, at) => `b${100 + first + at}`);

describe("a page is full as long as enough entries match", () => {
  test("returns a full page when filtering and sorting on different attributes", () =>
    withLimits(LIMITS, async () => {
      const options = { where: { kind: "order" }, orderBy: "name", limit: 5 } as const;
      const first = await replica.query(options);
      expect(namesOf(first.entries)).toEqual(ordersFrom(0, 5));
      const second = await replica.query({ ...options, after: first.next });
      expect(namesOf(second.entries)).toEqual(ordersFrom(5, 5));
      const last = await replica.query({ ...options, limit: 100, after: second.next });
      expect([namesOf(last.entries), last.next]).toEqual([ordersFrom(10, ORDERS - 10), undefined]);
      const { result } = await replica.transact((tx) => tx.query(options));
      expect(namesOf(result.entries)).toEqual(ordersFrom(0, 5));
    }));

  test("returns a full page when filtering on an unindexed attribute", () =>
    withLimits(LIMITS, async () => {
      const page = await replica.query({ where: { place: "x" }, orderBy: "name", limit: 3 });
      expect(namesOf(page.entries)).toEqual(ordersFrom(0, 3));
    }));

  test("returns a full page after skipping many deleted entries", () =>
    withLimits(LIMITS, async () => {
      const other = await openReplica({ storage: memoryStorage() });
      const last = "ffffffff-ffff-4fff-bfff-ffffffffffff" as Uuid;
      await other.create({ title: "last" }, { uuid: last });
      const { result: gone } = await other.transact((tx) =>
        Promise.all(Array.from({ length: PRODUCTS }, () => tx.create({}))),
      );
      await other.transact(async (tx) => {
        for (const uuid of gone) await tx.delete(uuid);
      });
      expect((await other.list({ limit: 1 })).entries.map(({ uuid }) => uuid)).toEqual([last]);
      await other.close();
    }));
});

describe("a highly selective filter", () => {
  const filter = ({ attributes }: { readonly attributes: { readonly kind?: string } }) => attributes.kind === "order";

  test("a selective filter fills its page", () =>
    withLimits(LIMITS, async () => {
      const page = await replica.query({ orderBy: "name", limit: 5, filter });
      expect([namesOf(page.entries), typeof page.next]).toEqual([ordersFrom(0, 5), "string"]);
    }));

  test("a selective filter returns all matches if there is no limit", () =>
    withLimits(LIMITS, async () => {
      const all = { orderBy: "name", filter } as const;
      for await (const { entries } of replica.live(all)) {
        expect(namesOf(entries)).toEqual(ordersFrom(0, ORDERS));
        break;
      }
      expect(namesOf((await replica.query(all)).entries)).toEqual(ordersFrom(0, ORDERS));
      expect((await replica.list({ filter })).entries).toHaveLength(ORDERS);
      expect((await replica.find({ attribute: "kind", value: "order" })).entries).toHaveLength(ORDERS);
    }));
});

test("a search and a filter find the last of 21,000 entries on their first page", async () => {
  const db = await openReplica({ storage: memoryStorage(), kinds: { title: { name: { type: "string" } } } });
  await db.transact(async ({ kinds }) => {
    for (let at = 0; at < 21_000; at += 1) await kinds.title.create({ name: "Volume" });
    await kinds.title.create({ name: "Moby-Dick" }, { uuid: "ffffffff-0000-4000-8000-000000000001" as Uuid });
  });
  const condition = { kind: "compare", name: "name", operator: "contains", operand: "Moby" } as const;
  expect((await db.kinds.title.query({ search: "moby", limit: 20 })).entries).toHaveLength(1);
  expect((await listEntries(db, { kind: "title", condition, limit: 20 })).entries).toHaveLength(1);
  await db.close();
});

test("a scan ends when its caller has gone", async () => {
  const caller = new AbortController();
  let examined = 0;
  const accepts = (): boolean => {
    examined += 1;
    caller.abort(new Error("gone"));
    return false;
  };
  const condition = { kind: "predicate", names: undefined, accepts } as const;
  await expect(listEntries(replica, { condition, limit: 5, signal: caller.signal })).rejects.toThrow("gone");
  expect(examined).toBeLessThan(PRODUCTS);
});

test("the signal of a query ends its scan", async () => {
  const caller = new AbortController();
  let examined = 0;
  const filter = (): boolean => {
    examined += 1;
    caller.abort(new Error("gone"));
    return false;
  };
  await expect(replica.query({ filter, limit: 5, signal: caller.signal })).rejects.toThrow("gone");
  expect(examined).toBeLessThan(PRODUCTS);
  await expect(replica.query({ signal: caller.signal })).rejects.toThrow("gone");
  await expect(replica.query({ signal: caller as never })).rejects.toMatchObject({ code: "invalid_argument" });
  expect(() => replica.live({ signal: new AbortController().signal })).toThrow("second argument");
});
