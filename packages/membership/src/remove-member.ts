import { assertAdministrator } from "./administrator.js";
import { CERTIFICATES_MAX } from "./limits.js";
import type { MemberKey, MemberSecret } from "./member-key.js";
import { certificateFingerprint, claimedOrigin, membersOf } from "./members.js";
import { type Membership, profileOf } from "./membership.js";
import { MembershipError } from "./membership-error.js";
import { standingIn } from "./standing.js";
import type { Removal, Statement } from "./statement.js";
import { signStatement } from "./statement-bytes.js";

/**
 * Returns the statement with which `author` permanently removes `subject`. Only an administrator can remove another
 * member.
 *
 * @throws MembershipError `not_administrator`, `not_a_member`.
 */
export const removeMember = (
  membership: Membership,
  author: MemberSecret,
  subject: MemberKey,
  nowMs: number,
): Statement<Removal> => {
  const known = membersOf(membership);
  const { members, waiting, sites } = known;
  if (!members.some(({ key }) => key === subject) && !waiting.includes(subject)) {
    throw new MembershipError("not_a_member", `${subject.slice(0, 8)} is not a member of this cluster.`);
  }
  if (author.key !== subject) assertAdministrator(members, author.key);
  const profile = profileOf(membership, subject)?.content;
  const { roles, removals } = standingIn(membership, membership.statements.values());
  const staying = [...roles].filter(
    ([key, role]) => key !== subject && (role === "administrator" || !removals.has(key)),
  );
  return signStatement(author, {
    kind: "removal",
    author: author.key,
    subject,
    removedAtMs: nowMs,
    origin: claimedOrigin(membership, known, subject) ?? "",
    fingerprints: (profile?.certificates ?? []).slice(0, CERTIFICATES_MAX).map(certificateFingerprint),
    // A site never admits members, so its removal does not need to list any members in `stays`.
    stays: new Map(sites?.has(subject) ? [] : staying),
  });
};
