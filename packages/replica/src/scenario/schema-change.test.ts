import type { Uuid } from "@concordat/crdt";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import type { Schema } from "../index.js";
import {
  closeAll,
  expectConverged,
  heal,
  pullOnce,
  restart,
  type TestNode,
  topology,
} from "../testing/test-topology.js";
import { apart, conflictsOf, created, expectSameViews, hidden, only, shown } from "../testing/views.js";

const unique: Schema = { email: { unique: true } };
const reference: Schema = { parent: { reference: true } };
const required: Schema = { title: { required: true } };

/** Two replicas in one domain that start without constraints, and pull only on request. */
let a: TestNode;
let b: TestNode;

beforeEach(async () => {
  [a, b] = (await topology(["a", "b"], { attributes: {} })) as [TestNode, TestNode];
});

afterEach(async () => {
  await heal([a, b]);
  await expectConverged([a, b]);
  await closeAll([a, b]);
});

const gone = "3f2b8c1e-9d4a-4e6f-8a7b-5c0d1e2f3a4b";

/** Creates entries on both nodes that violate each of the schemas. */
const mixture = async (): Promise<readonly [Uuid, Uuid]> => {
  const [first, second] = await apart(
    [a, created({ email: "x", title: "first" })],
    [b, created({ email: "x", parent: gone })],
  );
  await heal([a, b]);
  return [first as Uuid, second as Uuid];
};

/** Ways to change the schema of a node. */
const ways: readonly (readonly [name: string, change: (node: TestNode, schema: Schema) => Promise<void>])[] = [
  ["at run time", ({ replica }, schema) => replica.setSchema(schema)],
  ["when the replica is reopened", (node, attributes) => restart(node, { attributes })],
];

describe.each(ways)("a schema that is changed %s", (_, change) => {
  test.each([
    ["unique", unique, [], "unique"],
    ["reference", reference, ["parent"], "reference"],
    ["required", required, [], "invalid"],
  ] as const)(
    "a new schema with %s attributes applies to existing entries until it is removed",
    async (...[, schema, masked, kind]) => {
      const [, second] = await mixture();
      expect(await conflictsOf(a)).toEqual([]);
      await change(a, schema);
      expect(only(await conflictsOf(a)).kind).toBe(kind);
      expect(await hidden(a, second)).toEqual(masked);
      expect((await a.replica.verify()).problems).toEqual([]);
      await change(a, {});
      expect(await conflictsOf(a)).toEqual([]);
      expect(await shown(a, second)).toEqual({ email: "x", parent: gone });
      expect((await a.replica.verify()).problems).toEqual([]);
    },
  );

  test("a schema change between two pulls applies to earlier and later entries, and both nodes agree", async () => {
    const [first] = await apart([a, created({ email: "x" })], [b, created({ email: "y" })]);
    await change(a, unique);
    await pullOnce(a, b);
    const third = await b.replica.create({ email: "x" });
    await pullOnce(a, b);
    expect(await conflictsOf(a)).toMatchObject([{ losers: [{ uuid: third }] }]);
    expect(await shown(b, third)).toEqual({ email: "x" });
    await expect(a.replica.create({ email: "y" })).rejects.toMatchObject({ code: "unique_violation" });
    await b.replica.create({ email: "y" });
    await pullOnce(b, a);
    await pullOnce(a, b);
    await change(b, unique);
    await expectConverged([a, b]);
    await expectSameViews([a, b]);
    expect(await shown(b, first as Uuid)).toEqual({ email: "x" });
    expect(await conflictsOf(b)).toHaveLength(2);
  });

  test("a new index covers entries that were written without it", async () => {
    await change(a, unique);
    await a.replica.create({ email: "x" });
    await change(a, {});
    const [again, other] = [await a.replica.create({ email: "x" }), await a.replica.create({ email: "y" })];
    await a.replica.delete(other);
    await change(a, unique);
    expect(await conflictsOf(a)).toMatchObject([{ losers: [{ uuid: again }] }]);
    await expect(a.replica.create({ email: "x" })).rejects.toMatchObject({ code: "unique_violation" });
    await a.replica.create({ email: "y" });
  });

  test("moving `unique` to another attribute releases the unique values of the original attribute", async () => {
    await mixture();
    await change(a, unique);
    await change(a, { title: { unique: true } });
    expect(await conflictsOf(a)).toEqual([]);
    await a.replica.create({ email: "x" });
    await expect(a.replica.create({ title: "first" })).rejects.toMatchObject({ code: "unique_violation" });
  });

  test.each([
    ["unique", reference, unique],
    ["reference", unique, reference],
    ["invalid", unique, required],
  ] as const)("adding %s attributes to a schema detects conflicts in existing entries", async (kind, before, more) => {
    await mixture();
    await change(a, before);
    await change(a, { ...before, ...more });
    expect((await conflictsOf(a)).map((conflict) => conflict.kind)).toContain(kind);
    expect(await conflictsOf(a)).toHaveLength(2);
    expect((await a.replica.verify()).problems).toEqual([]);
  });

  test("existing entries are revalidated even if only a validator changes", async () => {
    const holds = (accepts: boolean): Schema => ({
      title: {
        validate: {
          "~standard": {
            version: 1,
            vendor: "by-hand",
            validate: () => (accepts ? {} : { issues: [{ message: "is refused" }] }),
          },
        },
      },
    });
    const [first] = await mixture();
    await change(a, holds(true));
    expect(await conflictsOf(a)).toEqual([]);
    await change(a, holds(false));
    expect(only(await conflictsOf(a)).id).toBe(`invalid.${first}`);
    await change(a, holds(true));
    expect(await conflictsOf(a)).toEqual([]);
  });
});

test("changing uniqueConflict re-evaluates existing duplicates without rebuilding the index", async () => {
  const [first] = await mixture();
  await restart(a, { attributes: unique });
  expect(only(await conflictsOf(a)).winner?.uuid).toBe(first);
  await restart(a, { attributes: unique, uniqueConflict: "all" });
  expect(only(await conflictsOf(a)).winner).toBeUndefined();
  expect(only(await conflictsOf(a)).losers).toHaveLength(2);
});

test("writes that are queued during a schema change are validated against the new schema", async () => {
  const [changing, writing] = await Promise.allSettled([a.replica.setSchema(required), a.replica.create({})]);
  expect(changing.status).toBe("fulfilled");
  expect(writing).toMatchObject({ status: "rejected", reason: { code: "entry_invalid" } });
});
