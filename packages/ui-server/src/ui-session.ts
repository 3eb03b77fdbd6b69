import { createHash, timingSafeEqual } from "node:crypto";

export interface UiSessionOptions {
  /** Returns a new unguessable secret on each call. */
  readonly randomSecret: () => string;
  readonly startedAtMs: number;
}

/** An unopened link expires after this time. */
export const TOKEN_AGE_MAX_MS = 10 * 60_000;
/**
 * A session expires after this much idle time. An open tab sends a request every second, so only closed tabs are
 * affected.
 */
export const SESSION_IDLE_MAX_MS = 15 * 60_000;
/** The maximum lifetime of a session, after which the user has to open a new link. */
export const SESSION_AGE_MAX_MS = 12 * 3_600_000;

/** A session for a single browser. The link's token can be exchanged for a session exactly once. */
export class UiSession {
  readonly token: string;
  readonly #secret: string;
  readonly #tokenExpiresAtMs: number;
  #startedAtMs: number | undefined;
  #usedAtMs = 0;

  constructor({ randomSecret, startedAtMs }: UiSessionOptions) {
    this.token = randomSecret();
    this.#secret = randomSecret();
    this.#tokenExpiresAtMs = startedAtMs + TOKEN_AGE_MAX_MS;
  }

  /**
   * Exchanges the token for the session's cookie secret. Returns `undefined` if the token is wrong, expired or already
   * used.
   */
  exchange(token: string, nowMs: number): string | undefined {
    if (this.#startedAtMs !== undefined || nowMs > this.#tokenExpiresAtMs) return undefined;
    if (!isSame(token, this.token)) return undefined;
    this.#startedAtMs = nowMs;
    this.#usedAtMs = nowMs;
    return this.#secret;
  }

  /**
   * Returns whether `secret` belongs to this session and the session is still valid. If so, the idle timer is reset.
   */
  accepts(secret: string, nowMs: number): boolean {
    if (this.#startedAtMs === undefined || !isSame(secret, this.#secret)) return false;
    if (nowMs - this.#startedAtMs > SESSION_AGE_MAX_MS || nowMs - this.#usedAtMs > SESSION_IDLE_MAX_MS) return false;
    this.#usedAtMs = nowMs;
    return true;
  }
}

/** The sessions of a web UI. Each link opens one session, and all tabs of a browser share the newest session. */
export class UiSessions {
  readonly #randomSecret: () => string;
  #all: readonly UiSession[] = [];

  constructor(randomSecret: () => string) {
    this.#randomSecret = randomSecret;
  }

  /** Creates a new link and returns its token. */
  newLink(nowMs: number): string {
    const session = new UiSession({ randomSecret: this.#randomSecret, startedAtMs: nowMs });
    this.#all = [...this.#all, session].slice(-SESSIONS_MAX);
    return session.token;
  }

  exchange(token: string, nowMs: number): string | undefined {
    return this.#all.map((session) => session.exchange(token, nowMs)).find((secret) => secret !== undefined);
  }

  accepts(secret: string, nowMs: number): boolean {
    return this.#all.some((session) => session.accepts(secret, nowMs));
  }
}

const SESSIONS_MAX = 10;

/** Compares two strings in constant time. */
export const isSame = (a: string, b: string): boolean => timingSafeEqual(digest(a), digest(b));

const digest = (text: string): Buffer => createHash("sha256").update(text).digest();
