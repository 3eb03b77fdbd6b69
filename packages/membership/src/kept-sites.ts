import type { MemberSecret } from "./member-key.js";
import { type Members, membersOf } from "./members.js";
import { type Membership, withStatements } from "./membership.js";
import { signStatement } from "./statement-bytes.js";

/**
 * Preserves the sites that a removed administrator had admitted, by re-signing their rights. Does nothing unless
 * `secret` belongs to an administrator. If a site joined after another node had removed its inviter, the site is not
 * preserved and must wait for approval.
 *
 * @param before The members before the removal was known.
 */
export const withSitesKept = (before: Members, membership: Membership, secret: MemberSecret): Membership => {
  if (!before.sites?.size) return membership;
  const { members, waiting, removed } = membersOf(membership);
  if (!members.some(({ key, role }) => key === secret.key && role === "administrator")) return membership;
  const kept = waiting.flatMap((key) => {
    const site = before.sites?.get(key);
    if (!site?.counts) return [];
    const rights = site.rights.content;
    const stays = removed
      .get(rights.author)
      ?.some(({ author, removedAtMs }) => author === secret.key || rights.joinedAtMs <= removedAtMs);
    return stays ? [signStatement(secret, { ...rights, author: secret.key })] : [];
  });
  return withStatements(membership, kept);
};
