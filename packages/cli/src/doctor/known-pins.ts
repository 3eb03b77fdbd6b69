import { existsSync } from "node:fs";
import type { Config, PartnerConfig } from "@concordat/config";
import {
  followChain,
  type LearnedCertificates,
  learnedCertificatesPath,
  readLearnedCertificates,
  summarizeCertificate,
} from "@concordat/daemon/certificates";
import { membershipPath } from "@concordat/daemon/files";
import type { PartnersOfFiles } from "@concordat/daemon/partners-of-files";
import { certificateConditions, oneWay, type PinFacts, remedyText, run, runProgram } from "@concordat/http-api/json";
import { fingerprint } from "@concordat/identity";
import { codeOf } from "@concordat/system";
import { type Found, found } from "./finding.js";
import { freeName } from "./free-name.js";

/** The certificates that each partner may present: those pinned in server.toml, and those learned through renewals. */
export interface KnownPins {
  readonly partners: readonly PartnerConfig[];
  readonly pins: ReadonlyMap<string, PinFacts>;
  readonly findings: readonly Found[];
}

export const knownPins = async ({ config, memberOrigins }: PartnersOfFiles): Promise<KnownPins> => {
  const own = config.replication?.partners ?? [];
  const { learned, findings } = await learnedCertificates(config.dbPath);
  const partners = own.map((partner) => withLearned(partner, learned));
  const pins = partners.map(({ origin, certificates }, index): [string, PinFacts] => {
    const isMember = memberOrigins.has(origin.text);
    const isOutdated = !isMember && isReplaced(own[index], certificates);
    return [origin.text, { accepted: certificates.map(summarizeCertificate), isOutdated, isMember }];
  });
  return { partners, pins: new Map(pins), findings };
};

const learnedCertificates = async (
  dbPath: string,
): Promise<{ readonly learned: LearnedCertificates; readonly findings: readonly Found[] }> => {
  try {
    return { learned: await readLearnedCertificates(dbPath), findings: [] };
  } catch (error) {
    if (codeOf(error) === undefined || !(error instanceof Error)) throw error;
    const path = learnedCertificatesPath(dbPath);
    // It is safe to move the file aside. Each partner will either announce its certificate again, or be reported as
    // needing a new pinned certificate.
    const remedy = oneWay(runProgram("mv", path, freeName(`${path}.unusable`)), run("server"));
    return { learned: new Map(), findings: [found("learned-certificates-unusable", path, error.message, remedy)] };
  }
};

const withLearned = (partner: PartnerConfig, learned: LearnedCertificates): PartnerConfig => {
  const theirs = partner.acceptRenewedCertificates ? (learned.get(partner.origin.text) ?? []) : [];
  return { ...partner, certificates: [...followChain(partner.certificates, theirs, () => false).accepted.values()] };
};

/** Returns whether the partner has switched to a certificate that is not in server.toml. */
const isReplaced = (partner: PartnerConfig | undefined, accepted: readonly Uint8Array[]): boolean => {
  const known = new Set(accepted.map((der) => fingerprint(der)));
  return known.size > 0 && (partner?.certificates ?? []).every((der) => !known.has(fingerprint(der)));
};

/** Returns the node's partners. The membership code is loaded only if the node has a membership file. */
const partnersOf = async (config: Config): Promise<PartnersOfFiles> => {
  if (!existsSync(membershipPath(config.dbPath))) return { config, memberOrigins: new Set() };
  const { partnersOfFiles } = await import("@concordat/daemon/partners-of-files");
  return partnersOfFiles(config);
};

/** Returns a warning and a remedy for each pinned certificate that should be replaced. */
export const pinLines = async (config: Config, file: string | undefined): Promise<readonly string[]> => {
  // A user who cannot read the database directory should still be able to check the configuration file.
  const partners = await partnersOf(config).catch(() => undefined);
  if (config.replication === undefined || partners === undefined) return [];
  const { pins } = await knownPins(partners);
  const known = { me: config.replication.origin.text, own: undefined, pins };
  return certificateConditions(known, Date.now()).flatMap(({ message, remedy }) => [
    message,
    `  → ${remedyText(remedy, file)}`,
  ]);
};
