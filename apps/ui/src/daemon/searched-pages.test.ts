import { expect, test } from "vitest";
import type { DataApi, EntryPage } from "./data-api.js";
import { type SearchedPage, searchedPages } from "./searched-pages.js";

test("a list is incomplete from the first page that is", async () => {
  const pages: EntryPage[] = [
    { entries: [], next: "a" },
    { entries: [], next: "b", isIncomplete: true },
    { entries: [] },
  ];
  const api = { list: async () => pages.shift() } as unknown as DataApi;
  const found: SearchedPage[] = [];
  for await (const page of searchedPages(api, { limit: 10 })) found.push(page);
  expect(found.map(({ isIncomplete }) => isIncomplete)).toEqual([undefined, true, true]);
});
