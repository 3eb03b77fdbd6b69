import type { DomainUuid } from "@concordat/crdt";
import { isCaller } from "../caller.js";
import type { MemberKey } from "../member-key.js";
import type { Member } from "../members.js";
import { pullPartners, suppliersAfter } from "../pull-partners.js";
import type { KeptMembership } from "./kept-membership.js";
import type { MemberMeetings } from "./member-meetings.js";
import type { MembershipHost } from "./membership-host.js";

/** The number of rounds between link changes, because changing a link costs more than an exchange with a member. */
const ROUNDS_PER_LINK = 6;
/**
 * How long a member counts as new. After this time, a member without a report is treated like any other, so that a
 * stuck first refresh becomes visible.
 */
const FIRST_REFRESH_MS = 600_000;

/** Chooses the members that this node pulls from and exchanges statements with in each round. */
export class SupplierChoice {
  readonly #host: MembershipHost;
  readonly #kept: KeptMembership;
  readonly #meetings: MemberMeetings;
  readonly #admittedAtMs = new Map<MemberKey, number>();
  #inviterKey: MemberKey | undefined;
  #round = 0;

  constructor(host: MembershipHost, kept: KeptMembership, meetings: MemberMeetings) {
    this.#host = host;
    this.#kept = kept;
    this.#meetings = meetings;
  }

  nextRound(): void {
    this.#round += 1;
  }

  /** Records the inviter, from which the first refresh comes. */
  noteInviter(key: MemberKey): void {
    this.#inviterKey = key;
  }

  /** Records that the join is complete. From then on, a site needs only the node that it follows. */
  noteJoined(): void {
    if (this.#kept.self?.site) this.#inviterKey = undefined;
  }

  /**
   * Records an admitted member. This node must pull from it, because a join completes only when each node has a change
   * from the other.
   */
  noteAdmitted(key: MemberKey): void {
    this.#admittedAtMs.set(key, this.#host.nowMs());
  }

  /** Returns the members to pull from. */
  pulled(): readonly Member[] {
    if (this.#kept.self?.site) return this.#ofSite();
    const nowMs = this.#host.nowMs();
    const admitted = [...this.#admittedAtMs].flatMap(([key, atMs]) => (nowMs - atMs < FIRST_REFRESH_MS ? [key] : []));
    const regular = this.#inRound(Math.floor(this.#round / ROUNDS_PER_LINK)).map(({ key }) => key);
    const { members } = this.#kept.members;
    const calls = isCaller(members.find(({ key }) => key === this.#kept.key)?.origin);
    // The links to outbound-only members wait until those members connect.
    const callers = calls ? [] : members.filter(({ origin }) => isCaller(origin)).map(({ key }) => key);
    // An outbound-only node replaces an unresponsive inviter with another member.
    const isGone = calls && this.#inviterKey && this.#meetings.hasAnswered(this.#inviterKey) === false;
    const chosen = new Set([isGone ? undefined : this.#inviterKey, ...admitted, ...regular, ...callers]);
    let ownDomain: DomainUuid | undefined;
    const isOwnDomain = (domain: DomainUuid): boolean => {
      ownDomain ??= this.#host.report().domainUuid;
      return domain === ownDomain;
    };
    const isReady = (one: Member): boolean =>
      !this.#meetings.isCopyOf(one.key) && !this.#isInFirstRefresh(one, isOwnDomain);
    return members.filter((one) => chosen.has(one.key) && isReady(one));
  }

  /** Returns the members to exchange statements with in this round. */
  met(): readonly Member[] {
    if (!this.#kept.self?.site) return this.#inRound(this.#round);
    const own = this.#followed();
    if (own === undefined) return this.#inRound(this.#round);
    return this.#meetings.hasAnswered(own.key) === false ? [own, ...this.#inRound(this.#round)] : [own];
  }

  /** Returns one of `members`, cycling through them from round to round. */
  inTurn(members: readonly Member[]): Member | undefined {
    return members[this.#round % members.length];
  }

  /**
   * Returns the suppliers of a site. A site stays with the full node from which it has its copy, because switching
   * requires a new copy. While that node is not responding, a second supplier is added. Only versions that support
   * sites respond to a site.
   */
  #ofSite(): readonly Member[] {
    const suppliers = suppliersAfter(this.#kept.members.members, this.#kept.key as MemberKey);
    // Until the replica is open, the followed node could be any of the suppliers.
    if (this.#host.follows === undefined) return suppliers;
    const own = this.#followed();
    const answers = ({ key }: Member): boolean | undefined => this.#meetings.hasAnswered(key);
    const inviter = this.#kept.others.find((one) => one.key === this.#inviterKey && answers(one) !== false);
    const other = inviter ?? (own && answers(own) !== false ? undefined : suppliers.find(answers));
    return [...new Set([own, other])].filter((one) => one !== undefined);
  }

  #followed(): Member | undefined {
    const follows = this.#host.follows?.();
    if (follows === undefined) return undefined;
    const renamed = this.#kept.state?.formerOrigins?.get(follows);
    return this.#kept.others.find(({ key, origin }) => origin === follows || key === renamed);
  }

  #inRound(round: number): readonly Member[] {
    const { key } = this.#kept;
    if (key === undefined) return [];
    return pullPartners(this.#kept.members.members, key, (one) => this.#meetings.hasAnswered(one) !== false, round);
  }

  /**
   * Returns whether a member is still in its first refresh: it joined after this node, and either reports a different
   * domain or is new and has neither reported nor responded. If the member reports a domain mismatch with this node,
   * its own database is established, and it is this node that lost its database.
   */
  #isInFirstRefresh({ key, joinedAtMs, origin }: Member, isOwnDomain: (domain: DomainUuid) => boolean): boolean {
    const ownJoinedAtMs = this.#kept.members.members.find((member) => member.key === this.#kept.key)?.joinedAtMs ?? 0;
    if (joinedAtMs <= ownJoinedAtMs) return false;
    const report = this.#meetings.reportOf(key);
    if (report?.domainUuid !== undefined) {
      const { origin: own } = this.#host.whereabouts();
      // An outbound-only node starts with links to several members, so its mismatch proves nothing.
      const isSettled =
        !isCaller(origin) && report.links.some((link) => link.origin === own && link.state === "domain-mismatch");
      return !isOwnDomain(report.domainUuid) && !isSettled;
    }
    const isNew = this.#host.nowMs() - joinedAtMs < FIRST_REFRESH_MS;
    return isNew && report === undefined && this.#meetings.hasAnswered(key) !== true;
  }
}
