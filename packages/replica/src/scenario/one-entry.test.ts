import type { Uuid } from "@concordat/crdt";
import { memoryStorage, type Storage } from "@concordat/storage";
import { afterEach, beforeEach, expect, test } from "vitest";
import { ROWS_DESCRIPTION } from "../database/meta.js";
import { declaredKinds, defineKinds, openReplica, REMOVE, type Schema, storedSchema } from "../index.js";
import { closeAll, heal, type TestNode, topology } from "../testing/test-topology.js";

const attributes: Schema = {
  email: { unique: true },
  parent: { reference: true },
  members: { merge: "set", reference: true },
  title: { required: true },
};

let a: TestNode;
let b: TestNode;
let nodes: readonly TestNode[];

beforeEach(async () => {
  nodes = await topology(["a", "b"], { attributes });
  [a, b] = nodes as [TestNode, TestNode];
});

afterEach(() => closeAll(nodes));

test("lookup reports when and where each value was written", async () => {
  const uuid = await a.replica.create({ title: "first", floor: 1, gone: true });
  await heal(nodes);
  const { changeId: second } = await b.replica.transact((tx) => tx.modify(uuid, { floor: 2, gone: REMOVE }));
  await heal(nodes);
  const createdAt = (await a.replica.get(uuid))?.createdAt;
  for (const { replica } of nodes) {
    const found = await replica.lookup(uuid);
    expect(found.kind === "live" && found.entry.written).toEqual({ title: createdAt, floor: second });
  }
});

test("lookup also reports when and where hidden values and sets were written", async () => {
  const target = await a.replica.create({ title: "target" });
  const uuid = await a.replica.create({ title: "x", parent: target, members: [target] });
  const { changeId } = await a.replica.transact((tx) => tx.modify(uuid, { members: { add: [uuid] } }));
  await a.replica.delete(target);
  const found = await a.replica.lookup(uuid);
  const entry = found.kind === "live" ? found.entry : undefined;
  expect(entry?.hiddenValues).toEqual({ parent: target, members: [target] });
  expect(entry?.written).toEqual({ title: entry?.createdAt, parent: entry?.createdAt, members: changeId });
});

test("conflicts({ uuid }) returns exactly the listed conflicts that involve the entry", async () => {
  const target = await a.replica.create({ title: "target" });
  const [first, second, third] = [
    await a.replica.create({ title: "1", parent: target }),
    await a.replica.create({ title: "2" }),
    await a.replica.create({ title: "3" }),
  ];
  await heal(nodes);
  await a.replica.modify(first, { email: "x@example.com", title: "by a" });
  await b.replica.modify(first, { title: REMOVE }).catch(() => b.replica.modify(first, { title: "by b" }));
  await b.replica.modify(second, { email: "x@example.com" });
  await b.replica.modify(third, { floor: 1 });
  await a.replica.delete(third);
  await a.replica.delete(target);
  await heal(nodes);
  const { conflicts } = await a.replica.conflicts();
  expect(new Set(conflicts.map(({ kind }) => kind))).toEqual(new Set(["deletion", "overwrite", "reference", "unique"]));
  for (const uuid of [first, second, third, target]) {
    const own = conflicts.filter(({ uuid: of, winner, losers }) =>
      [of, winner?.uuid, ...losers.map((side) => side.uuid)].includes(uuid),
    );
    expect((await a.replica.conflicts({ uuid })).conflicts).toEqual(own);
  }
});

test("references can be queried and paginated without a separate index", async () => {
  const target = await a.replica.create({ title: "target" });
  const referrers: Uuid[] = [];
  for (let count = 0; count < 5; count += 1)
    referrers.push(
      await a.replica.create(count % 2 ? { title: "x", parent: target } : { title: "x", members: [target] }),
    );
  const found = async (attribute: string, after?: Uuid): Promise<Uuid[]> => {
    const page = await a.replica.find({ attribute, value: target, limit: 2, ...(after && { after }) });
    const uuids = page.entries.map(({ uuid }) => uuid);
    return page.next ? [...uuids, ...(await found(attribute, page.next))] : uuids;
  };
  expect(await found("parent")).toEqual(referrers.filter((_, at) => at % 2).sort());
  expect(await found("members")).toEqual(referrers.filter((_, at) => at % 2 === 0).sort());
  expect(await a.replica.count({ members: target })).toBe(3);
  expect(await a.replica.count({ parent: "no uuid" })).toBe(0);
});

test("tools can inspect kinds by their stored names, and reopen the database without rebuilding indexes", async () => {
  const storage = memoryStorage();
  const kinds = defineKinds({
    product: {
      sku: { type: "string", required: true, unique: true },
      price: { type: "integer", default: 0, ordered: true },
    },
    order: {
      product: { reference: "product", required: true, stored: "item" },
      at: { type: "date", ordered: true, default: "2026-01-01T00:00:00.000Z" },
      tags: { merge: "set", index: true },
      note: { type: "string" },
    },
  });
  const replica = await openReplica({ storage, kinds, unnamed: "product" });
  const product = await replica.kinds.product.create({ sku: "T1", price: 5 });
  const orders = [await replica.kinds.order.create({ product }), await replica.kinds.order.create({ product })].sort();
  const [, order] = declaredKinds(replica);
  expect([order?.name, Object.keys(order?.schema ?? {}), await order?.count()]).toEqual([
    "order",
    ["item", "at", "tags", "note"],
    2,
  ]);
  const query = { where: { item: product }, orderBy: "at" };
  const page = await order?.page(query);
  expect(page).toEqual({ uuids: orders, next: undefined, nextAfter: expect.any(Function) });
  expect((await order?.page({ ...query, after: page?.nextAfter(0) }))?.uuids).toEqual(orders.slice(1));
  await replica.close();

  const stored = await storedSchema(storage);
  const rows = await rowsIn(storage);
  const again = await openReplica({ storage, ...stored });
  expect(await again.get(product)).toMatchObject({ attributes: { sku: "T1" } });
  expect(await declaredKinds(again)[0]?.count()).toBe(2);
  await again.close();
  expect(await rowsIn(storage)).toEqual(rows);
});

const rowsIn = async (storage: Storage) => {
  const store = await storage.openStore((await storage.open()) ?? "");
  const description = await ROWS_DESCRIPTION.read(store);
  await storage.close();
  return description;
};

test("storedSchema reads the schema of a closed database", async () => {
  const storage = memoryStorage();
  expect(await storedSchema(storage)).toBeUndefined();
  await (await openReplica({ storage, attributes })).close();
  expect(await storedSchema(storage)).toEqual({ attributes });
});
