import { createPrivateKey, sign } from "node:crypto";
import * as noble from "@noble/ed25519";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { ed25519PublicKey, ed25519Verify, PKCS8_PREFIX } from "./ed25519.js";
import { createPublicKey as createKey, ed25519Sign, verifyNewSignature } from "./noble-ed25519.js";

const bytes = (hex: string) => Uint8Array.from(Buffer.from(hex, "hex"));

test("produces the keys and signatures of the RFC 8032 test vector", () => {
  // This is test 3 from section 7.1 of RFC 8032.
  const seed = bytes("c5aa8df43f9f837bedb7442f31dcb7b166d38535076f094b85ce3a2e0b4458f7");
  const publicKey = bytes("fc51cd8e6218a1a38da47ed00230f0580816ed13ba3303ac5deb911548908025");
  const message = bytes("af82");
  const signature = bytes(
    "6291d657deec24024827e69c3abe01a30ce548a284743a445e3680d7db5ac3ac18ff9b538d16f290ae67f760984dc6594a7c15e9716ed28dc027beceea1ec40a",
  );
  expect(ed25519PublicKey(seed)).toEqual(publicKey);
  expect(createKey(seed)).toEqual(publicKey);
  expect(ed25519Sign(message, seed)).toEqual(signature);
  for (const verify of [ed25519Verify, verifyNewSignature]) {
    expect(verify(signature, message, publicKey)).toBe(true);
    expect(verify(signature, bytes("af83"), publicKey)).toBe(false);
  }
});

test("produces the same keys, signatures and verification results with OpenSSL and noble", async () => {
  const anySeed = fc.uint8Array({ minLength: 32, maxLength: 32 });
  await fc.assert(
    fc.property(anySeed, fc.uint8Array(), fc.nat(63), fc.nat(7), (seed, message, at, bit) => {
      const publicKey = createKey(seed);
      const signature = ed25519Sign(message, seed);
      expect(ed25519PublicKey(seed)).toEqual(publicKey);
      expect(opensslSign(message, seed)).toEqual(signature);
      for (const verify of [ed25519Verify, verifyNewSignature])
        expect(verify(signature, message, publicKey)).toBe(true);
      signature[at] = (signature[at] ?? 0) ^ (1 << bit);
      for (const verify of [ed25519Verify, verifyNewSignature])
        expect(verify(signature, message, publicKey)).toBe(false);
    }),
    { numRuns: 50 },
  );
});

const opensslSign = (message: Uint8Array, seed: Uint8Array): Uint8Array => {
  const key = createPrivateKey({ key: Buffer.concat([PKCS8_PREFIX, seed]), format: "der", type: "pkcs8" });
  return Uint8Array.from(sign(null, message, key));
};

/**
 * Returns the eight curve points whose order divides 8. Multiplying any point by the subgroup order gives one of them.
 */
const smallOrderKeys = (): Uint8Array[] => {
  const found = new Map<string, Uint8Array>();
  for (let y = 2n; found.size < 8; y += 1n) {
    try {
      const point = noble.Point.fromBytes(littleEndian(y), true);
      // The library accepts only scalars below the subgroup order, so multiply by n - 1 and add the point once more.
      const left = point.multiply(noble.Point.CURVE().n - 1n, false).add(point);
      found.set(left.toHex(), left.toBytes());
    } catch {}
  }
  return [...found.values()];
};

const littleEndian = (value: bigint): Uint8Array => bytes(value.toString(16).padStart(64, "0")).reverse();

const smallOrder = smallOrderKeys();
const message = bytes("af82");

/** Returns a forged signature that a key of small order could accept for any message. */
const forgery = (start: Uint8Array): Uint8Array => Uint8Array.of(...start, ...new Uint8Array(32));

const expectForged = (signature: Uint8Array, key: Uint8Array): void => {
  expect(ed25519Verify(signature, message, key)).toBe(false);
  expect(verifyNewSignature(signature, message, key)).toBe(false);
};

test("rejects every signature for a public key of small order", () => {
  for (const key of smallOrder) {
    expect(noble.Point.fromBytes(key).isSmallOrder()).toBe(true);
    for (const start of smallOrder) expectForged(forgery(start), key);
  }
});

test("rejects every signature for a public key that is invalid under RFC 8032", () => {
  for (let excess = 0n; excess < 19n; excess += 1n) {
    const y = littleEndian(2n ** 255n - 19n + excess);
    for (const sign of [0, 0x80]) {
      const key = y.map((byte, index) => (index === 31 ? byte | sign : byte));
      expect(() => noble.Point.fromBytes(key)).toThrow();
      // These keys include a non-canonical encoding of the neutral element, for which OpenSSL accepts a forged
      // signature on any message.
      for (const start of smallOrder) expectForged(forgery(start), key);
    }
  }
});

test("throws for a key or signature of the wrong length", () => {
  const key = ed25519PublicKey(bytes("07".repeat(32)));
  expect(() => ed25519Verify(new Uint8Array(63), message, key)).toThrow(RangeError);
  expect(() => ed25519Verify(new Uint8Array(64), message, key.subarray(1))).toThrow(RangeError);
});
