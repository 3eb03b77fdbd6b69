/*
 * An application declares kinds of entries, such as products and orders, and uses them to write, query and follow
 * entries. A kind rejects invalid local writes. Invalid entries from other writers are still returned, and are listed
 * as conflicts.
 */

import { memoryStorage } from "@concordat/storage";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { z } from "zod";
import {
  connect,
  defineKinds,
  defineMergeKind,
  type KindReplica,
  type Kinds,
  openReplica,
  REMOVE,
  type Uuid,
} from "../index.js";
import { exposedStorage } from "../testing/raw-rows.js";

// Lines that must not compile are marked as expected errors, and `pnpm check` fails if one of them compiles.

const kinds = defineKinds({
  product: {
    sku: { type: "string", required: true, unique: true },
    name: { type: "string", required: true, ordered: true },
    price: { type: "integer", required: true },
    stock: { merge: "counter" },
    vat: { type: "number", default: 0.19 },
  },
  customer: { email: { type: "string", required: true, unique: true }, name: { type: "string", required: true } },
  order: {
    number: { type: "string", required: true, unique: true },
    product: { reference: "product", required: true },
    customer: { reference: "customer" },
    quantity: { type: "integer", required: true },
    state: { type: "string", default: "open", index: true },
    placedAt: { type: "date", required: true, ordered: true },
    tags: { merge: "set", type: "string", index: true },
  },
});

type Shop = KindReplica<typeof kinds>;

let shop: Shop;
let tea: Uuid;

const at = (day: number): Date => new Date(Date.UTC(2026, 0, day));

const placeOrder = async (number: number, product = tea, quantity = 1): Promise<Uuid> => {
  const { result } = await shop.transact(async ({ kinds: { order, product: products } }) => {
    const found = await products.get(product);
    if (!found || (found.attributes.stock ?? 0) < quantity) throw new Error("sold out");
    await products.modify(product, { stock: { increment: -quantity } });
    return order.create({ number: `${number}`, product, quantity, placedAt: at(number) });
  });
  return result;
};

beforeEach(async () => {
  shop = await openReplica({ storage: memoryStorage(), kinds });
  tea = await shop.kinds.product.create({ sku: "T1", name: "Tea", price: 480, stock: 30 });
});

afterEach(async () => {
  expect((await shop.verify()).problems).toEqual([]);
  await shop.close();
});

