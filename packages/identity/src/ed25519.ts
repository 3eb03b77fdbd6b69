import { Buffer } from "node:buffer";
import { createPrivateKey, createPublicKey, verify } from "node:crypto";

/*
 * Ed25519 operations that run at every startup, implemented with OpenSSL. They check that a key matches its
 * certificate, and verify the signatures of known certificates. Less frequent operations are in `noble-ed25519.ts`.
 */

/** The length of an Ed25519 seed (private key) and of a public key (RFC 8032, section 5.1). */
export const ED25519_KEY_BYTES = 32;

/** The object identifier for both Ed25519 keys and Ed25519 signatures (RFC 8410, section 3). */
export const ED25519_OBJECT_IDENTIFIER = "1.3.101.112";

/** The bytes that precede the seed in a PKCS#8 private key (RFC 8410, section 7). */
export const PKCS8_PREFIX = Buffer.from("302e020100300506032b657004220420", "hex");

/** Derives the 32-byte Ed25519 public key from a seed (private key). */
export const ed25519PublicKey = (seed: Uint8Array): Uint8Array => {
  const key = createPrivateKey({ key: Buffer.concat([PKCS8_PREFIX, seed]), format: "der", type: "pkcs8" });
  return Uint8Array.from(Buffer.from(createPublicKey(key).export({ format: "jwk" }).x ?? "", "base64url"));
};

/**
 * Verifies an Ed25519 signature as specified in RFC 8032. Throws a `RangeError` if the signature or key has the wrong
 * length.
 *
 * Unlike OpenSSL, this function returns `false` for non-canonical public keys and for keys of small order, with which a
 * signature can be forged for any message.
 */
export const ed25519Verify = (signature: Uint8Array, message: Uint8Array, publicKey: Uint8Array): boolean => {
  if (signature.length !== SIGNATURE_BYTES)
    throw new RangeError(`An Ed25519 signature must have ${SIGNATURE_BYTES} bytes, but got ${signature.length}.`);
  if (publicKey.length !== ED25519_KEY_BYTES)
    throw new RangeError(`An Ed25519 public key must have ${ED25519_KEY_BYTES} bytes, but got ${publicKey.length}.`);
  const y = ordinate(publicKey);
  if (y >= P || SMALL_ORDER.has(y)) return false;
  // OpenSSL reads keys from JWK ten times as fast as from DER.
  const key = { kty: "OKP", crv: "Ed25519", x: Buffer.from(publicKey).toString("base64url") };
  return verify(null, message, createPublicKey({ key, format: "jwk" }), signature);
};

const SIGNATURE_BYTES = 64;

/** The prime that defines the curve's field (RFC 8032, section 5.1). */
const P = 2n ** 255n - 19n;

/**
 * The y coordinate of a curve point of order 8. `SMALL_ORDER` contains the y coordinates of all points whose order
 * divides 8.
 */
const ORDER_8 = 0x05fc536d880238b13933c6d305acdfd5f098eff289f4c345b027b2c28f95e826n;
const SMALL_ORDER: ReadonlySet<bigint> = new Set([1n, P - 1n, 0n, ORDER_8, P - ORDER_8]);

/** Returns the y coordinate of a public key, which is its lower 255 bits in little-endian order. */
const ordinate = (publicKey: Uint8Array): bigint =>
  BigInt(`0x${Buffer.from(publicKey).reverse().toString("hex")}`) & (2n ** 255n - 1n);
