import type { Uuid } from "@concordat/crdt";
import { type Attributes, openReplica, type Replica } from "@concordat/replica";
import { memoryStorage } from "@concordat/storage";
import { afterAll, beforeAll, expect, it } from "vitest";
import type { EntryOperation } from "./entry-operation.js";
import { expectFitsInHeap } from "./memory-budget.js";

const MIB = 2 ** 20;
/** A tiny heap keeps the requests small. Half of it is the budget. */
const HEAP_BYTES = 2 * MIB;

const times = <T>(length: number, make: (at: number) => T): T[] => Array.from({ length }, (_, at) => make(at));
const columns = (count: number, prefix = "c") => Object.fromEntries(times(count, (at) => [`${prefix}${at}`, at]));
const creations = (count: number, row: (at: number) => Attributes): EntryOperation[] =>
  times(count, (at) => ({ op: "create", uuid: undefined, attributes: row(at) }));

let replica: Replica;
beforeAll(async () => {
  const indexed = Object.fromEntries(times(30, (at) => [`indexed${at}`, { index: true }]));
  replica = await openReplica({
    storage: memoryStorage(),
    attributes: { tags: { merge: "set" }, prices: { merge: "map" }, ...indexed },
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
  ["30 indexed attributes", () => columns(30, "indexed"), "body_too_large"],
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

it.for([
  { letter: "x", length: MIB / 2, expected: "body_too_large" },
  { letter: "x", length: MIB, expected: "fits" },
  { letter: "é", length: MIB, expected: "body_too_large" },
])("counts a stored string unless it is kept outside the heap: $length × $letter", async (given) => {
  const uuids = await Promise.all(times(3, () => replica.create({ text: given.letter.repeat(given.length) })));
  const deletions = uuids.map((uuid): EntryOperation => ({ op: "delete", uuid, precondition: undefined }));
  expect(await verdictOn(deletions)).toBe(given.expected);
});

it("rejects nothing with a heap of 1 GiB", async () => {
  const text = "x".repeat(MIB / 2);
  const operations = creations(4_000, () => ({ text }));
  expect(await verdictOn(operations, 1_023 * MIB)).toBe("body_too_large");
  expect(await verdictOn(operations, 1_024 * MIB)).toBe("fits");
});
