import type { NodeCertificates } from "@concordat/cluster/node";
import type { LearnedCertificateJson, RenewalJson } from "@concordat/http-api/json";

export type { RenewalJson };

/** The response of `POST /v1/admin/renew-certificate`. */
export interface RenewalAnswer {
  readonly certificate: string;
  readonly fingerprintSha256: string;
  /** The renewal in progress. It is absent once the node has switched to the new certificate. */
  readonly renewal?: RenewalJson;
  /** The new certificate of the renewal in progress. */
  readonly successor?: string;
}

export const renewalAnswer = (certificates: NodeCertificates): RenewalAnswer => {
  const { base64, fingerprintSha256 } = certificates.identity.certificate;
  const renewal = renewalJson(certificates);
  const successor = certificates.renewal.progress?.successor.base64;
  return { certificate: base64, fingerprintSha256, ...(renewal && { renewal }), ...(successor && { successor }) };
};

/** Describes the renewal in progress, or returns `undefined` if no renewal is running. */
export const renewalJson = ({ renewal }: NodeCertificates): RenewalJson | undefined => {
  const { progress } = renewal;
  if (progress === undefined) return undefined;
  const { successor, having, waitingFor, untilMs } = progress;
  const until = new Date(untilMs).toISOString();
  return { successorFingerprintSha256: successor.fingerprintSha256, having, waitingFor, until };
};

export const learnedCertificatesJson = (certificates: NodeCertificates, origin: string): LearnedCertificateJson[] =>
  certificates.partners.learned(origin).map(({ fingerprintSha256, signedBy, learnedAtMs, inUseSinceMs }) => ({
    fingerprintSha256,
    signedBy,
    learnedAt: new Date(learnedAtMs).toISOString(),
    ...(inUseSinceMs !== undefined && { inUseSince: new Date(inUseSinceMs).toISOString() }),
  }));
