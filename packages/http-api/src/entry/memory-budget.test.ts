import type { Uuid } from "@concordat/crdt";
import { type AttributeChanges, type Attributes, openReplica, type Replica } from "@concordat/replica";
import { memoryStorage } from "@concordat/storage";
import { afterAll, beforeAll, expect, it } from "vitest";
import type { EntryOperation } from "./entry-operation.js";
import { expectFitsInHeap } from "./memory-budget.js";

const MIB = 2 ** 20;
/** A tiny heap keeps the requests small. Half of it is the budget. */
const HEAP_BYTES = 2 * MIB;

const times = <T>(length: number, make: (at: number) => T): T[] => Array.from({ length }, (_, at) => make(at));
const columns = (count: number, prefix = "c", offset = 0) =>
  Object.fromEntries(times(count, (at) => [`${prefix}${at}`, offset + at]));
const creations = (count: number, row: (at: number) => Attributes): EntryOperation[] =>
  times(count, (at) => ({ op: "create", uuid: undefined, attributes: row(at) }));

let replica: Replica;
beforeAll(async () => {
  const indexed = Object.fromEntries(times(30, (at) => [`indexed${at}`, { index: true }]));
  replica = await openReplica({
    storage: memoryStorage(),
    attributes: {
      tags: { merge: "set" },
      prices: { merge: "map" },
      members: { merge: "set", index: true },
      codes: { merge: "set", unique: true },
      ...indexed,
    },
  });
});
afterAll(() => replica.close());

const verdictOn = (operations: readonly EntryOperation[], heapBytes = HEAP_BYTES): Promise<unknown> =>
  replica
    .transact((transaction) => expectFitsInHeap(transaction, operations, heapBytes))
    .then(
      () => "fits",
      ({ code }) => code,
    );

it.for<[string, (at: number) => Attributes, string]>([
  ["30 attributes", () => columns(30), "fits"],
  ["60 attributes", () => columns(60), "body_too_large"],
  ["30 indexed attributes", (at) => columns(30, "indexed", at), "body_too_large"],
  ["30 indexed attributes with the same values", () => columns(30, "indexed"), "fits"],
  ["30 attributes with names of their own", (at) => columns(30, `row${at}-`), "body_too_large"],
  ["100 values in a JSON document", () => ({ document: columns(100) }), "fits"],
  ["100 keys in a map", () => ({ prices: columns(100) }), "body_too_large"],
  ["100 elements in a set", () => ({ tags: times(100, (at) => at) }), "body_too_large"],
])("weighs 100 creations with %s", async ([, row, expected]) => {
  expect(await verdictOn(creations(100, row))).toBe(expected);
});

it("counts the current values of the entries, unless the request writes only one entry", async () => {
  const uuids: Uuid[] = [await replica.create(columns(2_500)), await replica.create(columns(2_500))];
  const deletions = uuids.map((uuid): EntryOperation => ({ op: "delete", uuid, precondition: undefined }));
  expect(await verdictOn(deletions)).toBe("body_too_large");
  expect(await verdictOn(deletions.slice(1))).toBe("fits");
});

const OPERATIONS = {
  flag: (uuid: Uuid) => modification(uuid, { flag: true }),
  add: (uuid: Uuid) => modification(uuid, { members: { add: ["newcomer"] } }),
  clear: (uuid: Uuid) => modification(uuid, { members: undefined }),
  delete: (uuid: Uuid): EntryOperation => ({ op: "delete", uuid, precondition: undefined }),
};

const modification = (uuid: Uuid, changes: AttributeChanges): EntryOperation => ({
  op: "modify",
  ...{ uuid, changes, seen: undefined, precondition: undefined },
});

const long = (at: number, length: number, letter = "x"): string => `${at}`.padEnd(length, letter);
const ownMembers = (entry: number) => ({ members: times(1_000, (at) => `${entry}-${at}`) });

it.for<[keyof typeof OPERATIONS, string, (entry: number) => Attributes, string]>([
  ["flag", "a long string", () => ({ text: long(0, MIB / 2) }), "fits"],
  ["delete", "a long string that is not ASCII", () => ({ text: long(0, MIB, "é") }), "fits"],
  ["delete", "a JSON document", () => ({ lines: times(5_000, (at) => ({ at })) }), "fits"],
  ["flag", "long values in a map", () => ({ prices: { a: long(0, MIB / 2) } }), "fits"],
  ["flag", "indexed members", ownMembers, "fits"],
  ["add", "indexed members", ownMembers, "fits"],
  ["clear", "indexed members", ownMembers, "body_too_large"],
  ["delete", "indexed members", ownMembers, "body_too_large"],
  ["delete", "the same indexed members", () => ({ members: times(700, (at) => at) }), "fits"],
  ["flag", "long strings in a set", () => ({ tags: times(300, (at) => long(at, 1_000)) }), "body_too_large"],
  ["flag", "wide strings in a set", () => ({ tags: times(300, (at) => long(at, 333, "語")) }), "body_too_large"],
  ["flag", "objects in a set", () => ({ tags: times(300, (at) => ({ text: long(at, 1_000) })) }), "body_too_large"],
  ["flag", "long keys in a map", () => ({ prices: columns(600, long(0, 240)) }), "body_too_large"],
])("weighs the operation %s on four stored entries with %s", async ([name, , row, expected]) => {
  const uuids = await Promise.all(times(4, (entry) => replica.create(row(entry))));
  expect(await verdictOn(uuids.map(OPERATIONS[name]))).toBe(expected);
});

const ownCodes = (entry: number, prefix: string) => ({ codes: times(8, (at) => `${prefix}-${entry}-${at}`) });

it.for<[string, (entry: number) => Attributes, (entry: number) => Attributes, string]>([
  ["overwrites attributes", () => columns(19), () => columns(19, "c", 1), "fits"],
  ["overwrites a map", () => ({ prices: columns(16) }), () => ({ prices: columns(16, "c", 1) }), "fits"],
  ["overwrites a set", () => ({ tags: times(32, (at) => at) }), () => ({ tags: times(32, (at) => at + 1) }), "fits"],
  ["keeps unique values", (at) => ownCodes(at, "kept"), (at) => ({ ...ownCodes(at, "kept"), flag: true }), "fits"],
  ["changes unique values", (at) => ownCodes(at, "old"), (at) => ownCodes(at, "new"), "body_too_large"],
  ["removes attributes", () => columns(32), () => ({ flag: true }), "body_too_large"],
])("weighs a put that %s in 100 entries", async ([, before, after, expected]) => {
  const uuids = await Promise.all(times(100, (entry) => replica.create(before(entry))));
  const puts = uuids.map(
    (uuid, entry): EntryOperation => ({ op: "put", uuid, attributes: after(entry), precondition: undefined }),
  );
  expect(await verdictOn(puts)).toBe(expected);
});

it("counts the index rows of an entry that an earlier operation has only edited", async () => {
  const uuids = await Promise.all(times(4, (entry) => replica.create(ownMembers(entry))));
  expect(await verdictOn([...uuids.map(OPERATIONS.add), ...uuids.map(OPERATIONS.delete)])).toBe("body_too_large");
});

it("rejects nothing with a heap of 1 GiB", async () => {
  const text = "x".repeat(MIB / 2);
  const operations = creations(4_000, () => ({ text }));
  expect(await verdictOn(operations, 1_023 * MIB)).toBe("body_too_large");
  expect(await verdictOn(operations, 1_024 * MIB)).toBe("fits");
});
