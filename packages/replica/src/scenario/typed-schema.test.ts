/*
 * An application declares the types of its attributes. Entries are then typed wherever they are read, and a wrong
 * value, name or option is rejected with a suggestion. Values that another version of the application has written are
 * kept.
 */

import { runInNewContext } from "node:vm";
import { memoryStorage } from "@concordat/storage";
import { type } from "arktype";
import * as v from "valibot";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { z } from "zod";
import {
  type AttributesOf,
  connect,
  type Entry,
  openReplica,
  parseUuid,
  REMOVE,
  type Replica,
  type ReplicaOf,
  type Uuid,
  type Value,
} from "../index.js";

// Lines that must not compile are marked as expected errors, and `pnpm check` fails if one of them compiles.

const attributes = {
  title: { type: "string", required: true, index: true },
  pages: { merge: "counter" },
  tags: { merge: "set", type: "string", index: true },
  days: { merge: "map", type: "date" },
  due: { type: "date", index: true, validate: z.date().min(new Date("2000-01-01")) },
  state: { type: z.enum(["open", "done"]) },
  shelf: { type: v.picklist(["a", "b"]) },
  size: { type: type("1 <= number <= 9") },
  edition: { type: "integer" },
  price: { type: "number" },
  lent: { type: "boolean" },
  cover: { type: "bytes" },
  author: { type: "uuid", reference: true },
  extra: { type: "json" },
} as const;

/** This type is deliberately an interface, because interfaces have no implicit index signature. */
interface Book {
  readonly title: string;
  due?: Date;
  tags: string[];
}

const due = new Date("2026-12-20T10:00:00Z");
let replica: ReplicaOf<typeof attributes>;
let id: Uuid;

beforeEach(async () => {
  replica = await openReplica({ storage: memoryStorage(), attributes });
  const book: Book = { title: "Emma", due, tags: ["novel"] };
  id = await replica.create(book);
});

afterEach(async () => {
  expect((await replica.verify()).problems).toEqual([]);
  await replica.close();
});

