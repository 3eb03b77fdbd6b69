import { bech32 } from "@scure/base";
import { expect, it } from "vitest";
import { abbreviateRecipient, findInvalidRecipient } from "./age-recipients.js";

const encode = (prefix: string, length: number, fill = 1): string =>
  bech32.encode(prefix, bech32.toWords(new Uint8Array(length).fill(fill)), false);

const CLASSIC = encode("age", 32);
const POST_QUANTUM = encode("age1pq", 1_216);

it.each([
  ["classic", [CLASSIC, encode("age", 32, 2)]],
  ["post-quantum", [POST_QUANTUM, encode("age1pq", 1_216, 2)]],
])("accepts a list of %s keys", (_, keys) => {
  expect(findInvalidRecipient(keys)).toBeUndefined();
});

it.each([
  ["a wrong checksum", POST_QUANTUM.replace(/.$/, (last) => (last === "q" ? "p" : "q"))],
  ["a truncated key", POST_QUANTUM.slice(0, 1_000)],
  ["an abbreviated key", abbreviateRecipient(POST_QUANTUM)],
  ["a classic key's length with the post-quantum prefix", encode("age1pq", 32)],
  ["a post-quantum key's length with the classic prefix", encode("age", 1_216)],
  ["a plugin's key", encode("age1yubikey", 33)],
  ["upper case", CLASSIC.toUpperCase()],
  ["a number", 1],
])("rejects %s", (_, key) => {
  expect(findInvalidRecipient([key])).toMatchObject({ index: 0, problem: "not a valid age public key" });
});

it.each([
  ["classic", [CLASSIC, CLASSIC, POST_QUANTUM], "-pq=false`"],
  ["post-quantum", [POST_QUANTUM, POST_QUANTUM, CLASSIC], "-pq`"],
])("rejects another type after %s keys, and says how to make a matching key", (_, keys, option) => {
  expect(findInvalidRecipient(keys)).toMatchObject({ index: 2, instead: expect.stringContaining(option) });
});

it("abbreviates only post-quantum keys, and keeps them distinct", () => {
  expect(abbreviateRecipient(CLASSIC)).toBe(CLASSIC);
  expect(abbreviateRecipient(POST_QUANTUM).length).toBeLessThan(CLASSIC.length);
  expect(abbreviateRecipient(POST_QUANTUM)).not.toBe(abbreviateRecipient(encode("age1pq", 1_216, 2)));
});
