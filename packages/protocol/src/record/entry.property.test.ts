import { isDeepStrictEqual } from "node:util";
import {
  type AttributeState,
  type EntryState,
  newestChangeOfEntry,
  type ServerUuid,
  sameBytes,
  uuidFromBytes,
} from "@concordat/crdt";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { DEFAULT_LIMITS } from "../limits.js";
import { ProtocolError } from "../protocol-error.js";
import { arbitraryEntry, indexOfServer, SERVERS } from "../testing/arbitrary-entry.js";
import { mutated, seededRandom } from "../testing/mutate.js";
import { decodeEntry } from "./decode-entry.js";
import { encodeEntry } from "./encode-entry.js";
import { readEntryUuid } from "./entry-record.js";
import { type ValidatedEntry, validateEntry } from "./validate-entry.js";

/** Converts a state to plain JSON for comparison, omitting absent merge types. */
const comparable = (state: EntryState): unknown =>
  JSON.parse(
    JSON.stringify(state, (_, value: unknown) => {
      if (value instanceof Map)
        return Object.fromEntries([...value].sort(([left], [right]) => (left < right ? -1 : 1)));
      return value instanceof Uint8Array ? Buffer.from(value).toString("hex") : value;
    }),
  );

describe("an entry record", () => {
  test("round-trips any entry state, and can read the header fields without decoding the record", async () => {
    await fc.assert(
      fc.property(arbitraryEntry, (state) => {
        const record = encodeEntry(state, indexOfServer);
        expect(isDeepStrictEqual(comparable(decodeEntry(record, SERVERS, DEFAULT_LIMITS)), comparable(state))).toBe(
          true,
        );
        const validated = validateEntry(record, SERVERS, REPORTING_LIMITS);
        expect(validated).toEqual(headerOf(state));
        expect(readEntryUuid(record)).toBe(state.uuid);
      }),
    );
  });

  test("encodes the same record regardless of the insertion order of the state's maps", async () => {
    await fc.assert(
      fc.property(arbitraryEntry, (state) => {
        const record = encodeEntry(state, indexOfServer);
        expect(sameBytes(encodeEntry(rebuilt(state), indexOfServer), record)).toBe(true);
      }),
    );
  });

  test("yields the same record after conversion to another node's server table and back", async () => {
    const theirs = [...SERVERS].reverse().concat(uuidFromBytes<ServerUuid>(new Uint8Array(16)));
    await fc.assert(
      fc.property(arbitraryEntry, (state) => {
        const record = encodeEntry(state, indexOfServer);
        const received = decodeEntry(
          encodeEntry(state, (server) => theirs.indexOf(server)),
          theirs,
          DEFAULT_LIMITS,
        );
        expect(sameBytes(encodeEntry(received, indexOfServer), record)).toBe(true);
      }),
    );
  });

  test("validateEntry and decodeEntry both accept only canonical records", async () => {
    let accepted = 0;
    let refused = 0;
    await fc.assert(
      fc.property(arbitraryEntry, fc.integer(), (state, seed) => {
        const random = seededRandom(seed);
        const record = encodeEntry(state, indexOfServer);
        for (let round = 0; round < 100; round += 1) {
          if (checkRecord(mutated(record, random))) accepted += 1;
          else refused += 1;
        }
      }),
    );
    expect(accepted).toBeGreaterThan(100);
    expect(refused).toBeGreaterThan(5_000);
  });
});

const OWN_INDEX = 2;
const CLAIMED_MICROS = SERVERS.map((_, index) => [3, 0, 2 ** 52][index] ?? 1_000);
const REPORTING_LIMITS = { ...DEFAULT_LIMITS, ownIndex: OWN_INDEX, claimedMicros: CLAIMED_MICROS };

/** Checks that validation and decoding agree on a record, and returns whether they accepted it. */
const checkRecord = (record: Uint8Array): boolean => {
  const limits = { ...REPORTING_LIMITS, changeMicrosMax: 2 ** 52 };
  const validated = outcomeOf(() => validateEntry(record, SERVERS, limits));
  const decoded = outcomeOf(() => decodeEntry(record, SERVERS, limits));
  if (validated instanceof ProtocolError || decoded instanceof ProtocolError) {
    if (textOf(validated) !== textOf(decoded)) throw new Error(`${textOf(validated)} is not ${textOf(decoded)}`);
    return false;
  }
  if (!sameBytes(encodeEntry(decoded, indexOfServer), record)) throw new Error("accepted, and encoded to other bytes");
  if (!isDeepStrictEqual(validated, headerOf(decoded))) throw new Error("read otherwise");
  return true;
};

const textOf = (outcome: unknown): string =>
  outcome instanceof ProtocolError ? `${outcome.code}: ${outcome.message}` : "accepted";

const outcomeOf = <T>(run: () => T): T | ProtocolError => {
  try {
    return run();
  } catch (error) {
    if (error instanceof ProtocolError && error.blame === "peer") return error;
    throw error;
  }
};

const headerOf = (state: EntryState): ValidatedEntry => ({
  kind: state.kind,
  newestMicros: newestChangeOfEntry(state).ts,
  newestOwnMicros: newestMicrosOf(state, SERVERS[OWN_INDEX] as ServerUuid),
  isEarly: SERVERS.some((server, index) => newestMicrosOf(state, server) > (CLAIMED_MICROS[index] as number)),
  isPlain: state.kind === "live" && state.conflictOf === undefined && [...state.attributes.values()].every(isPlain),
});

/** Returns the timestamp of the latest change by `server` anywhere in `part`, including contexts and totals. */
const newestMicrosOf = (part: unknown, server: ServerUuid): number => {
  if (typeof part !== "object" || part === null || part instanceof Uint8Array) return 0;
  const named = part instanceof Map ? part.get(server) : (part as { server?: unknown }).server === server ? part : 0;
  const own = typeof named === "number" ? named : ((named as { ts?: number } | undefined)?.ts ?? 0);
  const parts = part instanceof Map ? [...part.values()] : Object.values(part);
  return parts.reduce((newest: number, one) => Math.max(newest, newestMicrosOf(one, server)), own);
};

/** An attribute with states of several merge types is not plain, because it may contain a conflict. */
const isPlain = (state: AttributeState): boolean => {
  const { register, set, map, counter, named } = state;
  const kinds = [register, set, map, counter, ...(named?.values() ?? [])].filter((kind) => kind !== undefined);
  return kinds.length === 1 && isWhole(state);
};

const isWhole = ({ register, map, named, set }: AttributeState): boolean =>
  [...(register ? [register] : []), ...(map?.keys.values() ?? []), ...(named?.values() ?? [])].every(
    ({ value, siblings }) => value !== undefined && siblings.length === 0,
  ) && [...(set?.elements.values() ?? [])].every(({ present }) => present);

/** Rebuilds the state with every map in the opposite order. */
const rebuilt = <T>(part: T): T => {
  if (part instanceof Map) return new Map([...part].reverse().map(([key, value]) => [key, rebuilt(value)])) as T;
  if (Array.isArray(part)) return part.map(rebuilt) as T;
  if (typeof part !== "object" || part === null || part instanceof Uint8Array) return part;
  return Object.fromEntries(Object.entries(part).map(([key, value]) => [key, rebuilt(value)])) as T;
};
