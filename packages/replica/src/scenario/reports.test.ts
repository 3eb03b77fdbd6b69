import type { Uuid } from "@concordat/crdt";
import { memoryStorage, type Storage } from "@concordat/storage";
import { afterEach, describe, expect, expectTypeOf, test } from "vitest";
import { z } from "zod";
import { defineKinds, type KindReplica, type Kinds, openReplica, type Replica, storedSchema } from "../index.js";
import { countingStorage, readsOf } from "../testing/counted-reads.js";
import { eventually } from "../testing/links.js";

const opened: Pick<Replica, "close" | "verify">[] = [];

afterEach(async () => {
  for (const replica of opened.splice(0)) {
    expect((await replica.verify()).problems).toEqual([]);
    await replica.close();
  }
});

const open = async <const All extends Kinds>(kinds: All, storage = countingStorage()) => {
  const replica = await openReplica({ storage, kinds: kinds as Kinds });
  opened.push(replica);
  return replica as unknown as KindReplica<All>;
};

const INVALID = { code: "invalid_argument" };
const hour = (at: number): Date => new Date(Date.UTC(2026, 0, 1, at));

describe("where", () => {
  const people = async () => {
    const { person } = (
      await open({ person: { name: { type: "string", index: true }, mail: { type: z.string().toLowerCase() } } })
    ).kinds;
    await person.create({ name: "Ada", mail: "Ada@Example.org" });
    await person.create({ name: "Ben", mail: "" });
    await person.create({ name: "Cy" });
    const names = async (where: Parameters<typeof person.deleteAll>[0]) =>
      (await person.query({ where, orderBy: "name" })).entries.map(({ attributes }) => attributes.name);
    return { person, names };
  };

  test("`where` matches missing values, unequal values and alternatives", async () => {
    const { person, names } = await people();
    expect(await names({ mail: { present: false } })).toEqual(["Ben", "Cy"]);
    expect(await names({ mail: { ne: "ADA@example.org" } })).toEqual(["Ben", "Cy"]);
    expect(await names({ or: [{ name: "Cy" }, { mail: "ADA@example.org" }] })).toEqual(["Ada", "Cy"]);
    expect(await names({ or: [] })).toEqual([]);
    expect(await person.explain({ where: { or: [{ name: "Cy" }, { name: "Ben" }] } })).toMatchObject({ index: "or" });
    expect(await person.deleteAll({ name: { ne: "Ada" } })).toBe(2);
  });

  test("rejects a malformed `or` branch", async () => {
    const { person } = await people();
    // @ts-expect-error there is no such attribute
    await expect(person.count({ or: [{ nmae: "Cy" }] })).rejects.toThrow('Did you mean "name"');
    // @ts-expect-error alternatives are a list
    await expect(person.count({ or: { name: "Cy" } })).rejects.toMatchObject(INVALID);
    // @ts-expect-error a name is a string
    await expect(person.count({ name: { ne: 5 } })).rejects.toMatchObject(INVALID);
    await expect(person.count({ or: Array(1_001).fill({ name: "Cy" }) })).rejects.toMatchObject(INVALID);
  });

  test('a declared attribute named "or" takes precedence over the operator', async () => {
    const { gate } = (await open({ gate: { or: { type: "string" } } })).kinds;
    await gate.create({ or: "7432" });
    expect([await gate.count({ or: "7432" }), await gate.count({ or: { ne: "7432" } })]).toEqual([1, 0]);
  });

  test("a query looks up each value in a long `in` list only once", async () => {
    const replica = await open({ article: { number: { type: "integer", index: true } } });
    const numbers = Array.from({ length: 1_500 }, (_, at) => at);
    await replica.transact(async (tx) => {
      for (const number of numbers) await tx.kinds.article.create({ number });
    });
    const query = () => replica.kinds.article.query({ where: { number: { in: numbers } } });
    expect(await readsOf(query)).toEqual({ entries: 1_500, others: 1_500 });
  });
});

describe("search", () => {
  test("search covers strings, numbers and dates, but not UUIDs, booleans or kind names", async () => {
    const replica = await open({ order: { number: {}, on: { type: "date" }, paid: {}, product: { type: "uuid" } } });
    const product = "abcdef42-0000-4000-8000-000000000000" as Uuid;
    await replica.kinds.order.create({ number: 1_234.5, on: hour(0), paid: false, product });
    for (const source of [replica, replica.kinds.order]) {
      const hits = async (search: string) => (await source.query({ search })).entries.length;
      expect(await Promise.all(["1,234.50", "2026-01", "abcdef42", "false", "order"].map(hits))).toEqual([
        1, 1, 0, 0, 0,
      ]);
    }
  });

  test.each([
    ["Θεσσ", "Θεσσαλονίκη"],
    ["ΘΕΣΣΑΛΟΝΙΚΗ", "Θεσσαλονίκη"],
    ["काम", "काम"],
    ["мой", "Мой"],
    ["zurich strasse", "Zürich, Bahnhofstraße"],
  ])("a search for %s finds only %s", async (search, found) => {
    const { note } = (await open({ note: { text: { type: "string" } } })).kinds;
    for (const text of ["Θεσσαλονίκη", "काम", "कम", "कीमा", "Мой", "мои", "Zürich, Bahnhofstraße"])
      await note.create({ text });
    expect((await note.query({ search })).entries.map(({ attributes }) => attributes.text)).toEqual([found]);
  });

  test("rejects a search with too many words", async () => {
    const { note } = (await open({ note: {} })).kinds;
    const search = Array.from({ length: 101 }, (_, at) => at).join(" ");
    await expect(note.query({ search })).rejects.toMatchObject(INVALID);
  });
});

