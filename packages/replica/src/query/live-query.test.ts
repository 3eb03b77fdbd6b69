import type { Uuid } from "@concordat/crdt";
import { afterEach, beforeEach, expect, test } from "vitest";
import { type LiveResult, openReplica, type Replica } from "../index.js";
import { countingStorage, readsOf } from "../testing/counted-reads.js";

let replica: Replica;

beforeEach(async () => {
  replica = await openReplica({ storage: countingStorage(), attributes: { name: { ordered: true } } });
  for (const name of ["a", "b"]) await replica.create({ name });
});

afterEach(() => replica.close());

const namesOf = (result: LiveResult | undefined): unknown[] =>
  (result?.entries ?? []).map(({ attributes }) => attributes.name);

const open = (signal?: AbortSignal): AsyncIterator<LiveResult> =>
  replica.live({ orderBy: "name" }, signal)[Symbol.asyncIterator]();

test("identical live queries share their reads, and each reader receives every change", async () => {
  const [first, second] = [open(), open()];
  const one = (await first.next()).value as LiveResult;
  let two = one;
  const reads = await readsOf(async () => {
    two = (await second.next()).value;
  });
  expect(reads).toEqual({ entries: 0, others: 0 });
  expect([namesOf(one), namesOf(two)]).toEqual([
    ["a", "b"],
    ["a", "b"],
  ]);
  expect(two.added).toEqual(one.added);
  await replica.create({ name: "c" });
  expect(namesOf((await first.next()).value)).toEqual(["a", "b", "c"]);
  // A reader that joins later sees the earlier writes.
  const id = await replica.create({ name: "d" });
  const third = open();
  expect(namesOf((await third.next()).value)).toEqual(["a", "b", "c", "d"]);
  await first.return?.();
  await replica.delete(id);
  // The slow reader receives both changes at once, and its previous result is not modified.
  const late = (await second.next()).value as LiveResult;
  expect(namesOf(two)).toEqual(["a", "b"]);
  expect(late.added.map(({ attributes }) => attributes.name)).toContain("c");
  const { removed } = (await third.next()).value as LiveResult;
  expect(removed.map(({ uuid }) => uuid)).toEqual([id]);
});

test("a live query with a limit refills its page with entries from the next page", async () => {
  for (const name of ["c", "d", "e"]) await replica.create({ name });
  const asked = { orderBy: "name", limit: 2 };
  const { entries, next: after } = await replica.query(asked);
  const [first, second] = [{}, { after }].map((more) => replica.live({ ...asked, ...more })[Symbol.asyncIterator]());
  expect(namesOf((await first?.next())?.value)).toEqual(["a", "b"]);
  expect(namesOf((await second?.next())?.value)).toEqual(["c", "d"]);
  await replica.delete(entries[0]?.uuid as Uuid);
  expect(namesOf((await first?.next())?.value)).toEqual(["b", "c"]);
  // The second page still starts after the same cursor.
  await replica.create({ name: "bb" });
  expect(namesOf((await second?.next())?.value)).toEqual(["bb", "c"]);
});

test("a live query accepts the same limits as a query", async () => {
  const live = (limit: number) => replica.live({ limit })[Symbol.asyncIterator]();
  expect(namesOf((await live(Number.POSITIVE_INFINITY).next()).value)).toHaveLength(2);
  expect(() => live(0)).toThrow(expect.objectContaining({ code: "invalid_argument" }));
});

test("a live query ends immediately when its reader stops waiting", async () => {
  const results = open();
  await results.next();
  for (const reader of [results, replica.changes()[Symbol.asyncIterator]()]) {
    const next = reader.next();
    expect(await reader.return?.()).toMatchObject({ done: true });
    expect(await next).toMatchObject({ done: true });
  }
});

test("aborting one live query does not affect the others", async () => {
  const ending = new AbortController();
  const [first, second] = [open(ending.signal), open()];
  await Promise.all([first.next(), second.next()]);
  const last = first.next();
  ending.abort();
  expect(await last).toEqual({ done: true, value: undefined });
  await replica.create({ name: "c" });
  expect(namesOf((await second.next()).value)).toEqual(["a", "b", "c"]);
  const end = second.next();
  await replica.close();
  expect(await end).toEqual({ done: true, value: undefined });
});

test("a live query fails if it needs more entries after its index was removed", async () => {
  await replica.create({ name: "c" });
  const page = replica.live({ where: { name: { gte: "" } }, limit: 1 })[Symbol.asyncIterator]();
  const { value } = await page.next();
  const next = expect(page.next()).rejects.toMatchObject({ code: "not_indexed" });
  await replica.setSchema({});
  await Promise.all([next, replica.delete((value as LiveResult).entries[0]?.uuid as Uuid)]);
});
