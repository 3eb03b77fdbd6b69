import { type ParsedCertificate, parseCertificate } from "@concordat/identity/x509";

/**
 * The fingerprint and the validity period of a certificate.
 *
 * @internal
 */
export type CertificateSummary = Pick<ParsedCertificate, "fingerprintSha256" | "notBeforeMs" | "notAfterMs">;

/**
 * Summaries are cached, because every status response lists all accepted certificates, and certificates rarely change.
 */
const summaries = new WeakMap<Uint8Array, CertificateSummary>();

/**
 * Returns a certificate's fingerprint and validity period. `der` must be valid and must not be modified afterwards,
 * because the result is cached.
 */
export const summarizeCertificate = (der: Uint8Array): CertificateSummary => {
  const known = summaries.get(der);
  if (known) return known;
  const { fingerprintSha256, notBeforeMs, notAfterMs } = parseCertificate(der);
  const summary = { fingerprintSha256, notBeforeMs, notAfterMs };
  summaries.set(der, summary);
  return summary;
};
