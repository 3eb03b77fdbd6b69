import { Buffer } from "node:buffer";
import { isUnknownRestriction, readCertificateExtensions } from "./certificate-extensions.js";
import { CERTIFICATE_LABEL, decodeCertificateText } from "./certificate-text.js";
import {
  bitsOf,
  contentOf,
  contextTag,
  type DerElement,
  elementsOf,
  hex,
  objectIdentifierOf,
  readElement,
  TAG,
} from "./der.js";
import { formatDistinguishedName } from "./distinguished-name.js";
import { ED25519_KEY_BYTES, ED25519_OBJECT_IDENTIFIER, ed25519Verify } from "./ed25519.js";
import { IdentityError } from "./identity-error.js";
import { encodeBase64, encodePem } from "./pem.js";
import { parseCertificate } from "./x509.js";

/** A verified self-signed certificate. Do not modify its byte arrays. */
export interface Certificate {
  readonly der: Uint8Array;
  /** The DER as one line of base64. `show-replication-certificate` prints this form, and `partner_cert` accepts it. */
  readonly base64: string;
  readonly pem: string;
  /** The SHA-256 hash of the DER, as upper-case hexadecimal pairs separated by colons. */
  readonly fingerprintSha256: string;
  /** The 32-byte Ed25519 public key (RFC 8032). */
  readonly publicKey: Uint8Array;
  /** The subject in the string form of RFC 4514, such as `CN=…`. */
  readonly subject: string;
  /** The serial number in upper-case hexadecimal. */
  readonly serialNumber: string;
  /** The start of the validity period, in milliseconds since the Unix epoch. */
  readonly notBeforeMs: number;
  /** The end of the validity period, in milliseconds since the Unix epoch. */
  readonly notAfterMs: number;
  /** The DNS names and IP addresses, in certificate order. IPv6 addresses follow RFC 5952 and have no brackets. */
  readonly hosts: readonly string[];
}

/**
 * The maximum size of a certificate, which limits the cost of parsing untrusted input. The certificates that this
 * package issues are about 500 bytes long.
 */
const CERTIFICATE_BYTES_MAX = 16 * 1024;

/**
 * Reads one certificate from DER, base64, base64url or PEM, and verifies that a partner can safely pin it. It must be a
 * self-signed X.509 v3 certificate with an Ed25519 key, and must not be a CA certificate (RFC 5280, RFC 8410). The
 * input is copied. To check the validity period, call `certificateValidity`.
 *
 * Throws an `IdentityError` with the code `certificate_malformed`, `certificate_trailing_bytes`,
 * `certificate_not_ed25519`, `certificate_is_authority`, `certificate_purpose` or `certificate_signature`.
 *
 * @example
 * ```ts
 * import { readFileSync } from "node:fs";
 * import { readCertificate } from "@concordat/identity";
 *
 * const certificate = readCertificate(readFileSync("partner.pem", "utf8"));
 * console.log(certificate.fingerprintSha256, certificate.hosts);
 * ```
 */
export const readCertificate = (input: Uint8Array | string): Certificate => {
  if (input.length > 4 * CERTIFICATE_BYTES_MAX) throw malformed("the input is too long");
  const der = typeof input === "string" ? decodeCertificateText(input) : Uint8Array.from(input);
  if (der.length > CERTIFICATE_BYTES_MAX) throw malformed("the input is too long");
  const fields = attempt(() => readFields(der));
  const { hosts } = attempt(() => readCertificateExtensions(fields.extensions));
  const publicKey = selfSignedKey(fields);
  const { fingerprintSha256, notBeforeMs, notAfterMs } = parseCertificate(der);
  if (Number.isNaN(notBeforeMs + notAfterMs)) throw malformed("the validity period contains an invalid date");
  return {
    der,
    base64: encodeBase64(der),
    pem: encodePem(CERTIFICATE_LABEL, der),
    fingerprintSha256,
    publicKey,
    subject: attempt(() => formatDistinguishedName(fields.subject)),
    serialNumber: hex(fields.serialNumber)
      .toUpperCase()
      .replace(/^(00)+(?=.)/, ""),
    notBeforeMs,
    notAfterMs,
    hosts,
  };
};

/**
 * Returns whether a certificate can authenticate a node without any verification by the TLS library. It must pass
 * `readCertificate`, and have no unknown critical extension. The validity period is not checked.
 *
 * @internal
 */
export const isNodeCertificate = (der: Uint8Array): boolean => {
  try {
    readCertificate(der);
    return !readFields(der).extensions.some(isUnknownRestriction);
  } catch {
    return false;
  }
};

