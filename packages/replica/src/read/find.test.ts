import type { Uuid, Value } from "@concordat/crdt";
import { faultyStorage, memoryStorage } from "@concordat/storage";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { REMOVE, type Schema } from "../index.js";
import { REPLICA_LIMITS } from "../runtime/replica-limits.js";
import { Gate } from "../testing/gate.js";
import { gatedCommits } from "../testing/gated-commits.js";
import { eventually } from "../testing/links.js";
import { exposedStorage, rawRows } from "../testing/raw-rows.js";
import {
  closeAll,
  expectSound,
  heal,
  refreshFrom,
  restart,
  type TestNode,
  testNode,
} from "../testing/test-topology.js";
import { apart, created } from "../testing/views.js";

const attributes: Schema = {
  name: { index: true },
  tags: { merge: "set", index: true },
  email: { unique: true, index: true },
  settings: { merge: "map", index: true },
  hits: { merge: "counter", index: true },
};

const FEW = REPLICA_LIMITS.indexRowEntriesMax;

let storage: ReturnType<typeof exposedStorage>;
let node: TestNode;

beforeEach(async () => {
  storage = exposedStorage();
  node = await testNode("a", { storage, attributes });
});

afterEach(async () => {
  await expectSound([node]);
  await node.replica.close();
});

const found = async (attribute: string, value: Value, { replica }: TestNode = node): Promise<readonly Uuid[]> =>
  (await replica.find({ attribute, value, limit: 1_000 })).entries.map(({ uuid }) => uuid);

const createMany = async (count: number, name: string): Promise<readonly Uuid[]> => {
  const { result } = await node.replica.transact(async (transaction) => {
    const uuids: Uuid[] = [];
    for (let number = 0; number < count; number += 1) uuids.push(await transaction.create({ name, number }));
    return uuids;
  });
  return [...result].sort();
};

