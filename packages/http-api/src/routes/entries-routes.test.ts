import type { EntryJson } from "@concordat/json";
import { connect } from "@concordat/replica";
import { describe, expect, it } from "vitest";
import { listPage } from "../entry/list-page.js";
import { type ApiUnderTest, openApi, problemOf } from "../testing/api-under-test.js";

interface Page {
  readonly entries: readonly EntryJson[];
  readonly next?: string;
  readonly searched?: number;
}

const list = async ({ send }: ApiUnderTest, parameters: Readonly<Record<string, string>>): Promise<Page> => {
  const response = await send("GET", `/v1/entries?${new URLSearchParams(parameters)}`);
  if (response.status !== 200) throw new Error(await response.text());
  return (await response.json()) as Page;
};

const listAll = async (api: ApiUnderTest, parameters: Readonly<Record<string, string>>): Promise<Page[]> => {
  const pages: Page[] = [];
  for (let next: string | undefined = ""; next !== undefined; next = pages.at(-1)?.next) {
    pages.push(await list(api, { ...parameters, ...(next && { cursor: next }) }));
  }
  return pages;
};

const fill = async ({ replica }: ApiUnderTest, count: number, text = ""): Promise<void> => {
  await replica.transact(async (transaction) => {
    for (let number = 0; number < count; number += 1) await transaction.create({ number, odd: number % 2 === 1, text });
  });
};

