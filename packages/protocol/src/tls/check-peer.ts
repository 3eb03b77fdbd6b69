import type { X509Certificate } from "node:crypto";
import type { TLSSocket } from "node:tls";
import { isNodeCertificate } from "@concordat/identity";
import { type Pin, type PinSet, publicKeyOf } from "./pin.js";
import { APPLICATION_PROTOCOL, SUPPLY_PROTOCOL } from "./tls-identity.js";

/** Information about a peer that is available after the handshake, before any data is exchanged. */
export interface PeerFacts {
  readonly tlsVersion: string | null;
  /** The protocol negotiated through ALPN. It is `false` or `null` if the peer offered none. */
  readonly applicationProtocol: string | false | null;
  readonly isSessionReused: boolean;
  readonly certificate: X509Certificate | undefined;
  /** The name of OpenSSL's last verification error. */
  readonly verifyError: string;
}

export type PeerVerdict =
  | { readonly kind: "trusted"; readonly pin: Pin }
  | { readonly kind: "session-reused" }
  | { readonly kind: "other-version"; readonly tlsVersion: string; readonly applicationProtocol: string | undefined }
  | { readonly kind: "certificate-missing" }
  | { readonly kind: "not-pinned"; readonly certificate: X509Certificate }
  | { readonly kind: "authority"; readonly pin: Pin }
  | { readonly kind: "not-valid-now"; readonly pin: Pin }
  | { readonly kind: "not-self-signed"; readonly pin: Pin; readonly verifyError: string };

/** OpenSSL reports this error for every valid self-signed certificate, because its trust store is empty. */
const SELF_SIGNED = "DEPTH_ZERO_SELF_SIGNED_CERT";
/**
 * BoringSSL, which Bun and Electron use, reports this error instead. Both libraries also report it for a certificate
 * from an unknown issuer, so this error does not show whether the certificate is acceptable.
 */
const ISSUER_UNKNOWN = "UNABLE_TO_VERIFY_LEAF_SIGNATURE";
/** Both protocols are allowed here, because each side negotiates only the protocols that it supports. */
const PROTOCOLS: readonly PeerFacts["applicationProtocol"][] = [APPLICATION_PROTOCOL, SUPPLY_PROTOCOL];
const OUT_OF_TIME: readonly string[] = ["CERT_HAS_EXPIRED", "CERT_NOT_YET_VALID"];

/**
 * Decides whether the peer has authenticated with a pinned certificate.
 *
 * Call this in the same event loop tick in which the handshake ends, before any data is read or written. By then,
 * OpenSSL has verified that the peer holds the certificate's private key. Node.js's `rejectUnauthorized` acts at the
 * same point, but it destroys the socket before the application can see which certificate was rejected.
 *
 * The verdict is `trusted` only if all of these conditions hold:
 *
 * - A full TLS 1.3 handshake negotiated a known protocol. A resumed session is rejected, because it skips the
 *   certificate.
 * - The certificate has exactly the bytes and public key of a pinned certificate. Names and issuers are ignored.
 * - The certificate is valid according to both the caller's clock and the system clock, which OpenSSL uses.
 * - OpenSSL reports no error other than the missing CA. It checks the CA first and keeps only its last error, so any
 *   other error would replace that one. If the TLS library does not recognize the certificate as self-signed, its
 *   signature, key type and extensions are verified here.
 */
export const checkPeer = (facts: PeerFacts, pins: PinSet, nowMs: number): PeerVerdict => {
  const { applicationProtocol } = facts;
  if (facts.tlsVersion !== "TLSv1.3" || !PROTOCOLS.includes(applicationProtocol)) {
    return {
      kind: "other-version",
      tlsVersion: facts.tlsVersion ?? "no TLS",
      applicationProtocol: applicationProtocol || undefined,
    };
  }
  if (facts.isSessionReused) return { kind: "session-reused" };
  if (facts.certificate === undefined) return { kind: "certificate-missing" };
  const pin = findPin(facts.certificate, pins);
  if (pin === undefined) return { kind: "not-pinned", certificate: facts.certificate };
  if (pin.isAuthority) return { kind: "authority", pin };
  if (OUT_OF_TIME.includes(facts.verifyError) || !isValidAt(pin, nowMs)) return { kind: "not-valid-now", pin };
  if (facts.verifyError === SELF_SIGNED) return { kind: "trusted", pin };
  if (facts.verifyError !== ISSUER_UNKNOWN || !isNodeCertificate(pin.der))
    return { kind: "not-self-signed", pin, verifyError: facts.verifyError };
  // The TLS library may have stopped at the unknown issuer, before it compared the dates with the system clock.
  return isValidAt(pin, Date.now()) ? { kind: "trusted", pin } : { kind: "not-valid-now", pin };
};

export const peerFacts = (socket: TLSSocket): PeerFacts => ({
  tlsVersion: socket.getProtocol(),
  applicationProtocol: socket.alpnProtocol,
  isSessionReused: socket.isSessionReused(),
  certificate: socket.getPeerX509Certificate(),
  verifyError: String(socket.authorizationError),
});

const findPin = (certificate: X509Certificate, pins: PinSet): Pin | undefined => {
  const pin = pins.get(certificate.fingerprint256);
  if (pin === undefined) return undefined;
  return pin.der.equals(certificate.raw) && pin.publicKey.equals(publicKeyOf(certificate)) ? pin : undefined;
};

/** Returns whether a pinned certificate is valid at `nowMs`. Unreadable dates count as invalid. */
const isValidAt = (pin: Pin, nowMs: number): boolean => nowMs >= pin.validFromMs && nowMs <= pin.validToMs;
