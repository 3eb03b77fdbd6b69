// Each test asks the library and the HTTP API the same question.
import type { EntryJson } from "@concordat/json";
import { defineKinds, openReplica, type Replica } from "@concordat/replica";
import { memoryStorage } from "@concordat/storage";
import { describe, expect, it, onTestFinished } from "vitest";
import { listPage } from "../entry/list-page.js";
import { openApi } from "../testing/api-under-test.js";

const kinds = defineKinds({
  customer: { name: { type: "string", ordered: true }, town: { type: "string" }, aliases: { merge: "set" } },
  order: {
    customer: { reference: "customer" },
    day: { type: "string", format: "day", ordered: true },
    amount: { type: "number", ordered: true },
    shop: { type: "string", ordered: true },
    status: { type: "string" },
    note: { type: "string" },
    tags: { merge: "set", type: "string" },
  },
});

interface Answer {
  readonly entries: readonly EntryJson[];
  readonly next?: string;
  readonly totals: readonly { readonly sum: number }[];
}

const open = async () => {
  const db = await openReplica({ storage: memoryStorage(), kinds, attributes: { kind: { index: true } } });
  onTestFinished(() => db.close());
  const replica = db as unknown as Replica;
  const { send } = await openApi({}, { replica });
  const get = async (route: string, parameters: Record<string, string>) => {
    const response = await send("GET", `/v1/${route}?${new URLSearchParams(parameters)}`);
    return { ...((await response.json()) as Answer), status: response.status };
  };
  return { ...db.kinds, replica, get };
};

const INVALID = { code: "invalid_argument" };

describe("a bound on a day", () => {
  const withDays = async () => {
    const node = await open();
    for (const day of ["2026-01-15", "2026-02-01", "2026-06-20", "2026-12-24"]) await node.order.create({ day });
    return node;
  };

  it.each(["2026-2-1", "2026-2", "2026-02-5", "31/01/2026", "20260201", "Invalid Date", "2026-02-01 "])(
    "rejects %j",
    async (lt) => {
      const { order, replica, get } = await withDays();
      await expect(order.deleteAll({ day: { lt } })).rejects.toMatchObject(INVALID);
      await expect(order.count({ or: [{ day: { gte: lt } }] })).rejects.toMatchObject(INVALID);
      await expect(replica.count({ kind: "order", day: { lt } })).rejects.toMatchObject(INVALID);
      const filter = `not (day ge "${lt}")`;
      expect((await get("entries", { kind: "order", filter })).status).toBe(400);
      expect((await get("totals", { filter })).status).toBe(400);
      expect((await get("entries", { kind: "diary", filter })).status).toBe(200);
    },
  );

  it.each([
    ["", 0],
    ["2026-02", 1],
    ["2026-02-31", 2],
    ["2026-13", 4],
    ["2026-02~", 2],
    ["2026-06-\uffff", 3],
    ["2026-02-01 00:00:00", 1],
    ["2026-02-01T00:00", 1],
    ["2026-02-01T00:00:01", 2],
  ])("accepts %j", async (lt, count) => {
    const { order, get } = await withDays();
    expect(await order.count({ day: { lt } })).toBe(count);
    expect((await get("entries", { kind: "order", filter: `day ge "${lt}"` })).entries).toHaveLength(4 - count);
    expect((await get("entries", { filter: `day lt "${lt}"` })).entries).toHaveLength(count);
  });

  it("takes midnight with an offset for that day in a filter", async () => {
    const { get } = await withDays();
    const filter = 'day ge "2026-02-01T00:00:00.000Z" and day lt "2026-06-20T00:00:00+02:00"';
    const { entries } = await get("entries", { kind: "order", filter });
    expect(entries).toMatchObject([{ attributes: { day: "2026-02-01" } }]);
  });
});

describe("a name that cannot have a value", () => {
  it.each(["customer.town", "amount.net", "@createdAt"])("%s is rejected in sort orders and totals", async (name) => {
    const { customer, order, replica, get } = await open();
    await order.create({ amount: 1, customer: await customer.create({ town: "Bern" }) });
    await expect(replica.query({ orderBy: name })).rejects.toMatchObject(INVALID);
    for (const scope of [{ kind: "order" }, {}]) {
      for (const order of [{ sort: name }, { orderBy: `amount,"${name}"` }, { sort: name, explain: "true" }])
        expect((await get("entries", { ...scope, ...order })).status).toBe(400);
      for (const totals of [{ by: name }, { by: "shop", thenBy: name }, { of: name }]) {
        const followsReference = name === "customer.town" && "kind" in scope && "by" in totals;
        expect((await get("totals", { ...scope, ...totals })).status === 400).toBe(!followsReference);
      }
    }
  });

  it("is rejected in a filter if it leads through a reference", async () => {
    const { customer, order, get } = await open();
    await order.create({ amount: 1, customer: await customer.create({ town: "Bern" }) });
    for (const scope of [{ kind: "order" }, {}])
      expect((await get("entries", { ...scope, filter: 'customer.town ne "Bern"' })).status).toBe(400);
  });

  it("is accepted if an entry has an attribute with exactly that name", async () => {
    const { replica, get } = await open();
    await replica.create({ kind: "order", "customer.town": "Bern" }, { exported: true });
    expect((await get("entries", { kind: "order", orderBy: "customer.town" })).entries).toHaveLength(1);
    expect((await replica.query({ orderBy: "customer.town" })).entries).toHaveLength(1);
  });
});

