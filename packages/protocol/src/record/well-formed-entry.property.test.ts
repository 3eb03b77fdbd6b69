import {
  type EntryState,
  registerOf,
  type ServerUuid,
  type Uuid,
  type Version,
  wellFormedEntry,
} from "@concordat/crdt";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { DEFAULT_LIMITS, encodeEntry, encodeValue, validateEntry } from "../index.js";

const SERVERS = [1, 2, 3].map((digit) => `00000000-0000-4000-8000-00000000000${digit}` as ServerUuid);
const UUID = "66666666-6666-4666-8666-666666666666" as Uuid;

const server = fc.constantFrom(...SERVERS);
const changeId = fc.record({ ts: fc.nat(6), server });
const context = fc.array(fc.tuple(server, fc.nat(6)), { maxLength: 2 }).map((pairs) => new Map(pairs));
const versions = fc.array(fc.record({ changeId, context }), { minLength: 1, maxLength: 3 });
const location = fc.constantFrom("register", "map", "named", "deletion");

const entry = fc.tuple(changeId, versions, location).map(([createdAt, changes, where]): EntryState => {
  const value = where === "deletion" ? undefined : encodeValue(1);
  const register = registerOf(changes.map((change): Version => ({ ...change, value })) as [Version]);
  const identity = { uuid: UUID, createdAt, conflictOf: undefined };
  if (where === "deletion") return { ...identity, kind: "tombstone", deletion: register, attributes: new Map() };
  const states = { register, map: { keys: new Map([["key", register]]) }, named: new Map([["x.test/max", register]]) };
  return { ...identity, kind: "live", attributes: new Map([["title", { [where]: states[where] }]]) };
});

const isAccepted = (state: EntryState): boolean => {
  const record = encodeEntry(state, (uuid) => SERVERS.indexOf(uuid));
  try {
    validateEntry(record, SERVERS, DEFAULT_LIMITS);
    return true;
  } catch {
    return false;
  }
};

test("wellFormedEntry makes any versions acceptable to the validator, and changes only rejected states", async () => {
  await fc.assert(
    fc.property(entry, (state) => {
      const formed = wellFormedEntry(state);
      expect(isAccepted(formed)).toBe(true);
      expect(formed === state).toBe(isAccepted(state));
    }),
    { numRuns: 1_000 },
  );
});
