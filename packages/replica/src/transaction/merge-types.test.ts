import type { Uuid, Value } from "@concordat/crdt";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { type AttributeChange, type Attributes, REMOVE, type Schema } from "../index.js";
import {
  closeAll,
  expectConverged,
  expectSound,
  pullOnce,
  refreshFrom,
  restart,
  type TestNode,
  testNode,
} from "../testing/test-topology.js";

let node: TestNode;

beforeEach(async () => {
  node = await testNode("a");
});

afterEach(async () => {
  await expectSound([node]);
  await closeAll([node]);
});

const shown = async (uuid: Uuid): Promise<Attributes | undefined> => (await node.replica.get(uuid))?.attributes;

/** Applies each of `changes` in its own transaction, and returns the attribute's value after each. */
const history = async (name: string, changes: readonly AttributeChange[]): Promise<(Value | undefined)[]> => {
  const uuid = await node.replica.create({});
  const values: (Value | undefined)[] = [];
  for (const change of changes) {
    await node.replica.modify(uuid, { [name]: change });
    values.push((await shown(uuid))?.[name]);
  }
  return values;
};

test("a register accepts any value, and can be removed", async () => {
  const values: Value[] = ["text", 5, -1.5, true, 2n ** 60n, Uint8Array.of(1, 2), [1, ["a"]], { k: { l: 1 } }, ""];
  expect(await history("title", [...values, REMOVE, "back", REMOVE])).toEqual([
    ...values,
    undefined,
    "back",
    undefined,
  ]);
});

test("a set accepts single elements or a whole array, and keeps an element that is removed and added in one change", async () => {
  const changes: AttributeChange[] = [
    ["b", "a", "b"],
    { add: ["c"] },
    { remove: ["a", "never there"] },
    { add: ["a"], remove: ["a", "b"] },
    ["d", "a"],
    REMOVE,
    { add: [{ k: 1 }, { k: 1 }, [2]] },
    [],
  ];
  expect(await history("tags", changes)).toEqual([
    ["a", "b"],
    ["a", "b", "c"],
    ["b", "c"],
    ["a", "c"],
    ["a", "d"],
    undefined,
    [{ k: 1 }, [2]],
    undefined,
  ]);
});

test("a map accepts single keys or a whole object", async () => {
  const changes: AttributeChange[] = [
    { color: "red", size: 1 },
    { set: { size: 2 } },
    { remove: ["color", "never there"] },
    { set: { color: "blue" }, remove: ["color", "size"] },
    { shape: "round" },
    REMOVE,
    { set: { again: true } },
    {},
  ];
  expect(await history("settings", changes)).toEqual([
    { color: "red", size: 1 },
    { color: "red", size: 2 },
    { size: 2 },
    { color: "blue" },
    { shape: "round" },
    undefined,
    { again: true },
    undefined,
  ]);
});

test("a counter can be incremented, decremented, assigned and removed", async () => {
  const changes: AttributeChange[] = [{ increment: 5 }, { increment: -7 }, 10, 3, REMOVE, { increment: 1 }];
  expect(await history("hits", changes)).toEqual([5, -2, 10, 3, 0, 1]);
});

test("rejects an increment that would exceed the largest safe integer", async () => {
  const uuid = await node.replica.create({ hits: Number.MAX_SAFE_INTEGER });
  await expect(node.replica.modify(uuid, { hits: { increment: 1 } })).rejects.toMatchObject({ code: "invalid_change" });
  expect(await shown(uuid)).toEqual({ hits: Number.MAX_SAFE_INTEGER });
});

test("concurrent assignments to a counter are merged by summing their deltas", async () => {
  const other = await testNode("b");
  const uuid = await node.replica.create({ hits: 10 });
  await refreshFrom(other, node);
  await node.replica.modify(uuid, { hits: 15 });
  await other.replica.modify(uuid, { hits: 7 });
  await pullOnce(node, other);
  await pullOnce(other, node);
  expect(await shown(uuid)).toEqual({ hits: 12 });
  await expectConverged([node, other]);
  await other.replica.close();
});

test("put replaces the entry's attributes, for every merge type", async () => {
  const uuid = await node.replica.create({
    title: "old",
    body: "old",
    tags: ["old", "both"],
    settings: { old: 1, both: 1 },
    hits: 4,
  });
  const put = (attributes: Attributes) => node.replica.transact((transaction) => transaction.put(uuid, attributes));
  const replaced = { title: "new", tags: ["both", "new"], settings: { both: 2, new: 2 }, hits: 1 };
  expect((await put(replaced)).result).toBe("replaced");
  expect(await shown(uuid)).toEqual({ ...replaced, tags: expect.arrayContaining(["both", "new"]) });
  expect((await put({ body: "back" })).result).toBe("replaced");
  // A removed counter restarts at 0, so that concurrent increments still add up.
  expect(await shown(uuid)).toEqual({ body: "back", hits: 0 });
});

test("put creates an entry that does not exist", async () => {
  const uuid = "33333333-3333-4333-8333-333333333333" as Uuid;
  const put = await node.replica.transact((transaction) => transaction.put(uuid, { title: "new" }));
  expect(put.result).toBe("created");
  expect(await node.replica.get(uuid)).toMatchObject({ attributes: { title: "new" }, createdAt: put.changeId });
});

test("delete leaves a tombstone with the time of the deletion", async () => {
  const uuid = await node.replica.create({ title: "short-lived" });
  const { changeId } = await node.replica.transact((transaction) => transaction.delete(uuid));
  expect(await node.replica.lookup(uuid)).toEqual({ kind: "tombstone", deletedAt: changeId });
  expect(await node.replica.get(uuid)).toBeUndefined();
  expect(node.replica.status().totals).toMatchObject({ liveEntries: 0, tombstones: 1 });
  expect(await node.replica.lookup("44444444-4444-4444-8444-444444444444" as Uuid)).toEqual({ kind: "absent" });
});

