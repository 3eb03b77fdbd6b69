import { createHash } from "node:crypto";
import { type Certificate, readCertificate } from "./certificate.js";
import { ed25519Verify } from "./ed25519.js";
import type { Identity } from "./identity.js";
import { IdentityError } from "./identity-error.js";
import { ed25519Sign, verifyNewSignature } from "./noble-ed25519.js";
import { decodePrivateKey } from "./private-key.js";

/** A renewed certificate, signed with the previous key so that partners can trust it. */
export interface SuccessorAnnouncement {
  /** The new certificate in DER. */
  readonly certificate: Uint8Array;
  /** The 64-byte Ed25519 signature over both certificates, made with the old key. */
  readonly signature: Uint8Array;
}

/**
 * A domain separation string, which prevents a signature made for another purpose from being valid as an announcement,
 * and vice versa.
 */
const CONTEXT = "concordat successor v1";

const SIGNATURE_BYTES = 64;

/**
 * Signs the successor's certificate with the key of `identity`, so that partners can trust it. The result is
 * deterministic. See spec/protocol-extensions.md, 13.1.
 *
 * The alternatives are worse. Anyone with the key of a certificate authority could become a partner. Reusing the key
 * would make a stolen key valid forever. Naming the next key's hash in each certificate would lock out a node that
 * has lost that key in the years before its first use.
 */
export const announceSuccessor = (identity: Identity, successor: Pick<Certificate, "der">): SuccessorAnnouncement => ({
  certificate: successor.der,
  signature: ed25519Sign(
    signedBytes(identity.certificate.der, successor.der),
    decodePrivateKey(identity.privateKeyPem),
  ),
});

/**
 * Verifies a newly received announcement against the predecessor's key, and returns the successor's certificate. The
 * validity period is not checked. Verification takes about 5 ms.
 *
 * Throws `successor_signature` if the signature is missing, was made with another key or covers another certificate.
 * Also throws the errors of `readCertificate`.
 */
export const verifySuccessor = (
  predecessor: Pick<Certificate, "der" | "publicKey">,
  announcement: SuccessorAnnouncement,
): Certificate => {
  // Also run the check that is used at startup, so that an announcement accepted here cannot be rejected after a
  // restart.
  const successor = verifyKnownSuccessor(predecessor, announcement);
  const signed = signedBytes(predecessor.der, successor.der);
  if (verifyNewSignature(announcement.signature, signed, predecessor.publicKey)) return successor;
  throw notSigned(successor);
};

/**
 * Verifies a stored announcement that has already passed `verifySuccessor`. This function uses only OpenSSL, and is
 * twice as fast.
 */
export const verifyKnownSuccessor = (
  predecessor: Pick<Certificate, "der" | "publicKey">,
  { certificate, signature }: SuccessorAnnouncement,
): Certificate => {
  const successor = readCertificate(certificate);
  const isSigned =
    signature.length === SIGNATURE_BYTES &&
    ed25519Verify(signature, signedBytes(predecessor.der, successor.der), predecessor.publicKey);
  if (isSigned) return successor;
  throw notSigned(successor);
};

const notSigned = ({ fingerprintSha256 }: Certificate): IdentityError =>
  new IdentityError(
    "successor_signature",
    `The renewed certificate ${fingerprintSha256} was rejected, because it is not signed by the key of the previous certificate.`,
  );

const signedBytes = (predecessor: Uint8Array, successor: Uint8Array): Uint8Array => {
  const context = new TextEncoder().encode(CONTEXT);
  const digest = createHash("sha256").update(predecessor).digest();
  const bytes = new Uint8Array(context.length + 1 + digest.length + successor.length);
  bytes.set(context);
  bytes.set(digest, context.length + 1);
  bytes.set(successor, context.length + 1 + digest.length);
  return bytes;
};
