import { createHash, randomBytes, timingSafeEqual } from "node:crypto";

/** The scopes that a token can have. Each scope includes the previous ones. */
export const TOKEN_SCOPES = ["monitor", "read", "write"] as const;
/** The permissions of an access token. */
export type TokenScope = (typeof TOKEN_SCOPES)[number];

/** The stored record of a token. The record is sufficient to verify the token, but not to reconstruct it. */
export interface TokenRecord {
  readonly name: string;
  readonly scope: TokenScope;
  readonly sha256: string;
  /** The creation time in ISO 8601. */
  readonly createdAt: string;
  /** The expiry time in ISO 8601. Absent for a token that never expires. */
  readonly expiresAt?: string;
  /** Set for a cluster token, which every full node accepts. */
  readonly everywhere?: true;
}

/**
 * Returns the key under which a token's usage is recorded. The name alone is not enough, because a cluster token can
 * have the same name as another token.
 * @internal
 */
export const tokenUseKey = ({ everywhere, name, sha256 }: TokenRecord): string =>
  everywhere ? `${name}.${sha256.slice(0, 8)}` : name;

const TOKEN = /^concordat_([a-z0-9][a-z0-9-]{0,62})\.[A-Za-z0-9_-]{43}$/;
const NAME = /^[a-z0-9][a-z0-9-]{0,62}$/;
const SECRET_BYTES = 32;

/** Returns whether a string is a valid token name: up to 63 characters from a-z, 0-9 and -, not starting with -. */
export const isTokenName = (name: string): boolean => NAME.test(name);

/** Returns whether a string is one of `TOKEN_SCOPES`. */
export const isTokenScope = (text: string): text is TokenScope => (TOKEN_SCOPES as readonly string[]).includes(text);

/**
 * Creates a token of the form `concordat_<name>.<256 random bits>`. The prefix lets secret scanners recognise leaked
 * tokens.
 */
export const createToken = (name: string): string =>
  `concordat_${name}.${randomBytes(SECRET_BYTES).toString("base64url")}`;

/** Extracts the name from a token. Returns `undefined` if the string is not a token. */
export const tokenName = (token: string): string | undefined => TOKEN.exec(token)?.[1];

/** Hashes a token for storage. A fast hash is sufficient, because 256 random bits cannot be guessed. */
export const tokenSha256 = (token: string): string => createHash("sha256").update(token).digest("hex");

/** Returns whether a token matches a record, comparing in constant time. */
export const isTokenOf = (token: string, { sha256 }: TokenRecord): boolean =>
  timingSafeEqual(Buffer.from(tokenSha256(token), "hex"), Buffer.from(sha256, "hex"));

/** Returns whether a token has expired at the given time. */
export const isExpired = ({ expiresAt }: Pick<TokenRecord, "expiresAt">, nowMs: number): boolean =>
  expiresAt !== undefined && Date.parse(expiresAt) <= nowMs;

export const allows = (scope: TokenScope, needed: TokenScope): boolean =>
  TOKEN_SCOPES.indexOf(scope) >= TOKEN_SCOPES.indexOf(needed);
