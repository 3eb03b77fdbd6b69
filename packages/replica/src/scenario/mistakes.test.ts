// A call that would store, return or delete the wrong data is rejected. These tests make each such call through the
// library, and check the similar calls that must keep working.
import { memoryStorage } from "@concordat/storage";
import { describe, expect, onTestFinished, test } from "vitest";
import { z } from "zod";
import { defineKinds, domainRules, openReplica, REMOVE } from "../index.js";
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

// biome-ignore lint/suspicious/noExplicitAny: most of these mistakes are only possible without types.
type Untyped = any;

const open = async (options: object = {}) => {
  const attributes = { tag: { index: true } };
  const db: Untyped = await openReplica({ storage: memoryStorage(), kinds, attributes, ...options } as never);
  onTestFinished(() => db.close());
  return { db, customer: db.kinds.customer, order: db.kinds.order };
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

class CustomerForm {
  name: string | undefined = undefined;

  constructor(values: object) {
    Object.assign(this, values);
  }
}

const US_DATE = { born: { gte: "05/01/2020" } };

const CALLS: Record<string, Record<string, (opened: Untyped) => Promise<unknown>>> = {
  "invalid_change for a blank key": {
    "an empty key": ({ customer }) => customer.save({ email: "" }),
    "a key that the validator trims": ({ customer }) => customer.save({ email: "  " }),
    "a composite key without any value": ({ customer }) => customer.save({ code: "" }),
    "a save in a transaction": ({ db }) => db.transact((tx: Untyped) => tx.kinds.customer.save({ email: "" })),
  },
  "entry_invalid for a date that does not exist": {
    create: ({ customer }) => customer.create({ born: "2021-02-30" }),
    modify: ({ ann, customer }) => customer.modify(ann, { born: "2021-02-30" }),
    "a time": ({ ann, customer }) => customer.put(ann, { born: "2021-04-31T09:00:00+02:00" }),
    "the stored format": ({ customer }) => customer.create({ born: "2023-02-29T00:00:00.000Z" }),
    "an untyped write": ({ ann, db }) => db.modify(ann, { born: "2021-02-31" }),
    "a set": ({ ann, customer }) => customer.modify(ann, { visits: { add: ["2021-06-31"] } }),
    "a map": ({ ann, customer }) => customer.modify(ann, { reminders: { set: { call: "2021-06-31" } } }),
    "a bulk write in batches": ({ customer }) => customer.modifyAll({}, { born: "2021-02-31" }, { batchSize: 1 }),
  },
  "invalid_change for a validator that rejects its output": {
    create: ({ customer }) => customer.create({ age: "7" }),
    "a map": ({ customer }) => customer.create({ sizes: { shoe: "40" } }),
    "an untyped write": ({ db }) => db.create({ kind: "customer", age: "7" }),
  },
  "invalid_argument for a bound that is no date": {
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
  "invalid_argument for an asynchronous filter": {
    "a kind without entries": ({ order }) => order.query({ filter: async () => false }),
    "a function that returns a promise": ({ customer }) => customer.query({ filter: () => Promise.resolve(false) }),
    "a search": ({ customer }) => customer.first({ search: "ann", filter: () => Promise.resolve(false) }),
    list: ({ db }) => db.list({ filter: async () => false }),
    find: ({ db }) => db.find({ attribute: "tag", value: "x", filter: async () => false }),
    live: ({ customer }) => firstResult(() => customer.live({ filter: async () => false })),
  },
  "invalid_change for an undeclared attribute": {
    create: ({ db }) => db.create({ kind: "customer", nmae: "Bob" }),
    modify: ({ ann, db }) => db.modify(ann, { nmae: "Bob" }),
    "a put without a kind": ({ ann, db }) => db.transact((tx: Untyped) => tx.put(ann, { nmae: "Bob" })),
  },
  "invalid_argument for an instance of a class": {
    "unset fields in modify": ({ ann, customer }) => customer.modify(ann, new CustomerForm({ shop: "north" })),
    "unset fields in modifyAll": ({ customer }) => customer.modifyAll({}, new CustomerForm({ shop: "north" })),
    "unset fields in save": ({ customer }) => customer.save(new CustomerForm({ email: "ann@example.com" })),
    "unset fields in an untyped write": ({ ann, db }) => db.modify(ann, new CustomerForm({ shop: "north" })),
    "getters in put": ({ ann, customer }) => customer.put(ann, new NameCondition()),
    "getters in create": ({ customer }) => customer.create(new NameCondition()),
    "a getter next to a field in an untyped write": ({ ann, db }) =>
      db.modify(ann, Object.assign(new NameCondition(), { shop: "north" })),
    "getters in an untyped write": ({ ann, db }) => db.modify(ann, new NameCondition()),
  },
  "invalid_argument for a condition with keys that would be ignored": {
    "an inherited key": ({ customer }) => customer.deleteAll(Object.create({ name: "Bob" })),
    "a getter of a class": ({ customer }) => customer.deleteAll(new NameCondition()),
    "a symbol": ({ customer }) => customer.modifyAll({ [Symbol("or")]: [] }, { name: "Bob" }),
    "a symbol next to a key": ({ customer }) => customer.count({ name: "Ann", [Symbol("or")]: [] }),
    "an alternative": ({ customer }) => customer.count({ or: [new NameCondition()] }),
  },
};

describe.each(Object.entries(CALLS))("%s", (title, calls) => {
  test.each(Object.entries(calls))("%s is rejected, and changes nothing", async (_, call) => {
    const opened = await withAnn();
    const before = await opened.db.list();
    await expect(call(opened)).rejects.toMatchObject({ code: title.split(" ")[0] });
    expect(await opened.db.list()).toEqual(before);
  });
});

describe("the error for an argument in the form of another call", () => {
  test.for(["count", "deleteAll"])("says that %s takes its conditions without where", async (method) => {
    const { customer } = await withAnn();
    await expect(customer[method]({ where: { name: "Ann" } })).rejects.toThrow("Pass the conditions directly");
    expect(await customer.count()).toBe(1);
  });

  test("does not affect an attribute that is named where", async () => {
    const { db } = await open({ kinds: { meeting: { where: { type: "string" } } } });
    await db.kinds.meeting.create({ where: "Room 4" });
    expect(await db.kinds.meeting.count({ where: { startsWith: "Room" } })).toBe(1);
  });

  test("says that expect has no operators", async () => {
    const { ann, db } = await withAnn();
    const expectName = (name: unknown) => db.transact((tx: Untyped) => tx.kinds.customer.expect(ann, { name }));
    await expect(expectName({ startsWith: "A" })).rejects.toThrow('does not support the operator "startsWith"');
    await expect(expectName("Bob")).rejects.toThrow("Read the entry again");
  });
});

test("a put without a kind keeps the kind, and only an explicit removal drops it", async () => {
  const { ann, customer, db } = await withAnn();
  await db.transact((tx: Untyped) => tx.put(ann, { name: "Anne" }));
  expect((await customer.get(ann)).attributes).toEqual({ name: "Anne" });
  await db.modify(ann, { kind: REMOVE });
  expect(await customer.count()).toBe(0);
});

test("accepts the calls that only resemble a mistake", async () => {
  const { ann, customer, db } = await withAnn();
  await customer.save({ code: "", shop: "north" });
  await customer.create({ email: "", born: "2024-02-29", visits: ["2021-02-28T23:30:00-05:00"] });
  await customer.create(new CustomerForm({ shop: "north" }));
  await customer.modify(ann, new CustomerForm({ name: "Anne" }));
  await customer.modify(ann, { visits: { remove: ["2021-02-30"] } });
  await customer.count({ born: { gte: "2021", lt: "2021-04" } });
  await customer.count({ born: { gt: "2021-03-01", lte: new Date(0), startsWith: "20" } });
  expect(await customer.count(Object.assign(Object.create(null), { name: "Anne" }))).toBe(1);
  await db.create({ kind: "unknown", anything: 1 });
});

test("a stray value from an export can be edited, and an unconverted value can be written back", async () => {
  const { customer, db } = await open();
  const id = await db.create({ kind: "customer", age: "7", stray: 1 }, { exported: true, transform: "none" });
  await db.modify(id, { stray: 2 });
  await customer.put(id, { ...(await customer.get(id)).attributes, name: "Anne" });
  expect((await db.get(id)).attributes).toEqual({ kind: "customer", name: "Anne", age: "7", stray: 2 });
});

describe("a kind", () => {
  const partial = { kind: "product", attribute: "sku", rules: { type: "string" } };

  test("that only an operator has declared is open, unless the node is strict", async () => {
    const { db } = await open({ kinds: undefined, rules: "domain" });
    await domainRules(db).state(partial);
    await db.create({ kind: "product", sku: "T1", name: "Tea" });
    db.adjust({ strict: true });
    await expect(db.create({ kind: "product", name: "Rum" })).rejects.toMatchObject({ code: "invalid_change" });
  });

  test("that an application has declared is closed on every node, except to the attributes of other versions", async () => {
    const storage = memoryStorage();
    await (await open({ storage, kinds: { product: { name: {}, unit: {} } } })).db.close();
    await (await open({ storage, kinds: { product: { name: {} } } })).db.close();
    const { db } = await open({ storage, kinds: undefined, rules: "domain" });
    await db.create({ kind: "product", name: "Tea", unit: "box" });
    await expect(db.create({ kind: "product", nmae: "Rum" })).rejects.toThrow('Did you mean "name"?');
  });
});

describe("values that were accepted earlier return through", () => {
  const STRAY = [{ age: "7", stray: 1 }, { transform: "none" }];

  test("replication", async () => {
    const nodes = await topology(["a", "b"], { kinds: kinds as never, attributes: {} });
    const [a, b] = nodes.map(({ replica }): Untyped => replica);
    const id = await a.kinds.customer.create({});
    await a.modify(id, ...STRAY);
    await heal(nodes);
    expect((await b.get(id)).attributes).toMatchObject(STRAY[0] as object);
  });

  test("a revert or a restore", async () => {
    const { ann, customer, db } = await withAnn({ history: true });
    await db.modify(ann, ...STRAY);
    const backup = [];
    for await (const bytes of db.backup()) backup.push(bytes.slice());
    const { transactionId } = await db.transact((tx: Untyped) => tx.put(ann, { name: "Anne" }));
    await db.revert({ transactions: [transactionId] });
    expect((await db.get(ann)).attributes).toMatchObject(STRAY[0] as object);
    await customer.delete(ann);
    await db.restore({ backup: ReadableStream.from(backup), discardLocalChanges: true });
    expect((await db.get(ann)).attributes).toMatchObject(STRAY[0] as object);
  });
});

test.for([US_DATE, new NameCondition()])("a retention rule with the condition %j deletes nothing", async (where) => {
  const storage = memoryStorage();
  const { customer, db } = await open({ storage });
  await customer.create({ born: new Date("2001-01-01") });
  await db.close();
  const retention = {
    customer: { by: "born", keepMs: 86_400_000, where: where === US_DATE ? { visits: US_DATE.born } : where },
  };
  const run = async () => (await open({ storage, retention })).db.runRetention({ includeRecent: true });
  await expect(run()).rejects.toMatchObject({ code: "invalid_argument" });
});

describe("a default", () => {
  const withTax = (storage: unknown, tax: object) =>
    open({ storage, kinds: { order: { cents: { type: "integer" }, tax: { type: "integer", ...tax } } } });
  const taxOf = async (order: Untyped, id: string) => (await order.get(id)).attributes.tax;

  test("cannot be a function", () => {
    const declare = () => defineKinds({ note: { on: { type: "date", default: () => new Date() } } });
    expect(declare).toThrow(expect.objectContaining({ code: "invalid_schema" }));
  });

  test("is stored by a creation, so that a new default applies only to new entries", async () => {
    const storage = memoryStorage();
    const first = await withTax(storage, { default: 19 });
    const id = await first.order.create({});
    await first.db.close();
    const { order } = await withTax(storage, { default: 21 });
    expect([await taxOf(order, id), await taxOf(order, await order.create({}))]).toEqual([19, 21]);
  });

  test("cannot be removed while an entry returns it without storing it", async () => {
    const storage = memoryStorage();
    const first = await withTax(storage, {});
    const id = await first.order.create({});
    await first.db.close();
    await (await withTax(storage, { default: 19 })).db.close();
    await expect(withTax(storage, {})).rejects.toMatchObject({ code: "invalid_schema", entry: id });

    const daemon = await open({ storage, kinds: undefined, rules: "domain" });
    const change = { kind: "order", attribute: "tax", rules: { default: undefined } };
    await expect(domainRules(daemon.db).state(change)).rejects.toMatchObject({ code: "invalid_schema" });
    await daemon.db.close();

    const again = await withTax(storage, { default: 19 });
    await again.order.modifyAll({ tax: 19 }, { tax: 19 });
    await again.db.close();
    expect(await taxOf((await withTax(storage, {})).order, id)).toBe(19);
  });

  test("loses to a value that another node has saved earlier under the same key, without a conflict", async () => {
    const shop = { item: { sku: { type: "string", unique: true }, tax: { type: "integer", default: 19 } } };
    const nodes = await topology(["a", "b"], { kinds: shop as never, attributes: {} });
    const [a, b] = nodes.map(({ replica }): Untyped => replica);
    const id = await a.kinds.item.save({ sku: "tea", tax: 7 });
    await b.kinds.item.save({ sku: "tea" });
    await heal(nodes);
    for (const db of [a, b])
      expect([await taxOf(db.kinds.item, id), (await db.conflicts()).conflicts]).toEqual([7, []]);
  });
});

describe("a validator", () => {
  const openWith = async (value: object) => (await open({ kinds: { order: { value } } })).order;
  const created = async (order: Untyped, given = {}) => (await order.get(await order.create(given))).attributes.value;

  test.for<[string, object, unknown]>([
    ["a default", { type: z.string().default("free") }, "free"],
    ["a default in validate", { type: "string", validate: z.string().default("free") }, "free"],
    ["a declared default too", { type: z.string().default("free"), default: "pro" }, "pro"],
    ["no default", { type: z.string().optional() }, undefined],
    ["a coercion to a string", { type: z.coerce.string() }, undefined],
    ["a coercion to a number", { type: z.unknown().transform(Number) }, undefined],
  ])("with %s gives a new entry the right value", async ([, rules, expected]) => {
    expect(await created(await openWith(rules))).toBe(expected);
  });

  test("whose default is invalid rejects a creation without a value, and names the default", async () => {
    const order = await openWith({ type: z.string().min(3).default("") });
    await expect(order.create({})).rejects.toThrow(`default "" is invalid`);
    expect(await created(order, { value: "abc" })).toBe("abc");
  });

  test.for([{ type: z.boolean() }, { validate: z.boolean() }])(
    "of booleans rejects a condition on another type (%#)",
    async (rules) => {
      const order = await openWith(rules);
      await order.create({ value: true });
      for (const ne of ["true", "yes", 1])
        await expect(order.deleteAll({ value: { ne } })).rejects.toMatchObject({ code: "invalid_argument" });
      expect(await order.count({ value: { ne: false } })).toBe(1);
    },
  );

  test("computes its default for each entry", async () => {
    let count = 0;
    const order = await openWith({ type: z.number().default(() => ++count), unique: true });
    expect(await created(order)).toBeLessThan(await created(order));
  });

  test("in validate has its output stored and found, unless the output has another type", async () => {
    const order = await openWith({ type: "string", validate: z.string().trim().toLowerCase(), unique: true });
    expect(await created(order, { value: " Bob@X.org" })).toBe("bob@x.org");
    expect(await order.count({ value: "BOB@x.org" })).toBe(1);
    await expect(order.create({ value: "BOB@x.org" })).rejects.toMatchObject({ name: "ReplicaError" });
    expect(await created(await openWith({ type: "string", validate: digits }), { value: "07" })).toBe("07");
  });
});