const ORDER = {
  shop: { type: "string", index: true },
  at: { type: "date", ordered: true },
  cents: { type: "integer" },
} as const;

const COMPOUND = { ...ORDER, shop: { ...ORDER.shop, indexWith: ["at", "cents"] } } as const;

/** Creates 600 orders in each of four shops, one per hour. */
const chain = async (order: typeof ORDER | typeof COMPOUND, storage?: Storage) => {
  const replica = await open({ order: order as typeof ORDER }, storage);
  await replica.transact(async (tx) => {
    for (let at = 0; at < 2_400; at += 1) await tx.kinds.order.create({ shop: `s${at % 4}`, at: hour(at), cents: 100 });
  });
  return replica;
};

const NEWEST = { where: { shop: "s1" }, orderBy: "at", reverse: true, limit: 20 } as const;

describe("an aggregate", () => {
  test("an aggregate scans the matches of its most selective condition once, and reads no entries if an index covers it", async () => {
    const { order } = (await chain(ORDER)).kinds;
    const sum = (from: number) => () => order.sum("cents", { where: { shop: "s1", at: { gte: hour(from) } } });
    expect(await readsOf(sum(0))).toMatchObject({ entries: 600 });
    expect(await readsOf(sum(2_390))).toMatchObject({ entries: 10 });
    expect(await readsOf(() => order.countBy("shop"))).toEqual({ entries: 0, others: 5 });
  });

  test("an aggregate can be grouped by several attributes and by local calendar day", async () => {
    const { order } = (await chain(ORDER)).kinds;
    const by = ["shop", { attribute: "at", per: "day", timeZone: "Asia/Tokyo" }] as const;
    const rows = await order.totals({ of: "cents", by, where: { shop: "s1", at: { lt: hour(24) } } });
    expect(rows).toEqual([
      { group: { shop: "s1", at: "2026-01-01" }, count: 4, sum: 400, min: 100, max: 100 },
      { group: { shop: "s1", at: "2026-01-02" }, count: 2, sum: 200, min: 100, max: 100 },
    ]);
    expectTypeOf<(typeof rows)[number]["sum"]>().toEqualTypeOf<number>();
    expectTypeOf<(typeof rows)[number]["group"]["at"]>().toEqualTypeOf<string | undefined>();
  });

  test("an aggregate rejects unsupported options instead of ignoring them", async () => {
    const { order } = (await open({ order: ORDER })).kinds;
    // @ts-expect-error sum groups by one attribute
    await expect(order.sum("cents", { by: ["shop", "at"] })).rejects.toThrow("call totals()");
    // @ts-expect-error a total has no limit
    await expect(order.min("at", { limit: 1 })).rejects.toMatchObject(INVALID);
    // @ts-expect-error a number is no date
    await expect(order.totals({ by: { attribute: "cents", per: "day" } })).rejects.toMatchObject(INVALID);
    await expect(order.totals({ by: { attribute: "at", per: "day", timeZone: "Mars" } })).rejects.toThrow("time zone");
  });

  test("aggregating and grouping by the same large set takes linear time, but grouping by two large sets is rejected", async () => {
    const { team } = (await open({ team: { members: { merge: "set" }, guests: { merge: "set" } } })).kinds;
    const members = Array.from({ length: 5_000 }, (_, at) => at);
    await team.create({ members, guests: members });
    const rows = await team.totals({ of: "members", by: "members" });
    expect([rows.length, rows[0]]).toMatchObject([5_000, { count: 1, max: 4_999 }]);
    await expect(team.totals({ by: ["members", "guests"] })).rejects.toMatchObject(INVALID);
  });

  test("a live aggregate reads only the entries that change", async () => {
    const { order } = (await chain(ORDER)).kinds;
    const stopping = new AbortController();
    const results = order.liveTotals({ of: "cents", by: "shop" }, stopping.signal)[Symbol.asyncIterator]();
    expect((await results.next()).value).toHaveLength(4);
    const uuid = await order.create({ shop: "s4", cents: 5 });
    const next = async (rows: number) => expect((await results.next()).value).toHaveLength(rows);
    expect(await readsOf(() => next(5))).toMatchObject({ entries: 1 });
    await order.delete(uuid);
    await next(4);
    stopping.abort();
    expect((await results.next()).done).toBe(true);
  });
});

