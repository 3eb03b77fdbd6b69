// Sends random queries and totals through the library and through HTTP, over random schemas and indexes, and compares
// both with a reference model. The entries come from a node without a schema, so some of them violate the schema.

import { isoMicros } from "@concordat/json";
import {
  connect,
  type Entry,
  type KindAttribute,
  openReplica,
  type QueryPage,
  type QueryPlan,
  type SortKey,
  type Uuid,
  type Where,
} from "@concordat/replica";
import { memoryStorage } from "@concordat/storage";
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { type ApiUnderTest, openApi } from "../testing/api-under-test.js";
import {
  type Comparison,
  type Figures,
  type Grouping,
  type Interface,
  type Key,
  type Operator,
  type Row,
  type Scalar,
  type Selection,
  selects,
  sortedRows,
  totalsOf,
} from "../testing/query-model.js";

const LONG = "x".repeat(300);
const TEXTS = [
  "Bern",
  "Zürich",
  "Zu\u0308rich",
  "Zug",
  "üü",
  "üu\u0308",
  "K",
  "\u212a",
  "",
  "\uff21",
  "😀",
  `${LONG}a`,
  `${LONG}b`,
];
const TIMES = [
  "2025-12-31T23:30:00.000Z",
  "2026-01-31T23:00:00.000Z",
  "2026-02-01T04:30:00.000Z",
  "2026-04-01T00:00:00.000Z",
];
const DAYS = ["2025-12-31", "2026-02-01", "2026-04-01"];
const TAGS = ["a", "b", "c"];

const uuidOf = (at: number): Uuid =>
  `${((at * 7) % 32).toString(16).padStart(2, "0")}000000-0000-4000-8000-000000000000` as Uuid;

const CUSTOMERS = 4;
const text = fc.constantFrom(...TEXTS);
const order = fc.record(
  {
    shop: fc.oneof({ arbitrary: text, weight: 12 }, fc.constant(["Bern", "Zug"])),
    cents: fc.oneof({ arbitrary: fc.integer({ min: -1, max: 2 }), weight: 12 }, fc.constant(1.5)),
    at: fc.constantFrom(...TIMES),
    day: fc.constantFrom(...DAYS),
    tags: fc.uniqueArray(fc.constantFrom(...TAGS), { minLength: 1 }),
    // The last customer does not exist.
    customer: fc.nat(CUSTOMERS).map(uuidOf),
  },
  { requiredKeys: [] },
);

const indexes = fc.record({ index: fc.boolean(), ordered: fc.boolean() });
const rules = (others: readonly string[]) =>
  fc.tuple(indexes, fc.option(fc.shuffledSubarray([...others], { minLength: 1, maxLength: 2 }), { freq: 2 }));
const schema = fc.record({
  shop: rules(["cents", "at", "day"]),
  cents: rules(["shop", "at"]),
  at: rules(["shop", "cents"]),
  customer: rules(["at", "cents"]),
  day: indexes,
  tags: indexes,
  town: fc.oneof(indexes, fc.constant({ unique: true })),
  ofCents: fc.constantFrom<KindAttribute>({}, { required: true }, { default: 1 }),
});

type Schema = typeof schema extends fc.Arbitrary<infer T> ? T : never;

const kindsOf = ({ shop, cents, at, customer, day, tags, town, ofCents }: Schema) => {
  const of = ([single, indexWith]: Schema["shop"]): KindAttribute => ({ ...single, ...(indexWith && { indexWith }) });
  return {
    customer: { town: { type: "string", ...town } },
    order: {
      shop: { type: "string", ...of(shop) },
      cents: { type: "integer", ...of(cents), ...ofCents },
      at: { type: "date", ...of(at) },
      day: { type: "string", format: "day", ...day },
      tags: { merge: "set", type: "string", ...tags },
      customer: { reference: "customer", ...of(customer) },
    },
  } as const;
};

const RANGES: readonly Operator[] = ["eq", "eq", "ne", "gt", "gte", "lt", "lte"];
const OF_TEXT: readonly Operator[] = [...RANGES, "startsWith", "contains", "present"];

