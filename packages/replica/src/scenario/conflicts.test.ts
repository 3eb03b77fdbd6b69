/*
 * Disconnected nodes write the same attribute, or one node deletes an entry that another modifies. After they sync,
 * every node has the same winning value and lists the same losing values, until a later write that has seen both sides
 * resolves the conflict. Sequential writes never conflict. See packages/crdt/src/README.md.
 */

import type { Uuid } from "@concordat/crdt";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { type Conflict, REMOVE } from "../index.js";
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

/** Three replicas in one domain that pull only on request. After each test, their conflict lists must be equal. */
let a: TestNode;
let b: TestNode;
let c: TestNode;
let nodes: readonly TestNode[];

beforeEach(async () => {
  nodes = await topology(["a", "b", "c"]);
  [a, b, c] = nodes as [TestNode, TestNode, TestNode];
});

afterEach(async () => {
  await heal(nodes);
  await expectConverged(nodes);
  const [first, ...others] = await Promise.all(nodes.map(conflictsOf));
  for (const other of others) expect(other).toEqual(first);
  await closeAll(nodes);
});

const conflictsOf = async ({ replica }: TestNode): Promise<readonly Conflict[]> =>
  (await replica.conflicts()).conflicts;

const shown = async ({ replica }: TestNode, uuid: Uuid): Promise<unknown> => (await replica.get(uuid))?.attributes;

/** Creates an entry, and replicates it to every node. */
const shared = async (attributes: Record<string, string>): Promise<Uuid> => {
  const uuid = await a.replica.create(attributes);
  await heal(nodes);
  return uuid;
};

/** Runs each callback on its node, one after another, without replicating in between. */
const apart = async (...work: readonly [TestNode, (node: TestNode) => Promise<unknown>][]): Promise<void> => {
  for (const [index, [node, run]] of work.entries()) {
    node.clock.micros += 1_000 * (index + 1);
    await run(node);
  }
};

const titled =
  (uuid: Uuid, title: string | undefined) =>
  ({ replica }: TestNode) =>
    replica.modify(uuid, { title: title ?? REMOVE });

const only = (conflicts: readonly Conflict[]): Conflict => {
  expect(conflicts).toHaveLength(1);
  return conflicts[0] as Conflict;
};