describe("a compound index", () => {
  test("explain suggests a compound index, which is then used for sorted pages and aggregates", async () => {
    const { order: plain } = (await chain(ORDER)).kinds;
    expect((await plain.explain(NEWEST)).suggestedIndex).toEqual({ shop: { indexWith: ["at"] } });
    expect((await plain.explain({ orderBy: "cents" })).suggestedIndex).toEqual({ cents: { ordered: true } });
    const { order } = (await chain(COMPOUND)).kinds;
    expect(await order.explain(NEWEST)).toEqual({
      index: "shop",
      indexWith: ["at", "cents"],
      answered: ["shop"],
      tried: [],
      orderBy: "at",
      sorts: false,
    });
    expect(await readsOf(() => order.query(NEWEST))).toMatchObject({ entries: 21 });
    const where = { shop: "s1", at: { gte: hour(2_000) } };
    expect(await readsOf(() => order.sum("cents", { where }))).toEqual({ entries: 0, others: 100 });
    expect(await readsOf(() => order.count(where))).toEqual({ entries: 0, others: 100 });
  });

  test("a compound index is built, changed and removed when the schema changes", async () => {
    const storage = countingStorage();
    await chain(ORDER, storage);
    for (const indexWith of [["at"], ["cents", "at"], undefined]) {
      await opened.pop()?.close();
      const declared = { ...ORDER, shop: { ...ORDER.shop, ...(indexWith && { indexWith }) } };
      const replica = await open({ order: declared }, storage);
      const { order } = replica.kinds;
      expect(await order.count({ shop: "s1", at: { gte: hour(2_000) } })).toBe(100);
      const query = { ...NEWEST, where: { shop: "s1", cents: 100 } };
      await eventually(async () => expect((await order.explain(query)).indexWith).toEqual(indexWith));
      await eventually(async () => expect((await replica.verify()).problems).toEqual([]));
    }
  });

  test("a compound index is part of the stored schema", async () => {
    const storage = memoryStorage();
    await (await open({ order: COMPOUND }, storage)).kinds.order.create({});
    await opened.pop()?.close();
    expect((await storedSchema(storage))?.kinds).toEqual({ order: COMPOUND });
  });

  test.each([[["nope"]], [[]], [["tags"]], [["shop"]]])("rejects a compound index with %j", (indexWith) => {
    const order = { shop: { indexWith }, tags: { merge: "set" } } as const;
    expect(() => defineKinds({ order })).toThrow(expect.objectContaining({ code: "invalid_schema" }));
  });
});

test("a write rejects an unknown option", async () => {
  const { customer } = (await open({ customer: {} })).kinds;
  // @ts-expect-error the option is called uuid
  await expect(customer.create({}, { id: crypto.randomUUID() })).rejects.toThrow(/"id".*uuid/);
  expect(await customer.count()).toBe(0);
});

test("a schema error includes the path of the invalid value", async () => {
  const address = z.object({ lines: z.array(z.object({ postcode: z.string() })) });
  const { customer } = (await open({ customer: { address: { type: address } } })).kinds;
  const wrong = { lines: [{ postcode: 8_000 as unknown as string }] };
  await expect(customer.create({ address: wrong })).rejects.toThrow("lines.0.postcode: ");
});

test.each([false, true])(
  "a search finds each match once across many pages, including matches in dates (history: %s)",
  async (enabled) => {
    const kinds = defineKinds({ note: { text: { type: "string" }, at: { type: "date" }, owner: { type: "uuid" } } });
    const replica = await openReplica({ storage: memoryStorage(), kinds, history: { enabled } });
    const { note } = replica.kinds;
    const expected: string[] = [];
    await replica.transact(async (tx) => {
      for (let at = 0; at < 2_500; at += 1) {
        const isRare = at % 500 === 7;
        const uuid = await tx.kinds.note.create({
          text: isRare ? "Zeppelin" : "plane",
          at: new Date(isRare ? 1e12 : 0),
        });
        if (isRare) expected.push(uuid);
      }
    });
    expected.sort();
    for (const search of ["zeppelin", "2001-09-09T01"]) {
      expect((await note.totals({ search }))[0]?.count).toBe(5);
      for (const options of [{}, { limit: 2 }, { limit: 1, reverse: true }]) {
        const found: string[] = [];
        let after: string | undefined;
        do {
          const page = await note.query({ search, after, ...options });
          found.push(...page.entries.map(({ uuid }) => uuid));
          after = page.next;
        } while (after !== undefined);
        expect(options.reverse ? found.reverse() : found).toEqual(expected);
      }
    }
    await replica.close();
  },
);
