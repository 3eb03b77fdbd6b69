/*
 * These tests cover entries that violate a required attribute or a validator. A local write that causes such a
 * violation is rejected. If a merge or a node with another schema causes the violation, the entry stays visible and is
 * listed as a conflict, and replication continues. See packages/crdt/src/README.md.
 */

import type { Uuid } from "@concordat/crdt";
import { type } from "arktype";
import * as valibot from "valibot";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { z } from "zod";
import { REMOVE, type Schema, type StandardResult, type StandardSchema } from "../index.js";
import {
  closeAll,
  createEntries,
  expectConverged,
  heal,
  pullOnce,
  refreshFrom,
  type TestNode,
  testNode,
  topology,
} from "../testing/test-topology.js";
import { apart, conflictsOf, created, expectSameViews, only, shown } from "../testing/views.js";

/** A hand-written validator. */
const standard = (validate: (value: unknown) => StandardResult | Promise<StandardResult>): StandardSchema => ({
  "~standard": { version: 1, vendor: "by-hand", validate },
});

const accepted: StandardResult = {};
const refused = (message: string): StandardResult => ({ issues: [{ message }] });

const address = standard((value) => (String(value).includes("@") ? accepted : refused("is no address")));
const atMostTwo = standard((value) => ((value as unknown[]).length <= 2 ? accepted : refused("are more than two")));

const attributes: Schema = {
  tags: { merge: "set", required: true, validate: atMostTwo },
  email: { validate: address },
};

/** Three replicas in one domain that pull only on request. After each test, their data must be equal. */
let a: TestNode;
let b: TestNode;
let c: TestNode;
let nodes: readonly TestNode[] = [];

const begin = async (schema: Schema): Promise<void> => {
  await closeAll(nodes);
  nodes = await topology(["a", "b", "c"], { attributes: schema });
  [a, b, c] = nodes as [TestNode, TestNode, TestNode];
};

beforeEach(() => begin(attributes));

afterEach(async () => {
  await heal(nodes);
  await expectConverged(nodes);
  await closeAll(nodes);
  nodes = [];
});

const tagged =
  (uuid: Uuid, change: { readonly add?: readonly string[]; readonly remove?: readonly string[] }) =>
  ({ replica }: TestNode): Promise<void> =>
    replica.modify(uuid, { tags: change });

test("a pulled change is validated against the whole schema, regardless of which attribute it modifies", async () => {
  await begin({
    one: { required: true },
    two: { required: true },
    left: { reference: true },
    right: { reference: true },
  });
  a.replica.setSchema({});
  const target = await a.replica.create({ one: 1, two: 2 });
  const uuid = await a.replica.create({ two: 2, left: target, right: target });
  await heal(nodes);
  expect(only(await conflictsOf(b)).message).toContain('"one" is required');
  await a.replica.modify(uuid, { one: 1 });
  await pullOnce(b, a);
  expect(await conflictsOf(b)).toEqual([]);
  await a.replica.modify(uuid, { left: 3 });
  await pullOnce(b, a);
  expect((await b.replica.verify()).problems).toEqual([]);
  await b.replica.modify(uuid, { left: target });
});

