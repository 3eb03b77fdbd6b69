import type { Uuid } from "@concordat/crdt";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import type { QueryOptions, Schema, ValueComparison } from "../index.js";
import { eventually } from "../testing/links.js";
import { closeAll, expectSound, type TestNode, testNode } from "../testing/test-topology.js";

const SCHEMA: Schema = {
  due: { type: "date", ordered: true },
  state: { index: true },
  title: {},
  tags: { merge: "set", ordered: true },
};
const day = (day: number): Date => new Date(Date.UTC(2026, 0, 1 + day));

let node: TestNode;

beforeEach(async () => {
  node = await testNode("a", { attributes: SCHEMA });
  await node.replica.transact(async (tx) => {
    for (let at = 0; at < 1_000; at += 1)
      await tx.create({
        title: `${at}`,
        due: day(at),
        state: at % 100 === 0 ? "open" : "done",
        tags: ["all", `t${at % 2}`],
      });
  });
});

afterEach(async () => {
  await expectSound([node]);
  await closeAll([node]);
});

const titles = async (query: QueryOptions): Promise<unknown[]> =>
  (await node.replica.query(query)).entries.map(({ attributes }) => attributes.title);

describe("a query", () => {
  test("a query does not rescan its `in` list for every entry", async () => {
    let looks = 0;
    const sought = Array.from({ length: 200 }, (_, at) => ({
      get at() {
        looks += 1;
        return at;
      },
    }));
    await node.replica.transact(async (tx) => {
      for (let at = 100; at < 300; at += 1) await tx.create({ state: { at } });
    });
    expect(await titles({ where: { state: { in: sought } } })).toHaveLength(100);
    expect(looks).toBeLessThan(10 * sought.length);
  });

  test("a query accepts dates, ranges and several conditions", async () => {
    const due = { gte: day(98), lt: day(201) };
    expect(await titles({ where: { due, state: "open" } })).toEqual(["100", "200"]);
    expect(await titles({ where: { due, state: "open" }, reverse: true, limit: 1 })).toEqual(["200"]);
    expect(await titles({ where: { due: day(5) } })).toEqual(["5"]);
    expect(await titles({ where: { due: { startsWith: "2026-01-0" } }, limit: 2 })).toEqual(["0", "1"]);
    expect(await node.replica.count({ due })).toBe(103);
    expect(await node.replica.count({ tags: "t1" })).toBe(500);
    expect(await node.replica.count({ tags: { gte: "a" } })).toBe(1_000);
    expect(await node.replica.count()).toBe(1_000);
  });

  test("explain shows that the most selective index is used", async () => {
    const explain = (query: QueryOptions) => node.replica.explain(query);
    const due = { gte: day(500) };
    const alongDue = { index: "due", answered: ["due"], orderBy: "due", sorts: false };
    expect(await explain({ where: { due } })).toEqual({ ...alongDue, tried: [] });
    expect(await explain({ where: { due, state: "done" } })).toEqual({ ...alongDue, tried: ["state"] });
    expect(await explain({ where: { state: "open", due } })).toEqual({
      index: "state",
      answered: ["state"],
      tried: ["due"],
      orderBy: "due",
      sorts: true,
    });
    expect(await explain({ where: { state: "open", title: "0" } })).toMatchObject({ index: "state", orderBy: "uuid" });
    expect(await explain({})).toMatchObject({ index: undefined, orderBy: "uuid", sorts: false });
  });

  test("pagination continues after the previous page even if entries are written in between", async () => {
    const { replica } = node;
    const first = await replica.query({ orderBy: "due", limit: 10 });
    const last = first.entries.at(-1)?.uuid as Uuid;
    await replica.delete(last);
    await replica.create({ title: "before", due: day(2) });
    expect(await titles({ orderBy: "due", limit: 2, after: first.next ?? "" })).toEqual(["10", "11"]);
    await expect(replica.query({ orderBy: "due", reverse: true, after: first.next ?? "" })).rejects.toMatchObject({
      code: "invalid_argument",
    });
    const all = await replica.query({ where: { due: { gte: day(990) } }, limit: 10 });
    expect([all.entries.length, all.next]).toEqual([10, undefined]);
  });

  test("a query is rejected if it has no usable index or has an empty condition", async () => {
    const refused: [unknown, string][] = [
      [{ where: { title: "1" } }, "not_indexed"],
      [{ where: { title: "1" }, orderBy: "title" }, "not_indexed"],
      [{ where: { state: { ne: "open" } } }, "not_indexed"],
      [{ orderBy: "due", reverse: "yes" }, "invalid_argument"],
      [{ where: { due: {} } }, "invalid_argument"],
      [{ where: { state: undefined } }, "invalid_argument"],
      [{ where: { state: "open", due: { gte: day(1), lt: undefined } } }, "invalid_argument"],
      [{ where: { state: null } }, "invalid_argument"],
      [{ where: { due: { after: day(1) } } }, "invalid_argument"],
      [{ where: { due: { gte: 1, lt: "x" } } }, "invalid_argument"],
      [{ where: { tags: { startsWith: 1 } } }, "invalid_argument"],
      [{ wher: {} }, "invalid_argument"],
      [{ orderBy: "due", limit: 0 }, "invalid_argument"],
      [{ orderBy: "due", after: "nonsense" }, "invalid_argument"],
    ];
    for (const [query, code] of refused)
      await expect(node.replica.query(query as QueryOptions), JSON.stringify(query)).rejects.toMatchObject({ code });
  });

  test("query and find can use an ordered index that is added to an existing attribute", async () => {
    const { replica } = node;
    await replica.setSchema({ ...SCHEMA, title: { ordered: true } });
    expect(await titles({ where: { title: { startsWith: "99" } } })).toEqual([
      "99",
      "990",
      "991",
      "992",
      "993",
      "994",
      "995",
      "996",
      "997",
      "998",
      "999",
    ]);
    // While the index is being built, the page may have a `next` cursor even though no other entry matches.
    await eventually(async () => {
      const { entries, next } = await replica.find({ attribute: "title", value: "42", limit: 1 });
      expect([entries.map(({ attributes }) => attributes.title), next]).toEqual([["42"], undefined]);
    });
    const half = await replica.find({ attribute: "tags", value: "t1", limit: 400 });
    const rest = await replica.find({ attribute: "tags", value: "t1", limit: 400, after: half.next as Uuid });
    expect([half.entries.length, rest.entries.length, rest.next]).toEqual([400, 100, undefined]);
  });
});

