import { randomUuid, type Uuid, type Value } from "@concordat/crdt";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { withRemovals } from "../api/removal.js";
import { type Entry, ReplicaError, type Schema } from "../index.js";
import { type ExposedStorage, exposedStorage, rawRows } from "../testing/raw-rows.js";
import {
  closeAll,
  expectConverged,
  expectSound,
  heal,
  pullOnce,
  refreshFrom,
  type TestNode,
  testNode,
} from "../testing/test-topology.js";
import { conflictsOf } from "../testing/views.js";

/** Use more UUIDs than fit in one index row, so that the random histories cross that limit in both directions. */
const UUIDS: readonly Uuid[] = Array.from({ length: 40 }, (_, index) =>
  randomUuid<Uuid>(new Uint8Array(16).fill(index * 5 + 1)),
);

/** The indexed attributes and their merge types differ between these schemas. */
const SCHEMAS: readonly Schema[] = [
  { name: { index: true }, tags: { merge: "set", index: true } },
  { name: { index: true, unique: true }, tags: { merge: "set" }, parent: { reference: true, index: true } },
  { name: { merge: "set" }, tags: { index: true }, parent: { index: true } },
  {},
];

const LONG = "a value that is longer than what is its own name in a key ".repeat(2);

/** Values that a faulty equality check would wrongly treat as equal or as different. */
const VALUES: readonly Value[] = [
  "x",
  "",
  "1",
  LONG,
  1,
  1.5,
  2 ** 53,
  2n ** 53n,
  2n ** 53n + 1n,
  2 ** 70,
  true,
  false,
  new Uint8Array([1]),
  { deep: 1 },
  ["x", 1],
  ["x", ["x"]],
  UUIDS[1] as Uuid,
  "no uuid",
];

const value = fc.constantFrom(...VALUES);
const attribute = fc.constantFrom("name", "tags", "parent");
const at = fc.nat(1);
const range = fc.tuple(fc.nat(UUIDS.length), fc.nat(UUIDS.length)).map(([one, other]) => ({
  from: Math.min(one, other),
  to: Math.max(one, other),
}));

const step = fc.oneof(
  {
    weight: 6,
    arbitrary: fc.record({
      kind: fc.constant("write" as const),
      at,
      range,
      attribute,
      value: fc.option(value, { nil: undefined }),
    }),
  },
  {
    weight: 3,
    arbitrary: fc.record({ kind: fc.constant("write-one" as const), at, entry: fc.nat(4), attribute, value }),
  },
  { weight: 1, arbitrary: fc.record({ kind: fc.constant("delete" as const), at, range }) },
  { weight: 3, arbitrary: fc.record({ kind: fc.constant("pull" as const), at }) },
  {
    weight: 1,
    arbitrary: fc.record({ kind: fc.constant("schema" as const), at, schema: fc.constantFrom(...SCHEMAS) }),
  },
  { weight: 1, arbitrary: fc.record({ kind: fc.constant("refresh" as const), at }) },
);

type Step = typeof step extends fc.Arbitrary<infer T> ? T : never;

test("an index lookup matches a full scan after any sequence of writes, merges, deletions and schema changes", async () => {
  await fc.assert(
    fc.property(
      fc.array(step, { minLength: 3, maxLength: 20 }),
      fc.constantFrom(...SCHEMAS.slice(0, 3)),
      fc.integer({ min: 1, max: 50 }),
      async (steps, attributes, limit) => {
        const storages = [exposedStorage(), exposedStorage()] as const;
        const nodes = [
          await testNode("a", { storage: storages[0], attributes }),
          await testNode("b", { storage: storages[1], attributes }),
        ] as const;
        await refreshFrom(nodes[1], nodes[0]);
        for (const one of steps) await play(nodes, one);
        for (const [index, node] of nodes.entries()) await expectFound(node, storages[index] as ExposedStorage, limit);
        await expectSound(nodes);
        await heal(nodes);
        await expectConverged(nodes);
        for (const [index, node] of nodes.entries()) await expectFound(node, storages[index] as ExposedStorage, limit);
        await closeAll(nodes);
      },
    ),
    { numRuns: Number(process.env.CONCORDAT_PROPERTY_RUNS ?? 20) },
  );
});

const REFUSALS: ReadonlySet<string> = new Set([
  "entry_deleted",
  "entry_invalid",
  "entry_not_found",
  "unique_violation",
  "invalid_change",
]);

