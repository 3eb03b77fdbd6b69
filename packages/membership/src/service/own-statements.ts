import { assertAdministrator } from "../administrator.js";
import { describeMember } from "../describe-member.js";
import type { MemberKey } from "../member-key.js";
import { certificateFingerprint } from "../members.js";
import { profileOf } from "../membership.js";
import { MembershipError } from "../membership-error.js";
import type { Statement } from "../statement.js";
import type { KeptMembership } from "./kept-membership.js";
import type { MemberMeetings } from "./member-meetings.js";
import type { MembershipHost, MembershipState } from "./membership-host.js";
import type { OwnOrigin } from "./own-origin.js";

/** Signs this node's statements, and sends them to the other members immediately. */
export class OwnStatements {
  readonly #host: MembershipHost;
  readonly #kept: KeptMembership;
  readonly #meetings: MemberMeetings;
  readonly #ownOrigin: OwnOrigin;
  /** The key, origin and certificates of the last published profile, serialised for comparison. */
  #described = "";
  #profileId: string | undefined;
  #hasContradicted = false;

  constructor(host: MembershipHost, kept: KeptMembership, meetings: MemberMeetings, ownOrigin: OwnOrigin) {
    this.#host = host;
    this.#kept = kept;
    this.#meetings = meetings;
    this.#ownOrigin = ownOrigin;
  }

  /** Whether the profile stored under this node's key is the one that this node last published. */
  get isProfileOwn(): boolean {
    return this.#profileId !== undefined && this.#profileId === this.#storedProfileId;
  }

  /** Throws a `MembershipError` with the code `not_administrator` unless this node is an administrator. */
  assertAdministrator(): void {
    assertAdministrator(this.#kept.members.members, this.#kept.key as MemberKey, this.#host.whereabouts().origin);
  }

  async sign(decide: (state: MembershipState) => readonly Statement[]): Promise<void> {
    const { state } = this.#kept;
    if (state === undefined) throw new MembershipError("not_a_member", "This node is not a member of a cluster.");
    const { others } = this.#kept;
    await this.#kept.sign(decide);
    // A node that has just removed itself must introduce itself with its previous state.
    await this.#meetings.meetAll(others, this.#kept.role === undefined ? state : undefined);
  }

  /** Signs a new profile if this node's origin or certificates have changed. */
  async describe(): Promise<void> {
    const { state } = this.#kept;
    const whereabouts = this.#host.whereabouts();
    const text = JSON.stringify([
      state?.secret.key,
      whereabouts.origin,
      whereabouts.certificates.map((der) => certificateFingerprint(der).join()),
    ]);
    if (state === undefined || text === this.#described) return;
    const former = profileOf(state.membership, state.secret.key)?.content.origin;
    if (former !== undefined && former !== whereabouts.origin) await this.#ownOrigin.look();
    // A clone does not publish a profile, so that the original machine keeps its name.
    if (this.#ownOrigin.original === undefined) {
      const describe = ({ membership, secret }: MembershipState): readonly Statement[] =>
        [describeMember(membership, secret, whereabouts, this.#host.nowMs())].filter((one) => one !== undefined);
      if (describe(state).length > 0) await this.sign(describe);
      this.#profileId = this.#storedProfileId;
    }
    this.#described = text;
  }

  /**
   * Publishes a new profile when other members have a newer profile under this node's key. This happens only once,
   * because this node and a clone would otherwise keep replacing each other's profiles.
   */
  async contradict(): Promise<void> {
    if (this.#hasContradicted) return;
    this.#hasContradicted = true;
    this.#described = "";
    await this.describe();
  }

  get #storedProfileId(): string | undefined {
    const { state } = this.#kept;
    return state && profileOf(state.membership, state.secret.key)?.id;
  }
}
