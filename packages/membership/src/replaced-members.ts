import type { MemberKey } from "./member-key.js";
import { claimedOrigin, membersOf } from "./members.js";
import type { Membership } from "./membership.js";

/** Returns the members whose origin is also claimed by a member that joined later. */
export const replacedMembers = (membership: Membership): readonly MemberKey[] => {
  const last = new Map<string, MemberKey>();
  const replaced: MemberKey[] = [];
  const known = membersOf(membership);
  for (const { key } of known.members) {
    const origin = claimedOrigin(membership, known, key);
    if (!origin) continue;
    const before = last.get(origin);
    if (before !== undefined) replaced.push(before);
    last.set(origin, key);
  }
  return replaced;
};
