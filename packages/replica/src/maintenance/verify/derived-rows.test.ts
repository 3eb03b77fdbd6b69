import { setImmediate } from "node:timers/promises";
import { randomUuid, UUID_BYTES, type Uuid, uuidToBytes } from "@concordat/crdt";
import { joinedBytes } from "@concordat/protocol";
import { memoryStorage, type Operation, type Storage } from "@concordat/storage";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { isMany } from "../../constraint/indexed-values.js";
import { holdersOfRow, holdersRow } from "../../constraint/unique-index.js";
import {
  conflictKey,
  contestedKey,
  indexKey,
  invalidKey,
  memberKey,
  metaKey,
  numberBytes,
  purgeKey,
  referenceKey,
  uniqueKey,
} from "../../database/key-space.js";
import { uuidsIn } from "../../database/rows.js";
import type { Schema } from "../../index.js";
import { REPLICA_LIMITS } from "../../runtime/replica-limits.js";
import {
  changed,
  type ExposedStorage,
  exposedStorage,
  pick,
  type RawRows,
  rawRows,
  removed,
} from "../../testing/raw-rows.js";
import { expectSound, pullOnce, refreshFrom, restart, type TestNode, testNode } from "../../testing/test-topology.js";
import { apart, conflictsOf, created } from "../../testing/views.js";
import { withLimits } from "../../testing/with-limits.js";

const rowOf = (uuids: readonly Uuid[]): Uint8Array => joinedBytes(uuids.map(uuidToBytes));

const attributes: Schema = {
  email: { unique: true },
  parent: { reference: true },
  title: { required: true },
  name: { index: true },
};

/** Two indexed values: a rare one and a common one. */
const FEW = "few";
const MANY = "many";
const MANY_ENTRIES = REPLICA_LIMITS.indexRowEntriesMax + 1;

const ABSENT = randomUuid<Uuid>(new Uint8Array(16).fill(7));

let storage: ExposedStorage;
let node: TestNode;
let tombstone: Uuid;
let sound: Uuid;

/**
 * Sets up the derived rows that these tests damage, with a tombstone, an overwrite, a contested and an uncontested
 * unique value, a reference and an invalid entry.
 */
beforeEach(async () => {
  const other = await testNode("other", { attributes: {} });
  sound = await other.replica.create({ title: "first", email: "alone" });
  storage = exposedStorage();
  node = await testNode("a", { storage, attributes });
  await refreshFrom(node, other);
  await apart<unknown>(
    [node, ({ replica }) => replica.modify(sound, { title: "by a" })],
    [other, ({ replica }) => replica.modify(sound, { title: "by other" })],
    [node, created({ title: "one", email: "x", parent: sound })],
    [other, created({ email: "x" })],
  );
  tombstone = await node.replica.create({ title: "gone" });
  await node.replica.delete(tombstone);
  await node.replica.transact(async (transaction) => {
    for (let at = 0; at < MANY_ENTRIES; at += 1) await transaction.create({ title: "named", name: MANY });
    for (let at = 0; at < 2; at += 1) await transaction.create({ title: "named", name: FEW });
  });
  await pullOnce(node, other);
  await other.replica.close();
  await expectSound([node]);
});

afterEach(() => node.replica.close());

type Damage = (rows: RawRows) => readonly Operation[];

const inflict = async (damage: Damage): Promise<void> =>
  storage.store.commit({ operations: damage(await rawRows(storage.store)) });

const EMPTY = new Uint8Array(0);
const added = (key: Uint8Array, value: Uint8Array = EMPTY): Operation => ({ key, value });

/** Returns the row of a unique value that several entries claim. */
const shared = ({ u }: RawRows) => pick(u.filter(({ value }) => holdersOfRow(value).size > 1));
const alone = ({ u }: RawRows) => pick(u.filter(({ value }) => holdersOfRow(value).size === 1));

