import type { LoginSettings } from "@concordat/config";
import type { SignedToken } from "./key-set.js";
import { Refusal } from "./refusal.js";

/** The period in which a token is valid, in milliseconds since the Unix epoch. */
export interface Validity {
  readonly fromMs: number;
  readonly untilMs: number;
}

type Settings = LoginSettings;

/** The range of a JavaScript date. */
const SECONDS_MAX = 8.64e12;

/**
 * Checks that a token is an access token for this server. The messages reveal the settings, so the signature must have
 * been verified.
 *
 * @throws Refusal
 */
export const checkClaims = (token: SignedToken, settings: Settings): Validity => {
  const [{ claims, header }, { issuer }] = [token, settings];
  const { exp, iat = 0, iss, nbf = 0 } = claims;
  if (iss !== issuer) throw mismatch("issuer", iss, [issuer]);
  const type = [header.typ, claims.typ].find((typ) => typ !== undefined && !isAccessType(typ));
  if (type !== undefined)
    throw new Refusal("token_type", `The token has the type ${JSON.stringify(type)}. Send an access token.`);
  if ("events" in claims)
    throw new Refusal("token_type", "The token reports an event, such as a logout. Send an access token.");
  if ("cnf" in claims) throw new Refusal("token_type", "The token is bound to a key. Send a bearer token.");
  if (isIdToken(token)) throw new Refusal("token_type", "The token is an ID token. Send an access token.");
  checkAudience(token, settings);
  return { fromMs: Math.max(parseTime("iat", iat), parseTime("nbf", nbf)), untilMs: parseTime("exp", exp) };
};

/** Recognizes an ID token by the claims that OpenID Connect Core defines for it, unless the token states its use. */
const isIdToken = ({ claims, header }: SignedToken): boolean => {
  if (claims.token_use === "id" || claims.token_use === "access") return claims.token_use === "id";
  if ([header.typ, claims.typ].some((typ) => /(at\+jwt|bearer)$/i.test(`${typ}`))) return false;
  if ("at_hash" in claims || "c_hash" in claims) return true;
  // Some issuers copy the nonce into their access tokens, which also list their scopes.
  return "nonce" in claims && !("scope" in claims || "scp" in claims);
};

const checkAudience = ({ claims, header }: SignedToken, { audience, audienceClaim }: Settings): void => {
  const accepted = [audience].flat();
  const isAccepted = (found: unknown): boolean => accepted.some((one) => [found].flat().includes(one));
  const { aud, token_use: use } = claims;
  if ((audienceClaim === undefined || aud !== undefined) && !isAccepted(aud)) throw mismatch("audience", aud, accepted);
  if (audienceClaim === undefined) return;
  // Every ID token has `aud`, and some issuers also name the client in other claims of an ID token.
  const isAccessToken = use === undefined ? aud === undefined || /at\+jwt$/i.test(`${header.typ}`) : use === "access";
  if (!isAccessToken) throw new Refusal("token_type", "The token may be an ID token. Send an access token.");
  const client = claims[audienceClaim];
  if (!isAccepted(client)) throw mismatch("audience", client, accepted, `claim ${describe(audienceClaim)}`);
};

const isAccessType = (typ: unknown): boolean =>
  typeof typ === "string" && /^(application\/)?(jwt|at\+jwt|bearer)$/i.test(typ);

const mismatch = (
  reason: "issuer" | "audience",
  found: unknown,
  accepted: readonly string[],
  name: string = reason,
): Refusal =>
  new Refusal(
    reason,
    `The token's ${name} is ${describe(found)}, but the server expects ${accepted.map(describe).join(" or ")}.`,
  );

const parseTime = (name: string, seconds: unknown): number => {
  if (typeof seconds === "number" && Math.abs(seconds) <= SECONDS_MAX) return seconds * 1_000;
  throw new Refusal("malformed", `The token's claim "${name}" must be a time in seconds, but is ${describe(seconds)}.`);
};

const describe = (claim: unknown): string => JSON.stringify(claim) ?? "missing";
