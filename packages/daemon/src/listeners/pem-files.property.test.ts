import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as fc from "fast-check";
import { afterAll, describe, expect, it } from "vitest";
import { PemFileError, readCertificateWithKey } from "./pem-files.js";

const directory = mkdtempSync(join(tmpdir(), "concordat-pem-"));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

const openssl = (...args: string[]): Buffer =>
  execFileSync("openssl", args, { cwd: directory, stdio: ["ignore", "pipe", "ignore"] });
const file = (name: string): string => readFileSync(join(directory, name), "utf8");

/** The fixture is a chain of three certificates. The root is omitted, as in the chains that CAs deliver. */
const EC = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes"];
openssl("req", "-x509", ...EC, "-keyout", "root.key", "-out", "root.pem", "-days", "30", "-subj", "/CN=root");
writeFileSync(join(directory, "authority"), "basicConstraints=critical,CA:TRUE\n");
writeFileSync(join(directory, "server"), "subjectAltName=DNS:node-a.example\n");
for (const [name, issuer, extensions] of [
  ["middle", "root", "authority"],
  ["leaf", "middle", "server"],
] as const) {
  openssl("req", ...EC, "-keyout", `${name}.key`, "-out", `${name}.csr`, "-subj", `/CN=${name}`);
  const by = ["-CA", `${issuer}.pem`, "-CAkey", `${issuer}.key`, "-CAcreateserial"];
  openssl("x509", "-req", "-in", `${name}.csr`, ...by, "-days", "20", "-extfile", extensions, "-out", `${name}.pem`);
}
const [LEAF, MIDDLE, KEY] = [file("leaf.pem"), file("middle.pem"), file("leaf.key")];

const read = (certificate: string | Uint8Array, key: string | Uint8Array) =>
  readCertificateWithKey(
    { path: "cert.pem", bytes: Buffer.from(certificate) },
    { path: "key.pem", bytes: Buffer.from(key) },
  );

const mark = "\ufeff";
const ENCODINGS: readonly ((text: string) => Buffer)[] = [
  (text) => Buffer.from(text),
  (text) => Buffer.from(mark + text),
  (text) => Buffer.from(mark + text, "utf16le"),
];
/** The ways in which email, environment variables, YAML and editors mangle line breaks. */
const LAYOUTS: readonly ((text: string) => string)[] = [
  (text) => text,
  (text) => text.replaceAll("\n", "\r\n"),
  (text) => text.replaceAll("\n", "\\n"),
  (text) => text.replaceAll("\n", " "),
  (text) => text.replaceAll(/^/gm, "    "),
  (text) => `"${text.trimEnd()}"`,
];
const AROUND: readonly string[] = [
  "",
  "Bag Attributes\n    friendlyName: node\n",
  openssl("x509", "-in", "leaf.pem", "-noout", "-text").toString(),
];

it("reads the same certificate and key regardless of how the files are formatted", async () => {
  const expected = read(LEAF + MIDDLE, KEY);
  expect(expected.cert).toBe(LEAF + MIDDLE);
  const saved = fc.record({
    encode: fc.constantFrom(...ENCODINGS),
    layOut: fc.constantFrom(...LAYOUTS),
    above: fc.constantFrom(...AROUND),
  });
  const blocks = fc.shuffledSubarray([LEAF, MIDDLE, KEY, file("root.key"), LEAF], { minLength: 5 });
  const asWritten = (
    { encode, layOut, above }: { encode: (text: string) => Buffer; layOut: (text: string) => string; above: string },
    text: string,
  ) => encode(layOut(above + text));
  await fc.assert(
    fc.property(blocks, saved, saved, fc.boolean(), (all, certificateWay, keyWay, isOneFile) => {
      const ownKeyFirst = all.filter((block) => block !== file("root.key")).join("");
      const certificates = all.filter((block) => block.includes("CERTIFICATE")).join("");
      const [certificate, key] = isOneFile ? [ownKeyFirst, ownKeyFirst] : [certificates, KEY];
      const found = read(asWritten(certificateWay, certificate), asWritten(keyWay, key));
      expect([found.cert, found.key]).toEqual([expected.cert, expected.key]);
    }),
  );
});

it("rejects corrupt PEM files with a PemFileError", async () => {
  const parts = [
    LEAF,
    KEY,
    "-----BEGIN CERTIFICATE-----",
    "-----END CERTIFICATE-----",
    "-----BEGIN ",
    "-",
    "A".repeat(99),
  ];
  const text = fc.array(fc.oneof(fc.constantFrom(...parts), fc.string()), { maxLength: 40 }).map((all) => all.join(""));
  await fc.assert(
    fc.property(text, text, (certificate, key) => {
      try {
        read(certificate, key);
      } catch (error) {
        if (!(error instanceof PemFileError)) throw error;
      }
    }),
  );
});

it.each(["pkcs8", "sec1"])("reads a %s key in DER format", (type) => {
  const der =
    type === "sec1"
      ? openssl("ec", "-in", "leaf.key", "-outform", "DER")
      : openssl("pkcs8", "-topk8", "-nocrypt", "-in", "leaf.key", "-outform", "DER");
  expect(read(openssl("x509", "-in", "leaf.pem", "-outform", "DER"), der)).toMatchObject({
    cert: LEAF,
    key: read(LEAF, KEY).key,
  });
});

describe("files that are not a certificate with its key", () => {
  const pkcs12 = () => openssl("pkcs12", "-export", "-in", "leaf.pem", "-inkey", "leaf.key", "-passout", "pass:x");
  const encrypted = () => openssl("pkcs8", "-topk8", "-in", "leaf.key", "-passout", "pass:x");
  const publicKey = () => openssl("pkey", "-in", "leaf.key", "-pubout");
  it.each<[string, () => string | Uint8Array, () => string | Uint8Array, string]>([
    ["cert.pem is empty", () => "", () => KEY, "again"],
    ["key.pem is empty", () => LEAF, () => "", "again"],
    ["tls_cert points to the key", () => KEY, () => LEAF, "Swap"],
    ["key.pem does not match the certificate in cert.pem", () => LEAF, () => file("root.key"), "renewal"],
    ["certificate in cert.pem is truncated", () => LEAF.slice(0, 300), () => KEY, "Copy"],
    ["The key in key.pem is encrypted", () => LEAF, encrypted, "openssl pkey -in key.pem"],
    ["cert.pem does not contain a certificate in PEM", pkcs12, () => KEY, "openssl pkcs12 -in cert.pem -nokeys"],
    ["key.pem does not contain a private key in PEM", () => LEAF, pkcs12, "openssl pkcs12 -in key.pem -nocerts -nodes"],
    ["key.pem contains a PUBLIC KEY block instead of a private key", () => LEAF, publicKey, "private key"],
  ])("rejects unusable TLS files with a remedy and the message: %s", (message, certificate, key, remedy) => {
    let error: unknown;
    try {
      read(certificate(), key());
    } catch (cause) {
      error = cause;
    }
    expect(error).toMatchObject({ message: expect.stringContaining(message), remedy: expect.stringContaining(remedy) });
  });
});
