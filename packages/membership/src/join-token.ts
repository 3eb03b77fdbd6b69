import { Buffer } from "node:buffer";
import { createHash } from "node:crypto";
import { encodeValue } from "@concordat/protocol";
import { boolean, bytes, decodeField, integer, optional, record, text } from "./fields.js";
import { ORIGIN_LENGTH_MAX } from "./limits.js";
import { MembershipError } from "./membership-error.js";

/** The contents of a join token: where to join, which certificate to expect there, and the invitation's secret. */
export interface JoinToken {
  /** The inviter's origin, as `repl://host:port`. */
  readonly origin: string;
  /** The SHA-256 fingerprint of the inviter's certificate. */
  readonly fingerprint: Uint8Array;
  /** The 32 random bytes that authorise a node to join. The secret is never sent over the connection. */
  readonly secret: Uint8Array;
  /** The expiry time in milliseconds since the Unix epoch. The token stores it in whole seconds. */
  readonly expiresAtMs: number;
  /** The name for an outbound-only node. If omitted, the name is derived from the node's host name. */
  readonly name?: string | undefined;
  /** Whether the token admits a site. The areas are stored on the inviter, not in the token. */
  readonly isForSite?: boolean | undefined;
}

const PREFIX = "cj1_";
const CHECKSUM_BYTES = 4;
const DIGEST_BYTES = 32;

const TOKEN = record<JoinToken>(
  {
    origin: text(ORIGIN_LENGTH_MAX),
    fingerprint: bytes(DIGEST_BYTES),
    secret: bytes(DIGEST_BYTES),
    expiresAtMs: { write: (ms) => Math.floor(ms / 1000), read: (seconds) => integer.read(seconds) * 1000 },
    name: optional(text(ORIGIN_LENGTH_MAX)),
    isForSite: optional(boolean),
  },
  4,
);

/** Encodes a token as one line of letters, digits, `-` and `_`. */
export const encodeJoinToken = (token: JoinToken): string => {
  const fields = encodeValue(TOKEN.write(token));
  return PREFIX + Buffer.concat([checksum(fields), fields]).toString("base64url");
};

/**
 * Extracts and decodes the token in `text`. To tolerate pasting from a terminal, the text may have other words around
 * the token, and quotes or line breaks inside it.
 *
 * @throws MembershipError `not_a_token`, `token_newer`, `token_altered`.
 */
export const readJoinToken = (text: string): JoinToken => {
  const found = /\bcj(\d+)_([\s\S]*)/.exec(text);
  if (found === null) {
    throw new MembershipError(
      "not_a_token",
      "This is not a join token. A token from `concordat invite` starts with cj1_.",
    );
  }
  const [, version, rest = ""] = found;
  if (version !== "1") {
    throw new MembershipError(
      "token_newer",
      "This token was created by a newer version of Concordat. Upgrade this node and join again.",
    );
  }
  const fields = fieldsIn(rest);
  if (fields === undefined) throw altered();
  return decodeField(fields, TOKEN, altered);
};

/** Returns an ID that identifies a token without revealing it: the first 8 bytes of a hash of its secret. */
export const joinTokenId = (secret: Uint8Array): Uint8Array =>
  Uint8Array.from(createHash("sha256").update("concordat join id v1\0").update(secret).digest().subarray(0, 8));

/** An upper bound on the length of a token. */
const TOKEN_LENGTH_MAX = 1_000;

/**
 * Returns the token's fields from the start of `text`. Splits the text at spaces, line breaks and quotes, and
 * concatenates the pieces until the checksum matches. Any remaining words are ignored.
 */
const fieldsIn = (text: string): Uint8Array | undefined => {
  let joined = "";
  for (const part of text.slice(0, 2 * TOKEN_LENGTH_MAX).split(/[^\w-]+/)) {
    joined += part;
    const bytes = Buffer.from(joined, "base64url");
    const fields = Uint8Array.from(bytes.subarray(CHECKSUM_BYTES));
    if (fields.length > 0 && checksum(fields).equals(bytes.subarray(0, CHECKSUM_BYTES))) return fields;
  }
  return undefined;
};

const checksum = (fields: Uint8Array): Buffer =>
  createHash("sha256").update(fields).digest().subarray(0, CHECKSUM_BYTES);

const altered = (): MembershipError =>
  new MembershipError("token_altered", "This token is incomplete or has been altered. Copy the whole token again.");