describe("listing", () => {
  it("returns every entry once in UUID order, whatever the page size", async () => {
    const api = await openApi();
    await fill(api, 45);
    const pages = await listAll(api, { limit: "10" });
    expect(pages.slice(0, 4).map(({ entries }) => entries.length)).toEqual([10, 10, 10, 10]);
    const uuids = pages.flatMap(({ entries }) => entries.map(({ uuid }) => uuid));
    expect(uuids).toEqual([...new Set(uuids)].sort());
    expect(uuids.length).toBe(45);
    expect((await list(api, {})).entries.length).toBe(45);
    expect((await list(api, {})).next).toBeUndefined();
  });

  it("lists only the entries that match a filter", async () => {
    const api = await openApi();
    await fill(api, 30);
    const pages = await listAll(api, { filter: "odd eq true and number lt 20", limit: "3" });
    const numbers = pages.flatMap(({ entries }) => entries.map(({ attributes }) => attributes.number as number));
    expect(numbers.sort((left, right) => left - right)).toEqual([1, 3, 5, 7, 9, 11, 13, 15, 17, 19]);
  });

  it("a word search covers all values, and also works with a filter and in an export", async () => {
    const api = await openApi();
    for (const name of ["Zoë Grün", "Zoe Blau", "Ann Grün"]) await api.replica.create({ name, size: name.length });
    const found = async (parameters: Readonly<Record<string, string>>): Promise<unknown[]> =>
      (await list(api, parameters)).entries.map(({ attributes }) => attributes.name).sort();
    expect(await found({ search: "zoe" })).toEqual(["Zoe Blau", "Zoë Grün"]);
    expect(await found({ search: "ZOE grun" })).toEqual(["Zoë Grün"]);
    expect(await found({ search: "grun", filter: 'name sw "A"' })).toEqual(["Ann Grün"]);
    expect(await found({ search: "size" })).toEqual([]);
    const lines = await (await api.send("GET", "/v1/export?search=ann")).text();
    expect(
      lines
        .trim()
        .split("\n")
        .map((line) => JSON.parse(line).attributes.name),
    ).toEqual(["Ann Grün"]);
  });

  it("uses an index if part of the filter is indexed", async () => {
    const api = await openApi({ attributes: { number: { index: true } } });
    await fill(api, 300);
    const { entries, next, searched } = await list(api, { filter: "odd eq true and number eq 7" });
    expect(entries.map(({ attributes }) => attributes.number)).toEqual([7]);
    expect([next, searched]).toEqual([undefined, 1]);
    expect(await list(api, { filter: "number eq 7 and odd eq false" })).toEqual({ entries: [], searched: 1 });
    expect((await list(api, { filter: "number eq 8 or number eq 7" })).searched).toBe(2);
    expect((await list(api, { filter: "text pr or number eq 7" })).searched).toBe(300);
  });

  it("falls back to a full scan if the index has been removed", async () => {
    const api = await openApi({ attributes: { number: { index: true } } });
    await fill(api, 3);
    await api.replica.setSchema({});
    expect((await list(api, { filter: "number eq 1" })).entries).toHaveLength(1);
  });

  it("sorts by an ordered attribute, including dates, and reads only the range that the filter allows", async () => {
    const api = await openApi({
      attributes: { due: { type: "date", ordered: true }, title: { type: "string", ordered: true } },
    });
    for (let day = 1; day <= 9; day += 1) await api.replica.create({ title: `t${9 - day}`, due: `2026-01-0${day}` });
    const dues = async (query: Record<string, string>): Promise<unknown[]> => {
      const { entries, next } = await list(api, query);
      return [
        ...entries.map(({ attributes }) => attributes.due),
        ...(next ? await dues({ ...query, cursor: next }) : []),
      ];
    };
    const [first, second, third] = [1, 2, 3].map((day) => `2026-01-0${day}T00:00:00.000Z`);
    const early = `due lt "2026-01-04"`;
    expect(await dues({ sort: "due", filter: early, limit: "2" })).toEqual([first, second, third]);
    expect(await dues({ sort: "-due", filter: `${early} and title gt "t6"`, limit: "1" })).toEqual([second, first]);
    expect(await dues({ sort: "title", filter: early })).toEqual([third, second, first]);
    expect((await list(api, { sort: "due", filter: early })).searched).toBe(3);
    for (const [query, code] of [
      [`search=${"a".repeat(8_193)}`, "invalid_parameter"],
      ["sort=-", "invalid_parameter"],
      ["sort=due&cursor=AAAA", "invalid_cursor"],
    ])
      expect(await (await api.send("GET", `/v1/entries?${query}`)).json()).toMatchObject({
        type: `urn:concordat:error:${code}`,
      });
  });

  it("rejects a body with too many arrays and objects before it parses the body", async () => {
    const api = await openApi();
    const post = (attributes: object) => api.send("POST", "/v1/entries", { attributes });
    expect(await (await post({ points: Array(600_000).fill({}) })).json()).toMatchObject({
      status: 413,
      detail: expect.stringContaining("524288 arrays and objects"),
    });
    expect((await post({ text: `\\"${"[{".repeat(600_000)}` })).status).toBe(201);
  });

  it("returns a shorter page if the entries are large", async () => {
    const api = await openApi();
    await fill(api, 40, "x".repeat(1_000));
    const page = async (cursor?: string): Promise<Page> => {
      const options = { cursor, limit: 100, filter: undefined };
      return JSON.parse(await listPage(api.replica, options, 20_000)) as Page;
    };
    const first = await page();
    expect(first.entries.length).toBeGreaterThan(10);
    expect(first.entries.length).toBeLessThan(22);
    expect(first.next).toBeDefined();
    const second = await page(first.next);
    expect(second.entries[0]?.uuid).not.toBe(first.entries.at(-1)?.uuid);
    expect(new Set([...first.entries, ...second.entries].map(({ uuid }) => uuid)).size).toBe(
      first.entries.length + second.entries.length,
    );
  });

  it.each([
    ["limit=0", "invalid_parameter"],
    ["limit=1.5", "invalid_parameter"],
    ["limit=10001", "invalid_parameter"],
    ["limit=1&limit=2", "invalid_parameter"],
    ["filters=a", "invalid_parameter"],
    ["total=yes", "invalid_parameter"],
    ["orderBy=", "invalid_parameter"],
    ["orderBy=a,", "invalid_parameter"],
    ["orderBy=a,-a", "invalid_parameter"],
    ["orderBy=@id", "invalid_parameter"],
    ["orderBy=a&sort=b", "invalid_parameter"],
    ["orderBy=a,b&cursor=.", "invalid_cursor"],
    ["filter=address[town pr]", "invalid_parameter"],
    ['filter=@uuid eq "7"', "invalid_parameter"],
    ['filter=@createdAt gt "2026-01-01"', "invalid_parameter"],
    ["cursor=", "invalid_cursor"],
    ["cursor=AAAA", "invalid_cursor"],
    ["cursor=0190f6e4-7d2a-7c3e-9f00-3a5b8c1d2e4f", "invalid_cursor"],
    ["filter=title", "invalid_filter"],
    ["filter=", "invalid_filter"],
  ])("rejects the query ?%s", async (query, code) => {
    const { send } = await openApi();
    expect(await problemOf(await send("GET", `/v1/entries?${query}`))).toMatchObject({ status: 400, code });
  });

  it("reports the position of a syntax error in a filter", async () => {
    const { send } = await openApi();
    const problem = await problemOf(await send("GET", `/v1/entries?filter=${encodeURIComponent('a eq "x" nor b pr')}`));
    expect(problem).toMatchObject({ code: "invalid_filter", position: 10 });
  });
});

