import { constants } from "node:crypto";
import { createSecureContext, type SecureContext, type SecureContextOptions } from "node:tls";
import type { Identity } from "@concordat/identity";
import { parseCertificate } from "@concordat/identity/x509";

/** The ALPN name of the replication protocol, including its major version. */
export const APPLICATION_PROTOCOL = "concordat/1";

/** The ALPN name for the same protocol on a connection that an outbound-only supplier opens. */
export const SUPPLY_PROTOCOL = "concordat-supply/1";

/**
 * The ALPN name of the protocol for nodes that may not know each other's certificates, such as a joining node.
 *
 * @internal
 */
export const MEETING_PROTOCOL = "concordat-membership/3";

/** A node's self-signed Ed25519 certificate and its PKCS#8 private key, both in PEM format. */
export interface TlsIdentity {
  readonly certificatePem: string;
  readonly privateKeyPem: string;
}

/** Options whose `identity` may also come directly from `@concordat/identity`. */
export type WithAnyIdentity<Options> = Omit<Options, "identity"> & { readonly identity: TlsIdentity | Identity };

export const toTlsIdentity = (identity: TlsIdentity | Identity): TlsIdentity =>
  "certificatePem" in identity
    ? identity
    : { certificatePem: identity.certificate.pem, privateKeyPem: identity.privateKeyPem };

/**
 * Returns TLS options that allow only TLS 1.3 with Ed25519, and disable session resumption.
 *
 * `ca` must be empty on both sides, because there is no certificate authority. If it were omitted, OpenSSL would trust
 * the system's root certificates. If it held the pins, the server's CertificateRequest would reveal the subjects, and
 * so the key fingerprints, of all partners to any client. Pinned certificates with the same subject would also shadow
 * each other.
 *
 * With an empty `ca`, OpenSSL reports every valid certificate as self-signed. See `checkPeer`.
 */
export const secureContextOptions = (identity: TlsIdentity | Identity): SecureContextOptions => ({
  cert: toTlsIdentity(identity).certificatePem,
  key: identity.privateKeyPem,
  ca: [],
  minVersion: "TLSv1.3",
  maxVersion: "TLSv1.3",
  sigalgs: "ed25519",
  secureOptions: constants.SSL_OP_NO_TICKET,
});

export interface ReadIdentity {
  readonly secureContext: SecureContext;
  readonly validToMs: number;
}

const read = new WeakMap<TlsIdentity, ReadIdentity & TlsIdentity>();
let last: (ReadIdentity & TlsIdentity) | undefined;

/**
 * Parses an identity, which blocks the thread for several milliseconds. The result is cached per identity object,
 * because a process may run several nodes. The most recent result is also reused for a different object with the same
 * contents.
 *
 * @throws An error from OpenSSL if the certificate or key is invalid, or if they do not match.
 */
export const readIdentity = (identity: TlsIdentity): ReadIdentity => {
  const { certificatePem, privateKeyPem } = identity;
  last = [read.get(identity), last].find((known) => known && isSame(known, identity)) ?? {
    certificatePem,
    privateKeyPem,
    secureContext: createSecureContext(secureContextOptions(identity)),
    validToMs: parseCertificate(certificatePem).notAfterMs,
  };
  read.set(identity, last);
  return last;
};

const isSame = (one: TlsIdentity, other: TlsIdentity): boolean =>
  one.certificatePem === other.certificatePem && one.privateKeyPem === other.privateKeyPem;
