import type { Value } from "@concordat/crdt";
import {
  isPlainEntry,
  type LiveEntry,
  mergeAttributes,
  mergeRegisters,
  REMOVED,
  type ServerUuid,
  type Uuid,
  withoutMarks,
  writtenRegister,
} from "@concordat/crdt";
import { encodeEntry, encodeValue, readEntry, readPlainEntry } from "@concordat/protocol";
import fc from "fast-check";
import { expect, test } from "vitest";
import { dateOf } from "../api/date-value.js";
import type { Entry } from "../api/entry.js";
import { entryKindsOf } from "../api/entry-kinds.js";
import { removalStamp } from "../batch/removal-stamp.js";
import { NO_MERGES } from "../database/constraint-index.js";
import { entryView } from "./entry-view.js";
import { listedView } from "./kind-view.js";
import { plainEntryView } from "./plain-entry-view.js";

const SERVERS = ["11111111-1111-4111-8111-111111111111", "22222222-2222-4222-8222-222222222222"] as ServerUuid[];
const UUID = "66666666-6666-4666-8666-666666666666" as Uuid;

const CREATED = { ts: 2 ** 40, server: SERVERS[0] as ServerUuid };

const rarely = fc.integer({ min: 0, max: 19 }).map((number) => number === 0);
const changeId = fc.record({ ts: fc.integer({ min: 10, max: 2 ** 50 }), server: fc.constantFrom(...SERVERS) });

/**
 * Most registers have a single write. That write may replace an earlier write by the other server, which the writer had
 * seen.
 */
const register = fc
  .record({ changeId, value: fc.jsonValue(), knows: fc.boolean(), isRemoved: rarely, isContested: rarely })
  .map(({ changeId, value, knows, isRemoved, isContested }) => {
    const other = { ts: changeId.ts - 1, server: SERVERS.find((server) => server !== changeId.server) as ServerUuid };
    const before = writtenRegister(undefined, other, encodeValue("before"));
    const bytes = isRemoved ? undefined : encodeValue({ value: JSON.stringify(value) });
    const written = writtenRegister(knows && !isContested ? before : undefined, changeId, bytes);
    return isContested ? mergeRegisters(before, written) : written;
  });

/** Some names sort differently as UTF-8 bytes than as UTF-16 code units. */
const name = fc.oneof(fc.constantFrom("name", "__proto__", "\uE000", "𐀀"), fc.string({ minLength: 1, maxLength: 5 }));

const entry: fc.Arbitrary<LiveEntry> = fc
  .record({ createdAt: changeId, isConflict: rarely, registers: fc.array(fc.tuple(name, register), { maxLength: 8 }) })
  .map(({ createdAt, isConflict, registers }) => ({
    kind: "live",
    uuid: UUID,
    createdAt,
    conflictOf: isConflict ? UUID : undefined,
    attributes: new Map(registers.map(([name, register]) => [name, { register }])),
  }));

const shownByView = (state: LiveEntry): boolean =>
  isPlainEntry(state) && [...state.attributes.keys()].every((name) => !/[\uD800-\uFFFF]/.test(name));

test("the fast path matches full decoding for plain entries, and returns undefined for other entries", () => {
  // As in a store's buffer, the record is preceded by other bytes, and followed by leftover bytes from a longer record.
  const buffer = new Uint8Array(64 * 1024).fill(0x81);
  let plainOnes = 0;
  fc.assert(
    fc.property(entry, fc.nat(50), (state, start) => {
      const record = encodeEntry(state, (server) => SERVERS.indexOf(server));
      buffer.set(record, start);
      const view = plainEntryView(NO_MERGES, SERVERS, buffer, start, start + record.length);
      expect(view !== undefined).toBe(shownByView(withoutMarks(state) as LiveEntry));
      expect(plainEntryView(NO_MERGES, SERVERS, record)).toEqual(view);
      expect(readPlainEntry(record, SERVERS) !== undefined).toBe(isPlainEntry(state));
      if (view === undefined) return;
      plainOnes += 1;
      const slow = entryView(readEntry(record, SERVERS) as LiveEntry, NO_MERGES);
      expect(view).toStrictEqual(slow);
      expect(JSON.stringify(view)).toBe(JSON.stringify(slow));
      expect(structuredClone(view)).toStrictEqual(slow);
      expect({ ...view }).toStrictEqual(slow);
      buffer.fill(0xc1, start, start + record.length);
      expect(view).toStrictEqual(slow);
    }),
  );
  expect(plainOnes).toBeGreaterThan(20);
  expect(plainOnes).toBeLessThan(900);
});