describe("find", () => {
  test("find returns the complete entries that match a value", async () => {
    const uuid = await node.replica.create({ name: "x", tags: ["a", "b"], other: 1 });
    await node.replica.create({ name: "y" });
    const page = await node.replica.find({ attribute: "name", value: "x" });
    expect(page).toEqual({ entries: [await node.replica.get(uuid)], next: undefined });
    expect(await found("tags", "b")).toEqual([uuid]);
    expect(await found("tags", "c")).toEqual([]);
  });

  test("find reflects writes, removals and deletions", async () => {
    const uuid = await node.replica.create({ name: "x", tags: ["a"] });
    await node.replica.modify(uuid, { name: "y", tags: { add: ["b"], remove: ["a"] } });
    expect([await found("name", "x"), await found("name", "y")]).toEqual([[], [uuid]]);
    expect([await found("tags", "a"), await found("tags", "b")]).toEqual([[], [uuid]]);
    expect((await rawRows(storage.store)).i).toHaveLength(2);
    await node.replica.modify(uuid, { name: REMOVE });
    expect(await found("name", "y")).toEqual([]);
    await node.replica.delete(uuid);
    expect(await found("tags", "b")).toEqual([]);
    const { i } = await rawRows(storage.store);
    expect(i).toEqual([]);
  });

  test("find matches array elements, counters and whole maps", async () => {
    const uuid = await node.replica.create({ name: ["x", ["y"], 1], settings: { a: 1 }, hits: 3 });
    for (const [attribute, value] of [
      ["name", "x"],
      ["name", ["y"]],
      ["settings", { a: 1 }],
      ["hits", 3],
    ] as const)
      expect(await found(attribute, value), attribute).toEqual([uuid]);
    expect([await found("name", "y"), await found("settings", 1), await found("hits", 2)]).toEqual([[], [], []]);
  });

  test("find compares numbers by value, and never matches a number with another type", async () => {
    const [number, bigint] = [
      await node.replica.create({ name: 2 ** 53 }),
      await node.replica.create({ name: 2n ** 53n }),
    ];
    const text = await node.replica.create({ name: "9007199254740992" });
    expect(await found("name", 2 ** 53)).toEqual([number, bigint].sort());
    expect(await found("name", 2n ** 53n)).toEqual([number, bigint].sort());
    expect(await found("name", "9007199254740992")).toEqual([text]);
    expect(await found("name", 2n ** 53n + 1n)).toEqual([]);
  });

  test("find distinguishes values that are too long to fit into an index key", async () => {
    const long = "x".repeat(3_000);
    const uuid = await node.replica.create({ name: `${long}a` });
    await node.replica.create({ name: `${long}b` });
    expect(await found("name", `${long}a`)).toEqual([uuid]);
  });

  test.each([1, FEW, FEW + 1, 3 * FEW])("find pages through %i entries, sorted by UUID", async (count) => {
    const uuids = await createMany(count, "x");
    await node.replica.create({ name: "y" });
    const pages: Uuid[][] = [];
    let next: Uuid | undefined;
    do {
      const page = await node.replica.find({ attribute: "name", value: "x", limit: 7, ...(next && { after: next }) });
      pages.push(page.entries.map(({ uuid }) => uuid));
      next = page.next;
    } while (next);
    expect(pages.flat()).toEqual(uuids);
    expect(pages.slice(0, Math.floor(count / 7)).every(({ length }) => length === 7)).toBe(true);
    const odd = await node.replica.find({
      attribute: "name",
      value: "x",
      limit: count,
      filter: ({ attributes }) => (attributes.number as number) % 2 === 1,
    });
    expect(odd.entries).toHaveLength(Math.floor(count / 2));
  });

  test("the index uses one row per entry while many entries share a value, and a single row otherwise", async () => {
    const uuids = await createMany(FEW, "x");
    const rows = async () => {
      const { i, j } = await rawRows(storage.store);
      return [i.length, j.length];
    };
    expect(await rows()).toEqual([1, 0]);
    const more = await createMany(2, "x");
    expect(await rows()).toEqual([1, FEW + 2]);
    await node.replica.delete(more[0] as Uuid);
    expect(await rows()).toEqual([1, FEW + 1]);
    await node.replica.transact(async (transaction) => {
      await transaction.modify(more[1] as Uuid, { name: "y" });
      await transaction.modify(uuids[0] as Uuid, { name: "y" });
      await transaction.create({ name: "x" });
    });
    expect(await rows()).toEqual([2, 0]);
    expect(await found("name", "x")).toHaveLength(FEW);
  });

  test("find does not match hidden values", async () => {
    const other = await testNode("b", { attributes: {} });
    await refreshFrom(other, node);
    const [first, second] = (await apart(
      [node, created({ email: "e", name: "x" })],
      [other, created({ email: "e", name: "x" })],
    )) as [Uuid, Uuid];
    await heal([node, other]);
    expect(await found("email", "e")).toEqual([first]);
    expect(await found("name", "x")).toEqual([first, second].sort());
    await node.replica.delete(first);
    expect(await found("email", "e")).toEqual([second]);
    await other.replica.close();
  });

  test("find matches entries that were copied by a refresh", async () => {
    const other = await testNode("b", { attributes });
    const uuid = await node.replica.create({ name: "x" });
    await other.replica.create({ name: "x" });
    await refreshFrom(other, node, { discardLocalChanges: true });
    expect(await found("name", "x", other)).toEqual([uuid]);
    await other.replica.modify(uuid, { name: "y" });
    expect([await found("name", "x", other), await found("name", "y", other)]).toEqual([[], [uuid]]);
    await expectSound([other]);
    await closeAll([other]);
  });

  test("find rejects an attribute without an index", async () => {
    await expect(node.replica.find({ attribute: "title", value: "x" })).rejects.toMatchObject({ code: "not_indexed" });
    await expect(node.replica.find({ attribute: "toString", value: "x" })).rejects.toMatchObject({
      code: "not_indexed",
    });
    await node.replica.setSchema({});
    await expect(node.replica.find({ attribute: "name", value: "x" })).rejects.toMatchObject({ code: "not_indexed" });
  });

  test.each([null, undefined, Number.NaN, "\ud800", 2n ** 64n])(
    "find rejects %s, which is not a valid attribute value",
    async (value) => {
      const options = { attribute: "name", value: value as unknown as Value };
      await expect(node.replica.find(options)).rejects.toMatchObject({ code: "invalid_change" });
    },
  );
});

