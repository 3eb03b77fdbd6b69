import { base64Bytes, readKeptFile, toBase64, writeKeptFile } from "@concordat/system/files";
import * as v from "valibot";
import { learnedCertificatesPath } from "../files/learned-certificates-path.js";
import type { LearnedCertificate, LearnedCertificates } from "./learned-certificate.js";

const ABOUT =
  "Certificates that partners have announced, each signed by its predecessor. The node maintains this file. To forget a certificate, remove its entry and reload.";

const timeMs = v.pipe(
  v.string(),
  v.isoTimestamp(),
  v.transform((text) => Date.parse(text)),
);

const FILE = v.object({
  partners: v.record(
    v.string(),
    v.array(
      v.object({
        certificate: base64Bytes,
        fingerprintSha256: v.string(),
        signedBy: v.string(),
        signature: base64Bytes,
        learnedAt: timeMs,
        inUseSince: v.optional(timeMs),
      }),
    ),
  ),
});

/**
 * Reads the learned certificates. Returns an empty map if the file does not exist, and throws a `CommandError` if it
 * cannot be read.
 */
export const readLearnedCertificates = async (directory: string): Promise<LearnedCertificates> => {
  const learned = await readKeptFile(learnedCertificatesPath(directory), "learnedCertificates", learnedOf, {
    code: "learned_certificates_unreadable",
    remedy: "Repair the file or move it aside. Without it, only the certificates in server.toml are accepted.",
  });
  return learned ?? new Map();
};

const learnedOf = (content: unknown): LearnedCertificates =>
  new Map(
    Object.entries(v.parse(FILE, content).partners).map(([origin, learned]) => [
      origin,
      learned.map(
        ({ learnedAt, inUseSince, ...rest }): LearnedCertificate => ({
          ...rest,
          learnedAtMs: learnedAt,
          inUseSinceMs: inUseSince,
        }),
      ),
    ]),
  );

/** Writes the learned certificates, and resolves once the file is durable. */
export const writeLearnedCertificates = (directory: string, learned: LearnedCertificates): Promise<void> =>
  writeKeptFile(learnedCertificatesPath(directory), ABOUT, {
    partners: Object.fromEntries([...learned].map(([origin, all]) => [origin, all.map(asJson)])),
  });

const asJson = (one: LearnedCertificate) => ({
  certificate: toBase64(one.certificate),
  fingerprintSha256: one.fingerprintSha256,
  signedBy: one.signedBy,
  signature: toBase64(one.signature),
  learnedAt: new Date(one.learnedAtMs).toISOString(),
  ...(one.inUseSinceMs !== undefined && { inUseSince: new Date(one.inUseSinceMs).toISOString() }),
});