describe("values that look like changes in create and put", () => {
  const LOOKALIKES: Attributes = {
    title: { add: ["a"] },
    count: { increment: 1 },
    settings: { set: { k: 1 }, remove: ["x"] },
  };

  test("create and put store an object such as { add } as a value in a map or register", async () => {
    const uuid = await node.replica.create(LOOKALIKES);
    expect(await shown(uuid)).toEqual(LOOKALIKES);
    await node.replica.transact((transaction) => transaction.put(uuid, { settings: { remove: ["k"] } }));
    expect(await shown(uuid)).toEqual({ settings: { remove: ["k"] } });
  });

  test.each([
    ["tags", { add: ["a"] }, "an array"],
    ["settings", [1], "an object"],
    ["hits", { increment: 1 }, "an integer"],
  ])("create and put reject a change object for %s", async (name, value, expected) => {
    const created = node.replica.create({ [name]: value });
    await expect(created).rejects.toMatchObject({ code: "invalid_change", message: expect.stringContaining(expected) });
  });
});

describe("an attribute whose merge type changes", () => {
  const register: Schema = {};
  const set: Schema = { x: { merge: "set" } };
  const map: Schema = { x: { merge: "map" } };
  const counter: Schema = { x: { merge: "counter" } };

  /**
   * Writes `first` with one merge type and `second` with another. Returns the values before and after the second write.
   */
  const redeclared = async (from: Schema, first: Value, to: Schema, second: AttributeChange) => {
    await node.replica.setSchema(from);
    const uuid = await node.replica.create({ x: first });
    await node.replica.setSchema(to);
    const between = (await shown(uuid))?.x;
    await node.replica.modify(uuid, { x: second });
    const after = (await shown(uuid))?.x;
    await node.replica.delete(uuid);
    return [between, after];
  };

  test("an existing value is converted to the new merge type, and later changes build on it", async () => {
    expect(await redeclared(register, ["b", "a"], set, { add: ["c"] })).toEqual([
      ["a", "b"],
      ["a", "b", "c"],
    ]);
    expect(await redeclared(register, "red", set, { add: ["blue"] })).toEqual([["red"], ["red", "blue"]]);
    expect(await redeclared(set, ["a"], register, ["b", "b"])).toEqual([["a"], ["b", "b"]]);
    expect(await redeclared(register, { k: 1 }, map, { set: { l: 2 } })).toEqual([{ k: 1 }, { k: 1, l: 2 }]);
    expect(await redeclared(map, { k: 1 }, register, "text")).toEqual([{ k: 1 }, "text"]);
    expect(await redeclared(register, 41, counter, { increment: 1 })).toEqual([41, 42]);
    expect(await redeclared(counter, 41, register, 7)).toEqual([41, 7]);
    expect(await redeclared(register, 41, counter, 0)).toEqual([41, 0]);
  });

  test("an attribute can be emptied after its merge type has changed", async () => {
    expect(await redeclared(register, ["a"], set, REMOVE)).toEqual([["a"], undefined]);
    expect(await redeclared(register, ["a"], set, [])).toEqual([["a"], undefined]);
    expect(await redeclared(register, { k: 1 }, map, {})).toEqual([{ k: 1 }, undefined]);
    expect(await redeclared(map, { k: 1 }, register, REMOVE)).toEqual([{ k: 1 }, undefined]);
  });

  test("the last write wins when the merge type changes and then changes back", async () => {
    await node.replica.setSchema(set);
    const uuid = await node.replica.create({ x: ["a"] });
    await node.replica.setSchema(register);
    await node.replica.modify(uuid, { x: ["other"] });
    await node.replica.setSchema(set);
    await node.replica.modify(uuid, { x: { add: ["b"] } });
    expect(await shown(uuid)).toEqual({ x: ["b", "other"] });
  });

  test.each([
    [register, "many", counter],
    [register, 1.5, counter],
    [map, { k: 1 }, counter],
    [register, ["a"], map],
    [set, ["a"], counter],
    [counter, 3, map],
  ])(
    "a value that is incompatible with the new merge type is a conflict until it is overwritten: %j, %j, %j",
    async (from, value, to) => {
      await node.replica.setSchema(from);
      const uuid = await node.replica.create({ x: value });
      await restart(node, { attributes: to });
      expect(await shown(uuid)).toEqual({});
      const { conflicts } = await node.replica.conflicts();
      expect(conflicts).toMatchObject([{ kind: "overwrite", winner: { value: undefined }, losers: [{ value }] }]);
      await node.replica.setSchema(from);
      expect([await shown(uuid), (await node.replica.conflicts()).conflicts]).toEqual([{ x: value }, []]);
      await node.replica.setSchema(to);
      const whole = to === counter ? 7 : { l: 2 };
      await node.replica.modify(uuid, { x: whole });
      expect([await shown(uuid), (await node.replica.conflicts()).conflicts]).toEqual([{ x: whole }, []]);
    },
  );
});

test("an application that does not declare the merge type can still partially update an existing value", async () => {
  const uuid = await node.replica.create({ settings: { font: 12, theme: "dark" }, tags: ["x"], hits: 5 });
  await restart(node, { attributes: { settings: {} } });
  const changes = { settings: { set: { font: 14 } }, tags: { add: ["y"] }, hits: { increment: 1 } };
  await node.replica.modify(uuid, changes);
  const after = { settings: { font: 14, theme: "dark" }, tags: ["x", "y"], hits: 6 };
  expect(await shown(uuid)).toEqual(after);
  await restart(node);
  expect(await shown(uuid)).toEqual(after);
});
