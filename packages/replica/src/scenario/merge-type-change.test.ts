/*
 * A new version of an application turns a register into a set, a map or a counter, while a node with the old schema
 * keeps writing. The previous value is carried over to the new merge type exactly once, and values that the new type
 * cannot represent are listed as conflicts. See packages/crdt/src/README.md.
 */

import type { Uuid, Value } from "@concordat/crdt";
import { memoryStorage } from "@concordat/storage";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { type AttributeChange, connect, defineMergeKind, openReplica, REMOVE, type Schema } from "../index.js";
import { closeAll, expectConverged, heal, type TestNode, topology } from "../testing/test-topology.js";
import { conflictsOf, expectSameViews, only, shown } from "../testing/views.js";

/** The merge types in the new version of the application. */
const next: Schema = { tags: { merge: "set" }, settings: { merge: "map" }, hits: { merge: "counter" } };

/**
 * The nodes pull only on request, and `old` keeps the first schema. After each test, all nodes must have the same
 * states, and nodes with the same schema must return the same values.
 */
let a: TestNode;
let b: TestNode;
let old: TestNode;
let nodes: readonly TestNode[];

beforeEach(async () => {
  nodes = await topology(["a", "b", "old"], { attributes: {} });
  [a, b, old] = nodes as [TestNode, TestNode, TestNode];
});

afterEach(async () => {
  await heal(nodes);
  await expectConverged(nodes);
  await expectSameViews([a, b]);
  await closeAll(nodes);
});

/** Creates an entry on every node, and then changes the schema on `a` and `b`. */
const before = async (attribute: string, value: Value): Promise<Uuid> => {
  const uuid = await old.replica.create({ [attribute]: value });
  await heal(nodes);
  for (const { replica } of [a, b]) await replica.setSchema(next);
  return uuid;
};

/** Returns the value that all nodes with the new schema agree on after replication. */
const everywhere = async (uuid: Uuid, attribute: string): Promise<Value | undefined> => {
  await heal(nodes);
  const [value, other] = await Promise.all(
    [a, b].map(async ({ replica }) => (await replica.get(uuid))?.attributes[attribute]),
  );
  expect(other).toEqual(value);
  return value;
};

type Write = readonly [node: () => TestNode, change: AttributeChange];
const [onA, onB, onOld] = [() => a, () => b, () => old];

/** Concurrent writes, in the order of their timestamps. */
const apart: readonly (readonly [string, string, Value, readonly Write[], Value | undefined])[] = [
  [
    "counts on",
    "hits",
    41,
    [
      [onA, { increment: 1 }],
      [onB, { increment: 1 }],
    ],
    43,
  ],
  [
    "a counter continues from the last written number",
    "hits",
    41,
    [
      [onA, { increment: 1 }],
      [onOld, 50],
      [onB, { increment: 2 }],
    ],
    53,
  ],
  [
    "an old node rewrites the number",
    "hits",
    41,
    [
      [onA, 41],
      [onB, { increment: 1 }],
    ],
    42,
  ],
  [
    "a counter is set to a number",
    "hits",
    41,
    [
      [onA, 45],
      [onB, { increment: -1 }],
    ],
    44,
  ],
  [
    "a counter starts without a previous value",
    "hits",
    0,
    [
      [onA, { increment: 1 }],
      [onB, { increment: 1 }],
    ],
    2,
  ],
  [
    "takes elements",
    "tags",
    ["b", "a"],
    [
      [onA, { add: ["c"] }],
      [onB, { add: ["d"] }],
    ],
    ["a", "b", "c", "d"],
  ],
  [
    "an element is removed",
    "tags",
    ["a", "b"],
    [
      [onA, { remove: ["a"] }],
      [onB, { add: ["d"] }],
    ],
    ["b", "d"],
  ],
  [
    "loses all",
    "tags",
    ["a", "b"],
    [
      [onA, REMOVE],
      [onB, { add: ["d"] }],
    ],
    ["d"],
  ],
  [
    "is replaced",
    "tags",
    ["a", "b"],
    [
      [onA, ["a", "x"]],
      [onB, { add: ["d"] }],
    ],
    ["a", "d", "x"],
  ],
  [
    "elements are added concurrently with an array",
    "tags",
    ["a", "b"],
    [
      [onA, { add: ["c"] }],
      [onOld, ["a", "x"]],
      [onB, { add: ["d"] }],
    ],
    ["a", "c", "d", "x"],
  ],
  [
    "takes keys",
    "settings",
    { k: 1 },
    [
      [onA, { set: { l: 2 } }],
      [onB, { set: { m: 3 } }],
    ],
    { k: 1, l: 2, m: 3 },
  ],
  [
    "a key is removed",
    "settings",
    { k: 1, l: 2 },
    [
      [onA, { remove: ["k"] }],
      [onB, { set: { m: 3 } }],
    ],
    { l: 2, m: 3 },
  ],
  [
    "keys are set concurrently with an object",
    "settings",
    { k: 1, l: 2 },
    [
      [onA, { set: { m: 3 } }],
      [onOld, { k: 4 }],
    ],
    { k: 4, m: 3 },
  ],
];