describe("a schema with types", () => {
  test("every read method returns typed entries when the schema is typed", async () => {
    const { position } = replica.changes();
    const more = { state: "open", shelf: "a", size: 3, edition: 2, price: 1.5, lent: true } as const;
    const whole = { ...more, cover: Uint8Array.of(1), extra: { at: [due] }, days: { first: due } };
    await replica.modify(id, { ...whole, author: id, pages: { increment: 3 }, tags: { add: ["old"] } });
    const entry = await replica.get(id);
    const shown: AttributesOf<typeof attributes> | undefined = entry?.attributes;
    const typed: [string | undefined, number | undefined, "open" | "done" | undefined, number | undefined] = [
      shown?.title,
      shown?.due?.getTime(),
      shown?.state,
      shown?.pages,
    ];
    expect(typed).toEqual(["Emma", due.getTime(), "open", 3]);
    // A date inside a JSON value is stored as a string.
    const extra = { at: [due.toISOString()] };
    expect(shown).toEqual({ title: "Emma", due, tags: ["old", "novel"], pages: 3, author: id, ...whole, extra });
    const [listed] = (await replica.list({ filter: ({ attributes }) => attributes.due !== undefined })).entries;
    const [found] = (await replica.find({ attribute: "due", value: due })).entries;
    const { result } = await replica.transact((tx) => tx.get(id));
    expect([listed, found, result, ...(await replica.getMany([id]))]).toEqual([entry, entry, entry, entry]);
    for await (const one of replica.entries()) expect(one.attributes.due).toEqual(due);
    for await (const change of replica.changes({ after: position })) {
      if (change.kind === "put") expect(change.attributes.title satisfies string).toBe("Emma");
      break;
    }
  });

  test("rejects an unknown attribute, and suggests the closest name", async () => {
    const refused = { code: "invalid_change", message: expect.stringContaining('Did you mean "title"?') };
    // @ts-expect-error
    await expect(replica.create({ title: "x", titel: "x" })).rejects.toMatchObject(refused);
    // @ts-expect-error
    await expect(replica.modify(id, { titel: "x" })).rejects.toMatchObject(refused);
    // @ts-expect-error
    await expect(replica.transact((tx) => tx.put(id, { title: "x", titel: "x" }))).rejects.toMatchObject(refused);
    // @ts-expect-error
    await expect(replica.find({ attribute: "titel", value: "x" })).rejects.toMatchObject({ code: "not_indexed" });
    // @ts-expect-error
    expect((await replica.get(id))?.attributes.titel).toBeUndefined();
  });

  test("rejects values of the wrong type, and operations that belong to a different merge type", async () => {
    const wrong = [
      // @ts-expect-error
      () => replica.create({ tags: [] }),
      // @ts-expect-error
      () => replica.modify(id, { title: REMOVE }),
      // @ts-expect-error
      () => replica.modify(id, { title: 4 }),
      // @ts-expect-error
      () => replica.modify(id, { pages: { add: ["x"] } }),
      // @ts-expect-error
      () => replica.modify(id, { tags: { ad: ["x"] } }),
      // @ts-expect-error
      () => replica.modify(id, { tags: { add: [4] } }),
      // @ts-expect-error
      () => replica.modify(id, { days: { set: { first: 4 } } }),
      // @ts-expect-error
      () => replica.modify(id, { due: "soon" }),
      // @ts-expect-error
      () => replica.modify(id, { state: "opne" }),
      // @ts-expect-error
      () => replica.modify(id, { shelf: "c" }),
      // @ts-expect-error
      () => replica.modify(id, { size: "3" }),
      // @ts-expect-error
      () => replica.modify(id, { lent: 1 }),
      // @ts-expect-error
      () => replica.modify(id, { cover: "x" }),
      // @ts-expect-error
      () => replica.modify(id, { author: "somebody" }),
      () => replica.modify(id, { edition: 1.5 }),
      () => replica.modify(id, { size: 10 }),
      () => replica.modify(id, { due: new Date("1999-12-31") }),
      () => replica.modify(id, { due: new Date(Number.NaN) }),
    ];
    for (const [at, call] of wrong.entries())
      await expect(call(), `${at}`).rejects.toMatchObject({
        code: expect.stringMatching(/invalid_change|entry_invalid/),
      });
    expect((await replica.get(id))?.attributes).toEqual({ title: "Emma", due, tags: ["novel"] });
  });

  test("accepts dates and UUIDs in the formats that forms and URLs use", async () => {
    const parameter = parseUuid(id.toUpperCase());
    if (parameter === undefined) throw new Error("no uuid");
    const untyped: Replica = replica;
    await untyped.modify(parameter, {
      author: id.toUpperCase(),
      due: "2026-12-20",
      days: { set: { last: "2026-12-21" } },
    });
    await replica.modify(id, { days: { set: { "2026-01-01": due } } });
    await replica.modify(id, { days: { remove: ["2026-01-01"] } });
    const [day, last] = [new Date("2026-12-20"), new Date("2026-12-21")];
    expect((await replica.get(id))?.attributes).toMatchObject({ author: id, due: day, days: { last } });
  });

  test("invalid values from nodes without the schema are returned, and listed as conflicts", async () => {
    const other = await openReplica({ storage: memoryStorage() });
    const connection = connect(replica, other);
    await other.waitFor(replica.token());
    await other.modify(id, { due: 4, titel: "from elsewhere" });
    await replica.waitFor(other.token());
    connection.disconnect();
    const { conflicts } = await replica.conflicts();
    expect(conflicts).toMatchObject([{ kind: "invalid", uuid: id, message: expect.stringContaining("due") }]);
    expect(conflicts[0]?.violations?.map(({ attribute }) => attribute)).toContain("due");
    expect((await replica.get(id))?.attributes).toMatchObject({ due: 4 });
    // An attribute outside the schema can be removed.
    await (replica as Replica).modify(id, { titel: REMOVE, due: REMOVE });
    expect((await replica.get(id))?.attributes).toEqual({ title: "Emma", tags: ["novel"] });
    expect((await replica.conflicts()).conflicts).toEqual([]);
    await other.close();
  });
});