describe("a new index", () => {
  test("a new index covers both existing and later entries", async () => {
    const title = { title: { index: true } };
    const uuid = await node.replica.create({ title: "x" });
    await node.replica.setSchema(title);
    const next = await node.replica.create({ title: "x" });
    expect(await found("title", "x")).toEqual([uuid, next].sort());
    await restart(node, { attributes: title });
    expect(await found("title", "x")).toEqual([uuid, next].sort());
  });

  test.each([1, FEW + 1])(
    "find returns all %i entries while the index is being built, and writes continue",
    async (count) => {
      const commits = gatedCommits(memoryStorage());
      const gated = await testNode("gated", { storage: commits, attributes: { ...attributes, name: {} } });
      await gated.replica.transact(async (transaction) => {
        for (let at = 0; at < count; at += 1) await transaction.create({ name: "x" });
      });
      // The first commit marks the index as being built, and the following commits build it.
      const making = new Gate();
      commits.holdCommit(making, 1);
      await gated.replica.setSchema(attributes);
      await making.reached;
      expect(await found("name", "x", gated)).toHaveLength(count);
      const writing = gated.replica.create({ name: "x" });
      making.open();
      await writing;
      expect(await found("name", "x", gated)).toHaveLength(count + 1);
      await eventually(async () => expect((await gated.replica.verify()).problems).toEqual([]));
      expect(await found("name", "x", gated)).toHaveLength(count + 1);
      await closeAll([gated]);
    },
  );

  test("find fails if there is not enough disk space to build the index, and succeeds once space is freed", async () => {
    let isFull = false;
    const storage = faultyStorage(memoryStorage(), ({ operation }) =>
      operation === "commit" && isFull ? { kind: "error", code: "store_full" } : undefined,
    );
    const full = await testNode("full", { storage, attributes: {} });
    const uuid = await full.replica.create({ name: "x" });
    isFull = true;
    await expect(full.replica.setSchema(attributes)).rejects.toMatchObject({ code: "store_full" });
    await expect(found("name", "x", full)).rejects.toMatchObject({ code: "not_indexed" });
    expect((await full.replica.verify()).problems).toEqual([expect.stringContaining("free up space")]);
    const { clock } = full;
    await eventually(() => expect(clock.sleepsMs).toContainEqual(expect.toSatisfy((ms: number) => ms <= 250)));
    clock.advance(250);
    await eventually(() => expect(clock.sleepsMs).not.toContainEqual(expect.toSatisfy((ms: number) => ms <= 250)));
    isFull = false;
    clock.advance(500);
    await eventually(async () => expect(await found("name", "x", full)).toEqual([uuid]));
    await closeAll([full]);
  });

  test("an index is maintained even if the node opens with a changed schema while its disk is full", async () => {
    let isFull = false;
    const storage = faultyStorage(memoryStorage(), ({ operation }) =>
      operation === "commit" && isFull ? { kind: "error", code: "store_full" } : undefined,
    );
    const full = await testNode("full", { storage, attributes: { name: { index: true } } });
    const uuid = await full.replica.create({ name: "x", size: 1 });
    await full.replica.close();
    isFull = true;
    await restart(full, { attributes: { name: { index: true }, size: { index: true } } });
    isFull = false;
    await full.replica.modify(uuid, { name: "y" });
    expect(await found("name", "y", full)).toEqual([uuid]);
    await eventually(async () => {
      full.clock.advance(1_000);
      expect((await full.replica.explain({ where: { size: 1 } })).index).toBe("size");
    });
    expect((await full.replica.verify()).problems).toEqual([]);
    await closeAll([full]);
  });
});
