import { IdentityError, type ParsedCertificate, parseCertificate as parseDer } from "@concordat/identity/x509";
import type { ConfigIssueCode } from "./config-issue.js";
import type { Remedy } from "./issue-log.js";

export type CertificateResult =
  | { readonly ok: true; readonly der: Uint8Array }
  | { readonly ok: false; readonly code: ConfigIssueCode; readonly reason: string; readonly remedy: Remedy };

/**
 * Decodes one DER certificate with an Ed25519 key from base64 or base64url, with or without padding.
 *
 * Pasted text is accepted with line breaks, as PEM, or with the label and quotes that `show-replication-certificate`
 * prints. Text around a PEM block is ignored. Any other character is rejected, and so are extra bytes around the
 * certificate, which OpenSSL would ignore. The validity period is not checked until a connection is made.
 */
export const parseCertificate = (text: string): CertificateResult => {
  const bare = withoutWrapping(text);
  const blocks = [...bare.matchAll(/-----BEGIN([A-Z0-9]+)-----/g)].map(([, label]) => label);
  if (blocks.some((label) => label?.endsWith("PRIVATEKEY"))) {
    return invalid("the value contains a private key, which must never leave its node", {
      help: `create a new identity on that node, then ${whereToGetIt}`,
    });
  }
  if (blocks.length > 1) return invalid(`expected one certificate, but found ${blocks.length}`, { help: whereToGetIt });
  const der = decodeBase64(/-----BEGINCERTIFICATE-----(.*)-----ENDCERTIFICATE-----/.exec(bare)?.[1] ?? bare);
  if (der === undefined) return invalid("the value is not valid base64", { help: whereToGetIt });
  const certificate = tryCertificate(der);
  if (typeof certificate === "string") return invalid(certificate, { help: whereToGetIt });
  if (Buffer.from(der).includes(KANIDM_SUBJECT)) {
    return invalid("this is the certificate of a kanidmd server, and Concordat cannot replicate with Kanidm", {
      help: `use a Concordat node as the partner: ${whereToGetIt}`,
    });
  }
  const { keyType } = certificate;
  if (keyType !== "ed25519") {
    return invalid(`expected an Ed25519 key, but the certificate's key is ${keyType ?? "unreadable"}`, {
      help: whereToGetIt,
    });
  }
  return { ok: true, der };
};

/** The organization in the certificates that `kanidmd show-replication-certificate` prints. */
const KANIDM_SUBJECT = "Kanidm Replication";

export const whereToGetIt = "run `concordat show-replication-certificate` on the partner and paste the quoted value";

const invalid = (reason: string, remedy: Remedy): CertificateResult => ({
  ok: false,
  code: "invalid_certificate",
  reason,
  remedy,
});

/** Matches white space, and the invisible characters that email clients and web pages insert to break long words. */
const invisible = /[\s\u00ad\u200b-\u200f\u2060]+/g;

const withoutWrapping = (text: string): string => {
  const bare = text.replace(/^\s*certificate\s*:/, "").replace(invisible, "");
  return /^(["'])(.*)\1$/.exec(bare)?.[2] ?? bare;
};

const decodeBase64 = (text: string): Uint8Array | undefined => {
  const digits = text.replace(/={1,2}$/, "");
  const isPaddedRight = digits === text || text.length % 4 === 0;
  const bytes = Buffer.from(digits, "base64");
  const isCanonical = [bytes.toString("base64").replace(/=+$/, ""), bytes.toString("base64url")].includes(digits);
  return isPaddedRight && isCanonical && bytes.length > 0 ? new Uint8Array(bytes) : undefined;
};

const tryCertificate = (der: Uint8Array): ParsedCertificate | string => {
  try {
    return parseDer(der);
  } catch (error) {
    const isLonger = error instanceof IdentityError && error.code === "certificate_trailing_bytes";
    return isLonger
      ? "the certificate is followed by extra data"
      : "the value is valid base64, but does not contain a certificate";
  }
};
