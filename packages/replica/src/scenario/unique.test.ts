/*
 * Disconnected nodes assign the same unique value to two entries. After they sync, the entry that claimed the value
 * first owns it on every node. The other entry keeps the value too, and is listed as a conflict until a write resolves
 * the conflict. On a single node, the second claim is rejected immediately. See packages/crdt/src/README.md.
 */

import type { Uuid } from "@concordat/crdt";
import { DEFAULT_LIMITS } from "@concordat/protocol";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { REMOVE, type Schema } from "../index.js";
import {
  closeAll,
  expectConverged,
  heal,
  pullOnce,
  refreshFrom,
  type TestNode,
  testNode,
  topology,
} from "../testing/test-topology.js";
import { apart, conflictsOf, created, expectSameViews, hidden, only, shown } from "../testing/views.js";

const attributes: Schema = { email: { unique: true, index: true }, aliases: { merge: "set", unique: true } };

/** Three replicas in one domain that pull only on request. After each test, their views must be equal. */
let a: TestNode;
let b: TestNode;
let c: TestNode;
let nodes: readonly TestNode[] = [];

const begin = async (options: Parameters<typeof topology>[1] = {}): Promise<void> => {
  await closeAll(nodes);
  nodes = await topology(["a", "b", "c"], { attributes, ...options });
  [a, b, c] = nodes as [TestNode, TestNode, TestNode];
};

beforeEach(() => begin());

afterEach(async () => {
  await heal(nodes);
  await expectConverged(nodes);
  await expectSameViews(nodes);
  await closeAll(nodes);
  nodes = [];
});

/** Creates two entries with the same address while disconnected, the first on a and the second slightly later on b. */
const collide = async (email = "x@y.z"): Promise<readonly [Uuid, Uuid]> => {
  const [first, second] = await apart(
    [a, created({ title: "first", email })],
    [b, created({ title: "second", email })],
  );
  return [first as Uuid, second as Uuid];
};

const found = async ({ replica }: TestNode, value = "x@y.z", limit?: number): Promise<Uuid[]> =>
  (await replica.find({ attribute: "email", value, limit })).entries.map(({ uuid }) => uuid);

const conflictId = async (node: TestNode): Promise<string> => only(await conflictsOf(node)).id;

const expectSettled = async (views: readonly (readonly [Uuid, unknown])[]): Promise<void> => {
  await heal(nodes);
  for (const node of nodes) {
    for (const [uuid, view] of views) {
      expect(await shown(node, uuid), node.name).toEqual(view);
      expect((await hidden(node, uuid)) ?? [], node.name).toEqual([]);
    }
    expect(await conflictsOf(node), node.name).toEqual([]);
  }
};