test("a condition that combines `eq` with another operator matches only if both are satisfied", async () => {
  const { replica } = node;
  await replica.create({ state: "new" });
  const found = async (state: ValueComparison): Promise<number> =>
    (await replica.query({ where: { state } })).entries.length;
  expect([await found({ eq: "new" }), await found({ eq: "new", startsWith: "o" })]).toEqual([1, 0]);
});

test("every method that takes conditions rejects an undefined condition", async () => {
  const { replica } = node;
  const where = { state: undefined };
  const refused = {
    code: "invalid_argument",
    message: expect.stringContaining('"state": The value of the condition is undefined'),
  };
  await expect(replica.count(where)).rejects.toMatchObject(refused);
  await expect(replica.explain({ where })).rejects.toMatchObject(refused);
  await expect(replica.transact((tx) => tx.query({ where }))).rejects.toMatchObject(refused);
  await expect(replica.transact((tx) => tx.count(where))).rejects.toMatchObject(refused);
  expect(() => replica.live({ where })).toThrow(expect.objectContaining(refused));
});

test("a query can use the unique index to find a value", async () => {
  const { replica } = node;
  await replica.setSchema({ ...SCHEMA, title: { unique: true } });
  const where = { title: "42" };
  expect(await titles({ where })).toEqual(["42"]);
  expect(await titles({ where: { title: "none" } })).toEqual([]);
  expect(await replica.count(where)).toBe(1);
  expect(await replica.explain({ where })).toMatchObject({ index: "title", answered: ["title"] });
  const { entries } = await replica.find({ attribute: "title", value: "42" });
  expect(entries.map(({ attributes }) => attributes.title)).toEqual(["42"]);
  const { result } = await replica.transact(async (tx) => {
    await tx.create({ title: "new" });
    return [await tx.count({ title: "new" }), await tx.count(where)];
  });
  expect(result).toEqual([1, 1]);
});