const comparisons = (name: string, operators: readonly Operator[], operands: readonly Scalar[], maxLength = 2) =>
  fc.uniqueArray(
    fc.record({
      name: fc.constant(name),
      operator: fc.constantFrom(...operators),
      operand: fc.constantFrom(...operands),
    }),
    { minLength: 1, maxLength, selector: ({ operator }) => operator },
  );
const TEXT_OPERANDS = [...TEXTS, "Zu", "Zü", "ü"];
const OF_SINGLE_VALUES = [
  comparisons("shop", OF_TEXT, TEXT_OPERANDS),
  comparisons("shop", ["eq"], TEXTS),
  comparisons("cents", [...RANGES, "present"], [-1, 0, 1, 2]),
  comparisons("at", RANGES, [...TIMES, "2026-02-01T00:00:00+01:00", "2026-01-31T23:30-05:00"]),
  comparisons("at", ["gte", "lt", "startsWith"], ["2026-01", "2026-02"]),
  comparisons("day", RANGES, DAYS),
  comparisons("@uuid", RANGES, [5, 6, 7, 8].map(uuidOf)),
  // The operand is the index of an order, and is later replaced with that order's timestamp.
  comparisons("@createdAt", RANGES, [0, 1, 2], 1),
];
const someOf = (all: readonly fc.Arbitrary<Comparison[]>[], minLength: number) =>
  fc
    .uniqueArray(fc.oneof(...all), { minLength, maxLength: 2, selector: ([first]) => first?.name })
    .map((lists) => lists.flat());
const rarely = <T>(arbitrary: fc.Arbitrary<T>) => fc.oneof({ arbitrary: fc.constant(undefined), weight: 3 }, arbitrary);
const customer = rarely(fc.record({ comparisons: comparisons("town", OF_TEXT, TEXT_OPERANDS, 1) }));
const selection: fc.Arbitrary<Selection> = fc.record({
  comparisons: someOf([...OF_SINGLE_VALUES, comparisons("tags", RANGES, TAGS, 1)], 0),
  or: rarely(
    fc.array(fc.record({ comparisons: someOf(OF_SINGLE_VALUES, 1), customer }), { minLength: 1, maxLength: 3 }),
  ),
  customer,
});

const KEY_NAMES = ["shop", "shop", "cents", "cents", "at", "day", "tags", "@createdAt", "@modifiedAt", "@uuid"];
const query = fc.record({
  selection,
  keys: fc.uniqueArray(fc.record({ name: fc.constantFrom(...KEY_NAMES), isDescending: fc.boolean() }), {
    maxLength: 3,
    selector: ({ name }) => name,
  }),
  missing: fc.constantFrom(undefined, "omit" as const, "last" as const),
  limit: fc.constantFrom(2, 5, 100),
  by: fc.oneof(
    fc.record({ name: fc.constantFrom("shop", "tags", "day"), timeZone: fc.constant("UTC") }),
    fc
      .record({
        name: fc.constantFrom("at", "day"),
        per: fc.constantFrom("hour", "day", "week", "month", "quarter", "year"),
        timeZone: fc.constantFrom("UTC", "America/New_York", "Asia/Kolkata"),
      })
      .filter(({ name, per }) => name === "at" || per !== "hour"),
  ),
});

const withTimes = (given: Selection, orders: readonly Row[]): Selection => ({
  ...given,
  comparisons: given.comparisons.map((one) =>
    one.name === "@createdAt" ? { ...one, operand: orders[Number(one.operand)]?.createdMicros ?? 0 } : one,
  ),
  or: given.or?.map((branch) => withTimes(branch, orders)),
});

const operandOf = ({ name, operand }: Comparison): Scalar =>
  name === "@createdAt" ? isoMicros(Number(operand)) : operand;

