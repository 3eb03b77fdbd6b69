import { findUnknownOption, type KnownOptions } from "@concordat/storage/internal";
import { type Certificate, readCertificate } from "./certificate.js";
import { CERTIFICATE_LABEL } from "./certificate-text.js";
import { ED25519_KEY_BYTES, ed25519PublicKey } from "./ed25519.js";
import { type Host, parseHost } from "./host.js";
import { IdentityError } from "./identity-error.js";
import { issueCertificate, SERIAL_BYTES } from "./issue-certificate.js";
import { decodePem, encodePem } from "./pem.js";
import { decodePkcs8, decodePrivateKey, encodePrivateKey, PRIVATE_KEY_LABEL } from "./private-key.js";

/** A node's self-signed certificate together with its private key. */
export interface Identity {
  readonly certificate: Certificate;
  /** The private key as unencrypted PKCS#8 PEM. It is secret, so never log it. */
  readonly privateKeyPem: string;
}

/** Options for `renewIdentity`. */
export interface RenewIdentityOptions {
  /**
   * The current time, in milliseconds since the Unix epoch. The certificate is valid from five minutes before this time
   * until four years after it.
   */
  readonly nowMs: number;
  /** A cryptographically secure source of random bytes, such as `randomBytes` from `node:crypto`. */
  readonly randomBytes: (length: number) => Uint8Array;
  /** The 32-byte private key (RFC 8032). Defaults to `randomBytes(32)`. */
  readonly seed?: Uint8Array;
  /**
   * The `repl://host:port` origin or bare host to include in the certificate. A renewal keeps the old hosts by default.
   */
  readonly origin?: string;
}

/** Options for `createIdentity`. Unlike a renewal, it requires an origin. */
export interface CreateIdentityOptions extends RenewIdentityOptions {
  readonly origin: string;
}

/**
 * Creates a private key and a self-signed certificate, without writing anything to disk. This takes about 4 ms. Throws
 * `origin_invalid` or `argument_invalid` for invalid options.
 *
 * @example
 * ```ts
 * import { randomBytes } from "node:crypto";
 * import { createIdentity } from "@concordat/identity";
 *
 * const identity = createIdentity({ origin: "repl://node-a.example.com:8444", nowMs: Date.now(), randomBytes });
 * console.log(identity.certificate.pem);
 * ```
 */
export const createIdentity = (options: CreateIdentityOptions): Identity => issue(options, [parseHost(options.origin)]);

/**
 * Creates the successor of an identity, even if that identity has already expired. The successor has a new key,
 * certificate and validity period, and the same hosts unless `origin` is given.
 *
 * Rotating the key costs nothing, because partners must pin the new certificate anyway. It also makes a stolen key
 * useless once the old certificate is no longer pinned.
 *
 * Nothing is written to disk. Throws `origin_invalid` or `argument_invalid` for invalid options.
 */
export const renewIdentity = (identity: Identity, options: RenewIdentityOptions): Identity => {
  const hosts = options.origin === undefined ? identity.certificate.hosts : [options.origin];
  return issue(options, hosts.map(parseHost));
};

/**
 * Encodes the key followed by the certificate as one PEM string, which both `openssl pkey` and `openssl x509` can read.
 * Throws `key_mismatch` if the key does not match the certificate.
 */
export const encodeIdentity = (identity: Identity): string => {
  const seed = decodePrivateKey(identity.privateKeyPem);
  checkPair(seed, identity.certificate);
  return encodePrivateKey(seed) + encodePem(CERTIFICATE_LABEL, identity.certificate.der);
};

/**
 * Decodes the output of `encodeIdentity`. The key and the certificate may be in either order. Throws
 * `identity_file_malformed`, `key_malformed`, `key_mismatch` and the errors of `readCertificate`.
 */
export const decodeIdentity = (text: string): Identity => {
  const blocks = decodePem(text);
  const key = blocks?.find(({ label }) => label === PRIVATE_KEY_LABEL);
  const certificateBlock = blocks?.find(({ label }) => label === CERTIFICATE_LABEL);
  const unknown = blocks?.find(({ label }) => label !== PRIVATE_KEY_LABEL && label !== CERTIFICATE_LABEL);
  if (unknown !== undefined) {
    throw new IdentityError(
      "identity_file_malformed",
      `The identity contains a ${unknown.label} block, which this version does not support. Run the version that wrote it, or keep only one PRIVATE KEY and one CERTIFICATE.`,
    );
  }
  if (blocks?.length !== 2 || key === undefined || certificateBlock === undefined) {
    throw new IdentityError(
      "identity_file_malformed",
      "An identity must consist of exactly one PRIVATE KEY and one CERTIFICATE in PEM format.",
    );
  }
  const seed = decodePkcs8(key.bytes);
  const certificate = readCertificate(certificateBlock.bytes);
  checkPair(seed, certificate);
  return { certificate, privateKeyPem: encodePrivateKey(seed) };
};

const OPTIONS: KnownOptions<RenewIdentityOptions> = { origin: true, nowMs: true, randomBytes: true, seed: true };

/** @throws IdentityError `argument_invalid` for an unknown option. */
export const expectIdentityOptions = (options: RenewIdentityOptions): void => {
  const unknown = findUnknownOption(options, OPTIONS);
  if (unknown) throw new IdentityError("argument_invalid", unknown.message);
};

const issue = (options: RenewIdentityOptions, hosts: readonly Host[]): Identity => {
  expectIdentityOptions(options);
  const seed = exactly(ED25519_KEY_BYTES, options.seed ?? options.randomBytes(ED25519_KEY_BYTES), "The seed");
  const serial = exactly(SERIAL_BYTES, options.randomBytes(SERIAL_BYTES), "The result of randomBytes");
  const certificate = readCertificate(issueCertificate({ seed, serial, hosts, nowMs: options.nowMs }));
  return { certificate, privateKeyPem: encodePrivateKey(seed) };
};

const exactly = (length: number, bytes: Uint8Array, what: string): Uint8Array => {
  if (bytes.length === length) return bytes;
  throw new IdentityError("argument_invalid", `${what} must have ${length} bytes, but has ${bytes.length}.`);
};

const checkPair = (seed: Uint8Array, certificate: Certificate): void => {
  const publicKey = ed25519PublicKey(seed);
  if (publicKey.every((byte, index) => byte === certificate.publicKey[index])) return;
  throw new IdentityError(
    "key_mismatch",
    `The private key does not match the certificate ${certificate.fingerprintSha256}. Restore both from the same backup.`,
  );
};
