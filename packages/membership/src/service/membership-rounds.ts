import { memberAt } from "../members.js";
import { removeMember } from "../remove-member.js";
import { replacedMembers } from "../replaced-members.js";
import type { KeptMembership } from "./kept-membership.js";
import type { MemberMeetings } from "./member-meetings.js";
import type { MembershipHost } from "./membership-host.js";
import type { OwnOrigin } from "./own-origin.js";
import type { OwnStatements } from "./own-statements.js";
import { siteDigest } from "./site-digests.js";
import { SiteRounds } from "./site-rounds.js";
import type { SupplierChoice } from "./supplier-choice.js";

interface RoundParts {
  readonly host: MembershipHost;
  readonly kept: KeptMembership;
  readonly meetings: MemberMeetings;
  readonly own: OwnStatements;
  readonly ownOrigin: OwnOrigin;
  readonly suppliers: SupplierChoice;
}

/**
 * Runs the periodic rounds in which a node exchanges statements with some of the members and reselects its suppliers.
 */
export class MembershipRounds {
  readonly #host: MembershipHost;
  readonly #kept: KeptMembership;
  readonly #meetings: MemberMeetings;
  readonly #own: OwnStatements;
  readonly #ownOrigin: OwnOrigin;
  readonly #suppliers: SupplierChoice;
  readonly #siteRounds: SiteRounds;

  constructor({ host, kept, meetings, own, ownOrigin, suppliers }: RoundParts) {
    this.#host = host;
    this.#kept = kept;
    this.#meetings = meetings;
    this.#own = own;
    this.#ownOrigin = ownOrigin;
    this.#suppliers = suppliers;
    this.#siteRounds = new SiteRounds({ host, kept, meetings, suppliers });
  }

  digestFor(name: string): Uint8Array | undefined {
    const { members, state } = this.#kept;
    const member = memberAt(members, name);
    return state && member?.site && siteDigest(state.membership, member.key, this.#meetings.processOf(member.key));
  }

  hearDigest(origin: string, digest: Uint8Array | undefined): void {
    this.#siteRounds.hear(origin, digest);
  }

  async run(mayBackOff = false): Promise<void> {
    if (this.#kept.state === undefined) return;
    await this.#ownOrigin.lookIfDue();
    this.#suppliers.nextRound();
    await this.#own.describe();
    const { self } = this.#kept;
    await (self?.site ? this.#siteRounds.run(self.key, mayBackOff) : this.#meetings.meetAll(this.#suppliers.met()));
    await this.#removeReplaced();
    // Notify the host, because the choice of suppliers depends on which members have responded.
    await this.#host.onChange();
  }

  /**
   * Removes each member whose origin now belongs to a member that joined later. This can happen when a node retries a
   * join after the response was lost, and two administrators admit the node under different keys.
   */
  async #removeReplaced(): Promise<void> {
    const { state, role } = this.#kept;
    if (state === undefined || role !== "administrator") return;
    const replaced = replacedMembers(state.membership);
    if (replaced.length === 0) return;
    await this.#own.sign(({ membership, secret }) =>
      replacedMembers(membership).map((key) => removeMember(membership, secret, key, this.#host.nowMs())),
    );
  }
}