describe("a unique value that two entries claim", () => {
  test.each([
    ["the earlier arrives first", true],
    ["the later arrives first", false],
  ])(
    "a duplicate unique value is found only in the earlier entry, and is listed as a conflict: %s",
    async (_, earlierFirst) => {
      const [first, second] = await collide();
      for (const supplier of earlierFirst ? [a, b] : [b, a]) await pullOnce(c, supplier);
      expect(await shown(c, first)).toEqual({ title: "first", email: "x@y.z" });
      expect(await shown(c, second)).toEqual({ title: "second", email: "x@y.z" });
      expect([await found(c), await found(c, "x@y.z", 1)]).toEqual([[first], [first]]);
      expect(await c.replica.count({ email: "x@y.z" })).toBe(2);
      const conflict = only(await conflictsOf(c));
      expect(conflict).toMatchObject({
        id: expect.stringMatching(/^unique\.[0-9a-f]{40}$/),
        kind: "unique",
        uuid: second,
        attribute: "email",
        message: expect.stringContaining(first),
        winner: { uuid: first, value: "x@y.z", changeId: { server: a.replica.serverUuid } },
        losers: [{ uuid: second, value: "x@y.z", changeId: { server: b.replica.serverUuid } }],
        resolutions: ["keep-winner", "keep-loser"],
      });
      expect(await c.replica.conflict(conflict.id)).toEqual(conflict);
    },
  );

  test("all read methods return a duplicate value", async () => {
    const [first, second] = await collide();
    await heal(nodes);
    const { replica } = c;
    const lookup = await replica.lookup(second);
    const views = [
      await replica.getMany([first, second]),
      [await replica.get(first), lookup.kind === "live" ? lookup.entry : undefined],
    ];
    const { entries } = await replica.list();
    const listed = [first, second].map((uuid) => entries.find((entry) => entry.uuid === uuid));
    for (const view of [...views, listed])
      expect(view.map((entry) => entry?.attributes)).toEqual([
        { title: "first", email: "x@y.z" },
        { title: "second", email: "x@y.z" },
      ]);
  });

  test("a duplicate unique value triggers no automatic writes, so nodes cannot get into a write loop", async () => {
    await collide();
    await heal(nodes);
    const before = nodes.map(({ replica }) => replica.ruv());
    await heal(nodes);
    expect(nodes.map(({ replica }) => replica.ruv())).toEqual(before);
  });

  test("giving the losing entry another value resolves the conflict", async () => {
    const [first, second] = await collide();
    await heal(nodes);
    await c.replica.modify(second, { email: "other" });
    await expectSettled([
      [first, { title: "first", email: "x@y.z" }],
      [second, { title: "second", email: "other" }],
    ]);
  });

  test("a unique value passes to the next claimant when its holder changes to another value", async () => {
    const [first, second] = await collide();
    await heal(nodes);
    await c.replica.modify(first, { email: "other" });
    await expectSettled([
      [first, { title: "first", email: "other" }],
      [second, { title: "second", email: "x@y.z" }],
    ]);
  });

  test.each([
    ["has it", 0],
    ["lost it", 1],
  ])("deleting the entry that %s resolves the conflict", async (_, index) => {
    const both = await collide();
    await heal(nodes);
    const other = both[1 - index] as Uuid;
    await c.replica.delete(both[index] as Uuid);
    await expectSettled([[other, { title: index === 0 ? "second" : "first", email: "x@y.z" }]]);
  });

  test.each([
    ["keep-winner", 0],
    ["keep-loser", 1],
  ] as const)("resolving with %s removes the value from the other entries", async (action, index) => {
    const [first, second] = await collide();
    await heal(nodes);
    const { result } = await b.replica.resolveConflict(await conflictId(b), { action });
    expect(result).toBe([first, second][index]);
    await expectSettled([
      [first, { title: "first", ...(index === 0 && { email: "x@y.z" }) }],
      [second, { title: "second", ...(index === 1 && { email: "x@y.z" }) }],
    ]);
  });

  test("a losing unique value cannot be restored as a new entry, because that would create another duplicate", async () => {
    await collide();
    await heal(nodes);
    const id = await conflictId(a);
    const before = a.replica.ruv();
    for (const wrong of [{ action: "restore" }, { action: "keep-loser", loser: 1 }] as const)
      await expect(a.replica.resolveConflict(id, wrong)).rejects.toMatchObject({ code: "invalid_change" });
    expect(a.replica.ruv()).toBe(before);
  });

  test("a conflict over a unique value can be resolved in favor of either of two losing entries", async () => {
    const [first, second, third] = await apart(
      [a, created({ email: "x" })],
      [b, created({ email: "x" })],
      [c, created({ email: "x" })],
    );
    await heal(nodes);
    const { id, losers } = only(await conflictsOf(a));
    expect(losers.map(({ uuid }) => uuid)).toEqual([third, second]);
    await a.replica.resolveConflict(id, { action: "keep-loser", loser: 1 });
    await expectSettled([
      [first as Uuid, {}],
      [second as Uuid, { email: "x" }],
      [third as Uuid, {}],
    ]);
  });

  test("a unique value belongs to the earlier claim, not to the older entry", async () => {
    const old = await b.replica.create({ title: "old" });
    await heal(nodes);
    const [first] = await apart<unknown>(
      [a, created({ title: "new", email: "x" })],
      [b, ({ replica }) => replica.modify(old, { email: "x" })],
    );
    await heal(nodes);
    expect(await found(c, "x")).toEqual([first]);
  });

  test("resolving a unique conflict differently on two nodes creates a conflict in each entry", async () => {
    const [first, second] = await collide();
    await heal(nodes);
    const id = await conflictId(a);
    await apart(
      [a, ({ replica }) => replica.resolveConflict(id, { action: "keep-winner" })],
      [b, ({ replica }) => replica.resolveConflict(id, { action: "keep-loser" })],
    );
    await heal(nodes);
    expect([await shown(c, first), await shown(c, second)]).toEqual([
      { title: "first" },
      { title: "second", email: "x@y.z" },
    ]);
    const conflicts = await conflictsOf(c);
    expect(conflicts).toHaveLength(2);
    expect([first, second].map((uuid) => conflicts.find((conflict) => conflict.uuid === uuid))).toMatchObject([
      { kind: "overwrite", losers: [{ value: "x@y.z" }] },
      { kind: "overwrite", winner: { value: "x@y.z" } },
    ]);
    for (const conflict of conflicts) await c.replica.resolveConflict(conflict.id, { action: "keep-winner" });
    await expectSettled([
      [first, { title: "first" }],
      [second, { title: "second", email: "x@y.z" }],
    ]);
  });

  test("a unique conflict and its index survive a refresh", async () => {
    const [first, second] = await collide();
    await heal(nodes);
    const d = await testNode("d", { attributes });
    await refreshFrom(d, a);
    await expectSameViews([a, d]);
    expect(await found(d)).toEqual([first]);
    await expect(d.replica.create({ email: "x@y.z" })).rejects.toMatchObject({ code: "unique_violation" });
    await d.replica.delete(first);
    expect(await found(d)).toEqual([second]);
    await expectConverged([d]);
    await closeAll([d]);
  });

  test("a conflict that an ordinary write has resolved cannot be resolved again", async () => {
    const [, second] = await collide();
    await heal(nodes);
    const id = await conflictId(a);
    const [, resolving] = await Promise.allSettled([
      a.replica.modify(second, { email: "other" }),
      a.replica.resolveConflict(id, { action: "keep-winner" }),
    ]);
    expect(resolving).toMatchObject({ status: "rejected", reason: { code: "conflict_not_found" } });
    expect(await shown(a, second)).toEqual({ title: "second", email: "other" });
  });
});