describe("versions of an application side by side", () => {
  const older = { name: { type: "string" }, price: { type: "integer" } } as const;
  const newer = { ...older, vat: { type: "integer" }, labels: { merge: "set", type: "string" } } as const;

  test("put keeps attributes that its schema does not declare, and accepts them when they are written back", async () => {
    const [first, second] = await Promise.all([
      openReplica({ storage: memoryStorage(), attributes: newer }),
      openReplica({ storage: memoryStorage(), attributes: older }),
    ]);
    const tea = await first.create({ name: "Tea", price: 450, vat: 7, labels: ["hot", "new"] });
    connect(first, second);
    await second.waitFor(first.token());
    await second.transact((tx) => tx.put(tea, { name: "Tea", price: 480 }));
    const read = (await second.get(tea))?.attributes;
    expect(read).toEqual({ name: "Tea", price: 480, vat: 7, labels: ["hot", "new"] });
    await second.transact((tx) => tx.put(tea, { ...read, price: 490 }));
    await second.modify(tea, { ...read, price: 500 });
    await first.waitFor(second.token());
    const shown = { name: "Tea", price: 500, vat: 7, labels: ["hot", "new"] };
    expect((await first.get(tea))?.attributes).toEqual(shown);

    // The old version still cannot write an attribute that it does not declare.
    const changed = { ...shown, vat: 19 };
    const refused = { code: "invalid_change", message: expect.stringContaining('"vat"') };
    await expect(second.transact((tx) => tx.put(tea, changed))).rejects.toMatchObject(refused);
    await expect(second.modify(tea, changed)).rejects.toMatchObject(refused);
    // A put still removes the omitted attributes that its schema does declare.
    await second.transact((tx) => tx.put(tea, { name: "Tea" }));
    expect((await second.get(tea))?.attributes).toEqual({ name: "Tea", vat: 7, labels: ["hot", "new"] });
    await Promise.all([first.close(), second.close()]);
  });

  test("put accepts an unchanged value even if its schema would reject that value", async () => {
    const [free, typed]: Replica[] = (await Promise.all([
      openReplica({ storage: memoryStorage() }),
      openReplica({ storage: memoryStorage(), attributes: older }),
    ])) as [Replica, Replica];
    const read = { name: "Tea", price: "on request" };
    const tea = await free.create(read);
    connect(free, typed);
    await typed.waitFor(free.token());
    await typed.transact((tx) => tx.put(tea, { ...read, name: "Green tea" }));
    expect((await typed.get(tea))?.attributes).toEqual({ ...read, name: "Green tea" });
    await Promise.all([free.close(), typed.close()]);
  });
});

