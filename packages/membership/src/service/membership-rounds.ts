import { removeMember } from "../remove-member.js";
import { replacedMembers } from "../replaced-members.js";
import type { KeptMembership } from "./kept-membership.js";
import type { MemberMeetings } from "./member-meetings.js";
import type { MembershipHost } from "./membership-host.js";
import type { OwnOrigin } from "./own-origin.js";
import type { OwnStatements } from "./own-statements.js";
import type { SupplierChoice } from "./supplier-choice.js";

interface RoundParts {
  readonly host: MembershipHost;
  readonly kept: KeptMembership;
  readonly meetings: MemberMeetings;
  readonly own: OwnStatements;
  readonly ownOrigin: OwnOrigin;
  readonly suppliers: SupplierChoice;
}

/** Runs the periodic rounds in which a node meets some of the members and chooses its suppliers again. */
export class MembershipRounds {
  readonly #host: MembershipHost;
  readonly #kept: KeptMembership;
  readonly #meetings: MemberMeetings;
  readonly #own: OwnStatements;
  readonly #ownOrigin: OwnOrigin;
  readonly #suppliers: SupplierChoice;

  constructor({ host, kept, meetings, own, ownOrigin, suppliers }: RoundParts) {
    this.#host = host;
    this.#kept = kept;
    this.#meetings = meetings;
    this.#own = own;
    this.#ownOrigin = ownOrigin;
    this.#suppliers = suppliers;
  }

  async run(): Promise<void> {
    if (this.#kept.state === undefined) return;
    await this.#ownOrigin.look();
    this.#suppliers.nextRound();
    await this.#own.describe();
    const next = this.#suppliers.inTurn(this.#kept.others);
    // Also visit one other member per round, because a read-only member may be the only one that this node can still
    // reach.
    await this.#meetings.meetAll([...new Set([...this.#suppliers.met(), ...(next ? [next] : [])])]);
    await this.#removeReplaced();
    // The choice of suppliers depends on which members have responded.
    await this.#host.onChange();
  }

  /**
   * Removes members whose origin a later member has taken. If a node repeats a join whose response was lost, two
   * administrators may have admitted it under two keys.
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
