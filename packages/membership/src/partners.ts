import { Buffer } from "node:buffer";
import type { MemberKey } from "./member-key.js";
import { certificateFingerprint, type Member, type Members } from "./members.js";
import { memoized } from "./memoized.js";

/** A partner's section in `server.toml`. */
export interface PartnerTable {
  readonly origin: string;
  /** The pinned DER certificates. */
  readonly certificates: readonly Uint8Array[];
  /** The value of the section's `type` option. */
  readonly type: "pull" | "allow-pull" | "mutual-pull";
}

/** Another node with which this node exchanges changes. */
export interface Partner {
  /** The partner's origin, or `undefined` for a member that no node connects to. */
  readonly origin: string | undefined;
  /** The DER certificates that are accepted from the partner. */
  readonly certificates: readonly Uint8Array[];
  readonly type: PartnerTable["type"];
  /** The member, or `undefined` for a partner that exists only in `server.toml`. */
  readonly member: Member | undefined;
  readonly table: PartnerTable | undefined;
}

/**
 * Returns a node's partners: first the partners in `server.toml`, then the remaining members.
 *
 * A section in `server.toml` sets the address and the type, and a member's profile contributes additional certificates.
 * The certificates of a removed member are rejected even if a section pins them. A section never applies to a site, so
 * if a section pins a site's certificate, the certificate is accepted for neither the section's partner nor the site.
 */
export const partnersOf = (
  { members, removed }: Members,
  self: MemberKey,
  tables: readonly PartnerTable[],
): readonly Partner[] => {
  const refused = new Set([...removed.values()].flat().flatMap(({ fingerprints }) => fingerprints.map(hex)));
  const ofSites = new Set(members.flatMap(({ site, certificates }) => (site ? certificates.map(certificateHex) : [])));
  const ofTables = new Set(tables.flatMap(({ certificates }) => certificates.map(certificateHex)));
  const left = new Set(members.filter(({ key }) => key !== self));
  const partners: Partner[] = [];
  for (const table of tables) {
    const pinned = table.certificates.filter(
      (der) => !refused.has(certificateHex(der)) && !ofSites.has(certificateHex(der)),
    );
    const member = [...left].find(
      (one) => !one.site && (one.origin === table.origin || hasCommon(one.certificates, pinned)),
    );
    if (member !== undefined) left.delete(member);
    const certificates = distinct([...(member?.certificates ?? []), ...pinned]);
    if (certificates.length > 0) partners.push({ origin: table.origin, certificates, type: table.type, member, table });
  }
  const selfIsReader = members.some(({ key, role }) => key === self && role === "reader");
  for (const member of left) {
    const type = member.role === "reader" ? "allow-pull" : selfIsReader ? "pull" : "mutual-pull";
    const certificates = member.certificates.filter((der) => !(member.site && ofTables.has(certificateHex(der))));
    partners.push({ origin: member.origin, certificates, type, member, table: undefined });
  }
  return partners;
};

const hex = (bytes: Uint8Array): string => Buffer.from(bytes).toString("hex");

const certificateHex = memoized((der: Uint8Array) => hex(certificateFingerprint(der)));

const hasCommon = (some: readonly Uint8Array[], others: readonly Uint8Array[]): boolean =>
  distinct([...some, ...others]).length < some.length + others.length;

const distinct = (certificates: readonly Uint8Array[]): readonly Uint8Array[] => [
  ...new Map(certificates.map((der) => [certificateHex(der), der])).values(),
];
