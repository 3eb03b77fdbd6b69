// These tests cover groups through a reference, conditions on referring entries, and conditions inside an object.
import { expect, expectTypeOf, onTestFinished, test } from "vitest";
import { defineKinds, openReplica } from "../index.js";
import { totalsOfEntries } from "../internals/entry-totals.js";
import { countingStorage, readsOf } from "../testing/counted-reads.js";

interface Home {
  readonly town: string;
  readonly floor?: number;
}

const home = {
  "~standard": {
    version: 1,
    vendor: "test",
    validate: (value: unknown) => ({ value }),
    types: undefined as { input: Home; output: Home } | undefined,
  },
} as const;

const kinds = defineKinds({
  author: {
    name: { type: "string" },
    born: { type: "date" },
    home: { type: home },
    prizes: { type: "json" },
    fees: { merge: "map", type: "integer" },
  },
  book: {
    author: { reference: "author" },
    editors: { reference: "author", merge: "set" },
    copies: { type: "integer" },
  },
});

const INVALID = { code: "invalid_argument" };

const open = async () => {
  const db = await openReplica({ storage: countingStorage(), kinds });
  onTestFinished(() => db.close());
  const { author, book } = db.kinds;
  const ada = await author.create({
    name: "Ada",
    born: new Date("1970-03-01"),
    home: { town: "Oslo", floor: 2 },
    prizes: [
      { name: "gold", year: 2001 },
      { name: "silver", year: 2005 },
    ],
    fees: { talk: 300 },
  });
  const bo = await author.create({ name: "Bo", born: new Date("1970-09-01"), home: { town: "Lund" } });
  await author.create({ name: "Cy" });
  const books = [
    await book.create({ author: ada, copies: 1 }),
    await book.create({ author: ada, copies: 20 }),
  ] as const;
  await book.create({ author: bo, editors: [ada], copies: 300 });
  await book.create({ copies: 4_000 });
  const namesOf = async (where: NonNullable<Parameters<typeof author.count>[0]>): Promise<string> =>
    (await author.query({ where, orderBy: "name" })).entries.map(({ attributes }) => attributes.name).join();
  return { db, ada, bo, books, author, book, namesOf };
};

test("totals group by an attribute or a period of the referenced entry", async () => {
  const { book, db } = await open();
  const rows = await book.totals({ of: "copies", by: "author.name" });
  expect(rows.map(({ group, sum }) => [group["author.name"], sum])).toEqual([
    ["Ada", 21],
    ["Bo", 300],
    [undefined, 4_000],
  ]);
  expectTypeOf(rows[0]?.group["author.name"]).toEqualTypeOf<string | undefined>();
  const years = await book.totals({ by: { attribute: "author.born", per: "year" } });
  expect(years.map(({ count, group }) => [group["author.born"], count])).toEqual([
    ["1970", 3],
    [undefined, 1],
  ]);
  expect((await book.countBy("author.born")).keys().next().value).toEqual(new Date("1970-03-01"));
  const untyped = await totalsOfEntries(db as never, {
    kind: "book",
    of: "copies",
    by: [{ attribute: "author.home.town" }],
    groupsMax: 3,
  });
  expect(untyped.map(({ total, values }) => [values[0], total.sum])).toEqual([
    ["Lund", 300],
    ["Oslo", 21],
    [undefined, 4_000],
  ]);
  // @ts-expect-error an author has no title
  await expect(book.totals({ by: "author.title" })).rejects.toMatchObject(INVALID);
  // @ts-expect-error a book could be counted twice
  await expect(book.totals({ by: "editors.name" })).rejects.toMatchObject(INVALID);
});

