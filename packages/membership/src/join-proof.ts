import { createHmac, timingSafeEqual } from "node:crypto";
import { encodeValue } from "@concordat/protocol";
import { type MemberKey, memberKeyToBytes } from "./member-key.js";

/** The values that a join proof covers. Both ends of the connection see the same values. */
export interface JoinContext {
  /** 32 bytes of TLS keying material (RFC 8446, section 7.5), which bind the proof to this connection. */
  readonly exported: Uint8Array;
  /** The SHA-256 fingerprint of the certificate that the new node presented. */
  readonly fingerprint: Uint8Array;
  /** The origin of the new node. */
  readonly origin: string;
  readonly key: MemberKey;
}

/** The TLS exporter label for `JoinContext.exported`. The exporter context is empty. */
export const JOIN_EXPORTER_LABEL = "EXPORTER-concordat-join-v1";

/**
 * Returns the proof that the new node knows a token's secret, without revealing the secret. The inviter is
 * authenticated by its certificate.
 */
export const joinProof = (secret: Uint8Array, context: JoinContext): Uint8Array => {
  const { exported, fingerprint, origin, key } = context;
  const proven = encodeValue([exported, fingerprint, origin, memberKeyToBytes(key)]);
  return Uint8Array.from(createHmac("sha256", secret).update("concordat join v1\0").update(proven).digest());
};

/** Returns whether `proof` is valid. The comparison takes constant time. */
export const isJoinProof = (proof: Uint8Array, ...expected: Parameters<typeof joinProof>): boolean => {
  const right = joinProof(...expected);
  return proof.length === right.length && timingSafeEqual(proof, right);
};
