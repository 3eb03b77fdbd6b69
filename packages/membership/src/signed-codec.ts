import { createHash } from "node:crypto";
import { sameBytes } from "@concordat/crdt";
import { ed25519Sign, ed25519Verify } from "@concordat/identity";
import { encodeValue, joinedBytes } from "@concordat/protocol";
import { bytes, decodeField, type Field, record } from "./fields.js";
import { STATEMENT_BYTES_MAX } from "./limits.js";
import { type MemberKey, type MemberSecret, memberKeyToBytes } from "./member-key.js";
import { MembershipError } from "./membership-error.js";

/** Content with a valid signature from its author. */
export interface Signed<C> {
  readonly content: C;
  /** The canonical encoding including the signature, as it is sent and stored. Do not modify it. */
  readonly bytes: Uint8Array;
  /** The first 16 bytes of the SHA-256 of `bytes`, in hex. */
  readonly id: string;
}

export interface SignedCodec<Content> {
  /** Signs content. `secret` must belong to its author. The result is deterministic. */
  sign<C extends Content>(secret: MemberSecret, content: C): Signed<C>;
  /**
   * Decodes signed content, and verifies that it is canonically encoded and signed by its author.
   *
   * @throws MembershipError `statement_malformed`, `statement_signature`.
   */
  read(given: Uint8Array): Signed<Content>;
}

/** A domain separation prefix, so that a signature is not valid in any other context. */
const CONTEXT = new TextEncoder().encode("concordat membership v1\0");

const SIGNATURE_BYTES = 64;

/** Returns the functions that sign and verify statements whose fields are encoded by `field`. */
export const signedCodec = <Content extends { readonly kind: string; readonly author: MemberKey }>(
  field: Field<Content>,
): SignedCodec<Content> => {
  const signed = record<{ readonly content: Content; readonly signature: Uint8Array }>({
    content: field,
    signature: bytes(SIGNATURE_BYTES),
  });
  const signedBytes = (content: Content): Uint8Array => joinedBytes([CONTEXT, encodeValue(field.write(content))]);
  return {
    sign: (secret, content) => {
      const signature = ed25519Sign(signedBytes(content), secret.seed);
      return signedOf(content, encodeValue(signed.write({ content, signature })));
    },
    read: (given) => {
      if (given.length > STATEMENT_BYTES_MAX)
        throw refused(`it has ${given.length} bytes, but the limit is ${STATEMENT_BYTES_MAX}`);
      const read = decodeField(given, signed, refused);
      if (!sameBytes(encodeValue(signed.write(read)), given))
        throw refused("it has unknown fields or is not canonically encoded");
      const { content, signature } = read;
      if (ed25519Verify(signature, signedBytes(content), memberKeyToBytes(content.author)))
        return signedOf(content, Uint8Array.from(given));
      throw new MembershipError(
        "statement_signature",
        `Ignoring a membership statement (${content.kind}) that its author ${content.author.slice(0, 8)} has not signed.`,
      );
    },
  };
};

/** Returns a statement's ID, which lets nodes refer to the statement without sending it in full. */
export const statementId = (bytes: Uint8Array): string => createHash("sha256").update(bytes).digest("hex").slice(0, 32);

const signedOf = <C>(content: C, bytes: Uint8Array): Signed<C> => ({ content, bytes, id: statementId(bytes) });

const refused = (problem: string): MembershipError =>
  new MembershipError("statement_malformed", `Malformed membership statement: ${problem}`);