describe("concurrent writes to an attribute with a new merge type", () => {
  test.each(apart)("%s: %s %j", async (_, attribute, value, writes, expected) => {
    const uuid = await before(attribute, value);
    expect(await everywhere(uuid, attribute)).toEqual(Array.isArray(value) ? [...value].sort() : value);
    const digests = await Promise.all(nodes.map(({ replica }) => replica.digest()));
    expect(new Set(digests.map(({ sha256 }) => sha256)).size).toBe(1);
    for (const [index, [node, change]] of writes.entries()) {
      node().clock.micros += 1_000 * (index + 1);
      await node().replica.modify(uuid, { [attribute]: change });
    }
    expect(await everywhere(uuid, attribute)).toEqual(expected);
    expect(await conflictsOf(a)).toEqual([]);
  });
});

/** Sequential writes, each of which has seen the previous ones. */
const inTurn: readonly (readonly [string, string, Value, readonly Write[], Value | undefined])[] = [
  [
    "an old node sets a count",
    "hits",
    41,
    [
      [onA, { increment: 1 }],
      [onOld, 100],
      [onB, { increment: 1 }],
    ],
    101,
  ],
  [
    "an old node sets it twice",
    "hits",
    41,
    [
      [onA, { increment: 1 }],
      [onOld, 100],
      [onOld, 7],
      [onB, { increment: 1 }],
    ],
    8,
  ],
  [
    "an old node removes a count",
    "hits",
    41,
    [
      [onA, { increment: 1 }],
      [onOld, REMOVE],
      [onB, { increment: 1 }],
    ],
    1,
  ],
  [
    "an old node writes a list",
    "tags",
    ["a"],
    [
      [onA, { add: ["b", "c"] }],
      [onOld, ["z", "b"]],
    ],
    ["b", "z"],
  ],
  [
    "an element is added to an old node's array",
    "tags",
    ["a"],
    [
      [onA, { add: ["b"] }],
      [onOld, ["z", "b"]],
      [onB, { add: ["a"] }],
    ],
    ["a", "b", "z"],
  ],
  [
    "an element comes back",
    "tags",
    ["a", "b"],
    [
      [onA, { remove: ["a"] }],
      [onB, { add: ["a"] }],
    ],
    ["a", "b"],
  ],
  [
    "an old node removes all",
    "tags",
    ["a"],
    [
      [onA, { add: ["b"] }],
      [onOld, REMOVE],
    ],
    undefined,
  ],
  [
    "an old node writes an object",
    "settings",
    { k: 1 },
    [
      [onA, { set: { l: 2 } }],
      [onOld, { l: 3 }],
      [onB, { set: { m: 4 } }],
    ],
    { l: 3, m: 4 },
  ],
  [
    "an old node writes a string",
    "tags",
    ["a"],
    [
      [onA, { add: ["b"] }],
      [onOld, "none"],
      [onB, ["c"]],
    ],
    ["c"],
  ],
];

