import { createPublicKey, generateKeyPairSync } from "node:crypto";
import { describe, expect, test } from "vitest";
import { codeOf, identityOf } from "../test/fixture.js";
import { encodePublicKey, parseCertificate } from "./x509.js";

const { certificate } = identityOf("node");

describe("parseCertificate", () => {
  test("returns the same fields as readCertificate, from DER and PEM", () => {
    const parsed = parseCertificate(certificate.der);
    const { fingerprintSha256, notBeforeMs, notAfterMs } = certificate;
    expect(parsed).toMatchObject({
      fingerprintSha256,
      notBeforeMs,
      notAfterMs,
      keyType: "ed25519",
      isAuthority: false,
    });
    expect(parsed.publicKeyInfo.subarray(-32)).toEqual(Buffer.from(certificate.publicKey));
    expect(parseCertificate(certificate.pem)).toEqual(parsed);
  });

  test("rejects DER input that is not exactly one certificate", () => {
    const twice = Buffer.concat([certificate.der, certificate.der]);
    expect(codeOf(() => parseCertificate(twice))).toBe("certificate_trailing_bytes");
    expect(codeOf(() => parseCertificate(Buffer.from(certificate.pem)))).toBe("certificate_trailing_bytes");
    expect(codeOf(() => parseCertificate(certificate.der.subarray(0, -1)))).toBe("certificate_malformed");
  });
});

test("encodes a public key of any type exactly as OpenSSL does", () => {
  const keys = [
    generateKeyPairSync("ed25519").publicKey,
    generateKeyPairSync("ec", { namedCurve: "P-256" }).publicKey,
    createPublicKey(certificate.pem),
  ];
  for (const key of keys) expect(encodePublicKey(key)).toEqual(key.export({ type: "spki", format: "der" }));
});
