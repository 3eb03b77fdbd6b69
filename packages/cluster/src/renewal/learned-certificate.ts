import type { SuccessorAnnouncement } from "@concordat/identity";

export interface LearnedCertificate extends SuccessorAnnouncement {
  readonly fingerprintSha256: string;
  /** The fingerprint of the certificate that signed it. */
  readonly signedBy: string;
  readonly learnedAtMs: number;
  /** When the partner first showed it. Earlier certificates are refused since then. */
  readonly inUseSinceMs: number | undefined;
}

/** By origin, in the order in which they were learned. */
export type LearnedCertificates = ReadonlyMap<string, readonly LearnedCertificate[]>;
