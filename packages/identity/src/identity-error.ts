import { brand } from "@concordat/storage/internal";

/**
 * Identifies the cause of an `IdentityError`. Branch on this code, because messages may change.
 *
 * - `argument_invalid`: A seed, a time or the random bytes have an invalid length or value.
 * - `origin_invalid`: The string is neither `repl://host:port` nor a host that a certificate can name.
 * - `certificate_malformed`: The input is not a single X.509 v3 certificate in strict DER, base64, base64url or PEM.
 * - `certificate_trailing_bytes`: Extra bytes follow the certificate.
 * - `certificate_not_ed25519`: The certificate's key or signature does not use Ed25519.
 * - `certificate_is_authority`: The certificate could issue other certificates (CA:TRUE or keyCertSign).
 * - `certificate_purpose`: The certificate's extensions do not allow it to be used for replication.
 * - `certificate_signature`: The certificate is not signed by its own key.
 * - `successor_signature`: A renewed certificate is not signed by the key of the previous certificate.
 * - `key_malformed`: The string is not an Ed25519 private key in PKCS#8 PEM format.
 * - `key_mismatch`: The private key does not match the certificate.
 * - `key_file_permissions`: Any user on the machine can read or replace the key file.
 * - `identity_file_malformed`: The identity file does not contain exactly one private key and one certificate.
 * - `identity_file_io`: A file operation failed. `cause` holds the operating system's error.
 */
export type IdentityErrorCode =
  | "argument_invalid"
  | "origin_invalid"
  | "certificate_malformed"
  | "certificate_trailing_bytes"
  | "certificate_not_ed25519"
  | "certificate_is_authority"
  | "certificate_purpose"
  | "certificate_signature"
  | "successor_signature"
  | "key_malformed"
  | "key_mismatch"
  | "key_file_permissions"
  | "identity_file_malformed"
  | "identity_file_io";

/**
 * The party responsible for an error: the calling code, the certificate's issuer, the operator or the operating system.
 */
export type IdentityErrorBlame = "caller" | "certificate" | "operator" | "system";

const blameByCode: Readonly<Record<IdentityErrorCode, IdentityErrorBlame>> = {
  argument_invalid: "caller",
  origin_invalid: "operator",
  certificate_malformed: "certificate",
  certificate_trailing_bytes: "certificate",
  certificate_not_ed25519: "certificate",
  certificate_is_authority: "certificate",
  certificate_purpose: "certificate",
  certificate_signature: "certificate",
  successor_signature: "certificate",
  key_malformed: "operator",
  key_mismatch: "operator",
  key_file_permissions: "operator",
  identity_file_malformed: "operator",
  identity_file_io: "system",
};

/** The error class of this package. Its messages never contain key material. */
export class IdentityError extends Error {
  static {
    brand(IdentityError, "IdentityError");
  }

  override readonly name = "IdentityError";
  readonly code: IdentityErrorCode;
  readonly blame: IdentityErrorBlame;

  constructor(code: IdentityErrorCode, message: string, options?: ErrorOptions) {
    super(message, options);
    this.code = code;
    this.blame = blameByCode[code];
  }
}