describe("a JSON document", () => {
  const documents = {
    value: { type: "json", index: true },
    list: { merge: "set", type: "json" },
    named: { merge: "map", type: "json" },
    name: { type: "string" },
  } as const;
  const document = JSON.parse('{ "proxy": null, "retries": 3, "hosts": ["a", null, { "at": null }] }');

  test("a JSON attribute can contain null at any depth, on every node", async () => {
    const typed = await openReplica({ storage: memoryStorage(), attributes: documents });
    const free = await openReplica({ storage: memoryStorage() });
    const whole = { value: document, list: [null, document], named: { a: null } };
    const id = await typed.create(whole);
    const none = await typed.create({ value: null });
    expect((await typed.get(id))?.attributes).toEqual({ ...whole, list: expect.arrayContaining(whole.list) });
    expect((await typed.query({ where: { value: null } })).entries.map(({ uuid }) => uuid)).toEqual([none]);
    expect((await typed.query({ where: { value: { eq: document } } })).entries.map(({ uuid }) => uuid)).toEqual([id]);
    expect((await typed.find({ attribute: "value", value: null })).entries.map(({ uuid }) => uuid)).toEqual([none]);
    await typed.modify(id, { list: { remove: [null] }, value: null });
    expect((await typed.get(id))?.attributes).toEqual({ value: null, list: [document], named: { a: null } });

    connect(typed, free);
    await free.waitFor(typed.token());
    const read = (await free.get(id))?.attributes;
    expect(read).toEqual((await typed.get(id))?.attributes);
    // An untyped application can write the value back, and null is also allowed inside its objects.
    await free.transact((tx) => tx.put(id, { ...read, other: document }));
    expect((await free.get(id))?.attributes).toEqual({ ...read, other: document });
    await typed.waitFor(free.token());
    expect((await typed.verify()).problems).toEqual([]);
    await Promise.all([typed.close(), free.close()]);
  });

  test("a JSON attribute omits undefined members, and stores dates as strings", async () => {
    const typed = await openReplica({ storage: memoryStorage(), attributes: documents });
    const [at, port] = [new Date(0), document.port as number | undefined];
    const id = await typed.create({ value: { port, at }, list: [{ port }, at], named: { a: { port }, b: port } });
    const text = at.toISOString();
    expect((await typed.get(id))?.attributes).toStrictEqual({
      value: { at: text },
      list: [{}, text],
      named: { a: {} },
    });
    await typed.close();
  });

  test("a JSON attribute accepts a value that looks like a set or counter operation", async () => {
    const patch = z.object({ add: z.array(z.string()) });
    const typed = await openReplica({ storage: memoryStorage(), attributes: { ...documents, patch: { type: patch } } });
    const id = await typed.create({});
    const changes = { value: { increment: 1 }, patch: { add: ["a"] } };
    await typed.modify(id, changes);
    expect((await typed.get(id))?.attributes).toEqual(changes);
    await typed.close();
  });

  test("only a JSON attribute accepts null", async () => {
    const typed = await openReplica({ storage: memoryStorage(), attributes: documents });
    const refused = { code: "invalid_change", message: expect.stringContaining("null is not allowed") };
    await expect((typed as Replica).create({ name: null })).rejects.toMatchObject(refused);
    await expect((typed as Replica).find({ attribute: "name", value: null })).rejects.toMatchObject(refused);
    await typed.setSchema({ tags: { merge: "set" } });
    await expect((typed as Replica).create({ tags: ["a", null] })).rejects.toMatchObject(refused);
    await typed.close();
  });
});

test("values from another JavaScript realm, such as a test runner's sandbox, are accepted", async () => {
  const foreign = runInNewContext(
    "({ title: 'Emma', due: new Date(Date.UTC(2026, 11, 20)), cover: Uint8Array.of(1, 2), tags: ['a'], extra: { at: [new Date(0)] } })",
  );
  const uuid = await replica.create(foreign);
  const day = new Date("2026-12-20");
  const extra = { at: [new Date(0).toISOString()] };
  const shown = { title: "Emma", due: day, cover: Uint8Array.of(1, 2), tags: ["a"], extra };
  expect((await replica.get(uuid))?.attributes).toEqual(shown);
  const found = [
    await replica.find({ attribute: "due", value: foreign.due }),
    await replica.query({ where: { due: foreign.due, cover: foreign.cover } }),
  ];
  expect(found.map(({ entries }) => entries.map((entry) => entry.uuid))).toEqual([[uuid], [uuid]]);
  await replica.modify(uuid, { days: { set: { first: foreign.due } }, tags: { add: ["b"], remove: foreign.tags } });
  expect((await replica.get(uuid))?.attributes).toEqual({ ...shown, days: { first: day }, tags: ["b"] });
  const later = runInNewContext("({ '~standard': { version: 1, vendor: 'x', validate: async () => ({}) } })");
  await replica.setSchema({ title: { validate: later } });
  await expect((replica as Replica).create({ title: "x" })).rejects.toThrow(/synchronous validator/);
  await replica.setSchema(attributes);
});

