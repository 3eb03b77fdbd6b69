// A probable mistake keeps its released result and causes one warning. With `strict`, it is an error. These tests make
// each mistake through the library, and check the calls that must never be judged.
import { once } from "node:events";
import { memoryStorage } from "@concordat/storage";
import { describe, expect, onTestFinished, test } from "vitest";
import { z } from "zod";
import { defineKinds, type Log, openReplica, SILENT_LOG } from "../index.js";
import { heal, topology } from "../testing/test-topology.js";

const digits = z.string().transform(Number);

const kinds = {
  customer: {
    name: { type: "string" },
    email: { type: z.string().trim(), unique: true },
    code: { type: "string", uniqueWith: ["shop"] },
    shop: { type: "string", index: true },
    born: { type: "date", ordered: true },
    visits: { merge: "set", type: "date" },
    reminders: { merge: "map", type: "date" },
    age: { type: digits },
    sizes: { merge: "map", type: digits },
  },
  order: { customer: { reference: "customer" } },
};

const recordingLog = () => {
  const warnings: unknown[] = [];
  const log: Log = {
    ...SILENT_LOG,
    warn: (event, _, fields) => void (event === "probable_mistake" && warnings.push(fields?.mistake)),
  };
  return { log, warnings };
};

// biome-ignore lint/suspicious/noExplicitAny: most of these mistakes are only possible without types.
type Untyped = any;

const open = async (options: object = {}) => {
  const { log, warnings } = recordingLog();
  const attributes = { tag: { index: true } };
  const db: Untyped = await openReplica({ storage: memoryStorage(), kinds, attributes, log, ...options } as never);
  onTestFinished(() => db.close());
  return { db, customer: db.kinds.customer, order: db.kinds.order, warnings };
};

const withAnn = async (options: object = {}) => {
  const opened = await open(options);
  const ann = await opened.customer.create({ name: "Ann", email: "ann@example.com", born: new Date("2021-03-02") });
  await opened.db.modify(ann, { tag: "x" });
  return { ...opened, ann };
};

const firstResult = async (results: () => AsyncIterable<unknown>) => {
  for await (const result of results()) return result;
  return undefined;
};

class NameCondition {
  get name() {
    return "Bob";
  }
}

const US_DATE = { born: { gte: "05/01/2020" } };

const CALLS: Record<string, Record<string, (opened: Untyped) => Promise<unknown>>> = {
  "blank_key invalid_change": {
    "an empty key": ({ customer }) => customer.save({ email: "" }),
    "a key that the validator trims": ({ customer }) => customer.save({ email: "  " }),
    "a composite key without any value": ({ customer }) => customer.save({ code: "" }),
    "a save in a transaction": ({ db }) => db.transact((tx: Untyped) => tx.kinds.customer.save({ email: "" })),
  },
  "impossible_date invalid_change": {
    create: ({ customer }) => customer.create({ born: "2021-02-30" }),
    "the date that the entry already rolls over to": ({ ann, customer }) =>
      customer.modify(ann, { born: "2021-02-30" }),
    "a time": ({ ann, customer }) => customer.put(ann, { born: "2021-04-31T09:00:00+02:00" }),
    "the stored format": ({ customer }) => customer.create({ born: "2023-02-29T00:00:00.000Z" }),
    "an untyped write": ({ ann, db }) => db.modify(ann, { born: "2021-02-31" }),
    "a set": ({ ann, customer }) => customer.modify(ann, { visits: { add: ["2021-06-31"] } }),
    "a map": ({ ann, customer }) => customer.modify(ann, { reminders: { set: { call: "2021-06-31" } } }),
    "a bulk write in batches": ({ customer }) => customer.modifyAll({}, { born: "2021-02-31" }, { batchSize: 1 }),
  },
  "unconverted_value invalid_change": {
    create: ({ customer }) => customer.create({ age: "7" }),
    "a map": ({ customer }) => customer.create({ sizes: { shoe: "40" } }),
    "an untyped write": ({ db }) => db.create({ kind: "customer", age: "7" }),
  },
  "invalid_date_bound invalid_argument": {
    query: ({ customer }) => customer.query({ where: US_DATE }),
    count: ({ customer }) => customer.count(US_DATE),
    totals: ({ customer }) => customer.totals({ where: US_DATE }),
    live: ({ customer }) => firstResult(() => customer.live({ where: US_DATE })),
    liveTotals: ({ customer }) => firstResult(() => customer.liveTotals({ where: US_DATE })),
    deleteAll: ({ customer }) => customer.deleteAll(US_DATE),
    "deleteAll in batches": ({ customer }) => customer.deleteAll(US_DATE, { batchSize: 1 }),
    "a transaction": ({ db }) => db.transact((tx: Untyped) => tx.kinds.customer.count(US_DATE)),
    "an alternative": ({ customer }) => customer.count({ or: [{ name: "Bob" }, US_DATE] }),
    "a referenced entry": ({ order }) => order.count({ customer: { where: US_DATE } }),
    "30 February": ({ customer }) => customer.count({ born: { in: ["2021-02-30"] } }),
    "30 February as the time of creation": ({ order }) =>
      order.count({ $meta: { createdAt: { lt: "2021-02-30T00:00Z" } } }),
    "a month as an inclusive end": ({ customer }) => customer.count({ born: { lte: "2021-03" } }),
  },
  "async_filter invalid_argument": {
    "a kind without entries": ({ order }) => order.query({ filter: async () => false }),
    "a function that returns a promise": ({ customer }) => customer.query({ filter: () => Promise.resolve(false) }),
    "a search": ({ customer }) => customer.first({ search: "ann", filter: () => Promise.resolve(false) }),
    list: ({ db }) => db.list({ filter: async () => false }),
    find: ({ db }) => db.find({ attribute: "tag", value: "x", filter: async () => false }),
    live: ({ customer }) => firstResult(() => customer.live({ filter: async () => false })),
  },
  "ignored_condition invalid_argument": {
    "an inherited key": ({ customer }) => customer.deleteAll(Object.create({ name: "Bob" })),
    "a getter of a class": ({ customer }) => customer.deleteAll(new NameCondition()),
    "a symbol": ({ customer }) => customer.modifyAll({ [Symbol("or")]: [] }, { name: "Bob" }),
    "a symbol next to a key": ({ customer }) => customer.count({ name: "Ann", [Symbol("or")]: [] }),
    "an alternative": ({ customer }) => customer.count({ or: [new NameCondition()] }),
  },
};