/** Returns the index row for the rare value. `many` returns the row for the common value. */
const few = ({ i }: RawRows) => pick(i.filter(({ value }) => !isMany(value)));
const many = ({ i }: RawRows) => pick(i.filter(({ value }) => isMany(value)));

const claimedBy = (uuid: Uuid): Uint8Array =>
  holdersRow(new Map([[uuid, { uuid, changeId: { ts: 1, server: node.replica.serverUuid } }]]));

const found: readonly (readonly [name: string, problem: RegExp, damage: Damage])[] = [
  ["a missing purge row", /purge row of entry \S+ is missing/, ({ p }) => [removed(pick(p))]],
  ["a missing conflict row", /conflict row of entry \S+ is missing/, ({ x }) => [removed(pick(x))]],
  ["a missing reference row", /reference row of entry \S+ is missing/, ({ b }) => [removed(pick(b))]],
  ["a missing invalid row", /invalid row of entry \S+ is missing/, ({ v }) => [removed(pick(v))]],
  ["a missing unique row", /unique row of entry \S+ is missing/, (rows) => [removed(alone(rows))]],
  ["a missing contested row", /2 entries share is not marked as contested/, ({ y }) => [removed(pick(y))]],
  [
    "a purge row with the wrong time",
    /purge row of entry \S+ is missing[\s\S]*purge key space refers to entry \S+, which does not match/,
    ({ p }) => [removed(pick(p)), added(purgeKey(1, tombstone))],
  ],
  [
    "a purge row for a missing entry",
    /purge key space refers to entry \S+, which does not match/,
    () => [added(purgeKey(1, ABSENT))],
  ],
  [
    "a conflict row for a missing entry",
    /conflict key space refers to entry \S+, which does not match/,
    () => [added(conflictKey(ABSENT))],
  ],
  [
    "a surplus conflict row",
    /conflict key space refers to entry \S+, which does not match/,
    () => [added(conflictKey(tombstone))],
  ],
  [
    "a surplus invalid row",
    /invalid key space refers to entry \S+, which does not match/,
    () => [added(invalidKey(sound))],
  ],
  [
    "a surplus reference row",
    /reference key space refers to entry \S+, which does not match/,
    () => [added(referenceKey(tombstone, sound))],
  ],
  [
    "a unique row for a missing entry",
    /unique key space refers to entry \S+, which does not match/,
    () => [added(uniqueKey(new Uint8Array(20)), claimedBy(ABSENT))],
  ],
  [
    "a claim by the wrong entry",
    /unique row of entry \S+ is missing[\s\S]*unique key space refers to entry \S+, which does not match/,
    (rows) => [{ ...alone(rows), value: claimedBy(tombstone) }],
  ],
  [
    "a claim with the wrong change ID",
    /unique row of entry \S+ is missing/,
    (rows) => [{ ...alone(rows), value: claimedBy(sound) }],
  ],
  [
    "one of two claims missing",
    /unique row of entry \S+ is missing[\s\S]*marked as contested, but 1 entries have it/,
    (rows) => [{ ...shared(rows), value: holdersRow(new Map([...holdersOfRow(shared(rows).value)].slice(1))) }],
  ],
  [
    "claims in the wrong order",
    /Malformed unique row: the key has 21 bytes, and the value has \d+/,
    (rows) => [
      { ...shared(rows), value: new Uint8Array([...half(shared(rows).value, 1), ...half(shared(rows).value, 0)]) },
    ],
  ],
  [
    "a truncated unique row",
    /Malformed unique row: the key has 21 bytes, and the value has 39/,
    (rows) => [{ ...alone(rows), value: alone(rows).value.slice(1) }],
  ],
  [
    "a surplus contested row",
    /marked as contested, but 1 entries have it/,
    (rows) => [added(contestedKey(alone(rows).key.slice(1)))],
  ],
  [
    "a contested row for an unclaimed value",
    /marked as contested, but 0 entries have it/,
    () => [added(contestedKey(new Uint8Array(20)))],
  ],
  [
    "a value in a purge row",
    /Malformed purge row: the key has 25 bytes, and the value has 1/,
    ({ p }) => [{ ...pick(p), value: new Uint8Array(1) }],
  ],
  [
    "a value in a contested row",
    /Malformed contested row: the key has 21 bytes, and the value has 1/,
    ({ y }) => [{ ...pick(y), value: new Uint8Array(1) }],
  ],
  [
    "a malformed reference key",
    /Malformed reference row: the key has 17 bytes/,
    ({ b }) => [added(pick(b).key.slice(0, 17))],
  ],
  ["a missing index row of a rare value", /index row of entry \S+ is missing/, (r) => [removed(few(r))]],
  ["a missing index row of a common value", /index row of entry \S+ is missing/, (rows) => [removed(many(rows))]],
  ["a missing member row", /member row of entry \S+ is missing/, ({ j }) => [removed(pick(j))]],
  [
    "an overflow row with only a few members",
    /marked as overflowing, but only 2 entries/,
    ({ j }) => j.slice(2).map(removed),
  ],
  [
    "a short index row marked as overflowing",
    /member row of entry \S+ is missing[\s\S]*marked as overflowing, but only 0 entries/,
    (rows) => [{ ...few(rows), value: numberBytes(2) }],
  ],
  [
    "an overflow row with the wrong count",
    new RegExp(`index row counts 100 entries, but ${MANY_ENTRIES}`),
    (rows) => [{ ...many(rows), value: numberBytes(100) }],
  ],
  [
    "an empty row",
    /Malformed index row: the key has \d+ bytes, and the value has 0/,
    (rows) => [{ ...few(rows), value: EMPTY }],
  ],
  [
    "an index row that lacks an entry",
    /index row of entry \S+ is missing/,
    (rows) => [{ ...few(rows), value: few(rows).value.slice(16) }],
  ],
  [
    "an index row with a surplus entry",
    /index key space refers to entry \S+, which does not match/,
    (rows) => [{ ...few(rows), value: rowOf([...uuidsIn(few(rows).value), sound].sort()) }],
  ],
  [
    "an index row in the wrong order",
    /Malformed index row: the key has \d+ bytes, and the value has 32/,
    (rows) => [{ ...few(rows), value: new Uint8Array([...half(few(rows).value, 1), ...half(few(rows).value, 0)]) }],
  ],
  [
    "a truncated index row",
    /Malformed index row: the key has \d+ bytes, and the value has 31/,
    (rows) => [{ ...few(rows), value: few(rows).value.slice(1) }],
  ],
  [
    "an index row for a value that no entry has",
    /index key space refers to entry \S+, which does not match/,
    () => [added(indexKey(new Uint8Array(20)), rowOf([sound]))],
  ],
  [
    "a surplus member row",
    /member key space refers to entry \S+, which does not match/,
    (rows) => [added(memberKey(many(rows).key, uuidToBytes(sound)))],
  ],
  [
    "a member row for a missing entry",
    /member key space refers to entry \S+, which does not match/,
    (rows) => [added(memberKey(many(rows).key, uuidToBytes(ABSENT)))],
  ],
  [
    "a member row for a value that does not overflow",
    /member key space refers to entry \S+, which does not match/,
    (rows) => [added(memberKey(few(rows).key, few(rows).value.slice(0, UUID_BYTES)))],
  ],
  [
    "a value in a member row",
    /Malformed member row: the key has \d+ bytes, and the value has 1/,
    ({ j }) => [{ ...pick(j), value: new Uint8Array(1) }],
  ],
  [
    "a malformed member key",
    /Malformed member row: the key has 17 bytes/,
    ({ j }) => [added(pick(j).key.slice(0, 17))],
  ],
  [
    "index rows that are not marked as complete",
    /constraint rows are incomplete, or were built for a different schema/,
    () => [{ key: metaKey("constraints"), value: undefined }],
  ],
  [
    "leftover rows of a missing entry",
    /reference key space refers to entry \S+, which does not match/,
    ({ b, e }) => e.filter(({ key }) => sameTail(key, pick(b).key)).map(removed),
  ],
];