test("a live total follows its targets without another scan", async () => {
  const { ada, author, bo, book } = await open();
  const live = book.liveTotals({ of: "copies", by: "author.name" })[Symbol.asyncIterator]();
  const next = async () => ((await live.next()).value as { sum: number }[]).map(({ sum }) => sum);
  expect(await next()).toEqual([21, 300, 4_000]);
  const reads = await readsOf(async () => {
    await author.modify(bo, { name: "Ada" });
    expect(await next()).toEqual([321, 4_000]);
  });
  expect(reads.entries).toBeLessThan(4);
  await author.delete(ada);
  expect(await next()).toEqual([300, 4_021]);
  await live.return?.();
});

test("a condition selects the entries that have a matching referrer, or none", async () => {
  const { author, books, db, namesOf } = await open();
  expect(await namesOf({ "book.author": { present: true } })).toBe("Ada,Bo");
  expect(await namesOf({ "book.editors": { present: false } })).toBe("Bo,Cy");
  expect(await namesOf({ "book.author": { where: { copies: { lt: 100 } }, present: false } })).toBe("Bo,Cy");
  expect(await namesOf({ or: [{ name: "Cy" }, { "book.author": { where: { copies: 300 } } }] })).toBe("Bo,Cy");
  await db.transact(async (tx) => {
    for (const uuid of books) await tx.kinds.book.delete(uuid);
    expect(await tx.kinds.author.count({ "book.author": { present: false } })).toBe(2);
  });
  // @ts-expect-error a book has no name
  await expect(author.count({ "book.author": { where: { name: "Ada" } } })).rejects.toMatchObject(INVALID);
  await expect(author.count({ "book.author": {} })).rejects.toMatchObject(INVALID);
});

test("a live query keeps a parent until it has lost its last matching referrer", async () => {
  const { author, book, books } = await open();
  const live = author.live({ where: { "book.author": { present: true } } })[Symbol.asyncIterator]();
  expect((await live.next()).value.entries).toHaveLength(2);
  for (const uuid of books) await book.delete(uuid);
  expect((await live.next()).value.removed).toMatchObject([{ attributes: { name: "Ada" } }]);
  await live.return?.();
});

test("a condition looks inside an object, an array of objects and a map", async () => {
  const { author, namesOf } = await open();
  expect(await namesOf({ home: { where: { town: { startsWith: "O" }, floor: { gt: 1 } } } })).toBe("Ada");
  expect(await namesOf({ home: { where: { or: [{ town: "Lund" }, { floor: 9 }] } } })).toBe("Bo");
  expect(await namesOf({ home: { where: { floor: { present: false } } } })).toBe("Bo");
  expect(await namesOf({ prizes: { where: { name: "gold", year: 2001 } } })).toBe("Ada");
  expect(await namesOf({ prizes: { where: { name: "gold", year: 2005 } } })).toBe("");
  expect(await namesOf({ fees: { where: { talk: { gte: 300 } } } })).toBe("Ada");
  expect(await namesOf({ fees: { where: { talk: { present: false } } } })).toBe("Bo,Cy");
  // @ts-expect-error a fee is a number
  await expect(author.count({ fees: { where: { talk: "300" } } })).rejects.toMatchObject(INVALID);
  // @ts-expect-error a home has no street
  expect(await author.count({ home: { where: { street: "Elm" } } })).toBe(0);
});

test.each([
  { "book.author": { present: false } },
  { or: [{ prizes: { where: { nmae: { ne: "gold" } } } }] },
  { fees: { where: { tlak: { present: false } } } },
])("a bulk write rejects %j, and changes nothing", async (where) => {
  const { author, book, db } = await open();
  for (const write of [
    () => author.deleteAll(where as never),
    () => author.modifyAll(where as never, { name: "X" }, { batchSize: 1 }),
    () => db.transact((tx) => tx.kinds.author.deleteAll(where as never)),
    () => book.deleteAll({ author: { where: where as never } }),
  ])
    await expect(write()).rejects.toMatchObject(INVALID);
  expect([await author.count({ name: { ne: "X" } }), await book.count()]).toEqual([3, 4]);
  expect(await author.deleteAll({ home: { where: { town: "Lund" } } })).toBe(1);
});
