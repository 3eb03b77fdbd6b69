import { IdentityError, readCertificate, verifyKnownSuccessor } from "@concordat/identity";
import { knownFingerprint } from "../certificates/known-fingerprint.js";
import type { LearnedCertificate } from "./learned-certificate.js";

export interface CertificateChain {
  /** The accepted certificates as DER, by fingerprint. Pinned certificates come before learned certificates. */
  readonly accepted: ReadonlyMap<string, Uint8Array>;
  /**
   * The learned certificates that have a valid signature chain from a pinned certificate. Superseded certificates are
   * included.
   */
  readonly learned: readonly LearnedCertificate[];
}

/**
 * Follows the signature chains from pinned certificates to learned certificates, and ignores learned certificates
 * without such a chain. Once a certificate has been seen in use, all earlier certificates are rejected, even if they
 * are pinned. Takes about 10 ms per learned certificate.
 *
 * @param isTaken returns whether a certificate belongs to another partner
 * @param isMember whether `pinned` comes from the partner's signed profile. Only a newer profile invalidates those
 * certificates. A member that is restored from a backup can publish a new profile, but cannot retract a certificate
 * that it has announced.
 */
export const followChain = (
  pinned: readonly Uint8Array[],
  learned: readonly LearnedCertificate[],
  isTaken: (fingerprintSha256: string) => boolean,
  isMember = false,
): CertificateChain => {
  const accepted = new Map(pinned.map((der) => [knownFingerprint(der), der]));
  const following: LearnedCertificate[] = [];
  for (const one of learned) {
    const predecessor = accepted.get(one.signedBy);
    if (predecessor === undefined || isTaken(one.fingerprintSha256) || !isSuccessor(predecessor, one)) continue;
    accepted.set(one.fingerprintSha256, one.certificate);
    following.push(one);
  }
  const kept = isMember ? pinned.map(knownFingerprint) : [];
  for (const ended of superseded(following)) if (!kept.includes(ended)) accepted.delete(ended);
  return { accepted, learned: following };
};

/**
 * Returns the fingerprints of all superseded certificates. A certificate is superseded once a later certificate in its
 * chain has been seen in use.
 */
const superseded = (following: readonly LearnedCertificate[]): ReadonlySet<string> => {
  const ended = new Set<string>();
  for (const { fingerprintSha256, signedBy, inUseSinceMs } of [...following].reverse()) {
    if (inUseSinceMs !== undefined || ended.has(fingerprintSha256)) ended.add(signedBy);
  }
  return ended;
};

const isSuccessor = (predecessor: Uint8Array, one: LearnedCertificate): boolean => {
  try {
    return verifyKnownSuccessor(readCertificate(predecessor), one).fingerprintSha256 === one.fingerprintSha256;
  } catch (error) {
    if (error instanceof IdentityError) return false;
    throw error;
  }
};
