import { Buffer } from "node:buffer";
import { sameBytes } from "@concordat/crdt";
import { quoteFor } from "@concordat/storage/shell-quoting";
import { isCaller } from "../caller.js";
import type { Whereabouts } from "../describe-member.js";
import { type JoinToken, joinTokenId, readJoinToken } from "../join-token.js";
import { type MemberSecret, memberSecret } from "../member-key.js";
import { certificateFingerprint, type Member } from "../members.js";
import { profileOf } from "../membership.js";
import { MembershipError } from "../membership-error.js";
import { askToJoin, type JoinStep } from "./join-topology.js";
import type { KeptMembership } from "./kept-membership.js";
import type { MemberMeetings } from "./member-meetings.js";
import type { MembershipHost, MembershipState } from "./membership-host.js";
import type { OwnOrigin } from "./own-origin.js";
import type { SupplierChoice } from "./supplier-choice.js";

export interface JoinOptions {
  readonly onStep?: (step: JoinStep) => void;
  readonly signal?: AbortSignal;
}

export interface JoinedTopology {
  /** The origin to refresh from. */
  readonly inviter: string;
  /** Whether an administrator must approve this node first. Repeat the join after the approval. */
  readonly isWaiting: boolean;
}

/**
 * Returns whether the members associate this node's key with a different node, because this node's disk was copied or
 * rolled back. If so, this node must join again.
 */
export const isInUseElsewhere = (
  state: MembershipState | undefined,
  { origin, certificates }: Whereabouts,
): boolean => {
  const announced = state && profileOf(state.membership, state.secret.key)?.content;
  const isShown = (der: Uint8Array): boolean => certificates.some((one) => sameBytes(one, der));
  return announced !== undefined && !(announced.origin === origin && announced.certificates.some(isShown));
};

export interface JoinServices {
  readonly host: MembershipHost;
  readonly kept: KeptMembership;
  readonly suppliers: SupplierChoice;
  readonly meetings: MemberMeetings;
  readonly ownOrigin: OwnOrigin;
}

/** Joins this node to a cluster. An interrupted join can be repeated. */
export class TopologyJoin {
  readonly #host: MembershipHost;
  readonly #kept: KeptMembership;
  readonly #suppliers: SupplierChoice;
  readonly #meetings: MemberMeetings;
  readonly #ownOrigin: OwnOrigin;
  /** The key used in a join that is waiting for approval. It is kept so that the next attempt uses the same key. */
  #waitingSecret: MemberSecret | undefined;

  constructor({ host, kept, suppliers, meetings, ownOrigin }: JoinServices) {
    this.#host = host;
    this.#kept = kept;
    this.#suppliers = suppliers;
    this.#meetings = meetings;
    this.#ownOrigin = ownOrigin;
  }