test("stores the transformed value when a validator transforms its input", async () => {
  const form = {
    price: { type: z.coerce.number().min(1), index: true },
    when: { type: z.union([z.string(), z.date()]) },
    note: { type: z.string().trim() },
    sizes: { merge: "set", type: z.coerce.number() },
  } as const;
  const shop = await openReplica({ storage: memoryStorage(), attributes: form });
  const uuid = await shop.create({ price: "12.50", when: "soon", note: " as it is ", sizes: ["1", 2] });
  const shown: AttributesOf<typeof form> | undefined = (await shop.get(uuid))?.attributes;
  const price: number | undefined = shown?.price;
  expect([price, shown]).toEqual([12.5, { price: 12.5, when: "soon", note: "as it is", sizes: [1, 2] }]);
  expect((await shop.query({ where: { price: "12.5" } })).entries).toHaveLength(1);
  await expect(shop.create({ price: "much" })).rejects.toMatchObject({ code: "entry_invalid" });
  for (const dates of [z.date(), z.coerce.date(), v.date(), type("Date")])
    await expect(shop.setSchema({ due: { type: dates } })).rejects.toThrow(/type: "date"/);
  await shop.close();
});

test("a schema without types accepts any attribute", async () => {
  const untyped = await openReplica({
    storage: memoryStorage(),
    attributes: { pages: { merge: "counter" }, name: {} },
  });
  const uuid = await untyped.create({ title: "a book", pages: 1, at: due });
  await untyped.modify(uuid, { pages: { increment: 1 } });
  // @ts-expect-error
  await expect(untyped.modify(uuid, { pages: { add: ["x"] } })).rejects.toMatchObject({ code: "invalid_change" });
  const entry: Entry | undefined = await untyped.get(uuid);
  const value: Value | undefined = entry?.attributes.at;
  expect([entry?.attributes, value]).toEqual([{ title: "a book", pages: 2, at: due.toISOString() }, due.toISOString()]);
  await untyped.close();
});

describe("a misspelled option", () => {
  test("rejects a misspelled schema or replica option", async () => {
    const storage = memoryStorage();
    const wrong = [
      // @ts-expect-error
      () => openReplica({ storage, atributes: {} }),
      // @ts-expect-error
      () => openReplica({ storage, attributes: { pages: { merge: "counter", uniqe: true } } }),
      // @ts-expect-error
      () => openReplica({ storage, attributes: { pages: { type: "strin" } } }),
      // @ts-expect-error
      () => openReplica({ storage, attributes: { pages: { order: true } } }),
      () => openReplica({ storage, attributes: { due: { type: z.date() } } }),
      () => openReplica({ storage, attributes: { pages: { merge: "counter", type: "string" } } }),
    ];
    for (const call of wrong)
      await expect(call()).rejects.toMatchObject({ code: expect.stringMatching(/invalid_(argument|schema)/) });
  });

  test("rejects a misspelled method option, and an unknown query option", async () => {
    const calls = [
      // @ts-expect-error
      () => replica.list({ limt: 5 }),
      // @ts-expect-error
      () => replica.find({ attribute: "tags", value: "x", fitler: () => false }),
      // @ts-expect-error
      () => replica.modify(id, {}, { ifVerson: "x" }),
      // @ts-expect-error
      () => replica.delete(id, { ifversion: "x" }),
      // @ts-expect-error
      () => replica.create({ title: "x" }, { uid: id }),
      // @ts-expect-error
      () => replica.waitFor(replica.token(), { timeout: 5 }),
      // @ts-expect-error
      () => replica.refresh({ keepLocal: true }),
    ];
    for (const [at, call] of calls.entries())
      await expect(call(), `${at}`).rejects.toMatchObject({
        code: "invalid_argument",
        message: expect.stringContaining("Did you mean"),
      });
    const ours = { limit: 1, page: "of another library" };
    await expect(replica.list(ours)).rejects.toThrow('Unknown option "page"');
  });
});