describe.each(Object.entries(CALLS))("%s", (title, calls) => {
  const [mistake, code] = title.split(" ");

  test.each(Object.entries(calls))("%s warns once", async (_, call) => {
    const opened = await withAnn();
    await call(opened);
    await call(opened);
    expect(opened.warnings).toEqual([mistake]);
  });

  test.each(Object.entries(calls))("%s is rejected by strict, and changes nothing", async (_, call) => {
    const opened = await withAnn({ strict: true });
    const before = await opened.db.list();
    await expect(call(opened)).rejects.toMatchObject({ code });
    expect(await opened.db.list()).toEqual(before);
  });
});

test("a put without a kind warns and drops the kind, unless strict rejects it", async () => {
  const { ann, customer, db, warnings } = await withAnn({ strict: true });
  const put = (options = {}) => db.transact((tx: Untyped) => tx.put(ann, { name: "Ann" }, options));
  await expect(put()).rejects.toMatchObject({ code: "invalid_change" });
  expect(await customer.count()).toBe(1);
  db.adjust({ strict: false });
  await put();
  expect([await customer.count(), warnings]).toEqual([0, ["dropped_kind"]]);
});

test("the results of mistakes stay the same without strict", async () => {
  const { ann, customer } = await withAnn();
  expect(await customer.save({ email: "", name: "Bob" })).toBe(await customer.save({ email: " ", name: "Cy" }));
  await customer.modify(ann, { born: "2021-02-31", age: "7" });
  expect((await customer.get(ann)).attributes).toMatchObject({ born: new Date("2021-03-03"), age: "7" });
  expect((await customer.query({ filter: async () => false })).entries).toHaveLength(2);
  expect(await customer.deleteAll(new NameCondition())).toBe(2);
});

test("strict accepts the calls that only resemble a mistake", async () => {
  const { ann, customer, db, warnings } = await withAnn({ strict: true });
  await customer.save({ code: "", shop: "north" });
  await customer.create({ email: "", born: "2024-02-29", visits: ["2021-02-28T23:30:00-05:00"] });
  await customer.modify(ann, { visits: { remove: ["2021-02-30"] } });
  await customer.count({ born: { gte: "2021", lt: "2021-04" } });
  await customer.count({ born: { gt: "2021-03-01", lte: new Date(0), startsWith: "20" } });
  await customer.count(Object.assign(Object.create(null), { name: "Ann" }));
  await db.transact((tx: Untyped) => tx.put(ann, { name: "Ann" }, { exported: true }));
  await db.create({ kind: "customer", born: "2021-02-30", age: "7" }, { exported: true });
  expect(warnings).toEqual([]);
});

