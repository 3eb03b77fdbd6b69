import { type PartnerConfig, parseNodeName } from "@concordat/config";
import type { MemberPartner } from "@concordat/membership";
import { summarizeCertificate } from "../certificates/certificate-summary.js";

/**
 * Converts members to partner configurations, like those read from `server.toml`. Omits members without a usable name
 * or certificate.
 */
export const memberConfigs = (members: readonly MemberPartner[], ownOrigin: string): readonly PartnerConfig[] =>
  members.flatMap(({ origin: text, certificates: claimed, type, automaticRefresh, site }): PartnerConfig[] => {
    const parsed = parseNodeName(text);
    const certificates = claimed.filter(isCertificate);
    if (!parsed.ok || text === ownOrigin || certificates.length === 0) return [];
    const identity = { origin: parsed.origin, certificates, acceptRenewedCertificates: true, ...(site && { site }) };
    // Unlike a refresh, a repair is also safe from a member that joined later, because a damaged node supplies nothing.
    const automatic = { automaticRefresh, automaticRepair: true };
    return [type === "allow-pull" ? { ...identity, type } : { ...identity, type, ...automatic }];
  });

/**
 * Returns whether the bytes are a valid certificate. A member can sign arbitrary bytes, and a single invalid
 * certificate would make the listener reject the whole list of pinned certificates.
 */
const isCertificate = (der: Uint8Array): boolean => {
  try {
    const { notBeforeMs, notAfterMs } = summarizeCertificate(der);
    return !Number.isNaN(notBeforeMs + notAfterMs);
  } catch {
    return false;
  }
};
