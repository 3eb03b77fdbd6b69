import { execFileSync } from "node:child_process";
import { X509Certificate } from "node:crypto";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { TlsIdentity } from "../tls-identity.js";

export interface MadeCertificate extends TlsIdentity {
  readonly der: Uint8Array;
  readonly fingerprint: string;
  readonly validToMs: number;
}

export interface CertificateOptions {
  /** The common name. Defaults to a unique name. */
  readonly subject?: string;
  readonly isAuthority?: boolean;
  /** The number of days until expiry. */
  readonly days?: number;
  /** Creates a self-signed certificate that expired in 2021. */
  readonly isExpired?: boolean;
  readonly subjectAltName?: string;
  readonly usage?: string;
  /** An additional line for the OpenSSL extension file. */
  readonly extension?: string;
  /** The key algorithm. Defaults to Ed25519. */
  readonly keyAlgorithm?: "EC";
  /** The issuing certificate. By default, the certificate is self-signed. */
  readonly issuer?: MadeCertificate;
  /** Reuses the key of this certificate. By default, a new key is generated. */
  readonly keyOf?: MadeCertificate;
}

/** Creates certificates with the openssl command in a directory that `dispose` removes. */
export class CertificateMaker {
  readonly #directory = mkdtempSync(join(tmpdir(), "concordat-tls-"));
  #count = 0;

  make(options: CertificateOptions = {}): MadeCertificate {
    this.#count += 1;
    const file = (suffix: string) => join(this.#directory, `${this.#count}.${suffix}`);
    const privateKeyPem = options.keyOf?.privateKeyPem ?? openssl("genpkey", ...algorithm(options));
    writeFileSync(file("key"), privateKeyPem);
    writeFileSync(file("extensions"), extensions(options));
    const subject = `/CN=${options.subject ?? `test-${this.#count}`}`;
    openssl("req", "-new", "-key", file("key"), "-subj", subject, "-out", file("csr"));
    openssl(
      ...(options.isExpired ? this.#expiredCommand(file) : this.#validCommand(options, file("key"))),
      ...["-in", file("csr"), "-extfile", file("extensions"), "-out", file("pem")],
    );
    const certificatePem = readFileSync(file("pem"), "utf8");
    const certificate = new X509Certificate(certificatePem);
    return {
      certificatePem,
      privateKeyPem,
      der: certificate.raw,
      fingerprint: certificate.fingerprint256,
      validToMs: Date.parse(certificate.validTo),
    };
  }

  /** Writes the certificate and its key to one PEM file for use with openssl, and returns the path. */
  file(certificate: MadeCertificate): string {
    this.#count += 1;
    const path = join(this.#directory, `${this.#count}.both.pem`);
    writeFileSync(path, certificate.certificatePem + certificate.privateKeyPem);
    return path;
  }

  dispose(): void {
    rmSync(this.#directory, { recursive: true, force: true });
  }

  #validCommand({ days = 30, issuer }: CertificateOptions, keyFile: string): string[] {
    return [
      "x509",
      "-req",
      "-set_serial",
      String(this.#count),
      "-days",
      String(days),
      ...this.#signer(issuer, keyFile),
    ];
  }

  /** Uses `openssl ca`, because `openssl x509` has no way to set a past date that works in both 3.0 and 3.5. */
  #expiredCommand(file: (suffix: string) => string): string[] {
    writeFileSync(file("index"), "");
    writeFileSync(file("serial"), "01");
    const settings = [`database=${file("index")}`, `serial=${file("serial")}`, "policy=any", "[any]", "CN=supplied"];
    // A backslash is an escape character in this file.
    writeFileSync(file("config"), ["[own]", ...settings].join("\n").replaceAll("\\", "/"));
    return [
      ..."ca -batch -notext -selfsign -name own -md sha256 -startdate 200101000000Z -enddate 210101000000Z".split(" "),
      ...["-config", file("config"), "-keyfile", file("key"), "-outdir", this.#directory],
    ];
  }

  #signer(issuer: MadeCertificate | undefined, keyFile: string): string[] {
    if (issuer === undefined) return ["-signkey", keyFile];
    const file = (suffix: string) => join(this.#directory, `${this.#count}.issuer.${suffix}`);
    writeFileSync(file("pem"), issuer.certificatePem);
    writeFileSync(file("key"), issuer.privateKeyPem);
    return ["-CA", file("pem"), "-CAkey", file("key")];
  }
}

const extensions = (options: CertificateOptions): string =>
  [
    `basicConstraints=critical,CA:${options.isAuthority ? "TRUE" : "FALSE"}`,
    `keyUsage=critical,digitalSignature${options.isAuthority ? ",keyCertSign" : ""}`,
    `extendedKeyUsage=${options.usage ?? "serverAuth,clientAuth"}`,
    `subjectAltName=${options.subjectAltName ?? "DNS:localhost,IP:127.0.0.1"}`,
    options.extension ?? "",
  ].join("\n");

const algorithm = ({ keyAlgorithm }: CertificateOptions): string[] =>
  keyAlgorithm === "EC" ? ["-algorithm", "EC", "-pkeyopt", "ec_paramgen_curve:P-256"] : ["-algorithm", "ed25519"];

const openssl = (...args: string[]): string => execFileSync("openssl", args, { encoding: "utf8", stdio: "pipe" });
