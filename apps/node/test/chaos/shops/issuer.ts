import { createHash, randomBytes } from "node:crypto";
import { freePort } from "../../testing/free-port.js";

export const AUDIENCE = "till-sync";
const TOKEN_SECONDS = 5;
const REQUEST_TIMEOUT_MS = 10_000;
const EXAMPLE = new URL("../../../../../examples/web-till/issuer.mjs", import.meta.url);

/** The `oidc-provider` of the web till. It has a new signing key after each start. */
export interface Issuer {
  readonly url: string;
  start(): Promise<void>;
  stop(): Promise<void>;
}

export interface Tokens {
  readonly access: string;
  readonly refresh: string;
  readonly expiresAtMs: number;
}

export const startIssuer = async (shopByUser: ReadonlyMap<string, string>): Promise<Issuer> => {
  const url = `http://127.0.0.1:${await freePort()}`;
  const { createIssuer } = await import(EXAMPLE.href);
  const issuer: Issuer = {
    url,
    ...createIssuer({ url, tillUrl: `${url}/till`, tokenSeconds: TOKEN_SECONDS, shopByUser }),
  };
  await issuer.start();
  return issuer;
};

/** Signs a user in with the authorization code flow and PKCE, and follows the redirects as a browser would. */
export const signIn = async (issuer: Issuer, user: string): Promise<Tokens> => {
  const verifier = randomBytes(32).toString("base64url");
  const client = { client_id: "till", redirect_uri: `${issuer.url}/till` };
  const query = new URLSearchParams({
    ...client,
    response_type: "code",
    scope: "openid offline_access",
    prompt: "consent",
    code_challenge: createHash("sha256").update(verifier).digest("base64url"),
    code_challenge_method: "S256",
  });
  const cookies: string[] = [];
  const follow = async (url: string): Promise<URL> => {
    const signal = AbortSignal.timeout(REQUEST_TIMEOUT_MS);
    const response = await fetch(url, { headers: { cookie: cookies.join("; ") }, redirect: "manual", signal });
    const [location, body] = [response.headers.get("location"), await response.text()];
    if (location === null) throw new Error(`The issuer did not redirect ${user}: ${body}`);
    cookies.push(...response.headers.getSetCookie().map((cookie) => cookie.replace(/;.*/, "")));
    return new URL(location, issuer.url);
  };
  const form = await follow(`${issuer.url}/auth?${query}`);
  const resumption = await follow(`${form}?user=${user}`);
  const code = (await follow(resumption.href)).searchParams.get("code") ?? "";
  return requestTokens(issuer, { ...client, grant_type: "authorization_code", code, code_verifier: verifier });
};

/** Renews the tokens. A refresh token works only once, so the user must sign in again after a lost response. */
export const renewTokens = (issuer: Issuer, user: string, { refresh }: Tokens): Promise<Tokens> =>
  requestTokens(issuer, { client_id: "till", grant_type: "refresh_token", refresh_token: refresh }).catch(() =>
    signIn(issuer, user),
  );

const requestTokens = async ({ url }: Issuer, grant: Record<string, string>): Promise<Tokens> => {
  const signal = AbortSignal.timeout(REQUEST_TIMEOUT_MS);
  const response = await fetch(`${url}/token`, { method: "POST", body: new URLSearchParams(grant), signal });
  if (!response.ok) throw new Error(`The issuer rejected a grant: ${await response.text()}`);
  const body = (await response.json()) as { access_token: string; refresh_token: string; expires_in: number };
  return { access: body.access_token, refresh: body.refresh_token, expiresAtMs: Date.now() + body.expires_in * 1_000 };
};