it.each([
  ["no kinds", {}, ""],
  ["an index", { attributes: { rank: { ordered: true } } }, "kind=task&"],
  ["a declared kind", { kinds: { task: { title: {}, position: { stored: "rank" } } } }, "kind=task&"],
])("missing=last lists the entries without a value after the sorted ones, with %s", async (_, options, kind) => {
  const api = await openApi(options);
  const ranks = [undefined, "b", "", [], "a", undefined];
  for (const [at, rank] of ranks.entries()) await api.create({ kind: "task", title: `t${at}`, rank });
  for (const limit of [1, 2, 3, 100]) {
    const titles: unknown[] = [];
    for (let next: string | undefined = ""; next !== undefined;) {
      const path = `/v1/entries?${kind}sort=-rank&missing=last&filter=title%20ne%20%22t5%22&limit=${limit}`;
      const response = await api.send("GET", `${path}${next && `&cursor=${next}`}`);
      const page = (await response.json()) as { entries: { attributes: { title: string } }[]; next?: string };
      expect(page.entries.length).toBeLessThanOrEqual(limit);
      titles.push(...page.entries.map(({ attributes }) => attributes.title));
      next = page.next;
    }
    expect([...titles.slice(0, 3), ...titles.slice(3).sort()]).toEqual(["t1", "t4", "t2", "t0", "t3"]);
  }
  for (const query of ["missing=last", "sort=rank&missing=first"])
    expect((await api.send("GET", `/v1/entries?${query}`)).status).toBe(400);
});

it.each([
  ["", "AQAAAAAAAEAAgAAAAAAAAAA", [1, 2, 3]],
  ["kind=task", "AAAAAAAAAABAAIAAAAAAAAAA", [1, 2, 3]],
  ["kind=task&sort=-rank", "Y60gwAAAAAAAAACAAAAAAAAAAEAAgAAAAAAAAAA", [2, 1, 3]],
  ["sort=rank", "TCwgv_AAAAAAAACAACAAAAAAAEAAgAAAAAAAAAA", [0, 1, 3]],
])("the listing ?%s continues from the stored cursor %s", async (query, cursor, expected) => {
  const api = await openApi({ kinds: { task: { rank: { type: "integer", ordered: true }, at: {} } } });
  for (const [at, rank] of [2, undefined, 1, undefined].entries())
    await api.send("PUT", `/v1/entries/${at}0000000-0000-4000-8000-000000000000`, {
      attributes: { kind: "task", rank, at },
    });
  const { entries } = await list(api, { ...Object.fromEntries(new URLSearchParams(query)), cursor });
  expect(entries.map(({ attributes }) => attributes.at)).toEqual(expected);
});

it("uses an index to find a value of the wrong type, without scanning the other invalid entries", async () => {
  const kinds = {
    task: { rank: { type: "integer", ordered: true }, title: { type: "string", required: true } },
  } as const;
  const api = await openApi({ kinds });
  const old = await openApi();
  connect(old.replica, api.replica);
  const ranksAfter = async (...written: readonly number[]): Promise<unknown[]> => {
    for (const rank of written) await old.replica.create({ kind: "task", rank });
    await api.replica.waitFor(old.replica.token());
    const { entries, searched } = await list(api, { kind: "task", filter: "rank gt 1 and rank lt 3" });
    expect(searched).toBe(entries.length);
    return entries.map(({ attributes }) => attributes.rank).sort();
  };
  expect(await ranksAfter(1, 1.5, 2, 7, 8, 9)).toEqual([1.5, 2]);
  expect(await ranksAfter(2.5, 10)).toEqual([1.5, 2, 2.5]);
});

it("exports entries filtered by a referenced entry, and rejects an invalid filter before streaming", async () => {
  const api = await openApi({
    kinds: { customer: { town: {} }, order: { buyer: { reference: "customer" }, note: {} } },
  });
  for (const town of ["Bern", "Basel"])
    await api.create({ kind: "order", buyer: (await api.create({ kind: "customer", town })).uuid, note: town });
  const exported = (filter: string) => api.send("GET", `/v1/export?${new URLSearchParams({ filter })}`);
  expect(await (await exported('buyer[town eq "Bern"]')).json()).toMatchObject({ attributes: { note: "Bern" } });
  expect(await problemOf(await exported("note[town pr]"))).toMatchObject({ code: "invalid_parameter" });
});

it("returns all entries in a wide range in UUID order, and does not end a page early if very few entries match", async () => {
  const api = await openApi({ attributes: { number: { ordered: true } } });
  await fill(api, 21_000);
  const found = async (parameters: Readonly<Record<string, string>>) => {
    const pages = await listAll(api, parameters);
    return [pages.length, pages.flatMap(({ entries }) => entries.map(({ attributes }) => attributes.number))];
  };
  expect((await found({ filter: "number ge 16800", limit: "10000" }))[1]).toHaveLength(4_200);
  expect(await found({ filter: "not (number lt 20999)", orderBy: "number,odd" })).toEqual([1, [20_999]]);
});
