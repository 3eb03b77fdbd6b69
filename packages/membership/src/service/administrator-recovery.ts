import { quoteFor } from "@concordat/storage/shell-quoting";
import type { MemberKey } from "../member-key.js";
import { mayRecognize } from "../membership.js";
import { MembershipError } from "../membership-error.js";
import type { KeptMembership } from "./kept-membership.js";
import type { MemberMeetings } from "./member-meetings.js";
import type { MemberNames } from "./member-names.js";
import type { MembershipHost } from "./membership-host.js";

export interface RecoveryServices {
  readonly host: MembershipHost;
  readonly kept: KeptMembership;
  readonly meetings: MemberMeetings;
  readonly names: MemberNames;
  /** Promotes a member to administrator with a signed statement. */
  readonly promote: (name: string) => Promise<void>;
}

/**
 * Replaces lost administrators. A member promotes itself, and an operator approves the promotion on each of the other
 * nodes.
 */
export class AdministratorRecovery {
  readonly #services: RecoveryServices;

  constructor(services: RecoveryServices) {
    this.#services = services;
  }

  /** The names of the members that have promoted themselves and that this node has not approved yet. */
  get waiting(): readonly string[] {
    return this.#waiting.map((key) => this.#services.names.nameOf(key));
  }

  /**
   * Promotes this node to administrator if no administrator responds.
   *
   * @throws MembershipError `recovery_refused`, `not_a_member`.
   */
  async recover(): Promise<void> {
    const { host, kept, meetings } = this.#services;
    const { key, members, role, state } = kept;
    if (kept.self?.site) {
      throw new MembershipError(
        "recovery_refused",
        "A site cannot be an administrator. Run the command on a full node.",
      );
    }
    if (key === undefined || state === undefined || !mayRecognize(state.membership, key)) {
      throw new MembershipError("not_a_member", "This node is not a member of a cluster. Join one with a token.");
    }
    if (role === "administrator") {
      throw new MembershipError(
        "recovery_refused",
        "This node is already an administrator, so there is nothing to recover.",
      );
    }
    const administrators = members.members.filter((member) => member.role === "administrator");
    await meetings.meetAll(administrators.filter(({ origin }) => origin !== undefined));
    const answering = administrators.find((member) => meetings.hasAnswered(member.key) === true);
    if (answering !== undefined) {
      const command = `concordat members promote ${quoteFor("posix", host.whereabouts().origin)}`;
      throw new MembershipError(
        "recovery_refused",
        `The administrator ${answering.origin} is still responding. Run \`${command}\` on that node instead.`,
      );
    }
    await this.#recognize(key);
  }

  /** Approves a member's recovery. Returns false if no member with that name is waiting for approval. */
  async approve(name: string): Promise<boolean> {
    const key = this.#waiting.find((one) => this.#services.names.isNamed(one, name));
    if (key === undefined) return false;
    await this.#recognize(key);
    return true;
  }

  /**
   * The keys that are waiting for approval. The reports from other nodes are not signed, so a key is included only if
   * it was once admitted to the cluster.
   */
  get #waiting(): readonly MemberKey[] {
    const { kept, meetings } = this.#services;
    const membership = kept.state?.membership;
    if (membership === undefined) return [];
    const known = new Set(membership.recognized);
    for (const { key, role } of kept.members.members) if (role === "administrator") known.add(key);
    return [...meetings.recognizedElsewhere].filter((key) => !known.has(key) && mayRecognize(membership, key));
  }

  async #recognize(key: MemberKey): Promise<void> {
    const { kept, meetings, promote } = this.#services;
    await kept.recognize(key);
    // If this node is an administrator, sign a promotion. Nodes that trust this node then accept the member without a
    // separate approval.
    const canPromote = key !== kept.key && kept.role === "administrator" && !kept.members.removed.has(key);
    if (canPromote) await promote(key);
    else await meetings.meetAll(kept.others);
  }
}
