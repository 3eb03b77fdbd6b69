// A write converts its values. These tests check the other places that meet the converted values: whole values of a
// map, values that are stored already, and writes that are delivered twice.
import { memoryStorage } from "@concordat/storage";
import { describe, expect, onTestFinished, test } from "vitest";
import { z } from "zod";
import { openReplica, REMOVE } from "../index.js";

const cents = z.number().transform(Math.round);
const line = z.object({ name: z.string().trim(), price: cents, quantity: z.number().default(1) });

const kinds = {
  basket: {
    email: { type: z.string().trim().toLowerCase() },
    price: { type: cents },
    tip: { type: z.number().max(100_000).pipe(cents) },
    due: { type: "date" },
    owner: { type: "uuid" },
    first: { type: line },
    lines: { merge: "map", type: line },
    words: { merge: "map", type: z.array(z.string().trim()) },
    names: { merge: "map", type: z.record(z.string(), z.string().trim()) },
    prices: { merge: "set", type: cents },
  },
} as const;

const open = async () => {
  const db = await openReplica({ storage: memoryStorage(), kinds });
  onTestFinished(() => db.close());
  const { basket } = db.kinds;
  return { db, basket, read: async (id: string) => (await basket.get(id as never))?.attributes };
};

describe("a map", () => {
  const given = { name: " Tea ", price: 400.2, isFree: true };
  const stored = { name: "Tea", price: 400, quantity: 1 };

  test("stores the validator's output for each whole value", async () => {
    const { basket, read } = await open();
    const id = await basket.create({ lines: { a: given }, words: { en: [" tea "] } });
    await basket.modify(id, { lines: { set: { b: given } }, words: { set: { de: [" Tee "] }, remove: [" en "] } });
    expect(await read(id)).toEqual({ lines: { a: stored, b: stored }, words: { en: ["tea"], de: ["Tee"] } });
  });

  test("does not transform the values and members that are written back", async () => {
    const { basket, read } = await open();
    const id = await basket.create({ lines: { a: given, b: given } });
    await basket.modify(id, { lines: { a: stored, b: { ...stored, name: " Cake " } } });
    expect((await read(id))?.lines).toEqual({ a: stored, b: { ...stored, name: "Cake" } });
  });

  test("from version 1.0 is converted by removing it, and writing it again", async () => {
    const { db, read } = await open();
    const id = await db.create({ kind: "basket", lines: { a: given } }, { transform: "none" });
    await db.transact(async ({ kinds: { basket } }) => {
      for (const { uuid, attributes } of (await basket.query()).entries) {
        await basket.modify(uuid, { lines: REMOVE });
        await basket.modify(uuid, { lines: { set: attributes.lines ?? {} } });
      }
    });
    expect(await read(id)).toEqual({ lines: { a: stored } });
  });

  test("may have the keys of an operation when it is created or replaced", async () => {
    const { basket, read } = await open();
    const id = await basket.create({ names: { set: { en: " a " } }, words: { remove: [" b "] } });
    expect(await read(id)).toEqual({ names: { set: { en: "a" } }, words: { remove: ["b"] } });
    await basket.put(id, { lines: { set: given } });
    expect(await read(id)).toEqual({ lines: { set: stored } });
  });
});

describe("values that are already stored", () => {
  const first = { name: " Tea ", price: 480, quantity: 2 };
  const given = { email: " A@b.c", price: 480, tip: 480, first, lines: { a: first }, prices: [480] };

  test('are not transformed with transform: "none"', async () => {
    const transform = "none";
    const { db, basket, read } = await open();
    const [put, modified] = [await basket.create({}), await basket.create({})];
    const { result: created } = await db.transact(async (tx) => {
      await tx.put(put, { kind: "basket", ...given }, { transform });
      await tx.modify(modified, given, { transform });
      return tx.create({ kind: "basket", ...given }, { transform });
    });
    for (const id of [put, modified, created]) expect(await read(id)).toEqual(given);
    await expect(db.modify(put, { price: "4" }, { transform })).rejects.toMatchObject({ code: "entry_invalid" });
  });
});

test("a validator fills in an omitted attribute only in a new entry, and receives dates as strings", async () => {
  const visit = {
    note: { type: z.string().default("none") },
    plan: { type: z.enum(["free", "pro"]), required: true },
    asDate: { type: z.object({ at: z.date() }) },
    asText: { type: z.object({ at: z.iso.datetime() }) },
  } as const;
  const storage = memoryStorage();
  const former = await openReplica({ storage });
  const id = await former.create({ kind: "visit" });
  await former.close();
  const db = await openReplica({ storage, kinds: { visit } });
  onTestFinished(() => db.close());
  expect((await db.kinds.visit.get(id))?.attributes).toEqual({});
  const at = new Date(0);
  const valid = { kind: "visit", plan: "pro", asText: { at } };
  expect((await db.get(await db.create(valid)))?.attributes).toEqual({
    ...valid,
    note: "none",
    asText: { at: at.toISOString() },
  });
  await expect(db.create({ ...valid, asDate: { at } })).rejects.toMatchObject({ code: "entry_invalid" });
});

describe("a write with seen", () => {
  test.for<[string, unknown]>([
    ["email", " A@b.c"],
    ["price", 7.2],
    ["due", "2026-03-01T09:00:00Z"],
    ["owner", "3F2504E0-4F89-41D3-9A0C-0305E82C3301"],
    ["first", { name: " Tea ", price: 4 }],
  ])("can deliver a converted %s twice", async ([name, value]) => {
    const { db, basket, read } = await open();
    for (const writer of [db, basket]) {
      const id = await basket.create({});
      await writer.modify(id, { [name]: value } as never, { seen: {} });
      const once = await read(id);
      await writer.modify(id, { [name]: value } as never, { seen: {} });
      expect(await read(id)).toEqual(once);
    }
  });

  test("can deliver an edit of one member twice", async () => {
    const { basket, read } = await open();
    const id = await basket.create({ first: { name: "Tea", price: 400 } });
    const seen = { first: { name: "Tea", price: 400, quantity: 1 } };
    for (const _ of [1, 2]) await basket.modify(id, { first: { ...seen.first, name: " Cake " } }, { seen });
    expect((await read(id))?.first).toEqual({ ...seen.first, name: "Cake" });
  });

  test("may follow the same client's write, but not another value", async () => {
    const { basket, read } = await open();
    const id = await basket.create({ email: "A@b.c", price: 5.2 });
    await basket.modify(id, { email: "D@e.f" }, { seen: { email: "A@b.c" } });
    expect((await read(id))?.email).toBe("d@e.f");
    const conflict = { code: "version_mismatch" };
    await expect(basket.modify(id, { email: "G@h.i" }, { seen: { email: "A@b.c" } })).rejects.toMatchObject(conflict);
    await expect(basket.modify(id, { price: 7 }, { seen: { price: 5.2 } })).rejects.toMatchObject(conflict);
  });
});
