import { X509Certificate } from "node:crypto";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { anyCharacter } from "../../../scripts/testing/any-character.js";
import { codeOf, identityOf } from "../test/fixture.js";
import { type Certificate, readCertificate } from "./certificate.js";
import { ed25519Sign } from "./noble-ed25519.js";
import { decodePrivateKey } from "./private-key.js";

const { certificate, privateKeyPem } = identityOf("a", "repl://[2001:db8::1]:8444");
const { der } = certificate;
const seed = decodePrivateKey(privateKeyPem);

/** Generates an edit that overwrites, inserts or deletes bytes at a random offset. */
const mutation = fc.record({
  kind: fc.constantFrom("set", "insert", "delete"),
  at: fc.nat(),
  bytes: fc.uint8Array({ minLength: 1, maxLength: 4 }),
});

const mutate = (input: Uint8Array, { kind, at, bytes }: { kind: string; at: number; bytes: Uint8Array }) => {
  const index = at % input.length;
  const rest = kind === "insert" ? index : index + bytes.length;
  return Uint8Array.of(...input.subarray(0, index), ...(kind === "delete" ? [] : bytes), ...input.subarray(rest));
};

test("rejects a certificate with a flipped bit in any byte", () => {
  for (const [index, byte] of der.entries()) {
    const flipped = der.slice();
    flipped[index] = byte ^ (1 << (index & 7));
    expect([index, codeOf(() => readCertificate(flipped))]).toEqual([index, expect.stringMatching(/^certificate_/)]);
  }
});

test("rejects a certificate with randomly modified bytes", async () => {
  await fc.assert(
    fc.property(fc.array(mutation, { minLength: 1, maxLength: 3 }), (mutations) => {
      const changed = mutations.reduce(mutate, der);
      fc.pre(changed.length > 0 && Buffer.compare(changed, der) !== 0);
      expect(codeOf(() => readCertificate(changed))).toMatch(/^certificate_/);
    }),
  );
});

test("rejects random bytes and strings as certificates with an IdentityError", async () => {
  await fc.assert(
    fc.property(fc.oneof(fc.uint8Array(), fc.string({ unit: anyCharacter }), fc.base64String()), (input) => {
      expect(codeOf(() => readCertificate(input))).toMatch(/^certificate_/);
    }),
  );
});

/** Signs `content` with the certificate's own key, as a hostile partner could. */
const signed = (content: Uint8Array): Uint8Array =>
  sequence(content, Uint8Array.from([0x30, 5, 6, 3, 0x2b, 0x65, 0x70, 3, 0x41, 0]), ed25519Sign(content, seed));

const sequence = (...parts: readonly Uint8Array[]): Uint8Array => {
  const length = parts.reduce((sum, part) => sum + part.length, 0);
  return Uint8Array.of(0x30, 0x82, length >> 8, length & 0xff, ...parts.flatMap((part) => [...part]));
};

test("accepts a maliciously signed certificate only if OpenSSL accepts it and reads the same fields", async () => {
  const contentBytes = der.length - 4 - 7 - 67;
  const content = der.subarray(4, 4 + contentBytes);
  expect(signed(content)).toEqual(der);
  let accepted = 0;
  await fc.assert(
    fc.property(mutation, (change) => {
      const input = signed(mutate(content, change));
      const read: { certificate?: Certificate } = {};
      const code = codeOf(() => {
        read.certificate = readCertificate(input);
      });
      if (read.certificate === undefined) {
        expect(code).toMatch(/^certificate_/);
        return;
      }
      accepted++;
      expectAgreement(read.certificate);
    }),
  );
  expect(accepted).toBeGreaterThan(0);
});

const expectAgreement = (read: Certificate): void => {
  const node = new X509Certificate(read.der);
  expect(node.raw).toEqual(Buffer.from(read.der));
  expect(node.ca).toBe(false);
  expect(node.verify(node.publicKey)).toBe(true);
  expect(node.fingerprint256).toBe(read.fingerprintSha256);
  expect([Date.parse(node.validFrom), Date.parse(node.validTo)]).toEqual([read.notBeforeMs, read.notAfterMs]);
};
