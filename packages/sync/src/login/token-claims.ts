import type { LoginSettings } from "@concordat/config";
import type { SignedToken } from "./key-set.js";
import { Refusal } from "./refusal.js";

/** The period in which a token is valid, in milliseconds since the Unix epoch. */
export interface Validity {
  readonly fromMs: number;
  readonly untilMs: number;
}

/** The range of a JavaScript date. */
const SECONDS_MAX = 8.64e12;

/**
 * Checks that a token is an access token for this server. The messages reveal the settings, so the signature must have
 * been verified.
 *
 * @throws Refusal
 */
export const checkClaims = ({ claims, header }: SignedToken, { audience, issuer }: LoginSettings): Validity => {
  const { aud, exp, iat = 0, iss, nbf = 0 } = claims;
  if (iss !== issuer) throw mismatch("issuer", iss, issuer);
  const type = [header.typ, claims.typ].find((typ) => typ !== undefined && !isAccessType(typ));
  if (type !== undefined)
    throw new Refusal("token_type", `The token has the type ${JSON.stringify(type)}. Send an access token.`);
  if ("events" in claims)
    throw new Refusal("token_type", "The token reports an event, such as a logout. Send an access token.");
  if ("cnf" in claims) throw new Refusal("token_type", "The token is bound to a key. Send a bearer token.");
  if (![aud].flat().includes(audience)) throw mismatch("audience", aud, audience);
  return { fromMs: Math.max(parseTime("iat", iat), parseTime("nbf", nbf)), untilMs: parseTime("exp", exp) };
};

const isAccessType = (typ: unknown): boolean =>
  typeof typ === "string" && /^(application\/)?(jwt|at\+jwt|bearer)$/i.test(typ);

const mismatch = (name: "issuer" | "audience", found: unknown, expected: string): Refusal =>
  new Refusal(name, `The token's ${name} is ${describe(found)}, but the server expects ${describe(expected)}.`);

const parseTime = (name: string, seconds: unknown): number => {
  if (typeof seconds === "number" && Math.abs(seconds) <= SECONDS_MAX) return seconds * 1_000;
  throw new Refusal("malformed", `The token's claim "${name}" must be a time in seconds, but is ${describe(seconds)}.`);
};

const describe = (claim: unknown): string => JSON.stringify(claim) ?? "missing";
