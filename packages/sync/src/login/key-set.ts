// All cryptography is in this file. It is imported on first use, so that applications without log-in never load `jose`.
import { isRecord } from "@concordat/replica/portable";
import { type CryptoKey, compactVerify, createLocalJWKSet, decodeJwt, decodeProtectedHeader, type JWK } from "jose";
import { Refusal } from "./refusal.js";

/** Only asymmetric algorithms are allowed, so that a stolen node cannot sign tokens. */
const ALGORITHMS = [
  "ES256",
  "ES384",
  "ES512",
  "RS256",
  "RS384",
  "RS512",
  "PS256",
  "PS384",
  "PS512",
  "EdDSA",
  "Ed25519",
];

/** RFC 7518, section 3.3. */
const RSA_BITS_MIN = 2_048;

export type Claims = Readonly<Record<string, unknown>>;

export interface SignedToken {
  readonly header: Claims;
  readonly claims: Claims;
}

/** One public key, imported for one algorithm. */
export interface PublicKey {
  readonly jwk: JWK;
  readonly alg: string;
  readonly key: CryptoKey;
}

/** Imports the keys of a JSON Web Key Set that can verify tokens. Throws if there are none. */
export const importKeySet = async (set: unknown): Promise<PublicKey[]> => {
  const listed: JWK[] = isRecord(set) && Array.isArray(set.keys) ? set.keys.filter(isRecord) : [];
  const keys: PublicKey[] = [];
  for (const jwk of listed) {
    // RFC 7517 permits "sign" next to "verify", but Web Crypto cannot import a public key for signing.
    const canVerify = Array.isArray(jwk.key_ops) && jwk.key_ops.includes("verify");
    const select = createLocalJWKSet({ keys: [canVerify ? { ...jwk, key_ops: ["verify"] } : jwk] });
    for (const alg of ALGORITHMS) {
      const key = await select({ alg }).catch(() => undefined);
      const { modulusLength = RSA_BITS_MIN } = Object(key?.algorithm);
      if (key && modulusLength >= RSA_BITS_MIN) keys.push({ jwk, alg, key });
    }
  }
  if (keys.length === 0) throw new Error('the key set has no usable public signing key in its array "keys"');
  return keys;
};

/**
 * Verifies a token's signature. Returns `undefined` if the token may be signed with a key that is not in `keys`.
 *
 * @throws Refusal
 */
export const verifySignature = async (token: string, keys: readonly PublicKey[]): Promise<SignedToken | undefined> => {
  const decoded = decodeToken(token);
  const { alg, crit, kid } = decoded.header;
  if (typeof alg !== "string" || !ALGORITHMS.includes(alg))
    throw new Refusal("algorithm", "The token must be signed with an asymmetric algorithm, such as ES256 or RS256.");
  if (crit !== undefined) throw new Refusal("malformed", 'The token needs an unsupported extension ("crit").');
  const candidates = keys.filter((one) => one.alg === alg && (kid === undefined || one.jwk.kid === kid));
  for (const { key } of candidates)
    if (await compactVerify(token, key, { algorithms: [alg] }).catch(() => undefined)) return decoded;
  if (kid === undefined || candidates.length === 0) return undefined;
  throw new Refusal("signature", "The token's signature is not valid. Sign in again.");
};

const decodeToken = (token: string): SignedToken => {
  try {
    if (/[^\w.-]/.test(token)) throw new SyntaxError("A JWT is encoded as base64url.");
    return { header: decodeProtectedHeader(token), claims: decodeJwt(token) };
  } catch {
    throw new Refusal(
      "malformed",
      "The token is not a signed JWT. Request an access token for this server's audience.",
    );
  }
};
