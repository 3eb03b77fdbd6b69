import { Buffer } from "node:buffer";
import { bitsOf, contentOf, type DerElement, elementsOf, objectIdentifierOf, readElement, TAG } from "./der.js";
import { EXTENSION, KEY_PURPOSE } from "./extension.js";
import { formatAddress } from "./host.js";
import { IdentityError } from "./identity-error.js";

export interface CertificateExtensions {
  /** The DNS names and IP addresses, in the order in which the certificate lists them. */
  readonly hosts: readonly string[];
}

/**
 * Validates a certificate's extensions and returns the hosts that they list.
 *
 * Throws `certificate_is_authority` if the certificate could issue other certificates, and `certificate_purpose` if
 * OpenSSL would reject it as a client or server certificate. Malformed content causes an ordinary decoding error.
 */
export const readCertificateExtensions = (extensions: readonly DerElement[]): CertificateExtensions => {
  const contents = new Map(extensions.map(readExtension));
  const contentOfKind = (identifier: string): DerElement | undefined => {
    const content = contents.get(identifier);
    return content && readAlone(content);
  };
  if (contents.size !== extensions.length) throw new Error("The certificate has a duplicate extension.");
  const basicConstraints = contentOfKind(EXTENSION.basicConstraints);
  const keyUsage = contentOfKind(EXTENSION.keyUsage);
  const extendedKeyUsage = contentOfKind(EXTENSION.extendedKeyUsage);
  const subjectAltName = contentOfKind(EXTENSION.subjectAltName);

  if (basicConstraints && isAuthorityBy(basicConstraints)) throw isAuthority("CA:TRUE");
  if (keyUsage) checkKeyUsage(keyUsage);
  if (extendedKeyUsage) checkKeyPurposes(elementsOf(extendedKeyUsage, TAG.sequence).map(objectIdentifierOf));
  return { hosts: subjectAltName ? elementsOf(subjectAltName, TAG.sequence).flatMap(hostOf) : [] };
};

const ENFORCED: readonly string[] = [
  EXTENSION.basicConstraints,
  EXTENSION.keyUsage,
  EXTENSION.extendedKeyUsage,
  EXTENSION.subjectAltName,
];
/** This obsolete extension limits the purposes of a certificate, even if it is not critical. */
const NETSCAPE_CERTIFICATE_TYPE = "2.16.840.1.113730.1.1";

/** Returns whether an extension restricts the certificate in a way that `readCertificateExtensions` does not check. */
export const isUnknownRestriction = (extension: DerElement): boolean => {
  const [identifier] = readExtension(extension);
  const isCritical = elementsOf(extension, TAG.sequence).length === 3;
  return identifier === NETSCAPE_CERTIFICATE_TYPE || (isCritical && !ENFORCED.includes(identifier));
};

/**
 * Reads an extension, which consists of an identifier, an optional critical flag, and DER content in an octet string.
 */
const readExtension = (extension: DerElement): readonly [string, Uint8Array] => {
  const fields = elementsOf(extension, TAG.sequence);
  const [identifier, critical] = fields;
  if (fields.length === 3 && contentOf(critical, TAG.boolean)[0] !== 0xff) {
    throw new Error("The critical flag of an extension is not valid DER.");
  }
  if (fields.length > 3) throw new Error("An extension has more than three fields.");
  return [objectIdentifierOf(identifier), contentOf(fields.at(-1), TAG.octetString)];
};

const readAlone = (content: Uint8Array): DerElement => {
  const element = readElement(content);
  if (element.bytes.length !== content.length) throw new Error("An extension has trailing bytes after its content.");
  return element;
};

const isAuthorityBy = (basicConstraints: DerElement): boolean => {
  const [first] = elementsOf(basicConstraints, TAG.sequence);
  return first?.tag === TAG.boolean && first.content[0] !== 0;
};

const checkKeyUsage = (content: DerElement): void => {
  const bits = bitsOf(content).bits[0] ?? 0;
  // Bit 0 (the most significant) is digitalSignature, and bit 5 is keyCertSign (RFC 5280, section 4.2.1.3).
  if ((bits & 0x04) !== 0) throw isAuthority("keyCertSign");
  if ((bits & 0x80) === 0) throw wrongPurpose("its key usage lacks digitalSignature");
};

const checkKeyPurposes = (purposes: readonly string[]): void => {
  for (const [name, objectIdentifier] of Object.entries(KEY_PURPOSE)) {
    if (!purposes.includes(objectIdentifier)) throw wrongPurpose(`its extended key usage lacks ${name}`);
  }
};

/** The tags of the two supported types of subject alternative name (RFC 5280, section 4.2.1.6). */
const DNS_NAME = 0x82;
const IP_ADDRESS = 0x87;

const hostOf = ({ tag, content }: DerElement): string[] => {
  if (tag === DNS_NAME) return [printable(Buffer.from(content).toString("latin1"))];
  if (tag !== IP_ADDRESS) return [];
  const address = formatAddress(content.slice());
  if (address === undefined) throw new Error(`An IP address must have 4 or 16 bytes, but has ${content.length}.`);
  return [address];
};

const printable = (name: string): string => {
  if (!/^[\x21-\x7e]+$/.test(name)) throw new Error("A DNS name contains characters that are not printable ASCII.");
  return name;
};

const isAuthority = (mark: string): IdentityError =>
  new IdentityError(
    "certificate_is_authority",
    `The certificate is a CA certificate (${mark}). A partner's certificate must have CA:FALSE and must not have keyCertSign.`,
  );

const wrongPurpose = (reason: string): IdentityError =>
  new IdentityError(
    "certificate_purpose",
    `The certificate cannot be used by both a TLS client and a TLS server, because ${reason}. Reissue it with digitalSignature, serverAuth and clientAuth.`,
  );
