import { connect, defineKinds, openReplica, type ReplicaOptions } from "@concordat/replica";
import { memoryStorage, type Storage } from "@concordat/storage";
import { describe, expect, it } from "vitest";
import { openApi, problemOf } from "../testing/api-under-test.js";

type Api = Awaited<ReturnType<typeof openApi>>;

const ORDERS = [
  { kind: "order", shop: "north", placedAt: "2026-01-31T00:00:00.000Z", cents: 1 },
  { kind: "order", shop: "north", placedAt: "2026-01-31T23:30:00.000Z", cents: 20 },
  { kind: "order", shop: "south", placedAt: "2026-02-02T08:00:00.000Z", cents: 300 },
  { kind: "order", placedAt: "2026-02-02T09:00:00.000Z", cents: 4_000 },
  { kind: "refund", shop: "north", placedAt: "2026-01-31T10:00:00.000Z", cents: 50_000 },
];

const kindsWith = (shop: object, placedAt: object) =>
  defineKinds({
    order: { shop: { type: "string", ...shop }, placedAt: { type: "date", ...placedAt }, cents: { type: "integer" } },
  });

const COMPOUND = kindsWith({ indexWith: ["placedAt", "cents"] }, { indexWith: ["shop", "cents"] });

const SCHEMAS: readonly (readonly [string, Partial<ReplicaOptions>])[] = [
  ["no schema", {}],
  ["indexed attributes", { attributes: { kind: { index: true }, placedAt: { ordered: true } } }],
  ["a kind without indexes", { kinds: kindsWith({}, {}) }],
  ["a kind with single indexes", { kinds: kindsWith({ index: true }, { ordered: true }) }],
  ["a kind with compound indexes", { kinds: COMPOUND }],
];

const withOrders = async (options: Partial<ReplicaOptions>): Promise<Api> => {
  const api = await openApi(options);
  for (const order of ORDERS) await api.replica.create(order);
  return api;
};

const sums = async (api: Api, query: string): Promise<unknown[]> => {
  const response = await api.send("GET", `/v1/totals?kind=order&of=cents&${query}`);
  const { totals } = (await response.json()) as { totals: { group?: object; sum?: number }[] };
  return totals.map(({ group, sum }) => (group ? [group, sum] : sum));
};

describe.each(SCHEMAS)("GET /v1/totals with %s", (_, options) => {
  it("groups by several attributes and by calendar period", async () => {
    const api = await withOrders(options);
    expect(await sums(api, "by=shop&thenBy=placedAt&per=day&timeZone=Europe/Zurich")).toEqual([
      [{ shop: "north", placedAt: "2026-01-31" }, 1],
      [{ shop: "north", placedAt: "2026-02-01" }, 20],
      [{ shop: "south", placedAt: "2026-02-02" }, 300],
      [{ placedAt: "2026-02-02" }, 4_000],
    ]);
    expect(await sums(api, "by=placedAt&per=week")).toEqual([
      [{ placedAt: "2026-01-26" }, 21],
      [{ placedAt: "2026-02-02" }, 4_300],
    ]);
  });

  it.each([
    ['shop eq "north"', 21],
    ['shop ne "north"', 4_300],
    ["not (shop pr) or cents eq 1", 4_001],
    ['placedAt gt "2026-01-31" and placedAt le "2026-02-02"', 21],
    // An attribute that is declared as a date is compared as a point in time. Other attributes are compared as strings.
    ['placedAt ge "2026-01-31T23:00-02:00" and placedAt lt "2026-02-02T09:00:00.000Z"', options.kinds ? 300 : 320],
    ['kind eq "order" and placedAt sw "2026-02"', 4_300],
    ['shop eq "5"', undefined],
  ])("aggregates the same entries that a listing returns for the filter %s", async (text, sum) => {
    const api = await withOrders(options);
    const filter = `filter=${encodeURIComponent(text)}`;
    expect(await sums(api, filter)).toEqual(sum === undefined ? [] : [sum]);
    const listed = await api.send("GET", `/v1/entries?kind=order&sort=cents&${filter}`);
    const { entries } = (await listed.json()) as { entries: { attributes: { cents: number } }[] };
    expect(entries.reduce((total, { attributes }) => total + attributes.cents, 0)).toBe(sum ?? 0);
  });
});

it("reads only the index rows in the filter's range if a compound index covers the totals query", async () => {
  const read: Uint8Array[] = [];
  const storage: Storage = memoryStorage();
  const openStore = storage.openStore.bind(storage);
  storage.openStore = async (name) => {
    const store = await openStore(name);
    const takeSnapshot = store.snapshot.bind(store);
    store.snapshot = async () => {
      const snapshot = await takeSnapshot();
      return {
        getMany: (keys) => {
          read.push(...keys);
          return snapshot.getMany(keys);
        },
        scan: async (range, limits) => {
          const page = await snapshot.scan(range, limits);
          read.push(...page.rows.map(({ key }) => key));
          return page;
        },
        close: () => snapshot.close(),
      };
    };
    return store;
  };
  const api = await withOrders({ storage, kinds: COMPOUND });
  read.length = 0;
  const filter = encodeURIComponent(
    'shop eq "north" and placedAt ge "2026-01-31" and placedAt lt "2026-01-31T12:00:00.000Z"',
  );
  expect(await sums(api, `filter=${filter}`)).toEqual([1]);
  expect(read).toHaveLength(1);
});