describe("kinds of entries", () => {
  test("a query returns a page of orders with their included products", async () => {
    for (let day = 1; day <= 5; day += 1) await placeOrder(day, tea, 2);
    const { order } = shop.kinds;
    const asked = { orderBy: "placedAt", reverse: true, limit: 2, include: { product: true } } as const;
    const { entries, next } = await order.query(asked);
    const totals = entries.map(
      ({ attributes, included }) => attributes.quantity * (included.product?.attributes.price ?? 0),
    );
    expect(totals).toEqual([960, 960]);
    expect(entries.map(({ attributes }) => attributes.placedAt.getUTCDate())).toEqual([5, 4]);
    expect(entries[0]?.included.product?.attributes).toEqual({
      sku: "T1",
      name: "Tea",
      price: 480,
      stock: 20,
      vat: 0.19,
    });
    const rest = await order.query({ ...asked, after: next });
    expect(rest.entries.map(({ attributes }) => attributes.number)).toEqual(["3", "2"]);
  });

  test("counts and queries on a kind take default values into account", async () => {
    const first = await placeOrder(1);
    await placeOrder(2);
    const { order, product } = shop.kinds;
    await order.modify(first, { state: "sent", tags: ["a", "b"] });
    expect([await order.count(), await product.count(), await shop.kinds.customer.count()]).toEqual([2, 1, 0]);
    expect([await order.count({ state: "open" }), await order.count({ state: "sent" })]).toEqual([1, 1]);
    expect((await order.query({ where: { tags: "b" } })).entries.map(({ uuid }) => uuid)).toEqual([first]);
    expect((await order.query({ where: { quantity: 1 } })).entries).toHaveLength(2);
    expect((await order.first({ where: { number: "2" } }))?.attributes.state).toBe("open");
    expect(await order.count({ placedAt: { gte: at(2) } })).toBe(1);
    expect((await shop.get(first))?.attributes).toMatchObject({ kind: "order", number: "1" });
    expect(await product.get(first)).toBeUndefined();
    await order.modify(first, { state: REMOVE });
    expect(await order.count({ state: "open" })).toBe(2);
  });

  test("a kind rejects invalid writes", async () => {
    const { order, product } = shop.kinds;
    // @ts-expect-error a product needs a price
    await expect(product.create({ sku: "x", name: "x" })).rejects.toMatchObject({ code: "entry_invalid" });
    // @ts-expect-error there is no such attribute
    await expect(product.modify(tea, { prise: 1 })).rejects.toThrow('Did you mean "price"');
    // @ts-expect-error a text is no increment
    await expect(product.modify(tea, { stock: { increment: "1" } })).rejects.toMatchObject({ code: "invalid_change" });
    await expect(product.create({ sku: "T1", name: "x", price: 1 })).rejects.toMatchObject({
      code: "unique_violation",
    });
    // @ts-expect-error orders have no price
    await expect(order.query({ where: { price: 1 } })).rejects.toMatchObject({ code: "invalid_argument" });
    // @ts-expect-error orders have no price
    await expect(order.query({ orderBy: "price" })).rejects.toMatchObject({ code: "invalid_argument" });
    // @ts-expect-error it is no reference
    await expect(order.query({ include: { number: true } })).rejects.toMatchObject({ code: "invalid_argument" });
    await expect(order.modify(tea, { quantity: 2 })).rejects.toMatchObject({ code: "entry_not_found" });
    // @ts-expect-error it was not included
    expect((await order.query({ include: { product: true } })).entries[0]?.included.customer).toBeUndefined();
    expect(await product.count()).toBe(1);
  });

  test("a live query reports changes to an order and to its included product", async () => {
    await placeOrder(1);
    const stop = new AbortController();
    const live = shop.kinds.order.live({ orderBy: "placedAt", include: { product: true } }, stop.signal);
    const results = live[Symbol.asyncIterator]();
    const next = async (): Promise<unknown[]> => {
      const { value } = await results.next();
      return value.entries.map((entry: (typeof value.entries)[number]) => [
        entry.attributes.number,
        entry.included.product?.attributes.name,
      ]);
    };
    expect(await next()).toEqual([["1", "Tea"]]);
    await shop.kinds.product.modify(tea, { name: "Green tea" });
    expect(await next()).toEqual([["1", "Green tea"]]);
    await placeOrder(2);
    expect(await next()).toEqual([
      ["1", "Green tea"],
      ["2", "Green tea"],
    ]);
    await shop.kinds.product.delete(tea);
    expect(await next()).toEqual([
      ["1", undefined],
      ["2", undefined],
    ]);
    stop.abort();
  });

  test("a required value that violates a constraint stays visible, and is listed as a conflict", async () => {
    const other = await openReplica({ storage: memoryStorage(), kinds });
    const connection = connect(shop, other);
    await other.waitFor(shop.token());
    connection.disconnect();
    const first = await shop.kinds.product.create({ sku: "C1", name: "Coffee", price: 1 });
    // Wait for the clock to advance, because the earlier of the two entries keeps the SKU.
    const createdAtMs = Date.now();
    await expect.poll(Date.now, { interval: 1 }).toBeGreaterThan(createdAtMs);
    await other.kinds.product.create({ sku: "C1", name: "Cocoa", price: 2 });
    await other.kinds.order.create({ number: "9", product: tea, quantity: 1, placedAt: at(9) });
    await shop.kinds.product.delete(tea);
    connect(shop, other);
    await Promise.all([shop.waitFor(other.token()), other.waitFor(shop.token())]);
    for (const one of [shop, other]) {
      const { entries } = await one.kinds.product.query({ orderBy: "name" });
      expect(entries.map(({ attributes }) => [attributes.name, attributes.sku])).toEqual([
        ["Cocoa", "C1"],
        ["Coffee", "C1"],
      ]);
      expect((await one.kinds.product.first({ where: { sku: "C1" } }))?.uuid).toBe(first);
      expect((await one.kinds.order.first({ include: { product: true } }))?.included).toEqual({ product: undefined });
      const { conflicts } = await one.conflicts();
      expect(conflicts.map(({ kind, attribute }) => [kind, attribute])).toEqual([
        ["unique", "sku"],
        ["reference", "product"],
      ]);
      expect((await one.verify()).problems).toEqual([]);
    }
    await other.close();
  });

  test("a conflict's losing value can be restored as a new entry if the kind's unique attributes are optional", async () => {
    const name = { type: "string" } as const;
    const people = defineKinds({
      guest: { name, card: { type: "string", unique: true } },
      member: { name, number: { type: "string", unique: true, required: true } },
    });
    const open = () => openReplica({ storage: memoryStorage(), kinds: people });
    const [left, right] = await Promise.all([open(), open()]);
    const exchange = async (): Promise<void> => {
      const connection = connect(left, right);
      await right.waitFor(left.token());
      await left.waitFor(right.token());
      connection.disconnect();
    };
    const guest = await left.kinds.guest.create({ name: "Eve", card: "1" });
    const member = await left.kinds.member.create({ name: "Ada", number: "1" });
    await exchange();
    for (const { kinds } of [left, right]) {
      await kinds.guest.modify(guest, { name: kinds === left.kinds ? "Eva" : "Evi" });
      await kinds.member.modify(member, { name: kinds === left.kinds ? "Ida" : "Uda" });
    }
    await exchange();
    const resolutions = async (uuid: Uuid) => (await left.conflicts({ uuid })).conflicts[0]?.resolutions;
    expect(await resolutions(member)).toEqual(["keep-winner", "keep-loser"]);
    expect(await resolutions(guest)).toEqual(["keep-winner", "keep-loser", "restore"]);
    const { result } = await left.resolveConflict(`overwrite.${guest}.name`, { action: "restore" });
    expect((await left.kinds.guest.query()).entries.map(({ attributes }) => attributes.name).sort()).toEqual([
      "Eva",
      "Evi",
    ]);
    expect((await left.kinds.guest.get(result as Uuid))?.attributes.card).toBeUndefined();
    await Promise.all([left.close(), right.close()]);
  });

  test("an unreadable required value is returned as an empty value, and is not overwritten by other writes", async () => {
    const program = await openReplica({ storage: memoryStorage() });
    connect(shop, program);
    await program.waitFor(shop.token());
    const cup = await program.create({ kind: "product", sku: "K1", name: "Cup", price: "4.80" });
    await program.create({ kind: "teapot" });
    await shop.waitFor(program.token());
    const { product } = shop.kinds;
    expect((await product.get(cup))?.attributes.price).toBe(0);
    expect([await product.count(), await product.count({ price: 0 })]).toEqual([2, 0]);
    expect((await shop.get(cup))?.attributes.sku).toBe("K1");
    const { conflicts } = await shop.conflicts();
    expect(conflicts.map(({ kind, uuid, violations }) => [kind, uuid, violations?.[0]?.attribute])).toEqual([
      ["invalid", cup, "price"],
    ]);
    await product.modify(cup, { price: 480 });
    expect((await product.first({ where: { sku: "K1" } }))?.attributes.price).toBe(480);
    const [{ kind, attribute, losers } = {}] = (await shop.conflicts()).conflicts;
    expect([kind, attribute, losers?.map(({ value }) => value)]).toEqual(["overwrite", "price", ["4.80"]]);
    await program.close();
  });

  test("errors refer to an attribute by the name that the caller used", async () => {
    const mail = { type: "string", unique: true, required: true, stored: "email" } as const;
    const replica = await openReplica({ storage: memoryStorage(), kinds: defineKinds({ user: { mail } }) });
    const { user } = replica.kinds;
    const uuid = await user.create({ mail: "a" });
    for (const wrong of ["a", "\ud800", null, undefined, 1]) {
      const given = { mail: wrong as string };
      await expect(user.create(given)).rejects.toThrow('"mail"');
      await expect(replica.transact(({ kinds }) => kinds.user.create(given))).rejects.toThrow('"mail"');
      const asStored = { kind: "user", email: wrong as string };
      await expect(replica.create(asStored)).rejects.toThrow('"email"');
    }
    await expect(user.modify(uuid, { mail: { add: ["b"] } as never })).rejects.toThrow('"mail"');
    await expect(user.put(uuid, { mail: undefined as never })).rejects.toThrow('"mail"');
    await replica.close();
  });

  test("conflicts use the stored name of a renamed attribute", async () => {
    const program = await openReplica({ storage: memoryStorage() });
    for (const more of [{}, { email: "a" }, { email: "a" }]) await program.create({ kind: "user", ...more });
    const mail = { type: "string", unique: true, required: true, stored: "email" } as const;
    const replica = await openReplica({ storage: memoryStorage(), kinds: defineKinds({ user: { mail } }) });
    connect(program, replica);
    await replica.waitFor(program.token());
    const { conflicts } = await replica.conflicts();
    expect(conflicts.map(({ attribute, violations }) => attribute ?? violations?.[0]?.attribute)).toEqual([
      "email",
      "email",
    ]);
    await Promise.all([program.close(), replica.close()]);
  });

  test("rejects a new reference to an entry of another kind", async () => {
    const { order, customer } = shop.kinds;
    const ada = await customer.create({ email: "a", name: "Ada" });
    const first = await placeOrder(1);
    const refused = { code: "entry_invalid", message: expect.stringContaining(`entry ${first}: "product"`) };
    await expect(order.modify(first, { product: ada })).rejects.toMatchObject(refused);
    await expect(shop.modify(first, { product: ada })).rejects.toMatchObject(refused);
    const given = { number: "2", quantity: 1, placedAt: at(2) };
    await expect(order.create({ ...given, product: ada })).rejects.toMatchObject({ code: "entry_invalid" });
    const early = "3f2b8c1e-9d4a-4e6f-8a7b-5c0d1e2f3a4b" as Uuid;
    await order.modify(first, { customer: early });
    const { result } = await shop.transact(async ({ kinds: of }) => {
      await of.order.modify(first, { product: early });
      return of.product.create({ sku: "E", name: "Early", price: 1 }, { uuid: early });
    });
    // The reference was written before its target existed, and the target turned out to be of a different kind. The
    // reference is left unchanged.
    await order.modify(first, { quantity: 2 });
    expect((await order.get(first))?.attributes).toMatchObject({ product: result, customer: early });
  });

  test("writing undefined removes a value, even if its validator would convert undefined to a value", async () => {
    const users = defineKinds({ user: { name: { type: z.coerce.string() } } });
    const replica = await openReplica({ storage: memoryStorage(), kinds: users });
    const { user } = replica.kinds;
    const uuid = await user.create({ name: "Ada" });
    await user.modify(uuid, { name: REMOVE });
    expect((await user.get(uuid))?.attributes).toEqual({});
    await replica.close();
  });

  test("undefined members of a value are omitted, as in JSON", async () => {
    const address = z.object({ street: z.string(), zip: z.string().optional() });
    const name = z.coerce.string();
    const users = defineKinds({
      user: { address: { type: address }, rooms: { merge: "map", type: address }, names: { merge: "map", type: name } },
    });
    const replica = await openReplica({ storage: memoryStorage(), kinds: users });
    const { user } = replica.kinds;
    const given = { street: "High Street", zip: undefined };
    const uuid = await user.create({ address: given, rooms: { a: given }, names: { a: "1" } });
    await user.modify(uuid, { names: { b: "2", a: undefined } });
    expect((await user.get(uuid))?.attributes).toStrictEqual({
      address: { street: "High Street" },
      rooms: { a: { street: "High Street" } },
      names: { b: "2" },
    });
    const { attributes: seen, version } = (await user.get(uuid)) ?? {};
    await user.modify(uuid, { address: given, rooms: { a: given } }, { seen });
    expect((await user.get(uuid))?.version).toBe(version);
    await expect(user.modify(uuid, { names: { set: { a: undefined as never } } })).rejects.toThrow("cannot be stored");
    await replica.close();
  });

  test("kinds support entries without a kind, validators as types, and custom merge types", async () => {
    const storage = exposedStorage();
    const earlier = await openReplica({ storage, attributes: { title: { type: "string", ordered: true } } });
    const old = await earlier.create({ title: "hello" });
    await earlier.close();
    const most = defineMergeKind<number>({
      name: "example.com/most",
      empty: 0,
      join: (left, right) => Math.max(left, right),
      encode: (value) => value,
      decode: (value) => Number(value),
    });
    const notes = defineKinds({
      note: {
        title: { type: "string", required: true, ordered: true },
        state: { type: z.enum(["new", "read"]), default: "new", index: true },
        score: { merge: most },
        days: { merge: "map", type: "date" },
      },
    });
    const replica = await openReplica({ storage, kinds: notes, unnamed: "note" });
    const { note } = replica.kinds;
    const made = await note.create({ title: "again", score: 5, days: { first: at(1) } });
    await note.modify(made, { score: 3 });
    // @ts-expect-error there is no such state
    await expect(note.create({ title: "x", state: "gone" })).rejects.toMatchObject({ code: "entry_invalid" });
    const { entries } = await note.query({ orderBy: "title", where: { state: "new" } });
    expect(entries.map(({ uuid, attributes }) => [uuid, attributes])).toEqual([
      [made, { title: "again", state: "new", score: 5, days: { first: at(1) } }],
      [old, { title: "hello", state: "new" }],
    ]);
    expect((await replica.verify()).problems).toEqual([]);
    await replica.close();
  });

  test("explain reports which index a query on a kind uses", async () => {
    const { order } = shop.kinds;
    const indexOf = async (where: Parameters<typeof order.count>[0]): Promise<string | undefined> =>
      (await order.explain({ where })).index;
    expect([await indexOf({ state: "open" }), await indexOf({ quantity: 1 })]).toEqual(["state", undefined]);
    await expect(shop.query({ where: { state: "open" } })).rejects.toThrow("Query one kind");
  });

  test("a query condition on a map compares the whole map", async () => {
    const days = { merge: "map", type: "date" } as const;
    const replica = await openReplica({ storage: memoryStorage(), kinds: defineKinds({ plan: { days } }) });
    const { plan } = replica.kinds;
    await plan.create({ days: { first: at(1) } });
    expect(await plan.count({ days: { eq: { first: at(1) } } })).toBe(1);
    expect(await plan.count({ days: { where: { first: at(1) } } })).toBe(1);
    // @ts-expect-error none of its values could find it
    await expect(plan.count({ days: at(1) })).rejects.toMatchObject({ code: "invalid_argument" });
    await replica.close();

    const typed = await openReplica({ storage: memoryStorage(), attributes: { days: { ...days, index: true } } });
    await typed.create({ days: { first: at(1) } });
    expect(await typed.count({ days: { eq: { first: at(1) } } })).toBe(1);
    expect((await typed.find({ attribute: "days", value: { first: at(1) } })).entries).toHaveLength(1);
    await typed.close();
  });

  test("a kind's constraints also apply to writes made through the untyped replica API", async () => {
    const at = { type: "date", stored: "day" } as const;
    const files = defineKinds({
      file: { tags: { merge: "set" }, reads: { merge: "counter" }, at, body: { type: "json" } },
    });
    const replica = await openReplica({ storage: memoryStorage(), kinds: files });
    const uuid = await replica.create({ kind: "file", tags: ["a"], day: "2026-01-01", body: null });
    await replica.modify(uuid, { tags: { add: ["b"] }, reads: { increment: 2 } });
    const shown = { tags: ["a", "b"], reads: 2, at: new Date("2026-01-01"), body: null };
    expect((await replica.kinds.file.get(uuid))?.attributes).toEqual(shown);
    await replica.transact((tx) => tx.put(uuid, { kind: "file", reads: 3 }));
    expect((await replica.kinds.file.get(uuid))?.attributes).toEqual({ reads: 3 });
    // If the entry has no kind, the attribute's stored merge type decides how a change is applied.
    await replica.modify(uuid, { kind: REMOVE, tags: { add: ["b"] } });
    expect((await replica.get(uuid))?.attributes.tags).toEqual(["b"]);
    await expect(replica.modify(uuid, { labels: { add: ["b"] } })).rejects.toThrow("is a register");
    await replica.close();
  });

  test("a reference's default may be a UUID in capitals", async () => {
    const inbox = "3f2504e0-4f89-41d3-9a0c-0305e82c330f" as Uuid;
    const mail = defineKinds({ folder: {}, letter: { folder: { reference: "folder", default: inbox.toUpperCase() } } });
    const replica = await openReplica({ storage: memoryStorage(), kinds: mail });
    const { letter } = replica.kinds;
    expect((await letter.get(await letter.create({})))?.attributes).toEqual({ folder: inbox });
    expect(await letter.count({ folder: inbox })).toBe(1);
    await replica.close();
  });

  test("a JSON attribute that is set to null returns null instead of its default", async () => {
    const json = { type: "json", index: true } as const;
    const files = defineKinds({ file: { body: { ...json, required: true }, rights: { ...json, default: "all" } } });
    const replica = await openReplica({ storage: memoryStorage(), kinds: files });
    const { file } = replica.kinds;
    const uuid = await file.create({ body: null, rights: null });
    expect((await file.get(uuid))?.attributes).toEqual({ body: null, rights: null });
    expect([await file.count({ body: null, rights: null }), await file.count({ rights: "all" })]).toEqual([1, 0]);
    expect((await file.query({ where: { body: null, rights: null } })).entries).toHaveLength(1);
    await replica.close();
  });

  test("invalid kinds are rejected before the storage is opened", () => {
    const refused = (given: object): string => {
      try {
        defineKinds(given as Kinds);
        return "";
      } catch (error) {
        return (error as Error).message;
      }
    };
    expect(refused({ order: { customer: { reference: "custmer" } }, customer: {} })).toContain(
      'did you mean "customer"',
    );
    expect(refused({ order: { number: { uniqe: true } } })).toContain('unknown rule "uniqe"');
    expect(refused({ order: { kind: { type: "string" } } })).toContain("is reserved");
    expect(refused({ order: { vat: { type: "number", default: "x" } } })).toContain(
      "does not match the attribute's type",
    );
    expect(refused({ order: { a: { stored: "b" }, b: {} } })).toContain("under the same name");
    expect(refused({ order: { codes: { merge: "map", unique: true } } })).toContain(
      "unique can only be declared for a register",
    );
    expect(refused({ order: { next: { merge: "map", reference: "order" } } })).toContain(
      "reference can only be declared for a register",
    );
    expect(refused({ order: { tags: { merge: "set", default: ["new"] } } })).toContain("starts empty");
    expect(refused({ order: { notes: { merge: "map", default: { a: 1 } } } })).toContain("starts empty");
    expect(refused({ order: { tags: { merge: "set", default: [] }, notes: { merge: "map", default: {} } } })).toBe("");
  });
});