describe("two valid writes that are invalid together", () => {
  test("concurrent removals that empty a required attribute are listed as a conflict", async () => {
    const uuid = await a.replica.create({ tags: ["x", "y"], title: "one" });
    await heal(nodes);
    await apart([a, tagged(uuid, { remove: ["x"] })], [b, tagged(uuid, { remove: ["y"] })]);
    await heal(nodes);
    await expectSameViews(nodes);
    expect(await shown(c, uuid)).toEqual({ title: "one" });
    const conflict = only(await conflictsOf(c));
    expect(conflict).toMatchObject({
      id: `invalid.${uuid}`,
      kind: "invalid",
      uuid,
      attribute: undefined,
      message: expect.stringContaining('"tags" is required'),
      winner: undefined,
      losers: [{ uuid, attributes: { title: "one" } }],
      resolutions: [],
    });
    expect(await c.replica.conflict(conflict.id)).toEqual(conflict);
    await expect(c.replica.resolveConflict(conflict.id, { action: "keep-winner" })).rejects.toMatchObject({
      code: "invalid_change",
      message: expect.stringContaining("resolved by writing"),
    });
    await c.replica.modify(uuid, { tags: ["z"] });
    await heal(nodes);
    for (const node of nodes) expect(await conflictsOf(node)).toEqual([]);
  });

  test("a merged value that fails validation remains visible, and is listed as a conflict until it is corrected", async () => {
    const uuid = await a.replica.create({ tags: ["x"] });
    await heal(nodes);
    await apart([a, tagged(uuid, { add: ["y"] })], [b, tagged(uuid, { add: ["z"] })]);
    await heal(nodes);
    await expectSameViews(nodes);
    expect(await shown(c, uuid)).toEqual({ tags: ["x", "y", "z"] });
    expect(only(await conflictsOf(c)).message).toContain('"tags": are more than two');
    await b.replica.modify(uuid, { tags: { remove: ["x"] } });
    await heal(nodes);
    for (const node of nodes) expect(await conflictsOf(node)).toEqual([]);
  });

  test("an invalid entry can be deleted or modified, but a write cannot introduce new violations", async () => {
    const uuid = await a.replica.create({ tags: ["x"] });
    await heal(nodes);
    await apart([a, tagged(uuid, { add: ["y"] })], [b, tagged(uuid, { add: ["z"] })]);
    await heal(nodes);
    await c.replica.modify(uuid, { title: "changed" });
    await expect(c.replica.modify(uuid, { email: "nobody" })).rejects.toMatchObject({ code: "entry_invalid" });
    await c.replica.delete(uuid);
    await heal(nodes);
    for (const node of nodes) expect(await conflictsOf(node)).toEqual([]);
  });

  test("an invalid entry is still listed as a conflict after a refresh", async () => {
    const uuid = await a.replica.create({ tags: ["x", "y"] });
    await heal(nodes);
    await apart([a, tagged(uuid, { remove: ["x"] })], [b, tagged(uuid, { remove: ["y"] })]);
    await heal(nodes);
    const d = await testNode("d", { attributes });
    await refreshFrom(d, a);
    expect(only(await conflictsOf(d)).id).toBe(`invalid.${uuid}`);
    await expectConverged([a, d]);
    await closeAll([d]);
  });
});

describe("an entry that violates the schema of the node that pulls it", () => {
  test("an invalid entry from a partner is stored and listed as a conflict, and replication continues", async () => {
    await b.replica.setSchema({});
    const bad = await b.replica.create({ email: "nobody" });
    const uuids = await createEntries(b, 6);
    expect(await pullOnce(a, b)).toEqual({ kind: "applied", entries: 7 });
    expect(await shown(a, bad)).toEqual({ email: "nobody" });
    const conflict = await a.replica.conflict(`invalid.${bad}`);
    expect(conflict?.message).toContain('"tags" is required; "email" is no address');
    for (const uuid of uuids) expect(await a.replica.conflict(`invalid.${uuid}`)).toBeDefined();
    expect(await conflictsOf(b)).toEqual([]);
    await pullOnce(c, a);
    expect(await conflictsOf(c)).toEqual(await conflictsOf(a));
  });
});

describe("a local write that violates the schema", () => {
  const invalid = { code: "entry_invalid" };

  test("the error for an invalid write names the attribute and the reason", async () => {
    await expect(a.replica.create({ title: "untagged" })).rejects.toMatchObject({
      ...invalid,
      message: expect.stringContaining('"tags" is required'),
    });
    await expect(a.replica.create({ tags: ["x"], email: "nobody" })).rejects.toMatchObject({
      ...invalid,
      message: expect.stringMatching(/Invalid entry \S+: "email" is no address/),
    });
    const uuid = await a.replica.create({ tags: ["x"], email: "some@body" });
    for (const change of [{ tags: REMOVE }, { tags: { remove: ["x"] } }, { email: "nobody" }])
      await expect(a.replica.modify(uuid, change)).rejects.toMatchObject(invalid);
    expect(await shown(a, uuid)).toEqual({ tags: ["x"], email: "some@body" });
  });

  test("an invalid write rolls back its transaction, and does not consume a change ID", async () => {
    const kept = await a.replica.create({ tags: ["x"] });
    const [before, digest] = [a.replica.ruv(), await a.replica.digest()];
    const writing = a.replica.transact(async (transaction) => {
      await transaction.create({ tags: ["y"] });
      await transaction.modify(kept, { title: "changed" });
      await transaction.create({ title: "untagged" });
    });
    await expect(writing).rejects.toMatchObject(invalid);
    expect(a.replica.ruv()).toBe(before);
    expect(await a.replica.digest()).toEqual(digest);
    expect(await shown(a, kept)).toEqual({ tags: ["x"] });
  });

  test("the schema is checked only at the end of a transaction", async () => {
    const { result } = await a.replica.transact(async (transaction) => {
      const uuid = await transaction.create({ email: "nobody" });
      await transaction.modify(uuid, { tags: ["x"], email: "some@body" });
      return uuid;
    });
    expect(await shown(a, result)).toEqual({ tags: ["x"], email: "some@body" });
  });

  test("an invalid write does not affect other transactions in the same commit", async () => {
    const writes = [{ tags: ["x"] }, { title: "untagged" }, { tags: ["y"] }];
    const outcomes = await Promise.allSettled(writes.map((write) => a.replica.create(write)));
    expect(outcomes.map(({ status }) => status)).toEqual(["fulfilled", "rejected", "fulfilled"]);
  });
});

