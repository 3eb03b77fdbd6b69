import type { SuccessorAnnouncement } from "@concordat/identity";

export interface LearnedCertificate extends SuccessorAnnouncement {
  readonly fingerprintSha256: string;
  /** The fingerprint of the certificate that signed this one. */
  readonly signedBy: string;
  readonly learnedAtMs: number;
  /** When the partner first presented this certificate. Its earlier certificates have been rejected since then. */
  readonly inUseSinceMs: number | undefined;
}

/** The learned certificates by partner origin, in the order in which they were learned. */
export type LearnedCertificates = ReadonlyMap<string, readonly LearnedCertificate[]>;
