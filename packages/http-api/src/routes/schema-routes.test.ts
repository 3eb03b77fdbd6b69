import type { EntryJson } from "@concordat/json";
import { connect, defineKinds, type KindReplica, openReplica, type Schema } from "@concordat/replica";
import { memoryStorage } from "@concordat/storage";
import { describe, expect, it } from "vitest";
import type { KindPageJson } from "../entry/kind-page.js";
import { type ApiUnderTest, openApi, problemOf } from "../testing/api-under-test.js";

const json = async <T>({ send }: ApiUnderTest, path: string): Promise<T> =>
  (await (await send("GET", path)).json()) as T;

/** Adds up the counts from all pages. */
const kindsOf = async (api: ApiUnderTest): Promise<Omit<KindPageJson, "kinds"> & { kinds: object; pages: number }> => {
  const kinds: Record<string, number> = {};
  let [unnamed, searched, pages] = [0, 0, 0];
  for (let next: string | undefined = ""; next !== undefined; pages += 1) {
    const page: KindPageJson = await json(api, `/v1/kinds${next && `?cursor=${next}`}`);
    for (const { kind, entries } of page.kinds) kinds[kind] = (kinds[kind] ?? 0) + entries;
    unnamed += page.unnamed;
    searched += page.searched;
    next = page.next;
  }
  return { kinds, unnamed, searched, pages };
};

const createKinds = ({ replica }: ApiUnderTest, kinds: readonly unknown[]) =>
  replica.transact(async (transaction) => {
    for (const kind of kinds) await transaction.create(kind === undefined ? {} : { kind: kind as string });
  });

describe("GET /v1/schema", () => {
  it("returns the attribute settings in schema order", async () => {
    const attributes: Schema = {
      title: { ordered: true, required: true },
      tags: { merge: "set", reference: false },
      owner: { reference: true },
      at: { type: "date" },
    };
    const schema = await json<{ attributes: object }>(await openApi({ attributes }), "/v1/schema");
    expect(schema).toEqual({
      attributes: {
        title: { merge: "register", ordered: true, required: true },
        tags: { merge: "set" },
        owner: { merge: "register", reference: true },
        at: { merge: "register", type: "date" },
      },
    });
    expect(Object.keys(schema.attributes)).toEqual(["title", "tags", "owner", "at"]);
  });

  it("returns a kind's defaults and reference targets, keyed by the stored attribute names", async () => {
    const kinds = defineKinds({
      customer: {},
      order: { buyer: { reference: "customer", stored: "customer" }, state: { type: "string", default: "open" } },
    });
    expect(await json(await openApi({ kinds }), "/v1/schema")).toMatchObject({
      kinds: { order: { customer: { reference: true, target: "customer" }, state: { default: "open" } } },
    });
  });
});

it("upserts orders by their number, and sums them by customer", async () => {
  const order = { number: { type: "integer", unique: true }, total: { type: "number" }, customer: {} } as const;
  const api = await openApi({ kinds: defineKinds({ order }) });
  const save = (attributes: object, more: object = {}) =>
    api.send("POST", "/v1/transactions", { operations: [{ op: "save", kind: "order", attributes, ...more }] });
  for (const [number, total, customer] of [
    [1, 5, "Ann"],
    [2, 7, "Bo"],
    [1, 6, "Ann"],
    [3, 1, "Ann"],
  ] as const)
    expect((await save({ number, total, customer })).status).toBe(200);
  await api.create({ kind: "order", number: 4 });
  const totals = (query: string) => json<{ totals: object[] }>(api, `/v1/totals?${query}`);
  expect(await totals("kind=order&of=total")).toEqual({ totals: [{ count: 4, sum: 14, min: 1, max: 7 }] });
  const { totals: byCustomer } = await totals("of=total&by=customer&filter=number%20lt%209");
  expect(byCustomer).toHaveLength(3);
  expect(byCustomer).toContainEqual({ group: { customer: "Ann" }, value: "Ann", count: 2, sum: 7, min: 1, max: 6 });
  expect(byCustomer).toContainEqual({ group: {}, count: 1 });
  expect((await save({ total: 1 })).status).toBe(422);
  expect((await save({ number: 1 }, { kind: "invoice" })).status).toBe(422);
});

