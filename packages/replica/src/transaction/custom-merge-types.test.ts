import type { ChangeId, Uuid, Value } from "@concordat/crdt";
import { memoryStorage } from "@concordat/storage";
import * as v from "valibot";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { withRemovals } from "../api/removal.js";
import { defineMergeKind, openReplica, REMOVE, type Schema } from "../index.js";
import { max, words } from "../testing/custom-merge-types.js";
import {
  closeAll,
  expectConverged,
  heal,
  pullOnce,
  refreshFrom,
  type TestNode,
  testNode,
} from "../testing/test-topology.js";

const SCHEMA: Schema = { high: { merge: max }, text: { merge: words } };

/** Two nodes that support the custom merge types, and one node that does not. */
let near: TestNode;
let far: TestNode;
let unknowing: TestNode;

beforeEach(async () => {
  near = await testNode("near", { attributes: SCHEMA });
  far = await testNode("far", { attributes: SCHEMA });
  unknowing = await testNode("unknowing");
  for (const node of [far, unknowing]) await refreshFrom(node, near);
});

afterEach(async () => {
  const nodes = [near, far, unknowing];
  await heal(nodes);
  await expectConverged(nodes);
  await closeAll(nodes);
});

const shown = async ({ replica }: TestNode, uuid: Uuid) => (await replica.get(uuid))?.attributes;
const write = ({ replica }: TestNode, uuid: Uuid, changes: Record<string, Value | undefined>) =>
  replica.transact((tx) => tx.modify(uuid, withRemovals(changes)));

describe("an attribute with a custom merge type", () => {
  test("a custom merge type returns the merged result of all writes, whichever nodes made or relayed them", async () => {
    const uuid = await near.replica.create({ high: 5, text: "a" });
    await pullOnce(unknowing, near);
    await pullOnce(far, unknowing);
    await write(far, uuid, { high: 9, text: "b" });
    await write(near, uuid, { high: 7, text: "c" });
    await pullOnce(unknowing, far);
    await pullOnce(near, unknowing);
    expect(await shown(near, uuid)).toEqual({ high: 9, text: "a b c" });
    expect((await near.replica.conflicts()).conflicts).toEqual([]);
  });

  test("concurrent versions of a custom merge type collapse into one on the next write that adds data", async () => {
    const uuid = await near.replica.create({ title: "x" });
    await heal([near, far]);
    await write(near, uuid, { text: "a" });
    far.clock.advance(1);
    await write(far, uuid, { text: "b" });
    await heal([near, far, unknowing]);
    expect((await unknowing.replica.get(uuid))?.unread.text?.versions).toEqual([["b"], ["a"]]);
    await write(near, uuid, { text: "c" });
    await pullOnce(unknowing, near);
    expect((await unknowing.replica.get(uuid))?.unread.text?.versions).toEqual([["a", "b", "c"]]);
  });

  test("a write that leaves a custom merge type's value unchanged does not consume a change ID", async () => {
    const uuid = await near.replica.create({ high: 9, text: "a" });
    expect((await write(near, uuid, { high: 3, text: "a" })).changeId).toBeUndefined();
    expect((await write(near, uuid, { high: 10 })).changeId).toBeDefined();
  });

  test("a custom merge type starts from its empty value after a removal, even within one transaction", async () => {
    const uuid = await near.replica.create({ high: 9 });
    await write(near, uuid, { high: undefined });
    expect(await shown(near, uuid)).toEqual({});
    await write(near, uuid, { high: 3 });
    expect(await shown(near, uuid)).toEqual({ high: 3 });
    await near.replica.transact(async (tx) => {
      await tx.modify(uuid, { high: REMOVE });
      await tx.modify(uuid, { high: 1 });
      expect((await tx.get(uuid))?.attributes).toEqual({ high: 1 });
    });
    expect(await shown(near, uuid)).toEqual({ high: 1 });
  });

  test("a value of a custom merge type survives a concurrent removal", async () => {
    const uuid = await near.replica.create({ text: "a" });
    await pullOnce(far, near);
    await write(near, uuid, { text: undefined });
    await write(far, uuid, { text: "b" });
    await heal([near, far]);
    // A write includes all values that its writer had seen.
    expect(await shown(near, uuid)).toEqual({ text: "a b" });
  });

  test("create and put handle a custom merge type as modify does, and writing back the same value is a no-op", async () => {
    const uuid = await near.replica.create({ high: 5, text: "a" });
    await write(near, uuid, { text: "b" });
    const put = (attributes: Record<string, Value>) => near.replica.transact((tx) => tx.put(uuid, attributes));
    expect((await put({ high: 5, text: "a b" })).changeId).toBeUndefined();
    await put({ high: 3, text: "c" });
    expect(await shown(near, uuid)).toEqual({ high: 5, text: "a b c" });
    await put({ high: 3 });
    expect(await shown(near, uuid)).toEqual({ high: 5 });
  });

  test("rejects a value that is invalid for the custom merge type", async () => {
    const uuid = await near.replica.create({ title: "x" });
    await expect(near.replica.modify(uuid, { high: "tall" })).rejects.toMatchObject({
      code: "invalid_change",
      message: expect.stringMatching(/attribute "high": a number, not "tall"/),
    });
  });

  test("an attribute is reported as unreadable if its merge type is declared only for a different attribute", async () => {
    await unknowing.replica.setSchema({ other: { merge: max } });
    const uuid = await near.replica.create({ high: 5 });
    await pullOnce(unknowing, near);
    expect(await unknowing.replica.get(uuid)).toMatchObject({
      attributes: {},
      unread: { high: { merge: max.name, versions: [5] } },
    });
    await unknowing.replica.setSchema(SCHEMA);
    expect(await shown(unknowing, uuid)).toEqual({ high: 5 });
  });

  test("the newest value wins if an attribute has both a custom and a built-in merge type", async () => {
    const uuid = await unknowing.replica.create({ high: "register" });
    await pullOnce(near, unknowing);
    await write(near, uuid, { high: 5 });
    expect(await shown(near, uuid)).toEqual({ high: 5 });
    await near.replica.setSchema({});
    await expect(near.replica.modify(uuid, { high: "again" })).rejects.toMatchObject({ code: "unknown_merge_kind" });
    await near.replica.setSchema(SCHEMA);
  });

  test("the change function of a merge type receives the change ID of each write", async () => {
    const seen: ChangeId[] = [];
    const tagged = defineMergeKind<readonly string[]>({
      name: "test.example/tagged",
      empty: [],
      join: (left, right) => [...new Set([...left, ...right])].sort(),
      encode: (tags) => tags,
      decode: (encoded) => encoded as readonly string[],
      change: (current, written, changeId) => {
        seen.push(changeId);
        return [...current, `${written}@${changeId.ts}`];
      },
    });
    await near.replica.setSchema({ ...SCHEMA, log: { merge: tagged } });
    const uuid = await near.replica.create({ log: "x" });
    const { changeId } = await write(near, uuid, { log: "x" });
    expect(seen[1]).toEqual(changeId);
    expect((await shown(near, uuid))?.log).toHaveLength(2);
  });
});