describe("a sum", () => {
  it("is the same with an index, without an index, and live", async () => {
    const { order, get } = await open();
    const live = order.liveTotals({ of: "amount" })[Symbol.asyncIterator]();
    await live.next();
    for (const amount of [1e17, 0.1, 1 / 3, 0.2, -1e17, -1 / 3, ...Array(100).fill(19.99)]) {
      await order.create({ amount });
      const [row] = (await live.next()).value;
      expect(row.sum).toBe(await order.sum("amount"));
    }
    expect(await order.sum("amount", { where: { amount: { gt: -1e18 } } })).toBe(1999.3);
    expect((await get("totals", { of: "amount" })).totals[0]?.sum).toBe(1999.3);
  });
});

describe("a sort key with a locale", () => {
  const byName = (locale: string) => ({ attribute: "name", locale }) as const;

  it.each([
    ["de", ["adam", "Ärni", "Bea", "Zoe"]],
    ["sv", ["adam", "Bea", "Zoe", "Ärni"]],
  ])("sorts in the alphabet of %s", async (locale, sorted) => {
    const { customer, get } = await open();
    for (const name of sorted) await customer.create({ name, aliases: [name, "Zz"] });
    const byCodePoint = customer.live({ orderBy: "name" })[Symbol.asyncIterator]();
    await byCodePoint.next();
    const expected = { entries: sorted.map((name) => ({ attributes: { name } })) };
    expect(await customer.query({ orderBy: byName(locale) })).toMatchObject(expected);
    expect(await customer.query({ orderBy: { attribute: "aliases", locale } })).toMatchObject(expected);
    expect(
      (
        await customer
          .live({ orderBy: byName(locale) })
          [Symbol.asyncIterator]()
          .next()
      ).value,
    ).toMatchObject(expected);
    expect(await get("entries", { kind: "customer", orderBy: "name", locale })).toMatchObject(expected);
    expect(await get("entries", { sort: "name", locale })).toMatchObject(expected);
  });

  it.each([false, true])("keeps pages and live results stable among equal names (reverse: %s)", async (reverse) => {
    const { order } = await open();
    const key = { attribute: "note", locale: "fr" } as const;
    const live = order.live({ orderBy: key, reverse, limit: 30 })[Symbol.asyncIterator]();
    await live.next();
    const notes = ["\u00e9", "e\u0301", "f", "E", `x${"é".repeat(200)}`];
    for (let at = 0; at < 30; at += 1) {
      await order.create({ shop: `${at % 2}`, note: notes[at % notes.length] as string });
      expect((await live.next()).value.entries).toEqual((await order.query({ orderBy: key, reverse })).entries);
    }
    for (const orderBy of [[key], ["shop", key]] as const) {
      const paged = [];
      let after: string | undefined;
      do {
        const page = await order.query({ orderBy, reverse, limit: 4, after });
        paged.push(...page.entries);
        after = page.next;
      } while (after);
      expect(paged).toEqual((await order.query({ orderBy, reverse })).entries);
    }
  });

  it("sorts a language without a collation in the root order", async () => {
    const { customer } = await open();
    for (const name of ["Zoe", "Äke 10", "Äke 9"]) await customer.create({ name });
    const { entries } = await customer.query({ orderBy: byName("xx-u-kn") });
    expect(entries.map(({ attributes }) => attributes.name)).toEqual(["Äke 9", "Äke 10", "Zoe"]);
  });

  it("rejects a malformed locale, and the cursor of another locale", async () => {
    const { customer, get } = await open();
    for (const name of ["a", "b"]) await customer.create({ name });
    const { next: after } = await customer.query({ orderBy: byName("de"), limit: 1 });
    await expect(customer.query({ orderBy: byName("sv"), after })).rejects.toMatchObject(INVALID);
    for (const locale of ["de_CH", ""]) expect((await get("entries", { sort: "name", locale })).status).toBe(400);
    expect((await get("entries", { locale: "de" })).status).toBe(400);
  });
});

it.each([["amount"], ["amount", "note"], ["note"]])("a page sorted by %s %s obeys the size limit", async (...names) => {
  const { order, replica } = await open();
  for (let at = 0; at < 60; at += 1) await order.create({ amount: at, note: "x".repeat(at < 16 ? 1 : 10_000) });
  const options = { kind: "order", orderBy: names.map((attribute) => ({ attribute })), limit: 100, filter: undefined };
  const uuids: string[] = [];
  let cursor: string | undefined;
  do {
    const text = await listPage(replica, { ...options, cursor }, 50_000);
    expect(text.length).toBeLessThan(61_000);
    const page: Answer = JSON.parse(text);
    uuids.push(...page.entries.map(({ uuid }) => uuid));
    cursor = page.next;
  } while (cursor);
  expect([uuids.length, new Set(uuids).size]).toEqual([60, 60]);
});

it.each([
  [{ where: { customer: { where: { town: "Bern" } } }, orderBy: "day" }, { customer: { indexWith: ["day"] } }],
  [{ where: { status: { in: ["a", "b"] } }, orderBy: "day" }, { status: { indexWith: ["day"] } }],
  [{ where: { shop: "north", status: { in: ["a", "b"] } } }, { shop: { indexWith: ["status"] } }],
  [{ orderBy: ["shop", "day"] }, { shop: { indexWith: ["day"] } }],
  [{ where: { tags: "a" }, orderBy: "day" }, { tags: { index: true } }],
  [{ where: { note: { startsWith: "a" } }, orderBy: "day" }, { note: { ordered: true } }],
  [
    { where: { or: [{ shop: "a" }, { status: "b" }, { note: "c" }] } },
    { status: { index: true }, note: { index: true } },
  ],
  [{ orderBy: { attribute: "note", locale: "de" } }, undefined],
] as const)("explain(%j) suggests %j", async (query, suggested) => {
  const { order } = await open();
  expect((await order.explain(query)).suggestedIndex).toEqual(suggested);
});
