import { type LiveEntry, mergeRegisters, type ServerUuid, type Uuid, writtenRegister } from "@concordat/crdt";
import { DEFAULT_LIMITS, encodeEntry, encodeValue, PackedRecords, validateEntry } from "@concordat/protocol";
import fc from "fast-check";
import { expect, test } from "vitest";
import type { Schema } from "../api/schema.js";
import { constraintsOf } from "../constraint/constraints.js";
import { systemHash } from "../runtime/system-ports.js";
import { allRowsOf } from "../view/derived-rows.js";
import { PlainRows } from "./plain-rows.js";
import { RowRun } from "./row-run.js";

const SERVERS = ["22222222-2222-4222-8222-222222222222", "11111111-1111-4111-8111-111111111111"] as ServerUuid[];
const UUID = "66666666-6666-4666-8666-666666666666" as Uuid;
/** Some of these names sort differently by bytes and by code units. */
const NAMES = ["a", "name", "x".repeat(40), "\uE000", "𐀀"];

const value = fc.oneof(
  { weight: 6, arbitrary: fc.oneof(fc.string({ maxLength: 6 }), fc.constant("y".repeat(300)), fc.constant("a\0b")) },
  { weight: 2, arbitrary: fc.oneof(fc.integer(), fc.boolean(), fc.uint8Array({ maxLength: 3 })) },
  fc.constantFrom(0.5, 2 ** 60, 2n ** 60n, ["a", "b"], { a: 1 }),
);
const rarely = fc.nat({ max: 19 }).map((number) => number === 0);
const changeId = fc.record({ ts: fc.integer({ min: 10, max: 2 ** 50 }), server: fc.constantFrom(...SERVERS) });

const register = fc
  .record({ changeId, value, knows: fc.boolean(), isRemoved: rarely, isContested: rarely })
  .map(({ changeId, value, knows, isRemoved, isContested }) => {
    const other = { ts: changeId.ts - 1, server: SERVERS.find((server) => server !== changeId.server) as ServerUuid };
    const before = writtenRegister(undefined, other, encodeValue("before"));
    const written = writtenRegister(knows ? before : undefined, changeId, isRemoved ? undefined : encodeValue(value));
    return isContested ? mergeRegisters(before, written) : written;
  });

const entry = fc
  .record({ createdAt: changeId, registers: fc.array(fc.tuple(fc.constantFrom(...NAMES, "other"), register)) })
  .map(
    ({ createdAt, registers }): LiveEntry => ({
      kind: "live",
      uuid: UUID,
      createdAt,
      conflictOf: undefined,
      attributes: new Map(registers.map(([name, register]) => [name, { register }])),
    }),
  );

const schema: fc.Arbitrary<Schema> = fc.dictionary(
  fc.constantFrom(...NAMES),
  fc.record(
    {
      index: fc.boolean(),
      ordered: fc.boolean(),
      unique: fc.boolean(),
      required: rarely,
      type: fc.constantFrom("string", "json"),
    },
    { requiredKeys: [] },
  ),
  { minKeys: 1, noNullPrototype: true },
);

const rowsIn = (run: RowRun): string[] => {
  const { bytes, rows } = run.sorted();
  return rows.map(({ start, keyEnd, end }) => `${bytes.subarray(start, keyEnd)} ${bytes.subarray(keyEnd, end)}`);
};

test("plain records produce the same index rows whether or not they are decoded first", () => {
  let added = 0;
  fc.assert(
    fc.property(schema, fc.array(entry, { minLength: 2, maxLength: 4 }), (schema, states) => {
      const index = { constraints: constraintsOf(schema, "earliest"), createHash: systemHash };
      // One instance reads all records, to check that no state leaks from one record to the next.
      const plain = PlainRows.of(index);
      for (const state of states) {
        const record = encodeEntry(state, (server) => SERVERS.indexOf(server));
        if (!validateEntry(record, SERVERS, DEFAULT_LIMITS).isPlain) continue;
        const direct = new RowRun();
        const records = PackedRecords.of([record, record]);
        if (!plain?.add(direct, records, 1, SERVERS)) {
          expect(direct.byteLength).toBe(0);
          continue;
        }
        const decoded = new RowRun();
        for (const { key, value } of allRowsOf(state, index)) decoded.add(key, value);
        expect(rowsIn(direct)).toEqual(rowsIn(decoded));
        added += 1;
      }
    }),
  );
  expect(added).toBeGreaterThan(20);
});
