import { type ParsedCertificate, parseCertificate } from "@concordat/identity/x509";

export type CertificateSummary = Pick<ParsedCertificate, "fingerprintSha256" | "notBeforeMs" | "notAfterMs">;

/** Every status names all accepted certificates, which change rarely. */
const summaries = new WeakMap<Uint8Array, CertificateSummary>();

/** The certificate must be valid DER, as the configuration guarantees. Do not change its bytes afterwards. */
export const summarizeCertificate = (der: Uint8Array): CertificateSummary => {
  const known = summaries.get(der);
  if (known) return known;
  const { fingerprintSha256, notBeforeMs, notAfterMs } = parseCertificate(der);
  const summary = { fingerprintSha256, notBeforeMs, notAfterMs };
  summaries.set(der, summary);
  return summary;
};