/**
 * Returns whether two certificates have the same public key and DER. Both are public, so the comparison does not need
 * to run in constant time.
 */
export const sameCertificate = (
  a: Pick<Certificate, "publicKey" | "der">,
  b: Pick<Certificate, "publicKey" | "der">,
): boolean => equalBytes(a.publicKey, b.publicKey) && equalBytes(a.der, b.der);

/** The fields of a certificate, exactly as they were signed (RFC 5280, section 4.1). */
interface Fields {
  readonly signed: Uint8Array;
  readonly serialNumber: Uint8Array;
  readonly issuer: DerElement;
  readonly subject: DerElement;
  /** The algorithm of the key, followed by the two copies of the signature algorithm. */
  readonly algorithms: readonly (DerElement | undefined)[];
  readonly publicKey: DerElement | undefined;
  readonly extensions: readonly DerElement[];
  readonly signature: DerElement | undefined;
}

const readFields = (der: Uint8Array): Fields => {
  const certificate = readElement(der);
  const excess = der.length - certificate.bytes.length;
  if (excess > 0) {
    throw new IdentityError(
      "certificate_trailing_bytes",
      `The certificate is followed by ${excess} extra bytes. Provide only the certificate.`,
    );
  }
  const [content, signatureAlgorithm, signature, ...others] = elementsOf(certificate, TAG.sequence);
  const [version, serialNumber, algorithm, issuer, , subject, key, ...optional] = elementsOf(content, TAG.sequence);
  if (version?.tag !== contextTag(0) || contentOf(elementsOf(version, contextTag(0))[0], TAG.integer)[0] !== 2) {
    throw malformed("only X.509 version 3 is supported");
  }
  if (!content || !issuer || !subject || others.length > 0)
    throw new Error("The certificate has a missing or unknown field.");
  const [keyAlgorithm, publicKey] = elementsOf(key, TAG.sequence);
  const extensions = optional.find(({ tag }) => tag === contextTag(3));
  return {
    signed: content.bytes,
    serialNumber: contentOf(serialNumber, TAG.integer),
    issuer,
    subject,
    algorithms: [keyAlgorithm, algorithm, signatureAlgorithm],
    publicKey,
    extensions: extensions ? elementsOf(elementsOf(extensions, contextTag(3))[0], TAG.sequence) : [],
    signature,
  };
};

const selfSignedKey = ({ algorithms, issuer, subject, signed, ...fields }: Fields): Uint8Array => {
  if (!attempt(() => algorithms.every(isEd25519))) {
    throw new IdentityError(
      "certificate_not_ed25519",
      "The certificate's key or signature does not use Ed25519, which is the only supported algorithm.",
    );
  }
  const publicKey = attempt(() => bitsOf(fields.publicKey));
  const signature = attempt(() => bitsOf(fields.signature));
  const hasUnusedBits = publicKey.unused + signature.unused > 0;
  if (publicKey.bits.length !== ED25519_KEY_BYTES || signature.bits.length !== 64 || hasUnusedBits) {
    throw malformed("the key or signature has the wrong length");
  }
  if (!equalBytes(issuer.bytes, subject.bytes)) {
    throw new IdentityError(
      "certificate_signature",
      "The certificate's issuer differs from its subject. Only self-signed certificates are supported.",
    );
  }
  if (!ed25519Verify(signature.bits, signed, publicKey.bits)) {
    throw new IdentityError(
      "certificate_signature",
      "The certificate's signature is invalid, so it was modified or copied incorrectly. Get the certificate from the partner again.",
    );
  }
  return publicKey.bits;
};

/** Returns whether an algorithm identifier is Ed25519, which must have no parameters (RFC 8410, section 3). */
const isEd25519 = (algorithm: DerElement | undefined): boolean => {
  const [identifier, ...parameters] = elementsOf(algorithm, TAG.sequence);
  return objectIdentifierOf(identifier) === ED25519_OBJECT_IDENTIFIER && parameters.length === 0;
};

/** Runs `decode`, and converts any decoding error to `certificate_malformed`. */
const attempt = <T>(decode: () => T): T => {
  try {
    return decode();
  } catch (cause) {
    if (cause instanceof IdentityError) throw cause;
    throw malformed("the data cannot be decoded, and may have been truncated or copied incorrectly", { cause });
  }
};

const equalBytes = (a: Uint8Array, b: Uint8Array): boolean => a.length === b.length && Buffer.compare(a, b) === 0;

const malformed = (reason: string, options?: ErrorOptions): IdentityError =>
  new IdentityError("certificate_malformed", `Invalid certificate: ${reason}.`, options);
