import type { ClaimRule, LoginSettings } from "@concordat/config";
import type { LoginFacts } from "@concordat/replica/internal";
import { Mutex } from "@concordat/replica/portable";
import type { Rights } from "../request/sync-options.js";
import { isUserId } from "../request/user-rights.js";
import { applyRules, readClaim } from "./claim-rules.js";
import { IssuerKeys, type LoginContext } from "./issuer-keys.js";
import type { Claims, SignedToken } from "./key-set.js";
import { Refusal } from "./refusal.js";
import { checkClaims, type Validity } from "./token-claims.js";

/** The tolerated difference between the clocks of the issuer and the node. */
const LEEWAY_MS = 60_000;

/** How long a refusal counts as evidence of a wrong clock, unless the clock is set in the meantime. */
const EVIDENCE_MS = 600_000;

type GivenRights = Omit<Rights<Claims>, "user"> | undefined;

export interface LoginRules extends LoginSettings {
  readonly rights: Readonly<Record<string, ClaimRule>> | ((claims: Claims) => GivenRights | Promise<GivenRights>);
}

/** Derives the rights of a request from its bearer token. The settings must be valid. */
export class Login {
  #keys: IssuerKeys;
  /** Anybody can send tokens, and the database needs the same thread pool, so one signature is checked at a time. */
  readonly #checking = new Mutex();
  /** `createSync` asks again after a long poll, but a token is judged only when its request arrives. */
  #admitted = new WeakMap<Request, Claims>();
  #clockRefusal: { readonly aheadMs: number; readonly wallMs: number; readonly monotonicMs: number } | undefined;

  constructor(
    private settings: LoginRules,
    private readonly context: LoginContext,
  ) {
    this.#keys = new IssuerKeys(settings, context);
  }

  get facts(): LoginFacts {
    const { issuer, offlineGraceMs } = this.settings;
    return { issuer, offlineGraceMs, failure: this.failure, clockAheadMs: this.clockAheadMs };
  }

  /** Why the last attempt to get the issuer's keys has failed. */
  get failure(): IssuerKeys["failure"] {
    return this.#keys.failure;
  }

  /** How far the node's clock is ahead of the issuer's, if that has recently caused a refusal. Negative if behind. */
  get clockAheadMs(): number | undefined {
    if (this.#clockRefusal === undefined) return undefined;
    const { clock } = this.context;
    const { aheadMs, monotonicMs, wallMs } = this.#clockRefusal;
    const ageMs = clock.monotonicMs() - monotonicMs;
    const wasSet = Math.abs(clock.wallMicros() / 1_000 - wallMs - ageMs) > LEEWAY_MS / 2;
    return ageMs < EVIDENCE_MS && !wasSet ? aheadMs : undefined;
  }

  /** Replaces the settings. The new rules also apply to the requests that are waiting for changes. */
  configure(next: LoginRules): void {
    const { audience, audienceClaim, issuer, keys } = this.settings;
    const isSameSource = next.issuer === issuer && next.keys === keys;
    const isSameAudience =
      JSON.stringify([next.audience, next.audienceClaim]) === JSON.stringify([audience, audienceClaim]);
    this.settings = next;
    if (!isSameSource || !isSameAudience) this.#admitted = new WeakMap();
    if (isSameSource) this.#keys.refresh();
    else {
      this.#keys.close();
      this.#keys = new IssuerKeys(next, this.context);
    }
  }

  /** @throws Refusal */
  async rightsOf(request: Request): Promise<Rights<Claims>> {
    const admitted = this.#admitted;
    const claims = admitted.get(request) ?? (await this.#verify(request));
    if (admitted !== this.#admitted) return this.rightsOf(request);
    admitted.set(request, claims);

    const { rights, userClaim = "sub" } = this.settings;
    const user = readClaim(claims, userClaim);
    if (!isUserId(user))
      throw new Refusal(
        "no_user",
        `The token's claim ${JSON.stringify(userClaim)} must be a string that names the user.`,
      );
    const given =
      typeof rights === "function"
        ? await rights(claims)
        : {
            reads: [],
            writes: [],
            kinds: [],
            grants: applyRules(Object.values(rights), claims, user, this.#keys.nowMs),
          };
    // After one mistake at the issuer, empty rights would erase a device's data and reject its unsent writes.
    if (given && !isEmpty(given)) return { ...given, user };
    const names = Object.keys(claims).join(", ");
    throw new Refusal("no_rule", `No rule gives this user any rights. The token has the claims ${names}.`);
  }

  async #verify({ headers, signal }: Request): Promise<Claims> {
    if (this.context.signal?.aborted)
      throw new Refusal("keys_unavailable", "The server is shutting down. Try again later.", "server_busy");
    const [, token] = /^Bearer +(.+)$/i.exec(headers.get("authorization") ?? "") ?? [];
    if (token === undefined) throw new Refusal("no_token", "The request has no access token. Sign in.");
    const signed = await this.#verifySignature(token, signal);
    await this.#expectCurrent(checkClaims(signed, this.settings));
    return signed.claims;
  }

  async #verifySignature(token: string, signal: AbortSignal): Promise<SignedToken> {
    const keys = this.#keys;
    const [{ verifySignature }] = await Promise.all([import("./key-set.js"), keys.loaded]);
    const check = () =>
      this.#checking.run(() => (signal.aborted ? Promise.reject(signal.reason) : verifySignature(token, keys.current)));
    const known = keys.current;
    let signed = await check();
    if (!signed) await keys.refreshAndWait();
    if (keys.current !== known) signed = await check();
    if (signed) return signed;
    throw keys.failure
      ? new Refusal("keys_unavailable", "The server cannot get this token's key from the issuer.", "server_busy")
      : new Refusal("unknown_key", "The token is not signed with any key that the server has from the issuer.");
  }

  async #expectCurrent({ fromMs, untilMs }: Validity): Promise<void> {
    const keys = this.#keys;
    const endMs = untilMs + LEEWAY_MS;
    if (keys.nowMs >= endMs) await keys.refreshAndWait();
    const { failure, issuerNowMs = endMs, nowMs } = keys;
    const serverTime = `The server's time is ${formatTime(nowMs)}.`;
    if (fromMs > nowMs + LEEWAY_MS) {
      this.#observeWrongClock(nowMs - fromMs);
      const message = `The token is not valid until ${formatTime(fromMs)}. ${serverTime} Check the server's clock.`;
      throw new Refusal("clock", message, "server_busy");
    }
    const { offlineGraceMs = 0 } = this.settings;
    if (nowMs < endMs || (failure?.isOutage && nowMs < untilMs + offlineGraceMs)) return;
    const expired = `The token expired at ${formatTime(untilMs)}. ${serverTime}`;
    if (issuerNowMs >= untilMs) throw new Refusal("expired", `${expired} Sign in again.`);
    this.#observeWrongClock(nowMs - issuerNowMs);
    throw new Refusal("clock", `${expired} The issuer's time is ${formatTime(issuerNowMs)}. Check the server's clock.`);
  }

  #observeWrongClock(aheadMs: number): void {
    const { clock } = this.context;
    this.#clockRefusal = { aheadMs, wallMs: clock.wallMicros() / 1_000, monotonicMs: clock.monotonicMs() };
  }
}

const isEmpty = (rights: NonNullable<GivenRights>): boolean =>
  [rights, ...(rights.grants ?? [])].every(
    ({ kinds, reads, writes }) => kinds?.length === 0 || (reads?.length === 0 && !writes?.length),
  );

// biome-ignore lint/style/noRestrictedGlobals: this formats a time, and reads no clock.
const formatTime = (ms: number): string => new Date(ms).toISOString();