describe("a register that two nodes write concurrently", () => {
  test("the later of two concurrent writes wins, and every node lists the other as a conflict", async () => {
    const uuid = await shared({ title: "first" });
    await apart([a, titled(uuid, "by a")], [b, titled(uuid, "by b")]);
    await pullOnce(b, a);
    await pullOnce(c, b);
    expect(await shown(c, uuid)).toEqual({ title: "by b" });
    const conflict = only(await conflictsOf(c));
    expect(conflict).toMatchObject({
      id: `overwrite.${uuid}.title`,
      kind: "overwrite",
      uuid,
      attribute: "title",
      winner: { uuid, value: "by b", changeId: { server: b.replica.serverUuid } },
      losers: [{ uuid, value: "by a", changeId: { server: a.replica.serverUuid } }],
    });
    expect(await c.replica.conflict(conflict.id)).toEqual(conflict);
  });

  test("a write that is made after seeing both conflicting values resolves the conflict", async () => {
    const uuid = await shared({ title: "first" });
    await apart([a, titled(uuid, "by a")], [b, titled(uuid, "by b")]);
    await heal(nodes);
    await c.replica.modify(uuid, { title: "by c" });
    await heal(nodes);
    for (const node of nodes) expect(await conflictsOf(node)).toEqual([]);
  });

  test.each([
    ["keep-winner", "by b"],
    ["keep-loser", "by a"],
  ] as const)("resolving a conflict with %s results in the value %j on every node", async (action, title) => {
    const uuid = await shared({ title: "first", note: "kept" });
    await apart([a, titled(uuid, "by a")], [b, titled(uuid, "by b")]);
    await heal(nodes);
    const { id } = only(await conflictsOf(a));
    expect((await c.replica.resolveConflict(id, { action })).result).toBe(uuid);
    await heal(nodes);
    for (const node of nodes) {
      expect(await shown(node, uuid)).toEqual({ title, note: "kept" });
      expect(await conflictsOf(node)).toEqual([]);
    }
  });

  test("resolving a conflict with `restore` creates a new entry with the losing value and all other attributes", async () => {
    const uuid = await shared({ title: "first", note: "kept" });
    await apart([a, titled(uuid, "by a")], [b, titled(uuid, "by b")]);
    await heal(nodes);
    const { result } = await a.replica.resolveConflict(`overwrite.${uuid}.title`, { action: "restore" });
    await heal(nodes);
    for (const node of nodes) {
      expect(await shown(node, uuid)).toEqual({ title: "by b", note: "kept" });
      expect(await shown(node, result as Uuid)).toEqual({ title: "by a", note: "kept" });
      expect(await conflictsOf(node)).toEqual([]);
    }
  });

  test("three concurrent writes produce two losing values, and either one can be chosen as the resolution", async () => {
    const uuid = await shared({ title: "first" });
    await apart([a, titled(uuid, "by a")], [b, titled(uuid, "by b")], [c, titled(uuid, "by c")]);
    await heal(nodes);
    const conflict = only(await conflictsOf(b));
    expect([conflict.winner, ...conflict.losers].map((side) => side?.value)).toEqual(["by c", "by b", "by a"]);
    await b.replica.resolveConflict(conflict.id, { action: "keep-loser", loser: 1 });
    await heal(nodes);
    expect(await shown(c, uuid)).toEqual({ title: "by a" });
  });

  test("a concurrent removal and write are listed as a conflict", async () => {
    const uuid = await shared({ title: "first" });
    await apart([a, titled(uuid, "by a")], [b, titled(uuid, undefined)]);
    await heal(nodes);
    expect(await shown(a, uuid)).toEqual({});
    const conflict = only(await conflictsOf(a));
    expect(conflict.winner?.value).toBeUndefined();
    expect(conflict.losers[0]?.value).toBe("by a");
    await a.replica.resolveConflict(conflict.id, { action: "keep-loser" });
    await heal(nodes);
    expect(await shown(c, uuid)).toEqual({ title: "by a" });
  });

  test("concurrent writes of the same value are not a conflict", async () => {
    const uuid = await shared({ title: "first" });
    await apart([a, titled(uuid, "same")], [b, titled(uuid, "same")]);
    await heal(nodes);
    expect(await conflictsOf(c)).toEqual([]);
  });

  test("concurrent writes to a map conflict only on the same key", async () => {
    const uuid = await a.replica.create({ settings: { colour: "red" } });
    await heal(nodes);
    const setting = (key: string, value: string) => (node: TestNode) =>
      node.replica.modify(uuid, { settings: { set: { [key]: value } } });
    await apart([a, setting("size", "s")], [b, setting("font", "f")]);
    await heal(nodes);
    expect(await conflictsOf(c)).toEqual([]);
    await apart([a, setting("colour", "blue")], [b, setting("colour", "green")]);
    await heal(nodes);
    const conflict = only(await conflictsOf(c));
    expect(conflict).toMatchObject({ id: `overwrite.${uuid}.settings.colour`, key: "colour" });
    await c.replica.resolveConflict(conflict.id, { action: "keep-loser" });
    await heal(nodes);
    expect(await shown(a, uuid)).toEqual({ settings: { colour: "blue", font: "f", size: "s" } });
  });

  test("a conflict ID has no spaces, even if the attribute's name does", async () => {
    const uuid = await shared({ title: "first" });
    const odd = (value: string) => (node: TestNode) => node.replica.modify(uuid, { "a.b/c d": value });
    await apart([a, odd("a")], [b, odd("b")]);
    await heal(nodes);
    const { id } = only(await conflictsOf(a));
    expect(id).toBe(`overwrite.${uuid}.a~2Eb~2Fc~20d`);
    await a.replica.resolveConflict(id, { action: "keep-winner" });
  });

  test("resolving a conflict differently on two nodes creates a new conflict, and loses no data", async () => {
    const uuid = await shared({ title: "first" });
    await apart([a, titled(uuid, "by a")], [b, titled(uuid, "by b")]);
    await heal(nodes);
    const { id } = only(await conflictsOf(a));
    await apart(
      [a, ({ replica }) => replica.resolveConflict(id, { action: "keep-winner" })],
      [c, ({ replica }) => replica.resolveConflict(id, { action: "keep-loser" })],
    );
    await heal(nodes);
    const conflict = only(await conflictsOf(b));
    expect([conflict.winner?.value, conflict.losers[0]?.value].sort()).toEqual(["by a", "by b"]);
  });
});