describe("sequential writes to an attribute with a new merge type", () => {
  test.each(inTurn)("%s: %s %j", async (_, attribute, value, writes, expected) => {
    const uuid = await before(attribute, value);
    for (const [node, change] of writes) {
      await node().replica.modify(uuid, { [attribute]: change });
      await heal(nodes);
    }
    expect(await everywhere(uuid, attribute)).toEqual(expected);
    expect(await conflictsOf(a)).toEqual([]);
  });
});

test("a newly declared custom merge type includes the attribute's previous value, unless it rejects that value", async () => {
  const uuid = await before("best", 41);
  await old.replica.modify(uuid, { title: "text" });
  await heal(nodes);
  const max = defineMergeKind<number>({
    name: "example.com/max",
    empty: 0,
    join: Math.max,
    encode: (value) => value,
    decode: (encoded) => {
      if (typeof encoded !== "number") throw new Error("takes a number");
      return encoded;
    },
  });
  for (const { replica } of nodes) await replica.setSchema({ best: { merge: max }, title: { merge: max } });
  await a.replica.modify(uuid, { best: 7 });
  expect(await shown(a, uuid)).toEqual({ best: 41, title: "text" });
  await b.replica.modify(uuid, { best: 50, title: 1 });
  expect([await everywhere(uuid, "best"), await everywhere(uuid, "title")]).toEqual([50, 1]);
});

test("writing back a value that was read under either schema changes nothing", async () => {
  const uuid = await before("hits", 41);
  await old.replica.modify(uuid, { tags: ["b", "a"], settings: { k: 1 } });
  await heal(nodes);
  await a.replica.modify(uuid, { hits: { increment: 1 }, tags: { add: ["c"] }, settings: { set: { l: 2 } } });
  await heal(nodes);
  for (const { replica } of nodes) {
    const { attributes } = (await replica.get(uuid)) ?? { attributes: {} };
    expect(attributes).toEqual({ hits: 42, tags: ["a", "b", "c"], settings: { k: 1, l: 2 } });
    expect((await replica.transact((tx) => tx.put(uuid, attributes))).changeId).toBeUndefined();
  }
});

test("converting a long array to a set does not store it twice", async () => {
  const list = Array.from({ length: 1_000 }, (_, index) => `${index}`.padStart(100, "x")).sort();
  const uuid = await before("tags", list);
  const bytes = a.replica.status().totals.recordBytes;
  await a.replica.modify(uuid, { tags: { add: ["new"], remove: [list[0] as string] } });
  await b.replica.modify(uuid, { tags: { remove: [list[1] as string] } });
  expect(await everywhere(uuid, "tags")).toEqual(expect.arrayContaining(["new", ...list.slice(2)]));
  expect((await a.replica.get(uuid))?.attributes.tags).toHaveLength(list.length - 1);
  expect(a.replica.status().totals.recordBytes).toBeLessThan(bytes + 1_000);
});

test("a value that is incompatible with the merge type is listed as a conflict until it is overwritten or resolved", async () => {
  const uuid = await before("title", "text");
  const written = { hits: "many", settings: [1] };
  await old.replica.modify(uuid, written);
  await heal(nodes);
  expect(await shown(a, uuid)).toEqual({ title: "text" });
  expect(await conflictsOf(a)).toHaveLength(2);
  await a.replica.modify(uuid, { hits: { increment: 1 }, settings: { set: { k: 1 } } });
  expect([await everywhere(uuid, "hits"), await everywhere(uuid, "settings")]).toEqual([1, { k: 1 }]);
  expect((await conflictsOf(b)).map(({ losers }) => losers.map(({ value }) => value))).toEqual([["many"], [[1]]]);
  const place = `overwrite.${uuid}.hits`;
  const refusal = { code: "invalid_change", message: expect.stringContaining("Use one of: keep-winner") };
  await expect(b.replica.resolveConflict(place, { action: "keep-loser" })).rejects.toMatchObject(refusal);
  await b.replica.resolveConflict(place, { action: "keep-winner" });
  await b.replica.modify(uuid, { settings: { k: 2 } });
  expect([await everywhere(uuid, "hits"), await everywhere(uuid, "settings")]).toEqual([1, { k: 2 }]);
  for (const node of nodes) expect(await conflictsOf(node)).toEqual([]);
});