describe("a value that its merge type cannot decode", () => {
  const broken = defineMergeKind<number>({
    ...max,
    decode: () => Number.NaN,
    show: () => {
      throw new Error("no idea");
    },
  });

  test("an undecodable value is reported as unreadable with a reason, and other attributes are unaffected", async () => {
    const uuid = await near.replica.create({ high: 5, title: "x" });
    await pullOnce(far, near);
    await far.replica.setSchema({ high: { merge: broken } });
    expect(await far.replica.get(uuid)).toMatchObject({
      attributes: { title: "x" },
      unread: { high: { merge: max.name, versions: [5], problem: "no idea" } },
    });
    await expect(far.replica.modify(uuid, { high: 6 })).rejects.toMatchObject({ code: "invalid_change" });
    await far.replica.transact((tx) => tx.put(uuid, { title: "y" }));
    expect((await far.replica.get(uuid))?.unread.high?.versions).toEqual([5]);
  });
});

describe("a schema with a custom merge type", () => {
  test("a validator checks the merged value of a custom merge type", async () => {
    const validate = v.pipe(v.number(), v.maxValue(8));
    await near.replica.setSchema({ high: { merge: max, required: true, validate } });
    const uuid = await near.replica.create({ high: 5 });
    await expect(near.replica.modify(uuid, { high: 9 })).rejects.toMatchObject({ code: "entry_invalid" });
    await expect(near.replica.modify(uuid, { high: REMOVE })).rejects.toMatchObject({ code: "entry_invalid" });
    await pullOnce(far, near);
    await write(far, uuid, { high: 9 });
    await pullOnce(near, far);
    expect((await near.replica.conflicts()).conflicts).toMatchObject([{ kind: "invalid", uuid }]);
  });

  test.each([
    [
      "rejects an index on a custom merge type",
      { high: { merge: max, index: true } },
      /index can only be declared for a register/,
    ],
    ["rejects unique on a custom merge type", { high: { merge: max, unique: true } }, /unique can only be/],
    ["rejects reference on a custom merge type", { high: { merge: max, reference: true } }, /reference can only be/],
    [
      "rejects the name of a custom merge type in place of its definition",
      { high: { merge: max.name as "set" } },
      /defineMergeKind/,
    ],
    ["rejects a misspelled merge type", { tags: { merge: "sett" as "set" } }, /counter, map, register, set/],
  ] satisfies [string, Schema, RegExp][])("%s", async (_, attributes, message) => {
    const error = { code: "invalid_schema", message: expect.stringMatching(message) };
    await expect(near.replica.setSchema(attributes)).rejects.toMatchObject(error);
    expect(near.replica.schema).toBe(SCHEMA);
    const storage = memoryStorage();
    await expect(openReplica({ storage, attributes })).rejects.toMatchObject(error);
    await (await openReplica({ storage })).close();
  });

  test.each(["max", "Example.com/max", "example.com/", "localhost/max", `a.b/${"x".repeat(100)}`])(
    "rejects a merge type name %s",
    (name) => {
      expect(() => defineMergeKind({ ...max, name })).toThrow(expect.objectContaining({ code: "invalid_schema" }));
    },
  );
});

describe("a conflict in an entry with a custom merge type", () => {
  test("resolving a conflict preserves all versions, even on a node that does not implement the merge type", async () => {
    const uuid = await near.replica.create({ text: "a" });
    await heal([near, far, unknowing]);
    await unknowing.replica.delete(uuid);
    await write(near, uuid, { text: "b" });
    await write(far, uuid, { text: "c" });
    await heal([near, far, unknowing]);
    const { conflicts } = await near.replica.conflicts();
    expect(conflicts).toMatchObject([{ kind: "deletion", losers: [{ attributes: { text: "a b c" } }] }]);
    const id = conflicts[0]?.id ?? "";
    const { result } = await unknowing.replica.resolveConflict(id, { action: "restore" });
    await heal([near, far, unknowing]);
    expect(await shown(near, result as Uuid)).toEqual({ text: "a b c" });
  });
});
