import { sameBytes } from "@concordat/crdt";
import { expect, test } from "vitest";
import { decodeValue, encodeValue } from "../index.js";

/** This many values fill about 100 blocks, so that a block boundary falls inside every type of value. */
const ROUNDS = 2_000_000;

test("encodes values correctly when they cross a block boundary", () => {
  const values = ["", "a", "ab", "abc", "abcd", "é", "x".repeat(40), 7, 300, -5, 2 ** 40, 0.5, true, ["a", "b"]];
  const expected = values.map((value) => encodeValue(value).slice());
  let seed = 1;
  const broken: unknown[] = [];
  for (let round = 0; round < ROUNDS; round += 1) {
    seed = (seed * 48_271) % 0x7fff_ffff;
    // Most values are short strings, so that many of them end near a block boundary.
    const index = seed % 8 === 0 ? seed % values.length : seed % 5;
    if (!sameBytes(encodeValue(values[index] as never), expected[index] as Uint8Array)) broken.push(values[index]);
  }
  expect(broken).toEqual([]);
});

test("never overwrites bytes that it has already returned", () => {
  const kept = Array.from({ length: 20_000 }, (_, index) => encodeValue(`text ${index}`));
  expect(kept.map((bytes) => decodeValue(bytes))).toEqual(kept.map((_, index) => `text ${index}`));
});