describe("sequential writes do not conflict", () => {
  test("sequential writes do not conflict when a relay merges them", async () => {
    const uuid = await shared({ title: "first" });
    await a.replica.modify(uuid, { title: "second" });
    await pullOnce(b, a);
    await b.replica.modify(uuid, { title: "third" });
    await pullOnce(c, b);
    await c.replica.modify(uuid, { title: "fourth" });
    await pullOnce(a, c);
    expect(await shown(a, uuid)).toEqual({ title: "fourth" });
    for (const node of nodes) expect(await conflictsOf(node)).toEqual([]);
  });

  test("sequential writes do not conflict if the first write is redelivered by another node after an interrupted pull", async () => {
    const uuid = await shared({ title: "first" });
    await a.replica.modify(uuid, { title: "second" });
    for (let index = 0; index < 6; index += 1) await a.replica.create({ title: `filler ${index}` });
    await pullOnce(c, a);
    // Deliver Hello, Begin and two chunks. B applies the first chunk, but its version vector does not cover it.
    expect(await pullOnce(b, a, { afterFrames: 4 })).toBe("cut");
    expect(await shown(b, uuid)).toEqual({ title: "second" });
    await b.replica.modify(uuid, { title: "third" });
    await pullOnce(b, c);
    expect(await shown(b, uuid)).toEqual({ title: "third" });
    expect(await conflictsOf(b)).toEqual([]);
  });
});

