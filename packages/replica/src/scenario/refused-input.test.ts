import { memoryStorage } from "@concordat/storage";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { z } from "zod";
import { defineKinds, openReplica, type Replica, type Where } from "../index.js";

const rules = {
  number: { type: "integer", unique: true },
  price: { type: "number", ordered: true },
  paid: { type: "boolean", index: true },
  at: { type: "date", ordered: true },
  name: { type: "string", ordered: true },
  tags: { type: "string", merge: "set", index: true },
  size: { type: z.number().positive(), index: true },
} as const;
const kinds = defineKinds({ order: { ...rules, customer: { reference: "order" } } });
const entry = { number: 7, price: 2, paid: true, at: new Date("2026-12-24"), name: "Ada", tags: ["new"], size: 3 };

const open = () => openReplica({ storage: memoryStorage(), kinds });
let shop: Awaited<ReturnType<typeof open>>;

beforeEach(async () => {
  shop = await open();
  await shop.kinds.order.create(entry);
});
afterEach(() => shop.close());

const invalid = (message: RegExp) => ({
  name: "ReplicaError",
  code: "invalid_argument",
  message: expect.stringMatching(message),
});

const IMPOSSIBLE: readonly Where[] = [
  { number: "7" },
  { number: { gt: "5" } },
  { number: 7.5 },
  { price: "2" },
  { price: { startsWith: "2" } },
  { paid: "true" },
  { at: 1_798_070_400_000 },
  { at: { gte: 2026 } },
  { name: 7 },
  { tags: 7 },
  { size: "3" },
];

const POSSIBLE: readonly Where[] = [
  { number: 7n },
  { number: { gt: 6.5 } },
  { at: "2026-12-24" },
  { at: { gte: "2026-12" } },
  { at: { startsWith: "2026" } },
  { tags: "new" },
  { size: 3 },
];

describe("a condition", () => {
  test.each(IMPOSSIBLE)("rejects a condition that can never match, and names the attribute: %j", async (where) => {
    const { order } = shop.kinds;
    const refusal = invalid(new RegExp(`"${Object.keys(where)[0]}"`));
    const given = where as object;
    for (const call of [
      () => order.query({ where: given }),
      () => order.first({ where: given }),
      () => order.count(given),
    ])
      await expect(call()).rejects.toMatchObject(refusal);
    await expect(shop.transact((tx) => tx.kinds.order.first({ where: given }))).rejects.toMatchObject(refusal);
  });

  test("a condition of the wrong type is rejected, even if an older schema has stored such a value", async () => {
    const replica: Replica = await openReplica({ storage: memoryStorage(), attributes: { number: { index: true } } });
    await replica.create({ number: "7" });
    await replica.setSchema({ number: { type: "integer", index: true } });
    await expect(replica.query({ where: { number: "7" } })).rejects.toMatchObject(invalid(/"number".*an integer/));
    await expect(replica.count({ number: "7" })).rejects.toMatchObject(invalid(/"number".*an integer/));
    await replica.close();
  });

  test.each(POSSIBLE)("a valid condition finds the matching entry: %o", async (where) => {
    expect(await shop.kinds.order.count(where as object)).toBe(1);
    expect((await shop.kinds.order.query({ where: where as object })).entries).toHaveLength(1);
  });
});

test.each([
  [{ number: 7 }, /where: \{ number/],
  [{ skip: 10 }, /"skip"/],
  [{ orderBy: { at: "desc" } }, /attribute: "price", direction: "desc"/],
  [{ orderBy: [{ at: "desc" }] }, /attribute: "price", direction: "desc"/],
  [{ filter: { number: 7 } }, /where/],
  [{ include: ["customer"] }, /include/],
])("rejects an unknown query option, and suggests a fix: %j", async (options, message) => {
  const { order } = shop.kinds;
  const given = options as object;
  for (const call of [() => order.query(given), () => order.first(given), () => order.explain(given)])
    await expect(call()).rejects.toMatchObject(invalid(message));
  if (!("include" in options)) await expect(shop.query(given)).rejects.toMatchObject(invalid(message));
});

test("queries match both transformed values and values that were stored before the transform was added", async () => {
  const storage = memoryStorage();
  const address = z.object({ town: z.string().trim(), land: z.string().default("AT") });
  const email = z.string().trim().toLowerCase();
  const before = await openReplica({ storage, kinds: defineKinds({ customer: { email: { type: "string" } } }) });
  const old = await before.kinds.customer.create({ email: "Bob@Example.org" });
  await before.close();

  const customers = defineKinds({ customer: { email: { type: email, unique: true }, address: { type: address } } });
  const replica = await openReplica({ storage, kinds: customers });
  const { customer } = replica.kinds;
  const ada = await customer.create({ email: " Ada@Example.org", address: { town: " Graz " } as never });
  expect((await customer.get(ada))?.attributes).toEqual({
    email: "ada@example.org",
    address: { town: "Graz", land: "AT" },
  });
  await expect(customer.create({ email: "ADA@example.org" })).rejects.toMatchObject({ code: "unique_violation" });
  for (const [given, uuid] of [
    ["ADA@example.org ", ada],
    ["Bob@Example.org", old],
  ] as const) {
    expect((await customer.first({ where: { email: given } }))?.uuid).toBe(uuid);
    expect(await customer.count({ email: given })).toBe(1);
    const { result } = await replica.transact((tx) => tx.kinds.customer.first({ where: { email: given } }));
    expect(result?.uuid).toBe(uuid);
  }
  await replica.close();
});

describe.each([Number.NaN, "\ud800"])("the value %o, which no attribute can hold,", (value) => {
  const refusal = {
    name: "ReplicaError",
    code: "invalid_change",
    message: expect.stringMatching(/^Invalid value for attribute "a": (NaN cannot be stored|the string contains)/),
  };

  test("an unstorable value is rejected with invalid_change anywhere in a write", async () => {
    const uuid = await shop.create({ a: 1 });
    await expect(shop.modify(uuid, { a: value })).rejects.toMatchObject(refusal);
    await expect(shop.modify(uuid, { a: value }, { seen: { a: 1 } })).rejects.toMatchObject(refusal);
    await expect(shop.modify(uuid, { a: 2 }, { seen: { a: value } })).rejects.toMatchObject(refusal);
    await expect(shop.create({}, { hiddenValues: { a: value } })).rejects.toMatchObject(refusal);
  });
});