describe("a node with the old schema returns the newest write, and lists the others as conflicts", () => {
  const collisions: readonly (readonly [string, Write, Write, Value, Value, Value])[] = [
    ["a string concurrent with set elements", [onA, { add: ["b"] }], [onOld, "none"], "none", ["b"], ["b", "none"]],
    ["an object concurrent with map keys", [onA, { add: ["b"] }], [onOld, { k: 1 }], { k: 1 }, ["b"], [{ k: 1 }, "b"]],
  ];

  test.each(collisions)("%s", async (_, [first, one], [second, other], winner, loser, both) => {
    for (const action of ["keep-winner", "keep-loser"] as const) {
      const uuid = await before("other", 1);
      first().clock.micros += 1_000;
      await first().replica.modify(uuid, { tags: one });
      second().clock.micros += 2_000;
      await second().replica.modify(uuid, { tags: other });
      expect(await everywhere(uuid, "tags")).toEqual(both);
      expect(await conflictsOf(a)).toEqual([]);
      expect((await old.replica.get(uuid))?.attributes.tags).toEqual(winner);
      const conflict = only(await conflictsOf(old));
      expect(conflict).toMatchObject({ kind: "overwrite", winner: { value: winner }, losers: [{ value: loser }] });
      await old.replica.resolveConflict(conflict.id, { action });
      const chosen = action === "keep-winner" ? winner : loser;
      expect(await everywhere(uuid, "tags")).toEqual([chosen].flat());
      expect((await old.replica.get(uuid))?.attributes.tags).toEqual(chosen);
      expect(await conflictsOf(old)).toEqual([]);
    }
  });
});

test.each([
  ["tags", { add: ["b"] }, ["b", null], []],
  ["settings", { set: { k: 1 } }, { k: 1 }, [null]],
  ["hits", { increment: 1 }, 1, [null]],
] as const)("a JSON null alongside %s is treated like any other value", async (name, change, value, lost) => {
  const uuid = await before("other", 1);
  await old.replica.setSchema({ other: { type: "json" }, [name]: { type: "json" } });
  await old.replica.modify(uuid, { [name]: null });
  await a.replica.modify(uuid, { [name]: change });
  expect(await everywhere(uuid, name)).toEqual(value);
  expect((await conflictsOf(a)).flatMap(({ losers }) => losers.map((one) => one.value))).toEqual(lost);
});

test.each([
  ["set", "tea", { add: ["green"] }, ["tea", "black", "tea"], ["tea", "black", "green"]],
  ["map", { a: 1 }, { set: { b: 2 } }, { a: 3 }, { a: 3, b: 2 }],
] as const)("typed and untyped reads agree once a kind declares a %s", async (merge, first, change, later, merged) => {
  const old = await openReplica({ storage: memoryStorage() });
  const upgraded = await openReplica({ storage: memoryStorage(), kinds: { product: { labels: { merge } } } });
  const pull = async (): Promise<void> => {
    const link = connect(old, upgraded);
    await upgraded.waitFor(old.token());
    link.disconnect();
  };
  const uuid = await old.create({ kind: "product", labels: first });
  const read = async (): Promise<unknown> => {
    const labels = (await upgraded.kinds.product.get(uuid))?.attributes.labels;
    expect((await upgraded.get(uuid))?.attributes.labels).toEqual(labels);
    expect((await upgraded.kinds.product.first())?.attributes.labels).toEqual(labels);
    return labels;
  };
  await pull();
  expect(await read()).toEqual(merge === "set" ? [first] : first);
  await upgraded.kinds.product.modify(uuid, { labels: change as never });
  await old.modify(uuid, { labels: later });
  await pull();
  expect(await read()).toEqual(merged);
  await Promise.all([old.close(), upgraded.close()]);
});