it("a filter matches the defaults and renamed attributes of declared kinds", async () => {
  const kinds = defineKinds({
    order: {
      status: { type: "string", default: "open" },
      customer: { type: "string", required: true, stored: "name" },
    },
  });
  const api = await openApi({ ...{ kinds } });
  const paid = await api.replica.create({ kind: "order", status: "paid", name: "Ada" });
  const open = await api.replica.create({ kind: "order", name: "Bob" });
  const uuidsOf = async (filter: string): Promise<string[]> =>
    (await json<{ entries: EntryJson[] }>(api, `/v1/entries?filter=${encodeURIComponent(filter)}`)).entries.map(
      ({ uuid }) => uuid,
    );
  expect(await uuidsOf('status eq "open"')).toEqual([open]);
  for (const name of ["name", "customer"]) expect(await uuidsOf(`${name} eq "Ada"`)).toEqual([paid]);
});

describe("GET /v1/kinds", () => {
  const some = ["order", "order", "product", undefined, 5, "", "order"];
  const counted = { kinds: { order: 3, product: 1, "": 1 }, unnamed: 2, searched: 7, pages: 1 };

  it.each<[string, Schema]>([
    ["all entries", {}],
    ["an index", { kind: { ordered: true } }],
  ])("counts the entries of each kind by reading %s", async (_, attributes) => {
    const api = await openApi({ attributes });
    await createKinds(api, some);
    expect(await kindsOf(api)).toEqual(counted);
  });

  it("paginates the counts when there are many entries or many kinds", async () => {
    const api = await openApi();
    await createKinds(
      api,
      Array.from({ length: 2_500 }, (_, at) => `kind ${at}`),
    );
    const { kinds, searched, pages } = await kindsOf(api);
    expect([Object.keys(kinds).length, searched, pages]).toEqual([2_500, 2_500, 3]);
  });
});

describe("kinds that an application declares", () => {
  const kinds = defineKinds({
    product: { sku: { type: "string", required: true } },
    order: { product: { reference: "product", stored: "item" }, at: { type: "integer", ordered: true } },
  });

  it("lists a declared kind from its own indexes, using the stored attribute names", async () => {
    const api = await openApi({ kinds });
    const { uuid: product } = await api.create({ kind: "product", sku: "T1" });
    for (let at = 0; at < 40; at += 1) await api.create({ kind: "order", at, ...(at % 2 && { item: product }) });
    await api.create({ kind: "other" });
    expect(await kindsOf(api)).toEqual({
      kinds: { product: 1, order: 40, other: 1 },
      unnamed: 0,
      searched: 42,
      pages: 1,
    });
    expect(await json(api, "/v1/schema")).toMatchObject({
      kinds: { order: { item: { reference: true }, at: { type: "integer", ordered: true } } },
    });
    const list = async (query: string): Promise<unknown[]> => {
      const found: unknown[] = [];
      for (let next: string | undefined = ""; next !== undefined;) {
        const page: { entries: EntryJson[]; next?: string } = await json(
          api,
          `/v1/entries?limit=7&${query}${next && `&cursor=${next}`}`,
        );
        found.push(...page.entries.map(({ attributes }) => attributes.at ?? attributes.kind));
        next = page.next;
      }
      return found;
    };
    const filtered = (text: string): string => `filter=${encodeURIComponent(text)}`;
    expect(await list("kind=order&sort=-at")).toEqual(Array.from({ length: 40 }, (_, at) => 39 - at));
    expect(await list(`kind=order&sort=at&${filtered(`item eq "${product}" and at lt 9`)}`)).toEqual([1, 3, 5, 7]);
    expect(await list(`kind=order&sort=at&${filtered("at eq 50 or at eq 5")}`)).toEqual([5]);
    expect(await list("kind=other")).toEqual(["other"]);
    const unindexed = await list(`kind=order&sort=item&missing=omit&${filtered("at gt 2 or at eq 1")}`);
    expect(unindexed.sort((a, b) => Number(a) - Number(b))).toEqual(Array.from({ length: 20 }, (_, at) => 2 * at + 1));
    expect(await problemOf(await api.send("GET", "/v1/entries?kind=order&sort=nope"))).toMatchObject({
      code: "invalid_parameter",
    });
  });

  it("filters a kind as the library does, and never matches the placeholder for a missing value", async () => {
    const rules = { note: { type: "string" }, uses: { type: "integer", required: true } } as const;
    const api = await openApi({ kinds: defineKinds({ voucher: rules }) });
    const old = await openReplica({ storage: memoryStorage() });
    for (const attributes of [{ note: "", uses: 0 }, { note: "a", uses: 1 }, { note: "b" }, { uses: 2 }])
      await old.create({ kind: "voucher", ...attributes });
    const link = connect(old, api.replica);
    await api.replica.waitFor(old.token());
    link.disconnect();
    await old.close();
    const { voucher } = (api.replica as KindReplica<{ voucher: typeof rules }>).kinds;
    for (const [filter, where, count] of [
      ["uses eq 0", { uses: 0 }, 1],
      ["not (note pr)", { note: { present: false } }, 2],
      ['note ne "a"', { note: { ne: "a" } }, 3],
      ['note eq "b" or uses lt 1', { or: [{ note: "b" }, { uses: { lt: 1 } }] }, 2],
    ] as const) {
      const { entries } = await json<{ entries: EntryJson[] }>(api, `/v1/entries?filter=${encodeURIComponent(filter)}`);
      expect([entries.length, await voucher.count(where)], filter).toEqual([count, count]);
    }
  });

  it("reports problems in a declared kind using the stored attribute names", async () => {
    const mail = { type: "string", unique: true, stored: "email" } as const;
    const api = await openApi({ kinds: defineKinds({ user: { mail } }) });
    await api.create({ kind: "user", email: "a" });
    const again = await api.send("POST", "/v1/entries", { attributes: { kind: "user", email: "a" } });
    expect(await problemOf(again)).toMatchObject({
      code: "unique_violation",
      detail: expect.stringContaining('attribute "email"'),
    });
  });
});

