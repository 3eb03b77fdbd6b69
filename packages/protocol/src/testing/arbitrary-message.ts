import { type DomainUuid, type ServerLag, type ServerUuid, type Uuid, uuidFromBytes } from "@concordat/crdt";
import * as fc from "fast-check";
import { anyCharacter } from "../../../../scripts/testing/any-character.js";
import { type Cursor, type Message, RANGE_VERDICTS, UNWILLING_REASONS, type WireRuvRow } from "../messages/message.js";
import { encodeEntry } from "../record/encode-entry.js";
import { PackedRecords } from "../record/packed-records.js";
import { arbitraryEntry, indexOfServer } from "./arbitrary-entry.js";

const bytesOf = (length: number) => fc.uint8Array({ minLength: length, maxLength: length });

const uuid = <U extends Uuid | ServerUuid | DomainUuid>(): fc.Arbitrary<U> =>
  bytesOf(16).map((bytes) => uuidFromBytes<U>(bytes));

const count = fc.oneof(fc.maxSafeNat(), fc.nat({ max: 300 }));

const optional = <T>(arbitrary: fc.Arbitrary<T>) => fc.option(arbitrary, { nil: undefined });

const text = fc.string({ unit: anyCharacter, maxLength: 40 });

const cursor: fc.Arbitrary<Cursor> = fc
  .record({
    server: uuid<ServerUuid>(),
    sequence: count,
    commit: bytesOf(8),
    scan: optional(fc.record({ sequence: count, uuid: uuid<Uuid>() })),
    written: optional(bytesOf(32)),
  })
  .map((one) => (one.scan ? { ...one, sequence: 0 } : one));

const rows: fc.Arbitrary<WireRuvRow[]> = fc.uniqueArray(
  fc.record({
    server: uuid<ServerUuid>(),
    seen: count,
    purged: count,
    lineage: fc.record({ at: count, hash: fc.bigInt({ min: 0n, max: 2n ** 64n - 1n }) }),
  }),
  { maxLength: 4, selector: (row) => row.server },
);

const lags: fc.Arbitrary<ServerLag[]> = fc.array(
  fc.record({ server: uuid<ServerUuid>(), seen: count, purged: count }),
  {
    maxLength: 4,
  },
);

const digestEntry = fc.record({
  uuid: uuid<Uuid>(),
  kind: fc.constantFrom("live" as const, "tombstone" as const),
  digest: bytesOf(16),
  newest: fc.array(fc.record({ server: uuid<ServerUuid>(), ts: count }), { maxLength: 3 }),
  attributes: optional(fc.array(fc.record({ name: text, digest: bytesOf(8) }), { maxLength: 3 })),
});

const record = arbitraryEntry.map((entry) => encodeEntry(entry, indexOfServer));

const type = <T extends Message["type"]>(name: T) => fc.constant(name);

const pull = { domainUuid: uuid<DomainUuid>(), frozenDigest: optional(bytesOf(32)), rows, cursor: optional(cursor) };

const ranges = fc
  .tuple(
    fc.uniqueArray(
      count.filter((bound) => bound > 0),
      { maxLength: 5 },
    ),
    bytesOf(16),
    fc.boolean(),
  )
  .map(([bounds, digest, isFinal]) => {
    const sorted = bounds.toSorted((one, other) => one - other);
    return sorted.slice(1).map((to, at) => ({ from: sorted[at] as number, to, digest, isFinal }));
  });

export const arbitraryRequest: fc.Arbitrary<Message> = fc.oneof(
  fc.record({ type: type("ping") }),
  fc.record({ type: type("subscribe") }),
  fc.record({ type: type("wake") }),
  fc.record({ type: type("ask-contacts") }),
  fc.record({ type: type("vector-ranges"), ranges }),
  fc.record({ type: type("fetch"), ranges: uuid<Uuid>().map((first) => [{ first, last: first }]) }),
  fc.record({ type: type("refresh"), cursor: optional(cursor) }),
  fc.record({ type: type("incremental"), ...pull }),
  fc.record({ type: type("follow"), ...pull, isQuiet: optional(fc.constant(true as const)) }),
  fc.record({
    type: type("digest"),
    after: optional(uuid<Uuid>()),
    through: optional(uuid<Uuid>()),
    entriesPerRange: count,
  }),
);