test("strict accepts an unconverted value that is written back", async () => {
  const { ann, customer, db } = await withAnn();
  await customer.modify(ann, { age: "7", sizes: { shoe: "40" } });
  db.adjust({ strict: true });
  await customer.put(ann, { ...(await customer.get(ann)).attributes, name: "Anne" });
  expect((await customer.get(ann)).attributes).toMatchObject({ name: "Anne", age: "7" });
});

test("a warning is repeated for another kind or attribute", async () => {
  const { customer, order, warnings } = await open();
  await customer.create({ born: "2021-02-30", visits: ["2021-02-30"] });
  for (const kind of [customer, order, customer]) await kind.query({ filter: async () => true });
  expect(warnings).toEqual(["impossible_date", "impossible_date", "async_filter", "async_filter"]);
});

test("a replica without a log emits a process warning", async () => {
  const { customer } = await open({ log: undefined });
  const emitted = once(process, "warning");
  await customer.save({ email: "" });
  expect((await emitted)[0]).toMatchObject({ code: "probable_mistake" });
});

test("options that resemble strict are still only ignored", async () => {
  const { customer } = await open({ district: "north", script: "start" });
  expect(await customer.count()).toBe(0);
});

describe("strict does not judge", () => {
  test("replicated changes, or the resolution of their conflict", async () => {
    const { log, warnings } = recordingLog();
    const nodes = await topology(["a", "b"], { kinds: kinds as never, attributes: {}, log });
    const [lenient, strict] = nodes.map(({ replica }): Untyped => replica);
    await lenient.kinds.customer.create({ email: "", age: "7" });
    await strict.kinds.customer.create({ email: "", age: "8" });
    warnings.length = 0;
    strict.adjust({ strict: true });
    await heal(nodes);
    const [{ id, resolutions }] = (await strict.conflicts()).conflicts;
    await strict.resolveConflict(id, { action: resolutions[0] });
    expect([(await strict.conflicts()).conflicts, warnings]).toEqual([[], []]);
    expect(await strict.kinds.customer.count()).toBeGreaterThan(0);
  });

  test("a revert or a restore", async () => {
    const { ann, customer, db } = await withAnn({ history: true });
    await customer.modify(ann, { age: "7" });
    const backup = [];
    for await (const bytes of db.backup()) backup.push(bytes.slice());
    const { transactionId } = await db.transact((tx: Untyped) => tx.put(ann, { name: "Anne" }));
    db.adjust({ strict: true });
    await db.revert({ transactions: [transactionId] });
    expect((await customer.get(ann)).attributes.age).toBe("7");
    await customer.delete(ann);
    await db.restore({ backup: ReadableStream.from(backup), discardLocalChanges: true });
    expect((await customer.get(ann)).attributes.age).toBe("7");
  });

  test("a retention rule", async () => {
    const rule = { by: "born", keepMs: 86_400_000, where: { visits: { gte: "05/01/2020" } } };
    const { customer, db, warnings } = await open({ strict: true, retention: { customer: rule } });
    await customer.create({ born: new Date("2001-01-01"), visits: [new Date("2001-01-01")] });
    await db.runRetention({ includeRecent: true });
    expect([await customer.count(), warnings]).toEqual([0, []]);
  });
});

describe("a default", () => {
  test("cannot be a function", () => {
    const declare = () => defineKinds({ note: { on: { type: "date", default: () => new Date() } } });
    expect(declare).toThrow(expect.objectContaining({ code: "invalid_schema" }));
    expect(declare).toThrow(/not stored.*createdAt/);
  });

  test("is reported at the startup at which it changes, even with strict", async () => {
    const storage = memoryStorage();
    const start = async (on: object) => {
      const note = { on: { type: "date", ...on }, size: { type: "json", default: { a: 1 } } };
      const { db, warnings } = await open({ storage, kinds: { note }, strict: true });
      await db.kinds.note.create({});
      await db.close();
      return warnings;
    };
    expect(await start({})).toEqual([]);
    expect(await start({ default: new Date(1) })).toEqual([]);
    expect(await start({ default: new Date(1) })).toEqual([]);
    expect(await start({ default: new Date(2) })).toEqual(["changed_default"]);
    expect(await start({ default: new Date(2) })).toEqual([]);
  });
});

test('uniqueConflict "all" causes one warning if a kind has a unique key, even with strict', async () => {
  const warningsWith = async (options: object) => (await open({ strict: true, ...options })).warnings;
  expect(await warningsWith({ uniqueConflict: "all" })).toEqual(["ignored_unique_conflict"]);
  expect(await warningsWith({ uniqueConflict: "earliest" })).toEqual([]);
  const withoutKeys = { kinds: { note: { text: { type: "string" } } }, attributes: { tag: { unique: true } } };
  expect(await warningsWith({ uniqueConflict: "all", ...withoutKeys })).toEqual([]);
});