describe("GET /v1/export", () => {
  it("exports the entries that match a filter, one per line", async () => {
    const api = await openApi();
    await createKinds(api, ["order", "product", "order"]);
    const lines = async (query: string): Promise<readonly EntryJson[]> =>
      (await (await api.send("GET", `/v1/export${query}`)).text())
        .trim()
        .split("\n")
        .map((line) => JSON.parse(line));
    expect(await lines("")).toHaveLength(3);
    const orders = await lines(`?filter=${encodeURIComponent('kind eq "order"')}`);
    expect(orders.map(({ attributes }) => attributes.kind)).toEqual(["order", "order"]);
    expect(await problemOf(await api.send("GET", "/v1/export?filtre=x"))).toMatchObject({ code: "invalid_parameter" });
    expect(await problemOf(await api.send("GET", "/v1/export?filter=x"))).toMatchObject({ code: "invalid_filter" });
  });
});

describe("one entry", () => {
  it("an entry response includes when and on which node each value was written, and is valid as a write request", async () => {
    const api = await openApi();
    const { uuid, createdAt } = await api.create({ title: "x", floor: 1 });
    const { modifiedAt } = (await (
      await api.send("PATCH", `/v1/entries/${uuid}`, { attributes: { floor: 2 } })
    ).json()) as EntryJson;
    const server = api.replica.serverUuid;
    const entry = await json<EntryJson>(api, `/v1/entries/${uuid}`);
    expect(entry.written).toEqual({ title: { at: createdAt, server }, floor: { at: modifiedAt, server } });
    expect((await api.send("PUT", `/v1/entries/${uuid}`, entry)).status).toBe(200);
  });

  it("lists the conflicts of a single entry", async () => {
    const api = await openApi({ attributes: { owner: { reference: true } } });
    const { uuid: target } = await api.create({});
    const [{ uuid }] = [await api.create({ owner: target }), await api.create({ owner: target })];
    await api.replica.delete(target as never);
    const { conflicts } = await json<{ conflicts: { uuid: string }[] }>(api, `/v1/conflicts?uuid=${uuid}`);
    expect(conflicts.map((conflict) => conflict.uuid)).toEqual([uuid]);
    expect(await problemOf(await api.send("GET", "/v1/conflicts?uuid=5"))).toMatchObject({ code: "invalid_uuid" });
  });
});

it("reads several entries at once, in the requested order", async () => {
  const api = await openApi();
  const [a, b, c] = [await api.create({ n: 1 }), await api.create({ n: 2 }), await api.create({ n: 3 })];
  await api.replica.delete(b.uuid as never);
  const read = (query: string) => api.send("GET", `/v1/entries?uuids=${query}`);
  const { entries } = (await (await read([c, b, a].map(({ uuid }) => uuid).join())).json()) as { entries: EntryJson[] };
  expect(entries.map(({ uuid }) => uuid)).toEqual([c.uuid, a.uuid]);
  expect(await problemOf(await read("5"))).toMatchObject({ code: "invalid_uuid" });
  expect(await problemOf(await read(`${a.uuid}&limit=5`))).toMatchObject({ code: "invalid_parameter" });
});

it("a filtered page reports how many entries were searched", async () => {
  const api = await openApi();
  await createKinds(api, ["order", "product", "order"]);
  const page = await json(api, `/v1/entries?filter=${encodeURIComponent('kind eq "none"')}`);
  expect(page).toEqual({ entries: [], searched: 3 });
});
