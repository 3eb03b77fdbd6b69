import { createHash } from "node:crypto";
import { getPublicKey, hashes, sign, verify } from "@noble/ed25519";

/*
 * Infrequent Ed25519 operations: creating keys, signing, and verifying newly received signatures. Startup uses
 * `ed25519.ts` instead, because OpenSSL verifies ten times faster and needs no warm-up.
 */

// The noble library has no synchronous SHA-512 of its own.
hashes.sha512 ??= (message) => Uint8Array.from(createHash("sha512").update(message).digest());

export const createPublicKey = (seed: Uint8Array): Uint8Array => getPublicKey(seed);

/** Returns a deterministic 64-byte signature. */
export const ed25519Sign = (message: Uint8Array, seed: Uint8Array): Uint8Array => sign(message, seed);

/** Verifies a signature strictly according to RFC 8032. Throws if the key or signature has the wrong length. */
export const verifyNewSignature = (signature: Uint8Array, message: Uint8Array, publicKey: Uint8Array): boolean =>
  verify(signature, message, publicKey, { zip215: false });
