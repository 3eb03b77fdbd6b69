import { memoryStorage } from "@concordat/storage";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { openReplica, type ReplicaOf, type Uuid } from "../index.js";
import { withLimits } from "../testing/with-limits.js";

const attributes = {
  kind: { type: "string", index: true },
  name: { type: "string", ordered: true },
  place: { type: "string" },
} as const;

/**
 * The number of products exceeds the limit on rejected entries per page, and the number of orders exceeds the limit for
 * sorting in memory.
 */
const [PRODUCTS, ORDERS] = [300, 40];
const LIMITS = { refusedEntriesMax: 100, gatheredEntriesMax: 16 };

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

  test("a selective filter ends a page early, and returns a cursor", () =>
    withLimits(LIMITS, async () => {
      const page = await replica.query({ orderBy: "name", limit: 5, filter });
      expect([page.entries, typeof page.next]).toEqual([[], "string"]);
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
