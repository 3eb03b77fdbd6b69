import type { X509Certificate } from "node:crypto";
import { isIP } from "node:net";
import { ProtocolError } from "../protocol-error.js";
import type { PeerVerdict } from "./check-peer.js";
import { type Pin, type PinSet, publicKeyOf } from "./pin.js";
import { APPLICATION_PROTOCOL, MEETING_PROTOCOL } from "./tls-identity.js";

export type Refusal = Exclude<PeerVerdict, { readonly kind: "trusted" }>;

export interface Expectation {
  readonly partner: string;
  readonly fingerprints: readonly string[];
  /** Whether the partner was inferred only from its host name, which several nodes may share. */
  readonly isGuess?: boolean;
}

/**
 * Creates the error that explains to an operator why a peer was rejected.
 *
 * @param peer The peer's address for the message, such as `192.0.2.1:8444`.
 */
export const peerRefusal = (refusal: Refusal, peer: string, expected: Expectation | undefined): ProtocolError => {
  switch (refusal.kind) {
    case "other-version":
      return versionMismatch(
        `${peer} negotiated ${refusal.tlsVersion} and ${refusal.applicationProtocol ?? "no application protocol"}`,
      );
    case "session-reused":
      return refused(
        "certificate_missing",
        `${peer} resumed an earlier TLS session instead of presenting a certificate.`,
      );
    case "certificate-missing":
      return refused(
        "certificate_missing",
        `${peer} presented no certificate. Only partners with a pinned certificate may connect.`,
      );
    case "not-pinned":
      return refused("certificate_not_pinned", notPinnedMessage(refusal.certificate, peer, expected));
    case "authority":
      return refused(
        "certificate_not_pinned",
        `The certificate pinned for ${named(refusal.pin)} is a CA certificate (CA:TRUE). Renew it on the partner, then pin the new certificate here.`,
      );
    case "not-valid-now":
      return certificateExpired(refusal.pin);
    case "not-self-signed":
      return refused(
        "certificate_not_pinned",
        `The certificate pinned for ${named(refusal.pin)} is not a self-signed certificate for both client and server use (${refusal.verifyError}). Renew it on the partner, then pin the new certificate here.`,
      );
  }
};

/** Creates the error for a pinned certificate that has expired or is not valid yet. */
export const certificateExpired = (pin: Pin): ProtocolError =>
  refused(
    "certificate_expired",
    `The certificate of ${named(pin)} is valid only from ${isoDate(pin.validFromMs)} to ${isoDate(pin.validToMs)}. Renew it on the partner, then pin the new certificate here. If it should be valid now, check the clocks of both nodes.`,
  );

/** Creates the error for an open connection whose certificate was removed from the configuration. */
export const noLongerPinned = (pin: Pin): ProtocolError =>
  new ProtocolError("certificate_not_pinned", `The certificate of ${named(pin)} is no longer pinned.`, { blame: "us" });

/** Creates a `version` error. `peerVersion` is a clause that describes the protocol that the peer uses. */
export const versionMismatch = (peerVersion: string, cause?: unknown): ProtocolError =>
  new ProtocolError(
    "version",
    `${peerVersion}, but this node supports only ${APPLICATION_PROTOCOL} over TLS 1.3, and ${MEETING_PROTOCOL} for membership. Run the same major version of Concordat on both nodes. If you already do, check the host and port, and that no firewall or proxy terminates TLS between the nodes.`,
    { blame: "peer", cause },
  );

/**
 * Guesses which partner a rejected peer might be. Returns the partner with the same key, or else the only partner whose
 * host name appears in the certificate. Anyone can put any name in a certificate, so the result is only a hint.
 */
export const probablePartner = (certificate: X509Certificate, pins: PinSet): Expectation | undefined => {
  const proven = partnerByKey(certificate, pins);
  if (proven !== undefined) return expectationOf(proven, pins);
  const guessed = partnerByHost(certificate, pins);
  return guessed === undefined ? undefined : { ...expectationOf(guessed, pins), isGuess: true };
};

/** Returns the partner whose pinned certificate has the same key as `certificate`. */
export const partnerByKey = (certificate: X509Certificate, pins: PinSet): string | undefined => {
  const publicKey = publicKeyOf(certificate);
  return [...pins.values()].find((pin) => pin.publicKey.equals(publicKey))?.partner;
};

export const expectationOf = (partner: string, pins: PinSet): Expectation => ({
  partner,
  fingerprints: [...pins.values()].filter((pin) => pin.partner === partner).map((pin) => pin.fingerprint),
});

const partnerByHost = (certificate: X509Certificate, pins: PinSet): string | undefined => {
  const partners = new Set([...pins.values()].map((pin) => pin.partner));
  const claimed = [...partners].filter((partner) => namesHostOf(certificate, partner));
  return claimed.length === 1 ? claimed[0] : undefined;
};

const namesHostOf = (certificate: X509Certificate, origin: string): boolean => {
  if (!URL.canParse(origin)) return false;
  const host = new URL(origin).hostname.replace(/^\[|\]$/g, "");
  return (isIP(host) === 0 ? certificate.checkHost(host) : certificate.checkIP(host)) !== undefined;
};

const notPinnedMessage = (certificate: X509Certificate, peer: string, expected: Expectation | undefined): string => {
  const got = certificate.fingerprint256;
  if (expected === undefined) {
    return `${peer} presented the certificate with fingerprint ${got}, which is not pinned for any partner. If it belongs to a partner, pin it for that partner.`;
  }
  if (expected.isGuess) {
    return `${peer} presented the certificate with fingerprint ${got}, which is not pinned for any partner. It has the same host name as ${expected.partner}. Pin it only if it is that partner's new certificate.`;
  }
  const wanted = expected.fingerprints.join(" or ") || "(none is pinned)";
  return `Expected the certificate with fingerprint ${wanted} for ${expected.partner}, but got ${got} from ${peer}. If the partner has a new certificate, run show-replication-certificate there and pin the result. Otherwise, this peer is not the partner.`;
};

const refused = (
  code: "certificate_missing" | "certificate_not_pinned" | "certificate_expired",
  message: string,
): ProtocolError => new ProtocolError(code, message, { blame: "peer" });

const named = (pin: Pin): string => `${pin.partner} (fingerprint ${pin.fingerprint})`;

const isoDate = (ms: number): string => (Number.isFinite(ms) ? new Date(ms).toISOString() : "an unreadable date");
