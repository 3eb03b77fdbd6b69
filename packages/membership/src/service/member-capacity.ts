import { RELEASED_MEMBERS_MAX } from "../limits.js";
import type { MemberKey } from "../member-key.js";
import { type Addition, assertRoomFor, outgrowsReleased } from "../member-limits.js";
import type { Member } from "../members.js";
import { MembershipError } from "../membership-error.js";
import type { KeptMembership } from "./kept-membership.js";
import type { MemberMeetings } from "./member-meetings.js";
import type { MemberNames } from "./member-names.js";

interface CapacityParts {
  readonly kept: KeptMembership;
  readonly meetings: MemberMeetings;
  readonly names: MemberNames;
  /** Returns whether a full node runs a version up to 0.4.0, or `undefined` if that is unknown. */
  readonly isOutdated: (key: MemberKey) => boolean | undefined;
}

/**
 * Decides whether the cluster can accept more members. Only the full nodes' versions limit the cluster size, because a
 * site receives no information about other sites.
 */
export class MemberCapacity {
  readonly #parts: CapacityParts;

  constructor(parts: CapacityParts) {
    this.#parts = parts;
  }

  /**
   * Checks that every full node supports the cluster size that results from adding `additions`.
   *
   * @throws MembershipError `too_many_members`, which lists the nodes to upgrade if outdated nodes are the cause.
   */
  async assertRoomFor(additions: readonly Addition[]): Promise<void> {
    const { isOutdated, kept, meetings, names } = this.#parts;
    const membership = kept.state?.membership;
    if (membership === undefined) return;
    assertRoomFor(kept.members.members, additions);
    if (!outgrowsReleased(membership, additions.length)) return;
    // If the cluster already exceeds the member limit of older versions, all full nodes were checked when it passed
    // that limit. A full node that is offline now therefore does not block the join.
    const isChecked = outgrowsReleased(membership, 0);
    const isInDoubt = ({ key }: Member): boolean => isOutdated(key) ?? !isChecked;
    // Contact the nodes again, because they may have been upgraded since the last exchange.
    await meetings.meetAll(kept.others.filter(isInDoubt));
    const doubted = kept.members.members.filter((one) => !one.site && one.key !== kept.key && isInDoubt(one));
    if (doubted.length === 0) return;
    const sentence = (isKnown: boolean, text: (list: string) => string): string[] => {
      const some = doubted.filter(({ key }) => (isOutdated(key) !== undefined) === isKnown);
      return some.length === 0 ? [] : [text(some.map(({ key }) => names.nameOf(key)).join(", "))];
    };
    const sentences = [
      `A full node of version 0.4 or older supports at most ${RELEASED_MEMBERS_MAX} members, ` +
        "and fewer if many have been removed. Including open invitations, the cluster would exceed that limit.",
      ...sentence(true, (list) => `Upgrade ${list}.`),
      ...sentence(false, (list) => `The version of ${list} is unknown. Bring each listed node online, or remove it.`),
      "Sites do not have to be upgraded.",
    ];
    throw new MembershipError("too_many_members", sentences.join(" "));
  }
}
