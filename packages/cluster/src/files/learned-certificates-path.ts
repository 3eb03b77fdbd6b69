import { join } from "node:path";

/** Returns the path of the file that stores the certificates announced by partners. */
export const learnedCertificatesPath = (directory: string): string =>
  join(directory, "learned-partner-certificates.json");
