import { expect, it } from "vitest";
import { openApi } from "../testing/api-under-test.js";

interface Page {
  readonly entries: readonly unknown[];
  readonly next: string;
  readonly previous: string;
}

const open = async () => {
  const { replica, send } = await openApi();
  for (let at = 0; at < 50; at += 1) await replica.create({ area: "north", site: { name: at < 2 ? "Door" : "Wall" } });
  const list = async (query: string) => (await (await send("GET", `/v1/entries?${query}`)).json()) as Page;
  return { list, send };
};

it.for(["limit=20", "limit=20&orderBy=-site.name"])("a list with %s leads back to its first page", async (query) => {
  const { list } = await open();
  const first = await list(query);
  const second = await list(`${query}&cursor=${first.next}`);
  const third = await list(`${query}&cursor=${second.next}`);
  expect(await list(`${query}&cursor=${third.previous}`)).toEqual(second);
  expect(await list(`${query}&cursor=${second.previous}`)).toEqual(first);
});

it("searchIn limits a search to some attributes", async () => {
  const { list, send } = await open();
  expect((await list("search=or&searchIn=site.name")).entries).toHaveLength(2);
  expect((await list("search=or&searchIn=site,area")).entries).toHaveLength(50);
  expect(await (await send("GET", "/v1/totals?search=or&searchIn=site")).json()).toMatchObject({
    totals: [{ count: 2 }],
  });
  for (const names of ["", "-area", "@uuid"])
    expect((await send("GET", `/v1/entries?search=or&searchIn=${names}`)).status).toBe(400);
});