const half = (bytes: Uint8Array, index: 0 | 1): Uint8Array =>
  bytes.subarray((index * bytes.length) / 2, ((index + 1) * bytes.length) / 2);

/** Returns whether `entry` is the key of the referring entry in the row `reference`. */
const sameTail = (entry: Uint8Array, reference: Uint8Array): boolean =>
  Buffer.compare(entry.subarray(1), reference.subarray(17)) === 0;

describe("verify detects damage to derived rows:", () => {
  for (const [name, problem, damage] of found) {
    test(name, async () => {
      await inflict(damage);
      expect((await node.replica.verify()).problems.join("\n")).toMatch(problem);
    });
  }
});

test("the test database has rows in every key space that these tests damage", async () => {
  const { b, i, j, p, u, v, x, y } = await rawRows(storage.store);
  expect([b, i, j, p, u, v, x, y].map(({ length }) => length)).toEqual([1, 2, MANY_ENTRIES, 1, 2, 1, 1, 1]);
  expect((await conflictsOf(node)).map(({ kind }) => kind)).toEqual(["overwrite", "unique", "invalid"]);
});

test("an unreadable entry is reported once, with no follow-on errors for its derived rows", async () => {
  const { b } = await rawRows(storage.store);
  await inflict(({ e }) =>
    e.filter(({ key }) => sameTail(key, pick(b).key)).map((row) => changed(row, (value) => value.fill(0xff, 8))),
  );
  const { problems } = await node.replica.verify();
  expect(problems.filter((problem) => problem.includes("row"))).toEqual([]);
  expect(problems[0]).toMatch(/cannot be decoded/);
});

