import type { X509Certificate } from "node:crypto";
import { encodePublicKey, type ParsedCertificate, parseCertificate } from "@concordat/identity/x509";

export interface Pin {
  readonly partner: string;
  readonly der: Buffer;
  /** The SHA-256 hash of the DER, as upper-case hexadecimal pairs separated by colons. */
  readonly fingerprint: string;
  /** The SubjectPublicKeyInfo in DER. */
  readonly publicKey: Buffer;
  /** Whether this is a CA certificate (CA:TRUE), which is never valid for a node. */
  readonly isAuthority: boolean;
  readonly validFromMs: number;
  readonly validToMs: number;
}

/** Pinned certificates by fingerprint. */
export type PinSet = ReadonlyMap<string, Pin>;

/** The maximum number of pinned certificates. This allows four certificates for each member of a 2,000-node cluster. */
export const PINS_MAX = 8_192;

/**
 * Parses the pinned certificates of all partners.
 *
 * @param partners The DER certificates of each partner by origin.
 * @param known Earlier pins, which are reused instead of being parsed again.
 * @throws TypeError if a pin is not exactly one certificate, or belongs to two partners.
 * @throws RangeError for more than `PINS_MAX` pins.
 */
export const parsePins = (partners: ReadonlyMap<string, readonly Uint8Array[]>, known: PinSet = new Map()): PinSet => {
  const knownByPartner = Map.groupBy(known.values(), ({ partner }) => partner);
  const pins = new Map<string, Pin>();
  for (const [partner, certificates] of partners) {
    for (const der of certificates) {
      const unchanged = knownByPartner.get(partner)?.find((pin) => pin.der.equals(der));
      addPin(pins, unchanged ?? parsePin(partner, der));
    }
  }
  if (pins.size > PINS_MAX) {
    throw new RangeError(
      `${pins.size} certificates are pinned, but the limit is ${PINS_MAX}. Remove the partners that no longer exist.`,
    );
  }
  return pins;
};

/** Returns a certificate's SubjectPublicKeyInfo in DER. */
export const publicKeyOf = (certificate: X509Certificate): Buffer => encodePublicKey(certificate.publicKey);

const addPin = (pins: Map<string, Pin>, pin: Pin): void => {
  const other = pins.get(pin.fingerprint);
  if (other !== undefined && other.partner !== pin.partner) {
    throw new TypeError(
      `The certificate ${pin.fingerprint} is pinned for ${other.partner} and for ${pin.partner}. Each partner must have its own certificate.`,
    );
  }
  pins.set(pin.fingerprint, pin);
};

const parsePin = (partner: string, der: Uint8Array): Pin => {
  const certificate = parsedOrRefused(partner, der);
  return {
    partner,
    der: certificate.der,
    fingerprint: certificate.fingerprintSha256,
    publicKey: certificate.publicKeyInfo,
    isAuthority: certificate.isAuthority,
    validFromMs: certificate.notBeforeMs,
    validToMs: certificate.notAfterMs,
  };
};

const parsedOrRefused = (partner: string, der: Uint8Array): ParsedCertificate => {
  try {
    return parseCertificate(der);
  } catch (cause) {
    throw new TypeError(`A pin for ${partner} is not exactly one DER certificate.`, { cause });
  }
};