describe("an entry that one node deletes while another modifies it", () => {
  test.each([
    ["deleted first", true],
    ["changed first", false],
  ])(
    "a deletion wins over a concurrent update, and every node lists a conflict with the entry's last values: %s",
    async (_, deletedFirst) => {
      const uuid = await shared({ title: "first", note: "kept" });
      const steps: [TestNode, (node: TestNode) => Promise<unknown>][] = [
        [a, ({ replica }) => replica.delete(uuid)],
        [b, titled(uuid, "changed")],
      ];
      await apart(...(deletedFirst ? steps : steps.reverse()));
      await heal(nodes);
      for (const node of nodes) {
        expect((await node.replica.lookup(uuid)).kind).toBe("tombstone");
        expect(only(await conflictsOf(node))).toMatchObject({
          id: `deletion.${uuid}`,
          winner: { uuid, changeId: { server: a.replica.serverUuid }, attributes: undefined },
          losers: [
            { uuid, changeId: { server: b.replica.serverUuid }, attributes: { title: "changed", note: "kept" } },
          ],
        });
      }
    },
  );

  test("an update does not conflict with a deletion that had seen it", async () => {
    const uuid = await shared({ title: "first" });
    await titled(uuid, "changed")(b);
    await pullOnce(a, b);
    await a.replica.delete(uuid);
    await heal(nodes);
    for (const node of nodes) expect(await conflictsOf(node)).toEqual([]);
  });

  test("when an entry is deleted twice, an update causes no conflict if either deletion had seen the update", async () => {
    const uuid = await shared({ title: "first" });
    await apart([a, ({ replica }) => replica.delete(uuid)], [b, titled(uuid, "changed")]);
    await b.replica.delete(uuid);
    await heal(nodes);
    for (const node of nodes) expect(await conflictsOf(node)).toEqual([]);
  });

  test("resolving a deletion conflict with keep-winner leaves the entry deleted on every node", async () => {
    const uuid = await shared({ title: "first" });
    await apart([a, ({ replica }) => replica.delete(uuid)], [b, titled(uuid, "changed")]);
    await heal(nodes);
    expect((await c.replica.resolveConflict(`deletion.${uuid}`, { action: "keep-winner" })).result).toBeUndefined();
    await heal(nodes);
    for (const node of nodes) {
      expect((await node.replica.lookup(uuid)).kind).toBe("tombstone");
      expect(await conflictsOf(node)).toEqual([]);
    }
  });

  test.each(["keep-loser", "restore"] as const)(
    "resolving with %s restores the complete deleted entry",
    async (action) => {
      const uuid = await a.replica.create({ title: "first", tags: ["x"], settings: { colour: "red" }, hits: 7 });
      await heal(nodes);
      await apart([a, ({ replica }) => replica.delete(uuid)], [b, titled(uuid, "changed")]);
      await heal(nodes);
      const { result } = await c.replica.resolveConflict(`deletion.${uuid}`, { action });
      await heal(nodes);
      for (const node of nodes) {
        expect(await shown(node, result as Uuid)).toEqual({
          title: "changed",
          tags: ["x"],
          settings: { colour: "red" },
          hits: 7,
        });
        expect(await conflictsOf(node)).toEqual([]);
      }
    },
  );

  test("an update that lost to a deletion survives a refresh", async () => {
    const uuid = await shared({ title: "first" });
    await apart([a, ({ replica }) => replica.delete(uuid)], [b, titled(uuid, "changed")]);
    await pullOnce(a, b);
    const d = await testNode("d");
    await refreshFrom(d, a);
    expect(only(await conflictsOf(d)).id).toBe(`deletion.${uuid}`);
    await closeAll([d]);
  });
});

describe("the list of conflicts", () => {
  test("the conflict list can be paginated, and contains each conflict exactly once", async () => {
    const uuids: Uuid[] = [];
    for (let index = 0; index < 5; index += 1) uuids.push(await shared({ title: "first", note: "first" }));
    const both = (text: string) => async (node: TestNode) => {
      for (const uuid of uuids) await node.replica.modify(uuid, { title: text, note: text });
    };
    await apart([a, both("a")], [b, both("b")]);
    await heal(nodes);
    const ids: string[] = [];
    let after: string | undefined;
    do {
      const page = await a.replica.conflicts({ limit: 3, ...(after !== undefined && { after }) });
      ids.push(...page.conflicts.map(({ id }) => id));
      after = page.next;
    } while (after !== undefined);
    expect(ids).toEqual((await conflictsOf(a)).map(({ id }) => id));
    expect(new Set(ids).size).toBe(10);
  });

  test.each(["overwrite.3f2b8c1e-9d4a-4e6f-8a7b-5c0d1e2f3a4b.title", "nonsense", "creation.x", "unique.a.b"])(
    "rejects the unknown conflict %s",
    async (id) => {
      expect(await a.replica.conflict(id)).toBeUndefined();
      await expect(a.replica.resolveConflict(id, { action: "keep-winner" })).rejects.toMatchObject({
        code: "conflict_not_found",
      });
    },
  );

  test("a conflict resolution with an invalid loser index is rejected, and changes nothing", async () => {
    const uuid = await shared({ title: "first" });
    await apart([a, titled(uuid, "by a")], [b, titled(uuid, "by b")]);
    await heal(nodes);
    const before = a.replica.ruv();
    const resolving = a.replica.resolveConflict(`overwrite.${uuid}.title`, { action: "keep-loser", loser: 1 });
    await expect(resolving).rejects.toMatchObject({ code: "invalid_change" });
    expect(a.replica.ruv()).toBe(before);
  });
});
