import { type EntryState, type ServerUuid, uuidFromBytes, writtenRegister } from "@concordat/crdt";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { DEFAULT_LIMITS } from "../limits.js";
import { encodeValue } from "../messagepack/value.js";
import { ProtocolError } from "../protocol-error.js";
import { arbitraryEntry, arbitraryPlainEntry, indexOfServer, SERVERS } from "../testing/arbitrary-entry.js";
import { mutated, seededRandom } from "../testing/mutate.js";
import { nearlyPlainRecord } from "../testing/nearly-plain-record.js";
import { encodeEntry } from "./encode-entry.js";
import type { EntryLimits } from "./entry-record.js";
import { PackedRecords } from "./packed-records.js";
import { validateEntries } from "./validate-entries.js";
import { validateEntry } from "./validate-entry.js";

const LIMITS: EntryLimits = {
  ...DEFAULT_LIMITS,
  ownIndex: 2,
  claimedMicros: [3, 0, 2 ** 52],
  changeMicrosMax: 2 ** 52,
};

const recordOf = (state: EntryState): Uint8Array => encodeEntry(state, indexOfServer);

const HERE = SERVERS[0] as ServerUuid;

const entryWith = (text: string): EntryState => {
  const changeId = { ts: 1, server: HERE };
  const register = writtenRegister(undefined, changeId, encodeValue(text));
  const attributes = new Map([["text", { register, set: undefined, map: undefined, counter: undefined }]]);
  return {
    kind: "live",
    uuid: uuidFromBytes(new Uint8Array(16)),
    createdAt: changeId,
    conflictOf: undefined,
    attributes,
  };
};

const outcomeOf = <T>(run: () => T): T | string => {
  try {
    return run();
  } catch (error) {
    if (error instanceof ProtocolError) return `${error.code}: ${error.message}`;
    throw error;
  }
};

describe("validateEntries", () => {
  test("returns the same results as validateEntry, and throws for the first invalid record", async () => {
    const record = fc.oneof(arbitraryPlainEntry, arbitraryEntry).map(recordOf);
    await fc.assert(
      fc.property(fc.array(record, { maxLength: 6 }), fc.integer(), (records, seed) => {
        const random = seededRandom(seed);
        const some = records.map((one) => (random(20) === 0 ? mutated(one, random) : one));
        const oneByOne = outcomeOf(() => some.map((one) => validateEntry(one, SERVERS, LIMITS)));
        expect(outcomeOf(() => validateEntries(PackedRecords.of(some), SERVERS, LIMITS))).toEqual(oneByOne);
      }),
    );
  });

  test("agrees with validateEntry on a record that differs only slightly from the previous one", async () => {
    const counts = { accepted: 0, refused: 0 };
    const expectAlike = (record: Uint8Array, next: Uint8Array): void => {
      const alone = outcomeOf(() => validateEntry(next, SERVERS, LIMITS));
      const found = outcomeOf(() => validateEntries(PackedRecords.of([record, next]), SERVERS, LIMITS)[1]);
      expect(found, Buffer.from(next).toString("hex")).toEqual(alone);
      counts[typeof alone === "string" ? "refused" : "accepted"] += 1;
    };
    await fc.assert(
      fc.property(fc.oneof(arbitraryPlainEntry, arbitraryEntry), fc.integer(), (state, seed) => {
        const random = seededRandom(seed);
        const record = recordOf(state);
        if (typeof outcomeOf(() => validateEntry(record, SERVERS, LIMITS)) === "string") return;
        for (let round = 0; round < 50; round += 1) expectAlike(record, mutated(record, random));
      }),
    );
    const [seed] = (await fc.sample(fc.integer(), { numRuns: 1 })) as [number];
    const random = seededRandom(seed);
    let valid = recordOf(entryWith("text"));
    for (let round = 0; round < 5_000; round += 1) {
      const next = nearlyPlainRecord(random);
      expectAlike(valid, next);
      if (typeof outcomeOf(() => validateEntry(next, SERVERS, LIMITS)) !== "string") valid = next;
    }
    expect(Math.min(counts.accepted, counts.refused), JSON.stringify(counts)).toBeGreaterThan(500);
  });

  test("enforces the limit on an entry's size", () => {
    const record = recordOf(entryWith("x".repeat(100)));
    const limits = { ...DEFAULT_LIMITS, entryBytesMax: record.length };
    expect(validateEntries(PackedRecords.of([record]), SERVERS, limits)).toHaveLength(1);
    const smaller = { ...limits, entryBytesMax: record.length - 1 };
    expect(() => validateEntries(PackedRecords.of([record]), SERVERS, smaller)).toThrow(
      `limit is ${record.length - 1}`,
    );
  });
});