const play = async (nodes: readonly [TestNode, TestNode], one: Step): Promise<void> => {
  const [node, other] = one.at === 0 ? nodes : [nodes[1], nodes[0]];
  node.clock.micros += 1_000;
  try {
    switch (one.kind) {
      case "write":
        return await writeAll(node, UUIDS.slice(one.range.from, one.range.to), one.attribute, one.value);
      case "write-one":
        return await writeAll(node, UUIDS.slice(one.entry, one.entry + 1), one.attribute, one.value);
      case "delete":
        await node.replica.transact(async (transaction) => {
          for (const uuid of UUIDS.slice(one.range.from, one.range.to))
            if ((await transaction.lookup(uuid)).kind === "live") await transaction.delete(uuid);
        });
        return;
      case "pull":
        return void (await pullOnce(node, other));
      case "schema":
        return await node.replica.setSchema(one.schema);
      case "refresh":
        return void (await refreshFrom(node, other, { discardLocalChanges: true }));
    }
  } catch (error) {
    if (!(error instanceof ReplicaError && REFUSALS.has(error.code))) throw error;
  }
};

/**
 * Writes `value` to each entry, creating the entry first if it does not exist. If two nodes both create an entry, its
 * UUID has two creations.
 */
const writeAll = async (
  { replica }: TestNode,
  uuids: readonly Uuid[],
  attribute: string,
  value: Value | undefined,
): Promise<void> => {
  await replica.transact(async (transaction) => {
    for (const uuid of uuids) {
      const { kind } = await transaction.lookup(uuid);
      if (kind === "absent") await transaction.create({}, { uuid });
      const isSet = replica.schema[attribute]?.merge === "set" && value !== undefined;
      if (kind !== "tombstone") await transaction.modify(uuid, withRemovals({ [attribute]: isSet ? [value] : value }));
    }
  });
};

const expectFound = async (node: TestNode, storage: ExposedStorage, limit: number): Promise<void> => {
  const { replica } = node;
  const entries: Entry[] = [];
  for await (const entry of replica.entries()) entries.push(entry);
  const indexed = ["name", "tags", "parent"].filter((name) => replica.schema[name]?.index);
  const conflicts = (await conflictsOf(node)).filter(({ kind }) => kind === "unique");
  for (const attribute of indexed) {
    const losers = conflicts.flatMap((conflict) => (conflict.attribute === attribute ? conflict.losers : []));
    for (const value of VALUES) {
      const expected = entries
        .filter(({ attributes }) => shows(attributes[attribute], value))
        .filter(({ uuid }) => !losers.some((loser) => loser.uuid === uuid && isEqual(loser.value as Value, value)));
      expect(await found(node, attribute, value, limit), `${node.name} ${attribute} ${show(value)}`).toEqual(expected);
    }
  }
  await expectRowsAsMadeAnew(node, storage);
};

const found = async ({ replica }: TestNode, attribute: string, value: Value, limit: number): Promise<Entry[]> => {
  const all: Entry[] = [];
  let after: Uuid | undefined;
  do {
    const { entries, next } = await replica.find({ attribute, value, limit, ...(after && { after }) });
    expect(entries.length).toBeLessThanOrEqual(limit);
    all.push(...entries);
    after = next;
  } while (after !== undefined);
  return all;
};

/** Compares values without encoding them, so that the check is independent of the index. */
const shows = (shown: Value | undefined, value: Value): boolean => {
  if (Array.isArray(shown)) return (shown as readonly Value[]).some((element) => isEqual(element, value));
  return shown !== undefined && isEqual(shown, value);
};

const isEqual = (one: Value, other: Value): boolean => {
  const isNumeric = (some: Value): boolean => typeof some === "number" || typeof some === "bigint";
  // biome-ignore lint/suspicious/noDoubleEquals: a number and a bigint are equal by what they are worth.
  if (isNumeric(one) && isNumeric(other)) return one == other;
  return show(one) === show(other);
};

const show = (value: Value): string =>
  JSON.stringify(value, (_, part) => (typeof part === "bigint" ? `${part}n` : part)) +
  (value instanceof Uint8Array ? " bytes" : "");

const expectRowsAsMadeAnew = async ({ name, replica }: TestNode, { store }: ExposedStorage): Promise<void> => {
  const { schema } = replica;
  const { i, j } = await rawRows(store);
  await replica.setSchema({});
  const none = await rawRows(store);
  expect([...none.i, ...none.j], name).toEqual([]);
  try {
    await replica.setSchema(schema);
  } catch (error) {
    // A partner with another schema may have written a value that this schema cannot modify.
    if (error instanceof ReplicaError && error.code === "invalid_schema") return;
    throw error;
  }
  const anew = await rawRows(store);
  expect({ i, j }, name).toEqual({ i: anew.i, j: anew.j });
};
