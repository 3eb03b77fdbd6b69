import { isDeepStrictEqual } from "node:util";
import { sameBytes, type Value } from "@concordat/crdt";
import * as fc from "fast-check";
import { Unpackr } from "msgpackr";
import { describe, expect, test } from "vitest";
import { ProtocolError } from "../protocol-error.js";
import { arbitraryValue } from "../testing/arbitrary-value.js";
import { mutated, seededRandom } from "../testing/mutate.js";
import { compareUtf8 } from "./utf8.js";
import { decodeValue, encodeValue, readValue } from "./value.js";

/** Converts bigints in the safe integer range to numbers, because both represent the same value. */
const normalized = (value: Value): Value => {
  if (typeof value === "bigint") return Number.isSafeInteger(Number(value)) ? Number(value) : value;
  if (Array.isArray(value)) return value.map(normalized);
  if (typeof value !== "object" || value instanceof Uint8Array) return value;
  return Object.fromEntries(Object.entries(value).map(([key, inner]) => [key, normalized(inner)]));
};

/** Rebuilds the value with object keys in another order. */
const shuffled = (value: Value): Value => {
  if (Array.isArray(value)) return value.map(shuffled);
  if (typeof value !== "object" || value instanceof Uint8Array) return value;
  const pairs = Object.entries(value).map(([key, inner]) => [key, shuffled(inner)] as const);
  return Object.fromEntries(pairs.reverse());
};

describe("a value", () => {
  test("round-trips any value through encodeValue and decodeValue", async () => {
    await fc.assert(
      fc.property(arbitraryValue, (value) => isDeepStrictEqual(decodeValue(encodeValue(value)), normalized(value))),
    );
  });

  test("readValue, which skips validation, returns the same value as decodeValue", async () => {
    await fc.assert(
      fc.property(arbitraryValue, (value) => isDeepStrictEqual(readValue(encodeValue(value)), normalized(value))),
    );
  });

  test("encodes a value identically regardless of key order and integer type", async () => {
    await fc.assert(
      fc.property(arbitraryValue, (value) => {
        const bytes = encodeValue(value);
        return sameBytes(encodeValue(shuffled(value)), bytes) && sameBytes(encodeValue(normalized(value)), bytes);
      }),
    );
  });

  test("produces bytes that an independent MessagePack decoder can read", async () => {
    const other = new Unpackr({ useRecords: false, mapsAsObjects: false, copyBuffers: true });
    await fc.assert(
      fc.property(arbitraryValue, (value) =>
        isDeepStrictEqual(plain(other.unpack(encodeValue(value))), normalized(value)),
      ),
    );
  });

  test("accepts a corrupted value only if its bytes are still a canonical encoding", async () => {
    let accepted = 0;
    await fc.assert(
      fc.property(arbitraryValue, fc.integer(), (value, seed) => {
        const random = seededRandom(seed);
        const bytes = encodeValue(value).subarray(0, 300);
        for (let round = 0; round < 300; round += 1) accepted += checkBytes(mutated(bytes, random));
      }),
    );
    expect(accepted).toBeGreaterThan(1_000);
  });

  test("accepts random bytes only if they are the canonical encoding of a value", async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 12 }), (bytes) => {
        checkBytes(bytes);
      }),
    );
  });
});

/** Checks that any accepted input re-encodes to the same bytes. Returns 1 if `bytes` were accepted, and 0 otherwise. */
const checkBytes = (bytes: Uint8Array): number => {
  let value: Value;
  try {
    value = decodeValue(bytes);
  } catch (error) {
    if (!(error instanceof ProtocolError) || error.code !== "shape" || error.blame !== "peer") throw error;
    return 0;
  }
  if (!sameBytes(encodeValue(value), bytes)) throw new Error("accepted, and encoded to other bytes");
  return 1;
};

const plain = (value: unknown): unknown => {
  if (typeof value === "bigint") return Number.isSafeInteger(Number(value)) ? Number(value) : value;
  if (Array.isArray(value)) return value.map(plain);
  if (value instanceof Uint8Array) return new Uint8Array(value);
  return value instanceof Map ? Object.fromEntries([...value].map(([key, inner]) => [key, plain(inner)])) : value;
};

test("compareUtf8 sorts strings by their UTF-8 bytes", async () => {
  const text = fc.string({
    unit: fc.constantFrom("a", "b", "é", "\uD7FF", "\uE000", "\uFFFF", "𐀀", "\u{10FFFF}"),
    maxLength: 5,
  });
  await fc.assert(
    fc.property(text, text, (left, right) => {
      const expected = Buffer.compare(Buffer.from(left), Buffer.from(right));
      expect(Math.sign(compareUtf8(left, right))).toBe(expected);
    }),
  );
});
