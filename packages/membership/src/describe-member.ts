import { sameBytes } from "@concordat/crdt";
import type { MemberSecret } from "./member-key.js";
import { type Membership, profileOf } from "./membership.js";
import type { Profile, Statement } from "./statement.js";
import { signStatement } from "./statement-bytes.js";

/** A node's origin and the certificates that it presents. */
export type Whereabouts = Pick<Profile, "origin" | "certificates">;

/**
 * Signs a new profile for a member. Returns `undefined` if the current profile is still correct.
 *
 * Call this at startup and after a change, but never in response to another profile. Otherwise, two nodes cloned from
 * the same disk would keep replacing each other's profile. The serial number is a timestamp, so it increases even after
 * the disk has been rolled back.
 */
export const describeMember = (
  membership: Membership,
  secret: MemberSecret,
  whereabouts: Whereabouts,
  nowMs: number,
): Statement<Profile> | undefined => {
  const known = profileOf(membership, secret.key)?.content;
  if (known !== undefined && isSameWhereabouts(known, whereabouts)) return undefined;
  const serial = Math.max(nowMs, (known?.serial ?? 0) + 1);
  return signStatement(secret, { kind: "profile", author: secret.key, serial, ...whereabouts });
};

export const isSameWhereabouts = (a: Whereabouts, b: Whereabouts): boolean =>
  a.origin === b.origin &&
  a.certificates.length === b.certificates.length &&
  a.certificates.every((der, index) => sameBytes(der, b.certificates[index] as Uint8Array));
