import {
  type AttributeState,
  type LiveEntry,
  REMOVED,
  type ServerUuid,
  type Uuid,
  type Value,
  writtenRegister,
} from "@concordat/crdt";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { encodeValue } from "../messagepack/value.js";
import { arbitraryText, arbitraryValue } from "../testing/arbitrary-value.js";
import { encodeEntry } from "./encode-entry.js";
import { PlainJson } from "./plain-json.js";
import { readPlainEntry } from "./read-plain-entry.js";

const SERVERS = ["11111111-1111-4111-8111-111111111111", "22222222-2222-4222-8222-222222222222"] as ServerUuid[];
const UUID = "66666666-6666-4666-8666-666666666666" as Uuid;

const changeId = fc.record({ ts: fc.integer({ min: 10, max: 2 ** 50 }), server: fc.constantFrom(...SERVERS) });
const earlier = { ts: 5, server: SERVERS[0] as ServerUuid };

const register = fc
  .record({ changeId, value: arbitraryValue, knows: fc.boolean(), isRemoved: fc.nat(99).map((of) => of === 0) })
  .map(({ changeId, value, knows, isRemoved }) => {
    const before = knows ? writtenRegister(undefined, earlier, encodeValue("before")) : undefined;
    return writtenRegister(before, changeId, isRemoved ? undefined : encodeValue(value));
  });

const name = fc
  .oneof(fc.constantFrom("name", 'a "name"', "toJSON"), arbitraryText)
  .filter((name) => name !== "" && Buffer.byteLength(name) < 256);

const entry: fc.Arbitrary<LiveEntry> = fc
  .record({ createdAt: changeId, registers: fc.array(fc.tuple(name, register), { maxLength: 8 }) })
  .map(({ createdAt, registers }) => ({
    kind: "live",
    uuid: UUID,
    createdAt,
    conflictOf: undefined,
    attributes: new Map(registers.map(([name, register]) => [name, { register }])),
  }));

/** Serializes a value with markers for bigints and bytes, so that the test can see when the fallback is used. */
const jsonOf = (value: Value): string =>
  JSON.stringify(value, (_, member: unknown) => {
    if (typeof member === "bigint") return `integer ${member}`;
    return member instanceof Uint8Array ? `bytes ${member}` : member;
  });

const textOf = (json: PlainJson): string => new TextDecoder().decode(json.take());

test("JSON written directly from a plain record equals the JSON of its decoded values", async () => {
  const json = new PlainJson(jsonOf);
  let written = 0;
  await fc.assert(
    fc.property(entry, fc.nat(50), (state, start) => {
      const record = encodeEntry(state, (server) => SERVERS.indexOf(server));
      const bytes = new Uint8Array(start + record.length + 5).fill(0x81);
      bytes.set(record, start);
      const times = json.attributes(bytes, start, start + record.length);
      const found = textOf(json);
      const plain = readPlainEntry(record, SERVERS);
      const isSortedAnew = [...state.attributes.keys()].some((name) => /^\d/.test(name));
      expect(times !== undefined).toBe(plain !== undefined && !isSortedAnew);
      if (times === undefined || plain === undefined) return;
      written += 1;
      const attributes = Object.fromEntries(plain.attributes.map(({ name, value }) => [name, value]));
      expect(found).toBe(jsonOf(attributes));
      expect(times).toEqual({
        createdMicros: plain.createdAt.ts,
        modifiedMicros: Math.max(plain.createdAt.ts, ...plain.attributes.map(({ changeId }) => changeId.ts)),
      });
    }),
  );
  expect(written).toBeGreaterThan(20);
});

test("returns undefined for a corrupt record, and preserves the JSON that was already written", () => {
  const attributes = new Map([["name", { register: writtenRegister(undefined, earlier, encodeValue("value")) }]]);
  const state: LiveEntry = { kind: "live", uuid: UUID, createdAt: earlier, conflictOf: undefined, attributes };
  const record = encodeEntry(state, (server) => SERVERS.indexOf(server));
  const json = new PlainJson(jsonOf);
  json.raw("é before ");
  const { length } = json;
  for (let end = 20; end < record.length; end += 1) {
    expect(json.attributes(record.slice(0, end), 0, end), `${end} bytes`).toBeUndefined();
    json.cut(length);
  }
  json.attributes(record, 0, record.length);
  expect(textOf(json)).toBe('é before {"name":"value"}');
});

test.each<Record<string, string>>([{}, { name: "Tea", zone: "north" }])(
  "a removal stamp sets only the modification time of %j",
  (values) => {
    const removal = writtenRegister(undefined, { ...earlier, ts: 9 }, undefined);
    const attributes = new Map<string, AttributeState>();
    attributes.set(REMOVED, { register: removal, named: new Map([[REMOVED, removal]]) });
    for (const [name, value] of Object.entries<string>(values))
      attributes.set(name, { register: writtenRegister(undefined, earlier, encodeValue(value)) });
    const record = encodeEntry(
      { kind: "live", uuid: UUID, createdAt: earlier, conflictOf: undefined, attributes },
      () => 0,
    );
    const json = new PlainJson(jsonOf);
    expect(json.attributes(record, 0, record.length)).toEqual({ createdMicros: 5, modifiedMicros: 9 });
    expect(textOf(json)).toBe(JSON.stringify(values));
  },
);
