import { lacksAdministrators } from "./administrator.js";
import { admitMember } from "./admit-member.js";
import { isReachable } from "./caller.js";
import type { MemberKey, MemberSecret } from "./member-key.js";
import { type Member, membersOf } from "./members.js";
import { type Membership, withStatements } from "./membership.js";
import { removeMember } from "./remove-member.js";
import type { Statement } from "./statement.js";

/**
 * Returns the statements with which `author` removes `subject`.
 *
 * If fewer than two administrators would remain and `author` is an administrator, the reachable writer that joined
 * first is promoted. The removal lists that writer as an administrator, so that the promotion holds even if `subject`
 * removes `author` concurrently.
 *
 * @param canReach Whether a member has responded recently. An unresponsive member is not promoted.
 * @throws MembershipError `not_administrator`, `not_a_member`.
 */
export const succeededRemoval = (
  membership: Membership,
  author: MemberSecret,
  subject: MemberKey,
  nowMs: number,
  canReach: (member: Member) => boolean,
): readonly Statement[] => {
  const { members } = membersOf(membership);
  const staying = members.filter(({ key }) => key !== subject);
  const mayPromote = members.some(({ key, role }) => key === author.key && role === "administrator");
  const successor =
    mayPromote && lacksAdministrators(staying)
      ? staying.find((member) => member.role === "writer" && isReachable(member) && canReach(member))
      : undefined;
  const promotion =
    successor === undefined
      ? []
      : admitMember(membership, author, { key: successor.key, role: "administrator" }, nowMs);
  return [...promotion, removeMember(withStatements(membership, promotion), author, subject, nowMs)];
};
