import { join } from "node:path";

/** The file with the certificates that partners have announced. */
export const learnedCertificatesPath = (directory: string): string =>
  join(directory, "learned-partner-certificates.json");
