import { X509Certificate } from "node:crypto";
import { readFile } from "node:fs/promises";
import { rootCertificates } from "node:tls";

/** The usual locations of the system's trusted CA certificates. */
const SYSTEM_FILES = ["/etc/ssl/certs/ca-certificates.crt", "/etc/pki/tls/certs/ca-bundle.crt", "/etc/ssl/cert.pem"];

/**
 * Returns the name of the issuer whose certificate is missing from a chain. Clients need the server to send every
 * certificate except the root (RFC 8446, section 4.4.2). Returns `undefined` if the chain ends in a self-signed
 * certificate or at a CA that this machine trusts.
 *
 * @param pem the certificate followed by its chain
 */
export const missingIssuer = async (pem: string): Promise<string | undefined> => {
  const last = certificatesOf(pem).at(-1);
  if (last === undefined || last.checkIssued(last)) return undefined;
  const isTrusted = (authorities: readonly string[]): boolean =>
    authorities.some((text) => last.checkIssued(new X509Certificate(text)));
  if (isTrusted(rootCertificates)) return undefined;
  for (const file of SYSTEM_FILES) {
    const text = await readFile(file, "utf8").catch(() => "");
    if (isTrusted(blocksOf(text))) return undefined;
  }
  return last.issuer.split("\n").at(-1);
};

const certificatesOf = (pem: string): readonly X509Certificate[] =>
  blocksOf(pem).map((text) => new X509Certificate(text));

const blocksOf = (pem: string): readonly string[] =>
  pem.match(/-----BEGIN CERTIFICATE-----.*?-----END CERTIFICATE-----/gs) ?? [];
