import { memoryStorage } from "@concordat/storage";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { connect, defineKinds, type KindReplica, type Kinds, openReplica, type Replica, type Uuid } from "../index.js";
import { exposedStorage } from "../testing/raw-rows.js";
import { closeAll, pullOnce, refreshFrom, restart, testNode } from "../testing/test-topology.js";

// Versions 1 and 2 of an application, each with its own kinds, run side by side indefinitely.

const first = defineKinds({
  product: {
    sku: { type: "string", required: true, unique: true },
    title: { type: "string", required: true, ordered: true },
    price: { type: "integer", required: true },
    stock: { type: "integer" },
    color: { type: "string" },
    maker: { type: "string" },
  },
});

const second = defineKinds({
  product: {
    sku: { type: "string", required: true, unique: true },
    name: { type: "string", required: true, ordered: true, stored: "title" },
    price: { type: "integer", required: true },
    cents: { type: "integer" },
    stock: { merge: "counter" },
    vat: { type: "number", required: true, default: 0.19, ordered: true },
    weight: { type: "number", index: true },
    maker: { type: "string", unique: true },
  },
});

let old: KindReplica<typeof first>;
let young: KindReplica<typeof second>;
let tea: Uuid;

const meet = async (): Promise<void> => {
  const connection = connect(old, young);
  await young.waitFor(old.token());
  await old.waitFor(young.token());
  connection.disconnect();
};

beforeEach(async () => {
  old = await openReplica({ storage: memoryStorage(), kinds: first });
  young = await openReplica({ storage: memoryStorage(), kinds: second });
  tea = await old.kinds.product.create({ sku: "T1", title: "Tea", price: 480, stock: 3, color: "green", maker: "Ann" });
  await meet();
});

afterEach(async () => {
  await meet();
  expect(await old.digest()).toEqual(await young.digest());
  for (const one of [old, young]) {
    expect((await one.verify()).problems).toEqual([]);
    await one.close();
  }
});

describe("version 2 of an application alongside version 1", () => {
  test("version 2 adds an attribute, which version 1 neither sees nor deletes", async () => {
    await young.kinds.product.modify(tea, { weight: 0.5 });
    await meet();
    const before = await old.kinds.product.get(tea);
    expect(before?.attributes).not.toHaveProperty("weight");
    expect(before?.unread.weight?.versions).toEqual([0.5]);
    await old.kinds.product.put(tea, { sku: "T1", title: "Tea", price: 500 });
    await meet();
    expect((await young.kinds.product.get(tea))?.attributes).toEqual({
      sku: "T1",
      name: "Tea",
      price: 500,
      vat: 0.19,
      weight: 0.5,
    });
  });

  test("version 2 adds a required attribute with a default, and returns the default for entries written by version 1", async () => {
    const coffee = await old.kinds.product.create({ sku: "C1", title: "Coffee", price: 900 });
    await meet();
    await young.kinds.product.modify(tea, { vat: 0.07 });
    const { entries } = await young.kinds.product.query({ orderBy: "vat" });
    expect(entries.map(({ uuid, attributes }) => [uuid, attributes.vat])).toEqual([
      [tea, 0.07],
      [coffee, 0.19],
    ]);
    expect(await young.kinds.product.count({ vat: { gt: 0.1 } })).toBe(1);
    expect((await young.conflicts()).conflicts).toEqual([]);
    // The returned attributes can be written back, and the default is still not stored.
    const shown = await young.kinds.product.get(coffee);
    await young.kinds.product.put(coffee, shown?.attributes ?? { sku: "", name: "", price: 0 });
    expect((await young.get(coffee))?.attributes).not.toHaveProperty("vat");
  });

  test("version 2 removes an attribute, which version 1 continues to use", async () => {
    await young.kinds.product.put(tea, { sku: "T1", name: "Tea", price: 1 });
    await meet();
    expect((await old.kinds.product.get(tea))?.attributes.color).toBe("green");
  });

  test("version 2 renames an attribute, and both versions share its value", async () => {
    await young.kinds.product.modify(tea, { name: "Green tea" });
    expect((await young.kinds.product.first({ orderBy: "name" }))?.attributes.name).toBe("Green tea");
    await meet();
    expect((await old.kinds.product.first({ where: { title: { startsWith: "G" } } }))?.uuid).toBe(tea);
  });

  test("version 2 stores an attribute with a changed type under a new name, while version 1 keeps using the old name", async () => {
    await young.kinds.product.modify(tea, { cents: 48_000 });
    await old.kinds.product.modify(tea, { price: 490 });
    await meet();
    expect((await young.kinds.product.get(tea))?.attributes).toMatchObject({ price: 490, cents: 48_000 });
  });

  test("version 2 turns a number into a counter, which version 1 can still read and write", async () => {
    await young.kinds.product.modify(tea, { stock: { increment: 2 } });
    await meet();
    expect((await old.kinds.product.get(tea))?.attributes.stock).toBe(5);
    await old.kinds.product.modify(tea, { stock: 10 });
    await meet();
    await young.kinds.product.modify(tea, { stock: { increment: -1 } });
    await meet();
    expect((await old.kinds.product.get(tea))?.attributes.stock).toBe(9);
  });

  test("version 2 makes an attribute unique, which preserves existing duplicates but rejects new duplicates", async () => {
    await old.kinds.product.create({ sku: "A", title: "Oats", price: 1, maker: "Ann" });
    await meet();
    const makers = (await young.kinds.product.query()).entries.map(({ attributes }) => attributes.maker);
    expect(makers).toEqual(["Ann", "Ann"]);
    expect((await young.conflicts()).conflicts.map(({ attribute }) => attribute)).toEqual(["maker"]);
    const another = { sku: "B", name: "Rye", price: 1, maker: "Ann" };
    await expect(young.kinds.product.create(another)).rejects.toMatchObject({ code: "unique_violation" });
  });
});