const whereOf = ({ comparisons: all, customer: ofCustomer, or }: Selection): Where => {
  const [attributes, meta]: [Record<string, object>, Record<string, object>] = [{}, {}];
  for (const one of all) {
    const [target, name] = one.name.startsWith("@") ? [meta, one.name.slice(1)] : [attributes, one.name];
    target[name] = { ...target[name], [one.operator]: one.operator === "present" || operandOf(one) };
  }
  return {
    ...attributes,
    ...(Object.keys(meta).length > 0 && { $meta: meta }),
    ...(or && { or: or.map(whereOf) }),
    ...(ofCustomer && { customer: { where: whereOf(ofCustomer) } }),
  };
};

const WORDS: Partial<Record<Operator, string>> = { gte: "ge", lte: "le", startsWith: "sw", contains: "co" };

const filterOf = ({ comparisons: all, customer: ofCustomer, or }: Selection): string =>
  [
    ...all.map((one) =>
      one.operator === "present"
        ? `${one.name} pr`
        : `${one.name} ${WORDS[one.operator] ?? one.operator} ${JSON.stringify(operandOf(one))}`,
    ),
    ...(or ? [`(${or.map(filterOf).join(" or ")})`] : []),
    ...(ofCustomer ? [`customer[${filterOf(ofCustomer)}]`] : []),
  ].join(" and ");

const sortKeyOf = ({ name, isDescending }: Key): SortKey => ({
  ...(name.startsWith("@") ? { meta: name.slice(1) as "uuid" } : { attribute: name }),
  direction: isDescending ? "desc" : "asc",
});

interface TotalsRow {
  readonly group: Readonly<Record<string, unknown>>;
  readonly count: number;
  readonly sum?: number;
  readonly min?: unknown;
}

/** The methods of a kind whose schema is not known at compile time. */
interface Orders {
  query(options: object): Promise<QueryPage>;
  explain(options: object): Promise<QueryPlan>;
  totals(options: object): Promise<readonly TotalsRow[]>;
}

const get = async <T>({ send }: ApiUnderTest, path: string, parameters: Record<string, string | undefined>) => {
  const given = Object.entries({ kind: "order", ...parameters }).filter((pair): pair is [string, string] => !!pair[1]);
  const response = await send("GET", `${path}?${new URLSearchParams(given)}`);
  if (response.status !== 200) throw new Error(await response.text());
  return (await response.json()) as T;
};

/** Reads all pages, checks that paging back gives the same pages, and returns the UUIDs and the distinct totals. */
const allPages = async (read: (after?: string, before?: string) => Promise<QueryPage>) => {
  const pages = [await read(undefined)];
  for (let next = pages[0]?.next; next !== undefined; next = pages.at(-1)?.next) pages.push(await read(next));
  let page = pages.at(-1) as QueryPage;
  for (let at = pages.length - 2; at >= 0; at -= 1) {
    expect(page.previous).toBeDefined();
    page = await read(undefined, page.previous);
    expect([page.entries, page.total]).toEqual([pages[at]?.entries, pages[at]?.total]);
    if (at === 0) expect((await read(page.next)).entries).toEqual(pages[1]?.entries);
  }
  expect(page.previous).toBeUndefined();
  const uuids = pages.flatMap(({ entries }) => entries.map(({ uuid }) => uuid));
  return { uuids, totals: [...new Set(pages.map(({ total }) => total))] };
};

const figuresOf = (rows: readonly TotalsRow[], { name }: Grouping): Map<unknown, Figures> =>
  new Map(rows.map(({ group, count, sum, min }) => [group[name], [count, min === undefined ? 0 : sum]]));

const rowOf = ({ uuid, createdAt, modifiedAt, attributes }: Entry, ofCents: KindAttribute): Row => {
  const { shop, cents } = attributes;
  const fitting = Number.isInteger(cents) ? cents : ofCents.default;
  return {
    uuid,
    createdMicros: createdAt.ts,
    modifiedMicros: modifiedAt.ts,
    stored: { ...attributes, cents: fitting ?? cents } as Row["stored"],
    typed: { ...attributes, shop: Array.isArray(shop) ? undefined : shop, cents: fitting } as Row["typed"],
  };
};

