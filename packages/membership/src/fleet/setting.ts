import { Buffer } from "node:buffer";
import { decodeValue } from "@concordat/protocol";
import { bytes, type Field, integer, memberKey, oneKindOf, oneOf, optional, record, text } from "../fields.js";
import type { MemberKey } from "../member-key.js";
import { type Signed, signedCodec } from "../signed-codec.js";

/** The scopes of an API token, weakest first. */
export const API_SCOPES = ["monitor", "read", "write"] as const;

/**
 * An API token that every full node accepts.
 *
 * @internal
 */
export interface ClusterToken {
  /** The SHA-256 of the secret token, in hex. */
  readonly sha256: string;
  readonly name: string;
  readonly scope: (typeof API_SCOPES)[number];
  /** The expiry time in milliseconds since the Unix epoch, or `undefined` if the token never expires. */
  readonly expiresAtMs: number | undefined;
  readonly createdAtMs: number;
}

/**
 * A statement in which an administrator issues an API token. The statement is valid only while its author is an
 * administrator.
 */
export interface TokenGrant extends ClusterToken {
  readonly kind: "token";
  readonly author: MemberKey;
}

/** A statement in which an administrator permanently revokes an API token. */
export interface TokenEnd {
  readonly kind: "token-end";
  readonly author: MemberKey;
  readonly sha256: string;
}

/** A statement in which an administrator specifies how often a site is expected to connect. */
export interface Expectation {
  readonly kind: "expectation";
  readonly author: MemberKey;
  readonly subject: MemberKey;
  /**
   * When the interval was set, in milliseconds since the Unix epoch. The statement with the highest serial number wins.
   */
  readonly serial: number;
  /** The longest expected time offline, or 0 if there is no limit. */
  readonly everyMs: number;
}

export type SettingContent = TokenGrant | TokenEnd | Expectation;

/** A signed statement that is stored only on full nodes and does not affect membership. */
export type Setting = Signed<SettingContent>;

const TOKEN_NAME_LENGTH_MAX = 63;

const sha256: Field<string> = {
  write: (hex) => Uint8Array.from(Buffer.from(hex, "hex")),
  read: (value) => Buffer.from(bytes(32).read(value)).toString("hex"),
};

/** Signs and verifies settings. The fields are listed in the order in which they are signed. */
export const settingCodec = signedCodec(
  oneKindOf<SettingContent>("setting", {
    token: record({
      author: memberKey,
      sha256,
      name: text(TOKEN_NAME_LENGTH_MAX),
      scope: oneOf(API_SCOPES),
      expiresAtMs: optional(integer),
      createdAtMs: integer,
    }),
    "token-end": record({ author: memberKey, sha256 }),
    expectation: record({ author: memberKey, subject: memberKey, serial: integer, everyMs: integer }),
  }),
);

/**
 * Returns whether an encoded setting is an `Expectation` (a site's expected connection interval), without the cost of
 * verifying its signature.
 *
 * @internal
 */
export const isExpectation = (encoded: Uint8Array): boolean => {
  const signed = decodeValue(encoded);
  return Array.isArray(signed) && Array.isArray(signed[0]) && signed[0][0] === "expectation";
};
