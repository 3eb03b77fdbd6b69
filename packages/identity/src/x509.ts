import { Buffer } from "node:buffer";
import { type KeyObject, X509Certificate } from "node:crypto";
import { IdentityError } from "./identity-error.js";

export { IdentityError } from "./identity-error.js";

/** The fields of any certificate that OpenSSL can read. Do not modify its buffers. */
export interface ParsedCertificate {
  readonly der: Buffer;
  /** The SHA-256 hash of the DER, as upper-case hexadecimal pairs separated by colons. */
  readonly fingerprintSha256: string;
  /** The key type, such as `ed25519`, `rsa` or `ec`, or `undefined` if OpenSSL cannot read the key. */
  readonly keyType: string | undefined;
  /** The SubjectPublicKeyInfo in DER. It is empty if OpenSSL cannot read the key. */
  readonly publicKeyInfo: Buffer;
  /** Whether this is a CA certificate (CA:TRUE). */
  readonly isAuthority: boolean;
  /** The start of the validity period, in milliseconds since the Unix epoch. */
  readonly notBeforeMs: number;
  readonly notAfterMs: number;
}

/**
 * Parses a single DER certificate, or the first certificate in a PEM string, without verifying it. Use
 * `readCertificate` to check that a certificate is safe to pin. Parsing takes about 50 µs, so it is cheap enough for
 * startup.
 *
 * Throws an `IdentityError` with the code `certificate_malformed` or `certificate_trailing_bytes`.
 */
export const parseCertificate = (input: Uint8Array | string): ParsedCertificate => {
  const certificate = open(input);
  const { raw } = certificate;
  // OpenSSL also accepts PEM and ignores trailing bytes, so check that the input is exactly the parsed DER.
  if (typeof input !== "string" && !raw.equals(input)) {
    throw new IdentityError(
      "certificate_trailing_bytes",
      "The input contains more than a single DER certificate. Provide only the certificate.",
    );
  }
  const key = keyOf(certificate);
  return {
    der: raw,
    fingerprintSha256: certificate.fingerprint256,
    keyType: key?.asymmetricKeyType,
    publicKeyInfo: key ? encodePublicKey(key) : Buffer.alloc(0),
    isAuthority: certificate.ca,
    notBeforeMs: timeOf(certificate.validFrom),
    notAfterMs: timeOf(certificate.validTo),
  };
};

/** The bytes that precede an Ed25519 key in a SubjectPublicKeyInfo (RFC 8410, section 4). */
const ED25519_PREFIX = Buffer.from("302a300506032b6570032100", "hex");

/**
 * Encodes a key as a DER SubjectPublicKeyInfo. Ed25519 keys are converted via JWK, because OpenSSL exports JWK in 1 µs
 * and DER in 100 µs.
 */
export const encodePublicKey = (key: KeyObject): Buffer =>
  key.asymmetricKeyType === "ed25519"
    ? Buffer.concat([ED25519_PREFIX, Buffer.from(key.export({ format: "jwk" }).x ?? "", "base64url")])
    : key.export({ type: "spki", format: "der" });

// biome-ignore lint/style/noRestrictedGlobals: parses an argument and reads no clock
const timeOf = (text: string): number => Date.parse(text);

const open = (der: Uint8Array | string): X509Certificate => {
  try {
    return new X509Certificate(der);
  } catch (cause) {
    throw new IdentityError("certificate_malformed", "The input is not a valid X.509 certificate.", { cause });
  }
};

const keyOf = (certificate: X509Certificate): KeyObject | undefined => {
  try {
    return certificate.publicKey;
  } catch {
    return undefined;
  }
};
