import type { MemberKey } from "./member-key.js";
import type { Member } from "./members.js";
import { MembershipError } from "./membership-error.js";

/**
 * Returns whether the cluster has fewer than two administrators. With two administrators, losing one node never blocks
 * membership changes.
 */
export const lacksAdministrators = (members: readonly Member[]): boolean =>
  members.filter(({ role }) => role === "administrator").length < 2;

/**
 * Checks that `key` belongs to an administrator.
 *
 * @param ownOrigin The origin of the node with that key. Any other member with this origin is a failed node that has
 * since been replaced, so the error does not suggest running the command on that member.
 * @throws MembershipError `not_administrator`, with the origins of some administrators.
 */
export const assertAdministrator = (members: readonly Member[], key: MemberKey, ownOrigin?: string): void => {
  if (members.some((member) => member.key === key && member.role === "administrator")) return;
  const others = members.filter(({ role, origin }) => role === "administrator" && origin !== ownOrigin);
  const able = others.flatMap(({ origin }) => origin ?? []);
  const where = able.length === 0 ? "" : ` Run the command on ${able.slice(0, 3).join(" or ")}.`;
  throw new MembershipError(
    "not_administrator",
    `Only an administrator can do this.${where} If no administrator is left, run \`concordat members recover\`.`,
  );
};