test("switching to another schema and back repairs missing and extra index rows", async () => {
  await inflict(({ i, j, u, v }) => [...[...i, ...j, ...u, ...v].map(removed), added(invalidKey(ABSENT))]);
  expect((await node.replica.verify()).problems).not.toEqual([]);
  await restart(node, { attributes: {} });
  await expectSound([node]);
  await restart(node);
  await expectSound([node]);
});

test("a schema without constraints leaves no constraint rows", async () => {
  await node.replica.setSchema({});
  await expectSound([node]);
  const { b, i, j, u, v, y } = await rawRows(storage.store);
  expect([b, i, j, u, v, y].map(({ length }) => length)).toEqual([0, 0, 0, 0, 0, 0]);
});

test("index rows are complete when building them takes several commits", async () => {
  const big = await testNode("big", { storage: lateStorage(), attributes: {} });
  // Every value spans several batches of the index build. The data includes rare values, common values and duplicated
  // unique values.
  const wordsOf = (at: number) => Array.from({ length: 100 }, (_, word) => `${at % 20}-${word}`);
  for (let at = 0; at < 180; at += 1) {
    await big.replica.create({ words: [`third ${at % 3}`, ...wordsOf(at)], email: `${at % 90}` });
  }
  const schema: Schema = { words: { index: true }, email: { unique: true } };
  await withLimits({ indexRunBytesMax: 256 << 10, pageRowsMax: 16 }, () => big.replica.setSchema(schema));
  await expectSound([big]);
  await big.replica.close();
});

/** Delays commits, so that a caller that fails to await a commit reads the old rows. */
const lateStorage = (): Storage => {
  const inner = memoryStorage();
  const openStore = inner.openStore.bind(inner);
  inner.openStore = async (name) => {
    const store = await openStore(name);
    const commit = store.commit.bind(store);
    store.commit = (batch) => setImmediate().then(() => commit(batch));
    return store;
  };
  return inner;
};
