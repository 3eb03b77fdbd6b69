import { Buffer } from "node:buffer";
import { ed25519PublicKey } from "@concordat/identity";

/**
 * A member's permanent identifier, which is independent of its certificate and origin. It is the member's Ed25519
 * public key as 64 lowercase hex digits.
 */
export type MemberKey = string & { readonly memberKey: true };

/** The key pair with which a member signs its statements. */
export interface MemberSecret {
  readonly key: MemberKey;
  /** The 32-byte private key (RFC 8032). Keep it out of logs. */
  readonly seed: Uint8Array;
}

export const MEMBER_KEY_BYTES = 32;

export const memberKeyFromBytes = (bytes: Uint8Array): MemberKey => Buffer.from(bytes).toString("hex") as MemberKey;

export const memberKeyToBytes = (key: MemberKey): Uint8Array => Uint8Array.from(Buffer.from(key, "hex"));

/** Derives a key pair from the private key `seed`. For a new member, pass 32 random bytes. */
export const memberSecret = (seed: Uint8Array): MemberSecret => ({
  key: memberKeyFromBytes(ed25519PublicKey(seed)),
  seed: Uint8Array.from(seed),
});