describe("a database that is opened by another version of the application", () => {
  const reopened = async <const K extends Kinds>(storage: ReturnType<typeof exposedStorage>, kinds: K) =>
    openReplica({ storage, kinds });

  test("only the indexes whose definitions changed are rebuilt, and writes continue during the rebuild", async () => {
    const storage = exposedStorage();
    const before = await reopened(storage, first);
    const uuids = await fill(before, 1_000);
    await before.close();
    const after = await reopened(storage, second);
    const { product } = after.kinds;
    // Write before the indexes are complete, both to entries that have already been converted and to entries that have
    // not.
    const writes = uuids.map((uuid, at) => at % 50 === 0 && product.modify(uuid, { weight: at, vat: at / 1_000 }));
    expect(await product.count()).toBe(1_000);
    expect((await product.query({ orderBy: "vat", limit: 2 })).entries).toHaveLength(2);
    await Promise.all(writes);
    expect((await product.query({ orderBy: "vat", limit: 3 })).entries.map(({ attributes }) => attributes.vat)).toEqual(
      [0, 0.05, 0.1],
    );
    expect((await after.verify()).problems).toEqual([]);
    expect(await product.count({ vat: 0.19 })).toBe(980);
    expect(await product.count({ weight: 950 })).toBe(1);
    await after.close();
    // Switch back to the first version.
    const again = await reopened(storage, first);
    expect((await again.verify()).problems).toEqual([]);
    expect((await again.kinds.product.query({ orderBy: "title", limit: 2 })).entries).toHaveLength(2);
    await again.close();
  });

  test("an index change resumes after a crash, whichever version opens the database next", async () => {
    for (const next of [first, second, { product: { ...first.product, maker: { index: true } } }] as const) {
      const storage = exposedStorage();
      const before = await reopened(storage, first);
      const uuids = await fill(before, 1_000);
      await before.close();
      // Close the replica before the indexes are complete.
      await (await reopened(storage, second)).close();
      const after = await reopened(storage, next as typeof first);
      const { product } = after.kinds;
      expect((await after.verify()).problems).toEqual([]);
      // These writes may overlap with the conversion of the indexes.
      for (const uuid of uuids.slice(0, 30)) await product.modify(uuid, { price: -1 });
      expect(await product.count()).toBe(1_000);
      expect(await product.first({ where: { sku: "s7" } })).toMatchObject({ attributes: { price: -1 } });
      expect((await after.verify()).problems).toEqual([]);
      await after.close();
    }
  });

  test("a database opens regardless of its contents, and unreadable values are returned as empty", async () => {
    const storage = exposedStorage();
    const before = await reopened(storage, first);
    await fill(before, 3);
    await before.close();
    const { product } = first;
    const needing = {
      product: {
        ...product,
        price: { type: "string", required: true },
        weight: { type: "number", required: true, ordered: true },
      },
    } as const;
    const after = await reopened(storage, needing);
    expect((await after.kinds.product.query({ where: { weight: 0 }, orderBy: "weight" })).entries).toEqual([]);
    const { entries } = await after.kinds.product.query();
    expect(entries.map(({ attributes: { price, weight } }) => [price, weight])).toEqual(Array(3).fill(["", 0]));
    const { conflicts } = await after.conflicts();
    expect(new Set(conflicts.map(({ kind }) => kind))).toEqual(new Set(["invalid"]));
    expect((await after.verify()).problems).toEqual([]);
    await after.close();
  });

  test.each([
    ["the newest value", undefined],
    ["an older value", "red"],
  ])("a set accepts valid elements and rejects invalid elements if %s has another type", async (_, label) => {
    const storage = exposedStorage();
    const withFlags = await reopened(storage, { product: { tags: { type: "boolean" } } });
    const uuid = await withFlags.kinds.product.create({ tags: true });
    await withFlags.close();
    const withStrings = await reopened(storage, { product: { tags: { type: "string" } } });
    if (label) await withStrings.kinds.product.modify(uuid, { tags: label });
    await withStrings.close();
    const withSets = await reopened(storage, { product: { tags: { type: "string", merge: "set" } } });
    const { product } = withSets.kinds;
    const expectRejected = (tags: unknown): Promise<void> =>
      expect(product.modify(uuid, { tags } as never)).rejects.toMatchObject({ code: "entry_invalid" });
    await expectRejected([7]);
    await product.modify(uuid, { tags: ["green"] });
    await product.modify(uuid, { tags: { add: ["new"] } });
    await expectRejected({ add: [7] });
    expect(new Set((await product.get(uuid))?.attributes.tags)).toEqual(new Set(["green", "new"]));
    expect((await withSets.get(uuid))?.attributes.tags).toContain(true);
    await withSets.close();
  });

  test("an entry cannot move to a kind that cannot read its values", async () => {
    const kinds = { flag: { value: { type: "boolean" } }, label: { value: { type: "string" } } } as const;
    const replica = await reopened(exposedStorage(), kinds);
    const uuid = await replica.kinds.flag.create({ value: true });
    await expect(replica.modify(uuid, { kind: "label" })).rejects.toMatchObject({ code: "entry_invalid" });
    await replica.close();
  });

  test("opening a database logs a warning if the schema drops attributes that earlier application versions require", async () => {
    const storage = exposedStorage();
    await (await reopened(storage, first)).close();
    const warned: unknown[] = [];
    const warn = (event: string, _: string, fields?: unknown): unknown => warned.push([event, fields]);
    const { title: _, ...left } = first.product;
    const log = { debug: () => {}, info: () => {}, error: () => {}, warn };
    const after = await openReplica({ storage, kinds: { product: left }, log });
    expect(warned).toEqual([["required_attributes_dropped", { attributes: ["product.title"] }]]);
    await after.close();
  });

  test("a database can be reopened after a refresh has copied values that this version cannot read", async () => {
    const tools = await testNode("tools");
    await tools.replica.create({ kind: "product", sku: "half" });
    const till = await testNode("till", { storage: exposedStorage(), ...{ kinds: second } });
    expect(await refreshFrom(till, tools)).toMatchObject({ kind: "refreshed" });
    await restart(till);
    expect((await till.replica.query()).entries).toHaveLength(1);
    await closeAll([tools, till]);
  });

  test("an entry that was created twice is validated as one combined entry", async () => {
    const nodes = [await testNode("a", { storage: exposedStorage() }), await testNode("b")] as const;
    const [a, b] = nodes;
    await refreshFrom(b, a);
    const uuid = "00000000-0000-4000-8000-000000000001" as Uuid;
    for (const [at, { replica }] of nodes.entries())
      await replica.create({ kind: "product", sku: `s${at}`, title: `t${at}`, price: at }, { uuid });
    await pullOnce(a, b);
    await a.replica.modify(uuid, { sku: "s", title: "t", price: 3 });
    await restart(a, { kinds: first } as object);
    expect((await a.replica.get(uuid))?.attributes).toEqual({ kind: "product", sku: "s", title: "t", price: 3 });
    await closeAll(nodes);
  });

  const fill = async (replica: Replica, count: number): Promise<readonly Uuid[]> => {
    const { result } = await replica.transact(async (tx) => {
      const uuids: Uuid[] = [];
      for (let at = 0; at < count; at += 1)
        uuids.push(await tx.create({ kind: "product", sku: `s${at}`, title: `t${at}`, price: at }));
      return uuids;
    });
    return result;
  };
});