describe("a set of unique values", () => {
  test("a set of unique values has a conflict only over the element that another entry already holds", async () => {
    const [first, second] = (await apart(
      [a, created({ aliases: ["x", "y"] })],
      [b, created({ aliases: ["y", "z"] })],
    )) as [Uuid, Uuid];
    await heal(nodes);
    expect([await shown(c, first), await shown(c, second)]).toEqual([{ aliases: ["x", "y"] }, { aliases: ["y", "z"] }]);
    await c.replica.resolveConflict(await conflictId(c), { action: "keep-loser" });
    await expectSettled([
      [first, { aliases: ["x"] }],
      [second, { aliases: ["y", "z"] }],
    ]);
  });

  test("a unique value does not conflict with the same value in another attribute", async () => {
    await apart([a, created({ aliases: ["x"] })], [b, created({ email: "x" })]);
    await heal(nodes);
    expect(await conflictsOf(c)).toEqual([]);
  });

  test("a set that was replaced by a duplicate does not reappear", async () => {
    const [first, second] = await apart([a, created({ aliases: ["x"] })], [b, created({ aliases: ["p"] })]);
    await b.replica.setSchema({ ...attributes, aliases: { unique: true } });
    await b.replica.modify(second as Uuid, { aliases: "x" });
    await b.replica.setSchema(attributes);
    await heal(nodes);
    expect(await shown(c, second as Uuid)).toEqual({ aliases: ["x"] });
    await c.replica.resolveConflict(await conflictId(c), { action: "keep-winner" });
    await expectSettled([
      [first as Uuid, { aliases: ["x"] }],
      [second as Uuid, {}],
    ]);
  });
});

describe('with uniqueConflict: "all"', () => {
  beforeEach(() => begin({ uniqueConflict: "all" }));

  test('with the policy "all", a contested value is found in neither entry, and both are listed', async () => {
    const [first, second] = await collide();
    await heal(nodes);
    expect([await found(c), await found(c, "x@y.z", 1)]).toEqual([[], []]);
    expect(await shown(c, first)).toEqual({ title: "first", email: "x@y.z" });
    const { winner, losers, resolutions, message } = only(await conflictsOf(c));
    expect({ winner, resolutions, losers: losers.map(({ uuid }) => uuid) }).toEqual({
      winner: undefined,
      resolutions: ["keep-loser"],
      losers: [second, first],
    });
    expect(message).toContain("all but one of them");
  });

  test.each([0, 1])(
    "resolving a unique conflict in favor of entry %i makes the value visible in that entry",
    async (loser) => {
      const [first, second] = await collide();
      await heal(nodes);
      const id = await conflictId(c);
      const resolving = c.replica.resolveConflict(id, { action: "keep-winner" });
      await expect(resolving).rejects.toMatchObject({ code: "invalid_change" });
      await c.replica.resolveConflict(id, { action: "keep-loser", loser });
      await expectSettled([
        [first, { title: "first", ...(loser === 1 && { email: "x@y.z" }) }],
        [second, { title: "second", ...(loser === 0 && { email: "x@y.z" }) }],
      ]);
    },
  );

  test('with the policy "all", an uncontested value is found', async () => {
    const uuid = await a.replica.create({ email: "x" });
    await expectSettled([[uuid, { email: "x" }]]);
    expect([await found(c, "x"), await found(c, "x", 1)]).toEqual([[uuid], [uuid]]);
  });
});