describe.each<readonly [name: string, validate: StandardSchema]>([
  ["by hand", address],
  ["by zod", z.email()],
  ["by valibot", valibot.pipe(valibot.string(), valibot.email())],
  ["by arktype", type("string.email")],
])("a validator %s", (_, validate) => {
  beforeEach(() => begin({ email: { validate } }));

  test("a validator rejects invalid local writes, and invalid remote values are listed as conflicts", async () => {
    const good = await a.replica.create({ email: "some@body.net" });
    for (const email of ["nobody", 7])
      await expect(a.replica.create({ email })).rejects.toMatchObject({ code: "entry_invalid" });
    await b.replica.setSchema({});
    const bad = await b.replica.create({ email: "nobody" });
    await heal(nodes);
    expect(only(await conflictsOf(a))).toMatchObject({ id: `invalid.${bad}`, losers: [{ uuid: bad }] });
    expect(await shown(c, good)).toEqual({ email: "some@body.net" });
    expect(await conflictsOf(c)).toEqual(await conflictsOf(a));
  });
});

describe("a validator that returns no result", () => {
  test.each<readonly [name: string, message: string, validate: StandardSchema]>([
    [
      "throws",
      "out of order",
      standard(() => {
        throw new Error("out of order");
      }),
    ],
    ["is asynchronous", "synchronous validator", standard(() => Promise.resolve(accepted))],
    ["is asynchronous, and rejects", "synchronous validator", standard(() => Promise.reject(new Error("too late")))],
    ["returns an empty list of issues", "rejected by its validator", standard(() => ({ issues: [] }))],
  ])("a validator that %s rejects every value, and replication continues", async (_, message, validate) => {
    await a.replica.setSchema({ email: { validate } });
    const expected = expect.stringContaining(message);
    await expect(a.replica.create({ email: "x" })).rejects.toMatchObject({ code: "entry_invalid", message: expected });
    const uuid = await b.replica.create({ tags: ["x"], email: "some@body" });
    const after = await b.replica.create({ tags: ["x"] });
    await pullOnce(a, b);
    expect(only(await conflictsOf(a))).toMatchObject({ id: `invalid.${uuid}`, message: expected });
    expect(await shown(a, after)).toEqual({ tags: ["x"] });
    await a.replica.create({ title: "no address" });
    await a.replica.setSchema(attributes);
  });
});

