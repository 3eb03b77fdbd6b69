import { ErrorResponse, type User, UserManager, WebStorageStateStore } from "oidc-client-ts";

/** The sign-in of a till or an owner at the issuer (the OpenID Connect provider). */
export class Login {
  readonly #manager: UserManager;

  constructor(store: Storage) {
    this.#manager = new UserManager({
      authority: import.meta.env.VITE_ISSUER,
      client_id: import.meta.env.VITE_CLIENT_ID,
      redirect_uri: `${location.origin}/`,
      post_logout_redirect_uri: `${location.origin}/`,
      // By default, an issuer grants a lasting refresh token only for "offline_access" together with "consent".
      scope: import.meta.env.VITE_SCOPE ?? "openid profile offline_access",
      // Without "login", the issuer's cookie would choose the account.
      prompt: import.meta.env.VITE_PROMPT ?? "login consent",
      automaticSilentRenew: false,
      requestTimeoutInSeconds: 10,
      userStore: new WebStorageStateStore({ store }),
    });
  }

  /**
   * Returns the account that is signed in, which needs no network. If the browser has just returned from the issuer,
   * `check` can throw to reject the new account. The previous account then stays signed in.
   */
  async resume(check?: (next: User, previous: User | null) => void): Promise<User | null> {
    const previous = await this.#manager.getUser();
    if (!new URLSearchParams(location.search).has("state")) return previous;
    return withTokenLock(async () => {
      try {
        const next = await this.#manager.signinRedirectCallback();
        check?.(next, previous);
        return next;
      } catch (error) {
        await this.#manager.storeUser(previous);
        throw error;
      } finally {
        history.replaceState(null, "", "/");
      }
    });
  }

  async signIn(): Promise<void> {
    await this.#expectIssuer();
    await this.#manager.signinRedirect();
  }

  /** Returns an access token, or nothing if a new sign-in is needed. Throws while the issuer is unreachable. */
  getToken({ refresh = false } = {}): Promise<string | undefined> {
    return withTokenLock(async () => {
      const saved = await this.#manager.getUser();
      if (saved && !refresh && !saved.expired) return saved.access_token;
      if (!saved?.refresh_token) return undefined;
      try {
        return (await this.#manager.signinSilent())?.access_token;
      } catch (error) {
        if (error instanceof ErrorResponse && error.error === "invalid_grant") return undefined;
        throw error;
      }
    });
  }

  /** Revokes the refresh token, runs `erase`, and ends the session at the issuer. Some issuers lack an endpoint. */
  async signOut(erase?: () => Promise<void>): Promise<void> {
    await this.#expectIssuer();
    const metadata = await this.#manager.metadataService.getMetadata();
    if (metadata.revocation_endpoint) await this.#revoke(metadata.revocation_endpoint);
    await erase?.();
    if (metadata.end_session_endpoint) return this.#manager.signoutRedirect();
    await this.#manager.removeUser();
    location.reload();
  }

  /** Sends the request of RFC 7009. The manager's `revokeTokens` fails if the issuer's empty answer is not JSON. */
  #revoke(endpoint: string): Promise<void> {
    return withTokenLock(async () => {
      const token = (await this.#manager.getUser())?.refresh_token;
      if (!token) return;
      const body = new URLSearchParams({ token, client_id: this.#manager.settings.client_id });
      const { ok, status } = await fetch(endpoint, { method: "POST", body, signal: AbortSignal.timeout(10_000) });
      if (!ok) throw new Error(`The issuer has not revoked the token (status ${status}). Try again later.`);
    });
  }

  /** Fails if the issuer is unreachable, because a redirect would then leave the tablet on an error page. */
  async #expectIssuer(): Promise<void> {
    this.#manager.metadataService.resetSigningKeys();
    await this.#manager.metadataService.getSigningKeys().catch((cause) => {
      throw new Error("The sign-in service cannot be reached. Try again when the internet is back.", { cause });
    });
  }
}

/** A refresh token works only once, so two tabs must not use it at the same time. */
const withTokenLock = async <T>(work: () => Promise<T>): Promise<T> => navigator.locks.request("token", work);