it("the library and HTTP agree with a reference model, and HTTP uses an index wherever the library does", async () => {
  const entries = fc.record({
    towns: fc.array(text, { minLength: CUSTOMERS, maxLength: CUSTOMERS }),
    orders: fc.array(order, { minLength: 6, maxLength: 20 }),
  });
  const queries = fc.array(query, { minLength: 1, maxLength: 6 });
  await fc.assert(
    fc.property(schema, entries, queries, async (declared, given, all) => {
      const writer = await openReplica({ storage: memoryStorage(), attributes: { tags: { merge: "set" } } });
      for (const [at, town] of given.towns.entries())
        await writer.create({ kind: "customer", town }, { uuid: uuidOf(at) });
      for (const [at, one] of given.orders.entries())
        await writer.create({ kind: "order", ...one }, { uuid: uuidOf(5 + at) });
      await writer.modify(uuidOf(6), { day: "2026-02-01" });
      const api = await openApi({ kinds: kindsOf(declared) });
      const link = connect(writer, api.replica);
      await api.replica.waitFor(writer.token());
      link.disconnect();
      const stored = (await writer.list()).entries;
      await writer.close();
      const rowsOf = (kind: string): Row[] =>
        stored.filter(({ attributes }) => attributes.kind === kind).map((entry) => rowOf(entry, declared.ofCents));
      const [orders, customers] = [rowsOf("order"), rowsOf("customer")];
      const library = (api.replica as unknown as { kinds: { order: Orders } }).kinds.order;

      for (const { keys, missing, limit, by, ...drawn } of all) {
        const selected = withTimes(drawn.selection, orders);
        const matches = (through: Interface): Row[] =>
          orders.filter((row) => selects(row, selected, customers, through));
        const omitsMissing = missing === "omit";
        const expected = (through: Interface) => {
          const rows = sortedRows(matches(through), keys, omitsMissing, selected.comparisons);
          return { uuids: rows.map(({ uuid }) => uuid), totals: [rows.length] };
        };
        const where = whereOf(selected);
        const options = { where, orderBy: keys.map(sortKeyOf), missing, limit, total: true };
        const filter = filterOf(selected);
        const orderBy = keys.map(({ name, isDescending }) => `${isDescending ? "-" : ""}${name}`).join();
        const parameters = { filter, orderBy, missing: orderBy && missing, limit: String(limit), total: "true" };
        expect(await allPages((after, before) => library.query({ ...options, after, before }))).toEqual(
          expected("library"),
        );
        expect(
          await allPages((after, before) => get(api, "/v1/entries", { ...parameters, cursor: after ?? before })),
        ).toEqual(expected("http"));

        const { name, per, timeZone } = by as Grouping;
        const ours = await library.totals({ where, of: "cents", by: per ? { attribute: name, per, timeZone } : name });
        expect(figuresOf(ours, by)).toEqual(totalsOf(matches("library"), by, "library"));
        const grouping = { of: "cents", by: name, per, timeZone: per && timeZone };
        const { totals } = await get<{ totals: TotalsRow[] }>(api, "/v1/totals", { filter, ...grouping });
        expect(figuresOf(totals, by)).toEqual(totalsOf(matches("http"), by, "http"));

        // Without `orderBy`, the library sorts by an attribute that has an indexed range condition.
        const own = await library.explain(keys.length === 0 ? { where } : options);
        const { plan } = await get<{ plan: QueryPlan }>(api, "/v1/entries", { ...parameters, explain: "true" });
        const isNarrowed = ({ answered, references = [] }: QueryPlan): boolean[] => [
          answered.length > 0,
          ...references.map((one) => one.plan.answered.length > 0).sort(),
        ];
        // The library also scans an ordered index for `contains`, but that does not reduce the number of entries read.
        if (!filter.includes(" co "))
          for (const [at, is] of isNarrowed(own).entries()) if (is) expect(isNarrowed(plan)[at]).toBe(true);
        if (keys.length > 0 && own.index !== undefined && !own.sorts) expect(plan.index).toBeDefined();
      }
      await api.replica.close();
    }),
  );
});
