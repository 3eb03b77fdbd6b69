import {
  COUNTED,
  deletedEntry,
  type EntryState,
  JOINT,
  type NamedKind,
  newestChangeOf,
  restoredEntry,
  type Seen,
  sameBytes,
  unseenPart,
  writtenRegister,
} from "@concordat/crdt";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { encodeEntry, readEntry, unseenRecord } from "../index.js";
import { arbitraryEntry, indexOfServer, SERVERS } from "../testing/arbitrary-entry.js";

/** Generates a `seen` timestamp for each server, which is often 0 or close to the timestamps in `arbitraryEntry`. */
const seenMicros = fc.array(fc.oneof(fc.constant(0), fc.integer({ min: 0, max: 4 }), fc.maxSafeNat()), {
  minLength: SERVERS.length - 1,
  maxLength: SERVERS.length,
});

/** Keeps only the registers of an entry, and drops their siblings. */
const plain = (entry: EntryState): EntryState => {
  const attributes = [...entry.attributes].flatMap(([name, { register }]) =>
    register ? [[name, { register: { ...register, siblings: [] } }] as const] : [],
  );
  return { ...entry, conflictOf: undefined, attributes: new Map(attributes) } as EntryState;
};

/** Keeps only one merge type of each attribute, so that sets, maps and counters can be sent in part. */
const unmixed = (entry: EntryState): EntryState => {
  const attributes = [...entry.attributes].map(([name, state], at) => {
    const types = Object.entries(state).filter(([, part]) => part !== undefined);
    return [name, Object.fromEntries([types[at % types.length] ?? []])] as const;
  });
  return { ...entry, conflictOf: undefined, attributes: new Map(attributes) } as EntryState;
};

/** Keeps the counters that have clients, next to a register and a note whose changes every consumer has seen. */
const withSeenNotes = (entry: EntryState, note: NamedKind): EntryState => {
  const createdAt = { ...entry.createdAt, ts: 0 };
  const attributes = [...entry.attributes].flatMap(([name, { counter, register }], at) => {
    const seen = writtenRegister(undefined, createdAt, at % 2 === 0 ? undefined : register?.value);
    return counter?.clients
      ? [[name, { counter, register: register && seen, named: new Map([[note, seen]]) }] as const]
      : [];
  });
  return { kind: "live", uuid: entry.uuid, createdAt, conflictOf: undefined, attributes: new Map(attributes) };
};

/** Restores the entry with the newest change of its last attribute, which a consumer may or may not have seen. */
const restored = (entry: EntryState): EntryState => {
  const changeId = newestChangeOf([...entry.attributes.values()].at(-1) ?? {}) ?? entry.createdAt;
  return restoredEntry(deletedEntry({ ...entry, conflictOf: undefined }, changeId), changeId);
};

const NOTHING = new Uint8Array();

const expectAsUnseenPart = (state: EntryState, micros: readonly number[]): string => {
  const record = encodeEntry(state, indexOfServer);
  const seen: Seen = (server) => micros[indexOfServer(server)] ?? 0;
  const found = unseenRecord(record, micros);
  if (found === "not-plain") {
    expect(state.kind === "tombstone" || state.conflictOf !== undefined).toBe(true);
    return found;
  }
  const part = unseenPart(readEntry(record, SERVERS), seen);
  const expected = part ? encodeEntry(part, indexOfServer) : NOTHING;
  expect(sameBytes(found === "nothing" ? NOTHING : found, expected)).toBe(true);
  if (found === record) return "all";
  return found === "nothing" ? found : "a part";
};

test("unseenRecord returns the encoded result of unseenPart, unless the entry is deleted or has a UUID conflict", async () => {
  const counts = new Map<string, number>();
  await fc.assert(
    fc.property(arbitraryEntry, fc.array(seenMicros, { minLength: 10, maxLength: 10 }), (entry, seen) => {
      const noted = [COUNTED, JOINT, "a.b/c" as const].map((note) => withSeenNotes(entry, note));
      for (const state of [
        entry,
        { ...entry, conflictOf: undefined },
        plain(entry),
        unmixed(entry),
        restored(entry),
        ...noted,
      ]) {
        for (const micros of seen) {
          const kind = expectAsUnseenPart(state, micros);
          counts.set(kind, (counts.get(kind) ?? 0) + 1);
        }
      }
    }),
    { numRuns: 80 },
  );
  for (const kind of ["all", "nothing", "a part", "not-plain"]) expect(counts.get(kind), kind).toBeGreaterThan(20);
});