export const arbitraryReply: fc.Arbitrary<Message> = fc.oneof(
  fc.record({ type: type("pong"), membership: bytesOf(16) }, { requiredKeys: ["type"] }),
  fc.record({ type: type("no-changes") }),
  fc.record({
    type: type("contacts"),
    ageMs: count,
    contacts: fc.array(fc.record({ node: text, ageMs: count, relays: count }), { maxLength: 3 }),
  }),
  fc.record({ type: type("range-verdicts"), verdicts: fc.array(fc.constantFrom(...RANGE_VERDICTS), { maxLength: 4 }) }),
  fc.record({ type: type("row-page"), rows: fc.oneof(bytesOf(48), bytesOf(96)), digest: optional(bytesOf(16)) }),
  fc.record({
    type: type("server-names"),
    names: fc.array(fc.record({ index: count, server: uuid<ServerUuid>() }), { minLength: 1, maxLength: 4 }),
  }),
  fc.record({ type: type("changed"), domainRules: optional(bytesOf(5)) }),
  fc.record({ type: type("domain-mismatch"), domainUuid: uuid<DomainUuid>() }),
  fc.record({ type: type("refresh-required"), lags }),
  fc.record({ type: type("unwilling"), lags, reason: fc.constantFrom(...UNWILLING_REASONS) }),
  fc.record({
    type: type("begin"),
    kind: fc.constantFrom("incremental" as const, "refresh" as const),
    domainUuid: uuid<DomainUuid>(),
    servers: fc.uniqueArray(uuid<ServerUuid>(), { maxLength: 4 }),
    rows,
    head: count,
    estimate: fc.record({ entries: count, bytes: count }),
  }),
  fc.record({ type: type("chunk"), cursor, records: fc.array(record, { maxLength: 4 }).map(PackedRecords.of) }),
  fc.record({ type: type("end"), cursor, count, digest: fc.oneof(bytesOf(32), bytesOf(4)) }),
  fc.record({
    type: type("digests"),
    ranges: fc.array(fc.record({ through: uuid<Uuid>(), count, digest: bytesOf(16) }), { maxLength: 4 }),
    entries: fc.array(digestEntry, { maxLength: 3 }),
    rows,
    more: fc.boolean(),
  }),
);

export const arbitraryEitherWay: fc.Arbitrary<Message> = fc.oneof(
  fc.record({
    type: type("hello"),
    minor: count,
    software: text,
    domainUuid: uuid<DomainUuid>(),
    serverUuid: uuid<ServerUuid>(),
    clockMicros: count,
    features: fc.array(text, { maxLength: 3 }),
    limits: fc.record({ requestFrameBytesMax: count, replyFrameBytesMax: count, entryBytesMax: count }),
    certificates: optional(
      fc.record({
        successor: optional(fc.record({ certificate: fc.uint8Array({ maxLength: 40 }), signature: bytesOf(64) })),
        accepted: fc.array(bytesOf(32), { maxLength: 3 }),
      }),
    ),
    reserved: fc.constant(undefined),
    domainRules: optional(bytesOf(5)),
    site: optional(
      fc.record({
        tag: fc.stringMatching(/^[0-9a-f]{12}$/),
        attribute: text,
        reads: fc.array(text),
        writes: fc.array(text),
        gives: fc.array(text),
      }),
    ),
  }),
  fc.record({ type: type("error"), code: fc.stringMatching(/^[a-z_]{0,20}$/), message: text, retryable: fc.boolean() }),
);
