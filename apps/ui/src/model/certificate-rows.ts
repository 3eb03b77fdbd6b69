import type { CertificateJson, NodeStatus } from "@concordat/daemon";
import { formatDuration, formatTime } from "./quantity.js";
import { SELF } from "./server-names.js";
import type { Tone } from "./tone.js";

export interface CertificateRow {
  readonly key: string;
  readonly owner: string;
  readonly isSelf: boolean;
  readonly fingerprint: string;
  readonly validUntil: string;
  readonly left: string;
  readonly tone: Tone;
}

/** The table shows a warning for a certificate that expires within this time. */
const SOON_MS = 30 * 86_400_000;

/**
 * Returns the rows of the certificate table: this node's certificate, followed by the pinned certificates of its
 * partners.
 */
export const certificateRows = ({ certificate, partners }: NodeStatus, nowMs: number): CertificateRow[] => [
  ...(certificate ? [certificateRow(SELF, true, certificate, nowMs)] : []),
  ...partners.flatMap(({ origin, certificates }) =>
    certificates.map((pinned) => certificateRow(origin, false, pinned, nowMs)),
  ),
];

const certificateRow = (
  owner: string,
  isSelf: boolean,
  { fingerprintSha256, notAfter }: CertificateJson,
  nowMs: number,
): CertificateRow => {
  const leftMs = Date.parse(notAfter) - nowMs;
  return {
    key: `${owner} ${fingerprintSha256}`,
    owner,
    isSelf,
    fingerprint: fingerprintSha256,
    validUntil: formatTime(notAfter),
    left: leftMs > 0 ? `${formatDuration(leftMs)} left` : "expired",
    tone: leftMs <= 0 ? "trouble" : leftMs < SOON_MS ? "under-way" : "well",
  };
};
