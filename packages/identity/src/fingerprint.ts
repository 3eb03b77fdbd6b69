import { createHash } from "node:crypto";

/**
 * Returns the SHA-256 fingerprint of a DER certificate as upper-case hexadecimal pairs separated by colons, like
 * `openssl x509 -fingerprint -sha256`.
 */
export const fingerprint = (der: Uint8Array): string =>
  createHash("sha256")
    .update(der)
    .digest("hex")
    .toUpperCase()
    .replace(/..(?=.)/g, "$&:");

/** Returns the SHA-256 hash of a public key. Its first 20 bytes are the key identifier (RFC 7093, section 2). */
export const publicKeyDigest = (publicKey: Uint8Array): Uint8Array =>
  Uint8Array.from(createHash("sha256").update(publicKey).digest());
