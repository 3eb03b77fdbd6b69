import { isExpired, isTokenOf, type TokenRecord, tokenName, tokenSha256, tokenUseKey } from "./access-token.js";

/**
 * The storage in which `TokenCheck` looks up tokens. It is not the database, because one node's token must not be valid
 * on all nodes, and a refresh must not lock clients out.
 */
export interface TokenStore {
  find(name: string): Promise<TokenRecord | undefined>;
  /** Returns the cluster token with this hash. The result is not cached, so a revocation takes effect at once. */
  findEverywhere?(sha256: string): TokenRecord | undefined;
  /**
   * Records that the token was used. This is called at most once a minute per token, with the token's name. For a
   * cluster token, the name has a suffix.
   */
  noteUse(name: string, at: Date): Promise<void>;
}

/** The result of checking an access token. */
export type TokenVerdict =
  | { readonly kind: "valid"; readonly record: TokenRecord }
  | { readonly kind: "expired"; readonly name: string; readonly expiresAt: string }
  | { readonly kind: "unknown" };

/** How long a token record is cached. A revoked token may still be accepted for this long. */
const BELIEVED_MS = 1_000;
const USE_NOTED_EVERY_MS = 60_000;

/** Validates access tokens. It caches each token for a second and records its use once a minute. */
export class TokenCheck {
  readonly #seen = new Map<string, { readonly record: TokenRecord; readonly atMs: number }>();
  readonly #notedAtMs = new Map<string, number>();
  readonly #expiredAtMs = new Map<string, number>();

  constructor(
    private readonly store: TokenStore,
    private readonly nowMs: () => number,
    /** Called when a token's usage cannot be recorded. The request succeeds anyway. */
    private readonly onNoteFailed: (error: unknown) => void,
  ) {}

  async check(token: string): Promise<TokenVerdict> {
    const name = tokenName(token);
    if (name === undefined) return UNKNOWN;
    const record = this.store.findEverywhere?.(tokenSha256(token)) ?? (await this.#find(name));
    if (record === undefined || !isTokenOf(token, record)) return UNKNOWN;
    const nowMs = this.nowMs();
    if (isExpired(record, nowMs)) {
      this.#expiredAtMs.set(tokenUseKey(record), nowMs);
      return { kind: "expired", name, expiresAt: record.expiresAt ?? "" };
    }
    this.#noteUse(tokenUseKey(record), nowMs);
    return { kind: "valid", record };
  }

  /**
   * Returns when a client last tried to use this token after it had expired. `name` has the same format as in
   * `TokenStore.noteUse`.
   */
  refusedAtMs(name: string): number | undefined {
    return this.#expiredAtMs.get(name);
  }

  async #find(name: string): Promise<TokenRecord | undefined> {
    const nowMs = this.nowMs();
    const seen = this.#seen.get(name);
    if (seen !== undefined && Math.abs(nowMs - seen.atMs) < BELIEVED_MS) return seen.record;
    this.#seen.delete(name);
    const record = await this.store.find(name);
    // Cache only existing tokens, so that made-up names cannot consume memory.
    if (record !== undefined) this.#seen.set(name, { record, atMs: nowMs });
    return record;
  }

  #noteUse(name: string, nowMs: number): void {
    const notedAtMs = this.#notedAtMs.get(name);
    if (notedAtMs !== undefined && Math.abs(nowMs - notedAtMs) < USE_NOTED_EVERY_MS) return;
    this.#notedAtMs.set(name, nowMs);
    void this.store.noteUse(name, new Date(nowMs)).catch(this.onNoteFailed);
  }
}

const UNKNOWN: TokenVerdict = { kind: "unknown" };
