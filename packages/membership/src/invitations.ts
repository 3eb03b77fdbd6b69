import { Buffer } from "node:buffer";
import type { Areas } from "./areas.js";
import { isJoinProof, type JoinContext } from "./join-proof.js";
import { type JoinToken, joinTokenId } from "./join-token.js";
import { MembershipError } from "./membership-error.js";
import type { Role } from "./statement.js";

/** The terms on which the node that presents the token is admitted. */
export interface InvitationTerms {
  readonly role?: Role;
  /** Whether an operator must approve the node before it is admitted. */
  readonly requiresApproval?: boolean;
  /** Makes the node a site. */
  readonly site?: Areas | undefined;
}

export interface Invitation extends InvitationTerms {
  /** The ID that identifies the invitation in lists. It is not secret. */
  readonly id: string;
  readonly expiresAtMs: number;
  /** The origin of the node that has used the invitation. */
  readonly usedBy: string | undefined;
}

interface Held {
  readonly token: JoinToken;
  readonly terms: InvitationTerms;
  /** The node that was admitted, identified by its certificate fingerprint. No other node can use the token. */
  owner: { readonly fingerprint: string; readonly origin: string } | undefined;
  isRevoked: boolean;
}

/** The maximum number of open invitations, which is more than an operator would issue in an hour. */
const INVITATIONS_MAX = 256;

/**
 * The maximum number of invalid proofs per minute. The limit only saves CPU time, because a 256-bit secret cannot be
 * guessed.
 */
const WRONG_PROOFS_MAX = 60;

/**
 * The invitations that one node has issued. They are kept only in memory, because a replicated or restored invitation
 * could be accepted a second time.
 */
export class Invitations {
  readonly #held = new Map<string, Held>();
  #wrongProofs = { count: 0, sinceMs: 0 };

  /**
   * Registers an invitation.
   *
   * @throws MembershipError `too_many_invitations`.
   */
  add(token: JoinToken, terms: InvitationTerms, nowMs: number): Invitation {
    this.#forgetExpired(nowMs);
    if (this.#held.size >= INVITATIONS_MAX) {
      throw new MembershipError(
        "too_many_invitations",
        `This node has reached its limit of ${INVITATIONS_MAX} open invitations. Revoke some with \`concordat invite revoke\`.`,
      );
    }
    const id = idOf(joinTokenId(token.secret));
    const held: Held = { token, terms, owner: undefined, isRevoked: false };
    this.#held.set(id, held);
    return asInvitation([id, held]);
  }

  list(nowMs: number): readonly Invitation[] {
    this.#forgetExpired(nowMs);
    return [...this.#held].map(asInvitation);
  }

  /** Revokes an invitation, and returns whether it existed. */
  revoke(id: string): boolean {
    const held = this.#held.get(id);
    // Mark the invitation as well, because a node may be joining with it right now.
    if (held !== undefined) held.isRevoked = true;
    return this.#held.delete(id);
  }

  /**
   * Returns the invitation for which `proof` is valid.
   *
   * The result is `undefined` for an invalid proof and for an unknown, expired, revoked or used invitation alike, so
   * that guessing reveals nothing. It is also `undefined` for every proof while the limit of invalid proofs is reached.
   * Only `take` uses up a token. The node that used it can redeem it again until it expires.
   */
  redeem(tokenId: Uint8Array, proof: Uint8Array, context: JoinContext, nowMs: number): Redeemed | undefined {
    this.#forgetExpired(nowMs);
    if (nowMs - this.#wrongProofs.sinceMs > 60_000) this.#wrongProofs = { count: 0, sinceMs: nowMs };
    if (this.#wrongProofs.count >= WRONG_PROOFS_MAX) return undefined;
    const held = this.#held.get(idOf(tokenId));
    if (held === undefined || !isJoinProof(proof, held.token.secret, context)) {
      this.#wrongProofs.count += 1;
      return undefined;
    }
    const fingerprint = idOf(context.fingerprint);
    const { owner: before } = held;
    const isFree = (): boolean =>
      !held.isRevoked && (held.owner === undefined || held.owner.fingerprint === fingerprint);
    if (!isFree()) return undefined;
    const take = (): boolean => {
      if (!isFree()) return false;
      held.owner = { fingerprint, origin: context.origin };
      return true;
    };
    return {
      token: held.token,
      terms: held.terms,
      take,
      spend: take,
      giveBack: () => {
        held.owner = before;
      },
    };
  }

  #forgetExpired(nowMs: number): void {
    for (const [id, { token }] of this.#held) if (token.expiresAtMs <= nowMs) this.#held.delete(id);
  }
}

export interface Redeemed {
  readonly token: JoinToken;
  readonly terms: InvitationTerms;
  /**
   * Claims the token for the joining node. Call this immediately before the admission. Returns false if another node
   * claimed the token first, or if it has been revoked.
   */
  readonly take: () => boolean;
  /** Releases the token if the node was not admitted after all. */
  readonly giveBack: () => void;
  /** @deprecated Use `take`, which reports whether the token was available. */
  readonly spend: () => void;
}

const idOf = (bytes: Uint8Array): string => Buffer.from(bytes).toString("hex");

const asInvitation = ([id, { token, terms, owner }]: readonly [string, Held]): Invitation => ({
  id,
  ...terms,
  expiresAtMs: token.expiresAtMs,
  usedBy: owner?.origin,
});
