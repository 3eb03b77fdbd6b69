import { BitString, Integer, OctetString, Utf8String } from "asn1js";
import {
  AlgorithmIdentifier,
  AltName,
  AttributeTypeAndValue,
  AuthorityKeyIdentifier,
  BasicConstraints,
  Certificate,
  Extension,
  ExtKeyUsage,
  GeneralName,
  PublicKeyInfo,
  RelativeDistinguishedNames,
  Time,
  TimeType,
} from "pkijs";
import { hex } from "./der.js";
import { ED25519_OBJECT_IDENTIFIER } from "./ed25519.js";
import { EXTENSION, KEY_PURPOSE } from "./extension.js";
import { publicKeyDigest } from "./fingerprint.js";
import type { Host } from "./host.js";
import { IdentityError } from "./identity-error.js";
import { createPublicKey, ed25519Sign } from "./noble-ed25519.js";

/** Certificates are backdated by this amount, so that a partner with a slow clock accepts them. */
const BACKDATE_MS = 5 * 60 * 1000;

/** Certificates are valid for four years, including one leap day. */
const VALIDITY_MS = 1461 * 24 * 60 * 60 * 1000;

/**
 * The length of a serial number. Its sign bit is cleared and the next bit is set, so that its DER length is constant.
 */
export const SERIAL_BYTES = 15;

/** X.509 encodes times from 2050 as GeneralizedTime (RFC 5280, section 4.1.2.5), and cannot encode years after 9999. */
const YEAR_2050_MS = 2_524_608_000_000;
const YEAR_10000_MS = 253_402_300_800_000;

export interface CertificateRequest {
  readonly seed: Uint8Array;
  /** `SERIAL_BYTES` random bytes for the serial number. */
  readonly serial: Uint8Array;
  readonly hosts: readonly Host[];
  /** The current time, in milliseconds since the Unix epoch. */
  readonly nowMs: number;
}

/**
 * Issues a self-signed X.509 v3 certificate (RFC 5280, RFC 8410) in DER, valid for four years. Throws
 * `argument_invalid` if `nowMs` is out of range.
 *
 * The subject is `CN=<key>-<serial>`, where `<key>` is the first 32 hexadecimal digits of the key's hash. This uses 63
 * of the 64 characters allowed in a common name. Subjects must be unique, because OpenSSL tries only one of several
 * trusted certificates with the same subject.
 */
export const issueCertificate = ({ seed, serial, hosts, nowMs }: CertificateRequest): Uint8Array => {
  if (!(nowMs - BACKDATE_MS >= 0 && nowMs + VALIDITY_MS < YEAR_10000_MS)) {
    throw new IdentityError(
      "argument_invalid",
      `Cannot issue a certificate at the time ${nowMs}. Pass the current time in milliseconds since the Unix epoch.`,
    );
  }
  const publicKey = createPublicKey(seed);
  const keyDigest = publicKeyDigest(publicKey);
  const positiveSerial = serial.slice();
  positiveSerial[0] = ((positiveSerial[0] ?? 0) & 0x7f) | 0x40;
  const name = commonName(`${hex(keyDigest.subarray(0, 16))}-${hex(positiveSerial)}`);

  const certificate = new Certificate();
  certificate.version = 2;
  certificate.serialNumber = new Integer({ valueHex: positiveSerial });
  certificate.signature = ed25519();
  certificate.signatureAlgorithm = ed25519();
  certificate.issuer = name;
  certificate.subject = name;
  certificate.notBefore = time(nowMs - BACKDATE_MS);
  certificate.notAfter = time(nowMs + VALIDITY_MS);
  certificate.subjectPublicKeyInfo = new PublicKeyInfo();
  certificate.subjectPublicKeyInfo.algorithm = ed25519();
  certificate.subjectPublicKeyInfo.subjectPublicKey = new BitString({ valueHex: publicKey });
  certificate.extensions = extensions(keyDigest.slice(0, 20), hosts);
  // pkijs cannot sign with Ed25519.
  const signature = ed25519Sign(new Uint8Array(certificate.encodeTBS().toBER(false)), seed);
  certificate.signatureValue = new BitString({ valueHex: signature });
  return new Uint8Array(certificate.toSchema(true).toBER(false));
};

const extensions = (keyIdentifier: Uint8Array, hosts: readonly Host[]): Extension[] => [
  extension(EXTENSION.basicConstraints, true, new BasicConstraints({ cA: false }).toSchema()),
  // Bit 0 is digitalSignature; the other seven are unused.
  extension(EXTENSION.keyUsage, true, new BitString({ valueHex: Uint8Array.of(0x80), unusedBits: 7 })),
  extension(
    EXTENSION.extendedKeyUsage,
    false,
    new ExtKeyUsage({ keyPurposes: [KEY_PURPOSE.serverAuth, KEY_PURPOSE.clientAuth] }).toSchema(),
  ),
  extension(EXTENSION.subjectAltName, false, new AltName({ altNames: hosts.map(generalName) }).toSchema()),
  extension(EXTENSION.subjectKeyIdentifier, false, new OctetString({ valueHex: keyIdentifier })),
  extension(
    EXTENSION.authorityKeyIdentifier,
    false,
    new AuthorityKeyIdentifier({ keyIdentifier: new OctetString({ valueHex: keyIdentifier }) }).toSchema(),
  ),
];

const extension = (extnID: string, critical: boolean, value: { toBER(sizeOnly?: boolean): ArrayBuffer }): Extension =>
  new Extension({ extnID, critical, extnValue: value.toBER(false) });

const generalName = (host: Host): GeneralName =>
  host.kind === "dns"
    ? new GeneralName({ type: 2, value: host.text })
    : new GeneralName({ type: 7, value: new OctetString({ valueHex: host.octets }) });

const ed25519 = (): AlgorithmIdentifier => new AlgorithmIdentifier({ algorithmId: ED25519_OBJECT_IDENTIFIER });

const commonName = (value: string): RelativeDistinguishedNames =>
  new RelativeDistinguishedNames({
    typesAndValues: [new AttributeTypeAndValue({ type: "2.5.4.3", value: new Utf8String({ value }) })],
  });

const time = (ms: number): Time => {
  const wholeSecondMs = Math.floor(ms / 1000) * 1000;
  return new Time({
    type: wholeSecondMs < YEAR_2050_MS ? TimeType.UTCTime : TimeType.GeneralizedTime,
    // biome-ignore lint/style/noRestrictedGlobals: pkijs takes a Date; this one holds an argument and reads no clock
    value: new Date(wholeSecondMs),
  });
};