  async join(token: string, options: JoinOptions = {}): Promise<JoinedTopology> {
    const read = readJoinToken(token);
    await this.#assertNoCopy();
    this.#assertFits(read);
    const known = this.#isMember ? this.#inviterBy(read) : undefined;
    // An interrupted join may already have made this node a member. Ask the inviter, which is the only node that can
    // confirm that this node is still a member.
    if (known !== undefined && (await this.#isMemberFor(known))) {
      this.#assertSame(read);
      return this.#pullFromInviter(known);
    }
    if (known === undefined) this.#assertFree();
    // Use a new key, because the members may have removed the previous key without this node's knowledge.
    const secret = this.#waitingSecret ?? memberSecret(this.#host.randomBytes(32));
    const { certificates, origin: own } = this.#host.whereabouts();
    const origin = isCaller(own) ? callerName(own, read) : own;
    const renaming = origin === own ? undefined : await this.#host.rename?.(origin);
    const answer = await askToJoin(
      { ...this.#host, whereabouts: () => ({ certificates, origin }) },
      read,
      secret,
      options,
    );
    if (answer.kind === "waiting") {
      this.#waitingSecret = secret;
      return { inviter: read.origin, isWaiting: true };
    }
    this.#waitingSecret = undefined;
    await renaming?.keep();
    await this.#kept.replace({ secret, membership: answer.membership });
    this.#meetings.forgetAnswers();
    if (answer.isCertificateTaken || this.#hasCertificateOfAnother) await this.#host.renewCertificate?.();
    return this.#pullFromInviter(this.#inviterBy(read));
  }

  hasJoinedWith(token: string): boolean {
    return this.#isMember && this.#kept.state?.joinedWith === nameOfToken(token);
  }

  noteJoined(token: string): Promise<void> {
    this.#suppliers.noteJoined();
    return this.#kept.noteJoined(nameOfToken(token));
  }

  /**
   * Rejects the join if this node is a clone with the same origin as the original machine. The inviter would mistake
   * the original for this node and replace it.
   */
  async #assertNoCopy(): Promise<void> {
    await this.#ownOrigin.look();
    const { origin } = this.#host.whereabouts();
    if (this.#ownOrigin.original !== origin) return;
    throw new MembershipError(
      "join_refused",
      `This node is a copy of another machine, which responds at ${origin} with the same certificate. Stop this node, and join with its own origin: \`concordat join TOKEN --origin repl://ITS-NAME:8444\``,
    );
  }

  /**
   * Checks that the token matches the type of node. If a site joined as a full node, the other members would mistake
   * its partial data for the complete database.
   */
  #assertFits({ isForSite }: JoinToken): void {
    const { origin } = this.#host.whereabouts();
    if (isForSite && !isCaller(origin)) {
      const message = `This token is for a site, which is outbound-only, but this node has the origin ${origin}.`;
      throw new MembershipError("join_refused", `${message} Join from an empty directory, without an origin.`);
    }
    const { key, members } = this.#kept;
    const isSite = this.#host.follows?.() !== undefined || (key !== undefined && members.sites?.has(key));
    if (isForSite || !isSite) return;
    const message = "This node is a site, but the token is for a full node.";
    throw new MembershipError("join_refused", `${message} Use a token for a site, or join from an empty directory.`);
  }

  /** Rejects a token that is for a different site, because a token cannot change an existing member's rights. */
  #assertSame({ isForSite, name }: JoinToken): void {
    const { origin = "", site } = this.#kept.self ?? {};
    if (!isForSite || (site !== undefined && (name ?? origin) === origin)) return;
    throw new MembershipError(
      "already_member",
      `This node is already the member ${origin}. To join as a different member, first run \`concordat members remove ${quoteFor("posix", origin)}\`.`,
    );
  }

  async #isMemberFor(inviter: Member): Promise<boolean> {
    await this.#meetings.meetAll([inviter]);
    return this.#meetings.hasAnswered(inviter.key) === true;
  }

  get #isInUseElsewhere(): boolean {
    return (
      this.#ownOrigin.original !== undefined ||
      this.#meetings.isCopied ||
      isInUseElsewhere(this.#kept.state, this.#host.whereabouts())
    );
  }

  get #isMember(): boolean {
    return this.#kept.role !== undefined && !this.#isInUseElsewhere;
  }

  /**
   * Whether this node's certificate belongs to another member, as happens after a disk is copied. No member would then
   * pull from this node.
   */
  get #hasCertificateOfAnother(): boolean {
    return this.#kept.self?.certificates.length === 0;
  }

  /** Returns the member with the token's certificate, or else the member with the token's origin. */
  #inviterBy({ fingerprint, origin }: JoinToken): Member | undefined {
    const isShown = (der: Uint8Array): boolean => sameBytes(certificateFingerprint(der), fingerprint);
    const others = this.#kept.members.members.filter(({ key }) => key !== this.#kept.key);
    return others.find(({ certificates }) => certificates.some(isShown)) ?? others.find((one) => one.origin === origin);
  }

  async #pullFromInviter(inviter: Member | undefined): Promise<JoinedTopology> {
    if (inviter?.origin === undefined) {
      throw new MembershipError(
        "connection_ended",
        "The node that created this token is no longer a member. Get a new token.",
      );
    }
    this.#suppliers.noteInviter(inviter.key);
    await this.#host.onChange();
    return { inviter: inviter.origin, isWaiting: false };
  }

  /**
   * Rejects the join if this node is already in a cluster with other members. The node must leave that cluster first.
   */
  #assertFree(): void {
    const { members } = this.#kept.members;
    if (!this.#isMember || members.length === 1) return;
    const { origin } = this.#host.whereabouts();
    throw new MembershipError(
      "already_member",
      `This node already belongs to a cluster of ${members.length} nodes. To leave it, run \`concordat members remove ${quoteFor("posix", origin)}\`.`,
    );
  }
}

/**
 * Returns the name from the invitation, or else the host name with a suffix from the token. A clone that uses a
 * different token therefore gets a different name.
 */
const callerName = (own: string, { name, secret }: JoinToken): string =>
  name ?? `${own.replace(/-[0-9a-f]{6}$/, "")}-${Buffer.from(joinTokenId(secret)).toString("hex").slice(0, 6)}`;

const nameOfToken = (token: string): string => Buffer.from(joinTokenId(readJoinToken(token).secret)).toString("hex");
