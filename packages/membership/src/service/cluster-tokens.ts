import { type ClusterToken, settingCodec } from "../fleet/setting.js";
import { SETTINGS_MAX } from "../fleet/settings.js";
import { MembershipError } from "../membership-error.js";
import type { FleetExchange, Uninformed } from "./fleet-exchange.js";
import type { Decision, KeptSettings } from "./kept-settings.js";

/** The maximum number of cluster tokens that have not been revoked. */
export const CLUSTER_TOKENS_MAX = 1_000;

interface ClusterTokensParts {
  readonly settings: KeptSettings;
  readonly exchange: FleetExchange;
  /** Whether this node is a full node in the cluster, and would therefore be notified of a revocation. */
  readonly isInformed: () => boolean;
  /** Signs settings as an administrator, and sends them to the other full nodes. */
  readonly publish: (decide: Decision) => Promise<void>;
}

/**
 * Manages the API tokens that every full node accepts. Only their hashes are stored and sent.
 *
 * A token is a signed setting. As an entry, it would appear in exports, and any `write` token could create another. The
 * schema cannot hold it either, because the schema is unsigned and sites receive it.
 *
 * @internal
 */
export class ClusterTokens {
  readonly #parts: ClusterTokensParts;

  constructor(parts: ClusterTokensParts) {
    this.#parts = parts;
  }

  /**
   * The tokens that have not been revoked, including expired ones. The list is empty on a site and on a removed node.
   */
  get all(): readonly ClusterToken[] {
    return this.#parts.isInformed() ? [...this.#parts.settings.current.tokens.values()] : [];
  }

  /** Returns the token with this SHA-256 in hex, even if it has expired. */
  find(sha256: string): ClusterToken | undefined {
    const token = this.#parts.settings.current.tokens.get(sha256);
    return token && this.#parts.isInformed() ? token : undefined;
  }

  /**
   * Issues a token, and returns the full nodes that have not received it yet. Returns `undefined` and changes nothing
   * if the name is taken.
   *
   * @throws MembershipError `not_administrator`, `not_a_member`, `too_many_tokens`.
   */
  async issue(token: ClusterToken): Promise<Uninformed | undefined> {
    let isTaken = false;
    await this.#parts.publish(({ secret }, { tokens, size }) => {
      isTaken = [...tokens.values()].some(({ name }) => name === token.name);
      if (isTaken) return [];
      // Half of the settings limit is reserved for the sites' expected connection intervals and for re-signed tokens.
      if (tokens.size >= CLUSTER_TOKENS_MAX || size >= SETTINGS_MAX / 2) throw tooMany(tokens.size);
      // Decode the statement once, so that an invalid token is rejected here and not when the node next starts.
      return [settingCodec.read(settingCodec.sign(secret, { ...token, kind: "token", author: secret.key }).bytes)];
    });
    return isTaken ? undefined : this.#parts.exchange.uninformed(({ tokens }) => tokens.has(token.sha256));
  }

  /**
   * Permanently revokes the tokens with this name, and returns the full nodes that have not received the revocation
   * yet. Returns `undefined` if there is no such token. Two tokens share a name if two administrators issued them
   * concurrently.
   *
   * @throws MembershipError `not_administrator`, `not_a_member`.
   */
  async revoke(name: string): Promise<Uninformed | undefined> {
    let hashes: readonly string[] = [];
    await this.#parts.publish(({ secret }, { tokens }) => {
      hashes = [...tokens.values()].filter((token) => token.name === name).map(({ sha256 }) => sha256);
      return hashes.map((sha256) => settingCodec.sign(secret, { kind: "token-end", author: secret.key, sha256 }));
    });
    if (hashes.length === 0) return undefined;
    return this.#parts.exchange.uninformed((settings) => hashes.every((sha256) => settings.isRevoked(sha256)));
  }
}

const tooMany = (count: number): MembershipError =>
  new MembershipError(
    "too_many_tokens",
    count >= CLUSTER_TOKENS_MAX
      ? `The cluster has reached its limit of ${CLUSTER_TOKENS_MAX} tokens. Revoke some with \`concordat token revoke NAME --everywhere\`.`
      : "The cluster cannot record any more tokens, because too many have been revoked. Create a token on each node instead.",
  );