describe("writing a value that another entry already holds", () => {
  const violation = { code: "unique_violation" };

  test("the error for a duplicate unique value names both entries", async () => {
    const first = await a.replica.create({ email: "x" });
    const creating = a.replica.create({ email: "x" });
    await expect(creating).rejects.toMatchObject({ ...violation, message: expect.stringContaining(first) });
    const second = await a.replica.create({ email: "y" });
    await expect(a.replica.modify(second, { email: "x" })).rejects.toMatchObject(violation);
    await expect(a.replica.modify(second, { aliases: ["q"], email: "x" })).rejects.toMatchObject(violation);
    expect(await shown(a, second)).toEqual({ email: "y" });
  });

  test("rejects a duplicate that differs only in Unicode normalization", async () => {
    const [composed, decomposed] = (["NFC", "NFD"] as const).map((form) => "Amélie".normalize(form)) as [
      string,
      string,
    ];
    const uuid = await a.replica.create({ email: composed, aliases: [decomposed] });
    await expect(a.replica.create({ email: decomposed })).rejects.toMatchObject(violation);
    await expect(a.replica.create({ aliases: [composed] })).rejects.toMatchObject(violation);
    await a.replica.modify(uuid, { email: decomposed });
    expect(await shown(a, uuid)).toMatchObject({ email: decomposed });
    await expect(a.replica.create({ email: composed })).rejects.toMatchObject(violation);
    await a.replica.create({ email: "Amelie" });
  });

  test("a duplicate unique value rolls back its transaction, and leaves no claim behind", async () => {
    await a.replica.create({ email: "x" });
    const before = a.replica.ruv();
    const writing = a.replica.transact(async (transaction) => {
      await transaction.create({ email: "free" });
      await transaction.create({ email: "x" });
    });
    await expect(writing).rejects.toMatchObject(violation);
    expect(a.replica.ruv()).toBe(before);
    expect(a.replica.status().totals.liveEntries).toBe(1);
    await a.replica.create({ email: "free" });
  });

  test("rejects a duplicate within a single transaction", async () => {
    const writing = a.replica.transact(async (transaction) => {
      await transaction.create({ email: "x" });
      await transaction.create({ email: "x" });
    });
    await expect(writing).rejects.toMatchObject(violation);
  });

  test("rejects a duplicate from a later transaction in the same commit, unless the earlier transaction failed", async () => {
    await begin({ limits: { ...DEFAULT_LIMITS, entryBytesMax: 1_000 } });
    const huge = "x".repeat(1_000);
    const [refused, first, second, third] = await Promise.allSettled([
      a.replica.create({ email: "y", huge }),
      a.replica.create({ email: "x" }),
      a.replica.create({ email: "x", aliases: ["z"] }),
      a.replica.create({ email: "y", aliases: ["z"] }),
    ]);
    expect(refused).toMatchObject({ status: "rejected", reason: { code: "entry_too_large" } });
    expect([first.status, third.status]).toEqual(["fulfilled", "fulfilled"]);
    expect(second).toMatchObject({ status: "rejected", reason: violation });
  });

  test("a transaction can swap two unique values", async () => {
    const [first, second] = [await a.replica.create({ email: "x" }), await a.replica.create({ email: "y" })];
    await a.replica.transact(async (transaction) => {
      await transaction.modify(first, { email: "y" });
      await transaction.modify(second, { email: "x" });
    });
    await expectSettled([
      [first, { email: "y" }],
      [second, { email: "x" }],
    ]);
  });

  test("a unique value becomes available again when it is removed or its entry is deleted", async () => {
    const [first, second] = [await a.replica.create({ email: "x" }), await a.replica.create({ email: "y" })];
    await a.replica.modify(first, { email: REMOVE });
    await a.replica.delete(second);
    await a.replica.create({ email: "x" });
    await a.replica.create({ email: "y" });
  });

  test("an entry keeps its claim to a duplicate unique value, and its other attributes can be written", async () => {
    const [first, second] = await collide();
    await heal(nodes);
    await c.replica.modify(second, { title: "still second" });
    await c.replica.modify(first, { title: "still first" });
    await expect(c.replica.create({ email: "x@y.z" })).rejects.toMatchObject(violation);
    expect(await shown(c, second)).toEqual({ title: "still second", email: "x@y.z" });
  });

  test("restoring a losing value as a new entry omits the original entry's unique value", async () => {
    const uuid = await a.replica.create({ email: "x", title: "first" });
    await heal(nodes);
    await apart(
      [a, ({ replica }) => replica.modify(uuid, { title: "by a" })],
      [b, ({ replica }) => replica.modify(uuid, { title: "by b" })],
    );
    await heal(nodes);
    const { result } = await a.replica.resolveConflict(await conflictId(a), { action: "restore" });
    await expectSettled([
      [uuid, { email: "x", title: "by b" }],
      [result as Uuid, { title: "by a" }],
    ]);
  });
});
