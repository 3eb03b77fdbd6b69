import { fingerprint } from "@concordat/identity";

const fingerprints = new WeakMap<Uint8Array, string>();

/**
 * Returns the fingerprint of a partner's certificate. Every change of the partners looks at all certificates, so the
 * result is cached, and `der` must not be modified afterwards.
 */
export const knownFingerprint = (der: Uint8Array): string => {
  const known = fingerprints.get(der) ?? fingerprint(der);
  fingerprints.set(der, known);
  return known;
};