describe("nodes whose schemas differ", () => {
  test("nodes that declare different merge types converge, and each reads only the values that its type supports", async () => {
    await a.replica.setSchema({ tags: { merge: "set" } });
    await b.replica.setSchema({});
    await c.replica.setSchema({ tags: { merge: "counter" } });
    const shownTags = () => Promise.all(nodes.map(async ({ replica }) => (await replica.get(uuid))?.attributes.tags));
    const uuid = await a.replica.create({ tags: ["x"] });
    await heal(nodes);
    await apart([a, tagged(uuid, { add: ["y"] })], [b, ({ replica }) => replica.modify(uuid, { tags: "text" })]);
    await heal(nodes);
    await expectConverged(nodes);
    expect(await shownTags()).toEqual([["y", "text"], "text", undefined]);
    c.clock.micros += 10_000;
    await c.replica.modify(uuid, { tags: { increment: 3 } });
    await heal(nodes);
    expect(await shownTags()).toEqual([["y", "text"], 3, 3]);
    // Writing a complete value replaces all the values that the writer had seen, regardless of merge type.
    for (const { clock } of nodes) clock.micros = c.clock.micros + 10_000;
    await a.replica.modify(uuid, { tags: ["z"] });
    await heal(nodes);
    expect(await shownTags()).toEqual([["z"], ["z"], 0]);
    for (const { replica } of nodes.slice(0, 2)) expect((await replica.conflicts()).conflicts).toEqual([]);
  });

  test("nodes with different constraints return different views of the same data", async () => {
    await a.replica.setSchema({ email: { unique: true } });
    await b.replica.setSchema({ parent: { reference: true } });
    await c.replica.setSchema({ title: { required: true } });
    const gone = "3f2b8c1e-9d4a-4e6f-8a7b-5c0d1e2f3a4b";
    const [first, second] = (await apart(
      [a, created({ title: "one", email: "x@y" })],
      [b, created({ email: "x@y" })],
    )) as [Uuid, Uuid];
    await a.replica.modify(first, { parent: gone });
    await heal(nodes);
    await expectConverged(nodes);
    const views = await Promise.all(nodes.map(async (node) => [await shown(node, first), await shown(node, second)]));
    const all = { title: "one", email: "x@y", parent: gone };
    expect(views).toEqual([
      [all, { email: "x@y" }],
      [{ title: "one", email: "x@y" }, { email: "x@y" }],
      [all, { email: "x@y" }],
    ]);
    const kinds = await Promise.all(nodes.map(async (node) => (await conflictsOf(node)).map(({ kind }) => kind)));
    expect(kinds).toEqual([["unique"], ["reference"], ["invalid"]]);
  });
});

describe("the list of conflicts", () => {
  test("the paginated conflict list includes every type of conflict, and each can be looked up by its ID", async () => {
    await begin({ email: { unique: true }, parent: { reference: true }, title: { required: true } });
    const gone = "3f2b8c1e-9d4a-4e6f-8a7b-5c0d1e2f3a4b";
    const uuid = await a.replica.create({ title: "one" });
    await heal(nodes);
    await b.replica.setSchema({});
    await apart<unknown>(
      [a, ({ replica }) => replica.modify(uuid, { title: "by a" })],
      [b, ({ replica }) => replica.modify(uuid, { title: "by b" })],
      [a, created({ title: "two", email: "x", parent: gone })],
      [b, created({ email: "x", parent: gone })],
    );
    await b.replica.setSchema(a.options.attributes ?? {});
    await heal(nodes);
    await expectSameViews(nodes);
    const all = await conflictsOf(c);
    expect(all.map(({ kind }) => kind)).toEqual(["overwrite", "unique", "reference", "reference", "invalid"]);
    const paged: unknown[] = [];
    for (let after: string | undefined, more = true; more; more = after !== undefined) {
      const page = await c.replica.conflicts({ limit: 1, ...(after !== undefined && { after }) });
      paged.push(...page.conflicts);
      after = page.next;
    }
    expect(paged).toEqual(all);
    for (const conflict of all) expect(await c.replica.conflict(conflict.id)).toEqual(conflict);
  });

  test("rejects unknown conflict IDs", async () => {
    const uuid = await a.replica.create({ tags: ["x"] });
    const ids = [`invalid.${uuid}`, `invalid.${uuid}.x`, `reference.${uuid}.${uuid}.parent`, `reference.${uuid}`];
    for (const id of [...ids, `unique.${"0".repeat(40)}`, "unique.x", "invalid.x"]) {
      expect(await a.replica.conflict(id), id).toBeUndefined();
      const resolving = a.replica.resolveConflict(id, { action: "keep-winner" });
      await expect(resolving, id).rejects.toMatchObject({ code: "conflict_not_found" });
    }
  });
});

test("a conflict over a required unique value is resolved by writing another value", async () => {
  await begin({ email: { unique: true, required: true } });
  const [, second] = await apart([a, created({ email: "x" })], [b, created({ email: "x" })]);
  await heal(nodes);
  const { id, resolutions } = only(await conflictsOf(c));
  expect(resolutions).toEqual([]);
  const resolving = c.replica.resolveConflict(id, { action: "keep-winner" });
  await expect(resolving).rejects.toMatchObject({ code: "invalid_change" });
  expect(await conflictsOf(c)).toMatchObject([{ id }]);
  await c.replica.modify(second as Uuid, { email: "y" });
  await heal(nodes);
  await expectSameViews(nodes);
  expect(await conflictsOf(c)).toEqual([]);
});