test("an entry with a removal stamp stays on the fast path, even after concurrent removals", () => {
  const removals = fc.array(fc.record({ server: fc.constantFrom(...SERVERS), knows: fc.boolean() }), { maxLength: 3 });
  fc.assert(
    fc.property(entry, changeId, removals, (plain, first, later) => {
      let stamp = removalStamp(undefined, first);
      for (const [at, { knows, server }] of later.entries())
        stamp = mergeAttributes(stamp, removalStamp(knows ? stamp : undefined, { ts: first.ts + at + 1, server }));
      const state = { ...plain, attributes: new Map(plain.attributes).set(REMOVED, stamp) };
      const record = encodeEntry(state, (server) => SERVERS.indexOf(server));
      const isFast = shownByView(withoutMarks(plain) as LiveEntry);
      const slow = entryView(readEntry(record, SERVERS) as LiveEntry, NO_MERGES);
      expect(plainEntryView(NO_MERGES, SERVERS, record)).toStrictEqual(isFast ? slow : undefined);
    }),
  );
});

test("rejects a record that is truncated or has trailing bytes", () => {
  const attributes = new Map([["name", { register: writtenRegister(undefined, CREATED, encodeValue("value")) }]]);
  const state: LiveEntry = { kind: "live", uuid: UUID, createdAt: CREATED, conflictOf: undefined, attributes };
  const record = encodeEntry(state, (server) => SERVERS.indexOf(server));
  const read = (bytes: Uint8Array) => () => plainEntryView(NO_MERGES, SERVERS, bytes) ?? readEntry(bytes, SERVERS);
  expect(read(record)()).toMatchObject({ attributes: { name: "value" } });
  for (let end = 0; end < record.length; end += 1) expect(read(record.slice(0, end)), `${end} bytes`).toThrow();
  expect(read(Uint8Array.of(...record, 0))).toThrow("does not end at the expected offset");
});

test("the fast path for a kind returns the same view as the general path", () => {
  const { byName } = entryKindsOf(
    {
      order: {
        title: { type: "string", required: true, stored: "name" },
        at: { type: "date", default: new Date(0) },
        tags: { type: "date", merge: "set" },
        count: { merge: "counter" },
        any: { type: "json" },
      },
      other: {},
    },
    "order",
  );
  const time = fc.date({ noInvalidDate: true, min: new Date("0000-01-01"), max: new Date("9999-12-31") });
  const text = time.map((date) => date.toISOString());
  const value = fc.oneof(text, fc.integer(), fc.constantFrom("order", "other", null), fc.array(text, { maxLength: 2 }));
  const values = fc.dictionary(fc.constantFrom("kind", "name", "at", "tags", "count", "any", "more"), value, {
    maxKeys: 3,
  });
  let direct = 0;
  fc.assert(
    fc.property(values, fc.constantFrom(...byName.values()), (given, of) => {
      const registers = Object.entries(given).map(
        ([name, one]) => [name, { register: writtenRegister(undefined, CREATED, encodeValue(one as Value)) }] as const,
      );
      const state: LiveEntry = {
        kind: "live",
        uuid: UUID,
        createdAt: CREATED,
        conflictOf: undefined,
        attributes: new Map(registers),
      };
      const record = encodeEntry(state, (server) => SERVERS.indexOf(server));
      const view = plainEntryView(NO_MERGES, SERVERS, record, 0, record.length, undefined, of);
      const slow = listedView(plainEntryView(NO_MERGES, SERVERS, record) as Entry, of);
      expect(view).not.toBeUndefined();
      if (view) direct += 1;
      expect(view ?? undefined).toStrictEqual(slow);
      expect(JSON.stringify(view ?? undefined)).toBe(JSON.stringify(slow));
    }),
    { numRuns: 1_000 },
  );
  expect(direct).toBeGreaterThan(50);
  fc.assert(fc.property(time, (date) => dateOf(date.toISOString())?.getTime() === date.getTime()));
});
