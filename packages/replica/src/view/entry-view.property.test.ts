import type { Value } from "@concordat/crdt";
import {
  asWithholding,
  elementKey,
  isPlainEntry,
  type LiveEntry,
  mergeAttributes,
  mergeRegisters,
  REMOVED,
  type ServerUuid,
  TRACES,
  type Uuid,
  withoutMarks,
  writtenRegister,
} from "@concordat/crdt";
import { encodeEntry, encodeValue, readEntry, readPlainEntry } from "@concordat/protocol";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { dateOf } from "../api/date-value.js";
import { entryKindsOf } from "../api/entry-kinds.js";
import { removalStamp } from "../batch/removal-stamp.js";
import { constraintsOf } from "../constraint/constraints.js";
import { NO_MERGES } from "../database/constraint-index.js";
import { entryView } from "./entry-view.js";
import { kindView, listedView } from "./kind-view.js";
import { plainEntryView } from "./plain-entry-view.js";

const SERVERS = ["11111111-1111-4111-8111-111111111111", "22222222-2222-4222-8222-222222222222"] as ServerUuid[];
const UUID = "66666666-6666-4666-8666-666666666666" as Uuid;

const CREATED = { ts: 2 ** 40, server: SERVERS[0] as ServerUuid };

const storedTime = fc.date({ noInvalidDate: true, min: new Date("0000-01-01"), max: new Date("9999-12-31") });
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
  state.conflictOf === undefined && [...state.attributes.keys()].every((name) => !/[\uD800-\uFFFF]/.test(name));

test("the fast path matches full decoding, unless the entry has a UUID conflict or names that sort differently", async () => {
  // As in a store's buffer, the record is preceded by other bytes, and followed by leftover bytes from a longer record.
  const buffer = new Uint8Array(64 * 1024).fill(0x81);
  let plainOnes = 0;
  await fc.assert(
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
});

test("an entry with a removal stamp stays on the fast path, even after concurrent removals", async () => {
  const removals = fc.array(fc.record({ server: fc.constantFrom(...SERVERS), knows: fc.boolean() }), { maxLength: 3 });
  await fc.assert(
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

test("the marker that the purge leaves in a set changes nothing on the fast path", async () => {
  const servers = [...SERVERS, asWithholding(SERVERS[0] as ServerUuid)];
  const state = fc.record({
    changeId: fc.record({ ts: fc.constantFrom(10, 2 ** 41, 2 ** 42), server: fc.constantFrom(...servers) }),
    present: fc.boolean(),
  });
  const values = fc.constantFrom<Value>(TRACES, "a", `${TRACES.slice(0, -1)}t`, 1);
  const element = values.map((one) => elementKey(encodeValue(one)));
  await fc.assert(
    fc.property(fc.array(fc.tuple(element, state), { minLength: 1, maxLength: 4 }), (elements) => {
      const attributes = new Map([["tags", { set: { elements: new Map(elements) } }]]);
      const live: LiveEntry = { kind: "live", uuid: UUID, createdAt: CREATED, conflictOf: undefined, attributes };
      const record = encodeEntry(live, (server) => servers.indexOf(server));
      const slow = entryView(readEntry(record, servers) as LiveEntry, NO_MERGES);
      expect(plainEntryView(NO_MERGES, servers, record)).toStrictEqual(slow);
    }),
    { numRuns: 500 },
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

test("the fast path for a kind returns the same view as the general path", async () => {
  const kinds = entryKindsOf(
    {
      order: {
        title: { type: "string", required: true, stored: "name" },
        at: { type: "date", default: new Date(0) },
        tags: { type: "date", merge: "set" },
        count: { merge: "counter" },
        any: { type: "json" },
        other: { reference: "other" },
      },
      other: { at: { type: "number" }, tags: { type: "string" } },
    },
    "order",
  );
  const schemas = [{}, { more: { type: "date" }, any: { merge: "set" } }] as const;
  const merges = fc.constantFrom(...schemas.map((schema) => constraintsOf(schema, "earliest", kinds).merges));
  const text = storedTime.map((date) => date.toISOString());
  const value = fc.oneof(
    text,
    fc.array(text, { maxLength: 2 }),
    fc.constantFrom("order", "other", null, UUID, "2026-02-30T00:00:00.000Z", 2n ** 60n, -1.5),
    fc.oneof(fc.maxSafeInteger(), fc.string({ unit: "grapheme" }), fc.string({ maxLength: 40, size: "max" })),
  );
  const names = fc.constantFrom("kind", "name", "at", "tags", "count", "any", "other", "more");
  const values = fc.dictionary(names, fc.tuple(value, fc.oneof(fc.constant(CREATED), changeId)), { maxKeys: 5 });
  let direct = 0;
  await fc.assert(
    fc.property(values, merges, fc.constantFrom(...kinds.byName.values()), (given, merges, of) => {
      const registers = Object.entries(given)
        .sort(([one], [other]) => (one < other ? -1 : 1))
        .map(
          ([name, [one, at]]) =>
            [name, { register: writtenRegister(undefined, { ...at }, encodeValue(one as Value)) }] as const,
        );
      const state: LiveEntry = {
        kind: "live",
        uuid: UUID,
        createdAt: CREATED,
        conflictOf: undefined,
        attributes: new Map(registers),
      };
      const record = encodeEntry(state, (server) => SERVERS.indexOf(server));
      for (const isListed of [true, false]) {
        const view = plainEntryView(merges, SERVERS, record, 0, record.length, undefined, of, isListed);
        if (!("tags" in given || "any" in given)) expect(view).not.toBeUndefined();
        if (view === undefined) continue;
        if (view) direct += 1;
        const slow = (isListed ? listedView : kindView)(entryView(state, merges), of);
        expect(view ?? undefined).toStrictEqual(slow);
        expect(Object.keys(view ?? {})).toEqual(Object.keys(slow ?? {}));
        expect(Object.keys(view?.attributes ?? {})).toEqual(Object.keys(slow?.attributes ?? {}));
      }
    }),
    { numRuns: 1_000 },
  );
  expect(direct).toBeGreaterThan(100);
});

test("a stored date is read as JavaScript reads it, and a day that does not exist is rejected", async () => {
  await fc.assert(fc.property(storedTime, (date) => dateOf(date.toISOString())?.getTime() === date.getTime()));
  for (const year of ["0000", "0001", "1900", "2000", "2026", "2028"])
    for (let month = 0; month <= 13; month += 1)
      for (const day of ["00", "01", "28", "29", "30", "31", "32"]) {
        const text = `${year}-${String(month).padStart(2, "0")}-${day}T23:59:59.999Z`;
        expect(dateOf(text), text).toEqual(new Date(text).toJSON() === text ? new Date(text) : undefined);
      }
});