it("totals include entries without a `kind` attribute, and values of the wrong type from another node", async () => {
  const api = await openApi({ kinds: COMPOUND, unnamed: "order" });
  const other = await openReplica({ storage: memoryStorage() });
  await other.create({ shop: 7, cents: 5 });
  const link = connect(other, api.replica);
  await api.replica.waitFor(other.token());
  link.disconnect();
  await other.close();
  expect(await sums(api, "by=shop")).toEqual([[{ shop: 7 }, 5]]);
});

it.each([
  ["by=shop&thenBy=shop", "twice"],
  ["thenBy=shop", "requires the by parameter"],
  [`by=${[..."abcdefghi"].join("&thenBy=")}`, "at most 8"],
  ["per=day", "by=placedAt"],
  ["by=placedAt&per=decade", '"decade"'],
  ["by=placedAt&timeZone=UTC", "without the per parameter"],
  ["by=placedAt&per=day&timeZone=Mars", '"Mars"'],
  ["by=shop&per=day", "is not a day or a timestamp"],
  ["by=placedAt&per=day&timeZone=BST", "abbreviation"],
  ["by=placedAt&per=day&timeZone=ist", "abbreviation"],
  ["of=cents&of=shop", "only once"],
])("rejects the totals query %s", async (query, detail) => {
  const api = await withOrders({});
  expect(await problemOf(await api.send("GET", `/v1/totals?${query}`))).toMatchObject({
    code: "invalid_parameter",
    detail: expect.stringContaining(detail),
  });
});

it("rejects totals with too many groups", async () => {
  const api = await openApi({ attributes: { members: { merge: "set" } } });
  await api.replica.create({ members: Array.from({ length: 10_001 }, (_, at) => at) });
  expect(await problemOf(await api.send("GET", "/v1/totals?by=members"))).toMatchObject({
    detail: expect.stringContaining("more than 10000 groups"),
  });
});

it("ignores the requested time zone when grouping dates and timestamps that have no UTC offset", async () => {
  const api = await openApi();
  const issued = ["2026-01-31", "2026-02-01", "2026-02-01 00:00:00.000", "2026-02-01T00:30", "2026-02-01 00:30:00+01"];
  for (const [at, one] of issued.entries()) await api.create({ kind: "order", issued: one, cents: 10 ** at });
  expect(await sums(api, "by=issued&per=month&timeZone=America/New_York")).toEqual([
    [{ issued: "2026-01" }, 10_001],
    [{ issued: "2026-02" }, 1_110],
  ]);
  expect(await sums(api, "by=issued&per=quarter&timeZone=Asia/Tokyo")).toEqual([[{ issued: "2026-Q1" }, 11_111]]);
  const problem = await problemOf(await api.send("GET", "/v1/totals?by=issued&per=hour"));
  expect(problem).toMatchObject({ code: "invalid_parameter", detail: expect.stringContaining("without a time") });
  await api.create({ issued: "2026-02-30" });
  expect((await api.send("GET", "/v1/totals?by=issued&per=month")).status).toBe(400);
});

it("rejects an integer sum that would lose precision, but allows intermediate sums to exceed the limit", async () => {
  const api = await openApi();
  const large = Number.MAX_SAFE_INTEGER;
  for (const cents of [large, large, 2]) await api.create({ kind: "order", cents });
  const problem = await problemOf(await api.send("GET", "/v1/totals?of=cents"));
  expect(problem).toMatchObject({ code: "invalid_parameter", detail: expect.stringContaining("18014398509481984") });
  for (const cents of [-large, -large, 1]) await api.create({ kind: "order", cents });
  expect(await sums(api, "")).toEqual([3]);
});

it.each([
  ["no schema", {}],
  ["a declared kind", { kinds: { order: { address: { type: "json" }, cents: { type: "integer" } } } }],
] as const)(
  "a nested attribute name is interpreted identically in `filter`, `by`, `of` and `sort`, with %s",
  async (_, options) => {
    const api = await openApi(options);
    for (const [town, cents] of Object.entries({ York: 1, Bath: 20, Leeds: 300 }))
      await api.create({ kind: "order", address: { town, floor: cents }, cents });
    await api.create({ kind: "order", cents: 4_000 });
    const json = async (path: string): Promise<unknown> => (await api.send("GET", path)).json();
    expect(await sums(api, `by=address.town&filter=${encodeURIComponent('address.town ne "York"')}`)).toEqual([
      [{ "address.town": "Bath" }, 20],
      [{ "address.town": "Leeds" }, 300],
      [{}, 4_000],
    ]);
    expect(await json("/v1/totals?kind=order&of=address.floor")).toMatchObject({ totals: [{ sum: 321 }] });
    expect(await json("/v1/entries?kind=order&sort=-address.town&missing=omit&limit=2&total=true")).toMatchObject({
      entries: [1, 300].map((cents) => ({ attributes: { cents } })),
      total: 3,
    });
  },
);
