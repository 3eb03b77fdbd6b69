import { X509Certificate } from "node:crypto";
import { afterAll, describe, expect, it, vi } from "vitest";
import { checkPeer, type PeerFacts } from "./check-peer.js";
import { parsePins } from "./pin.js";
import { CertificateMaker, type CertificateOptions, type MadeCertificate } from "./testing/certificate-maker.js";
import { APPLICATION_PROTOCOL } from "./tls-identity.js";

const maker = new CertificateMaker();
afterAll(() => maker.dispose());

const partner = maker.make();
const pins = parsePins(new Map([["repl://b:1", [partner.der]]]));
const nowMs = Date.now();
const good: PeerFacts = {
  tlsVersion: "TLSv1.3",
  applicationProtocol: APPLICATION_PROTOCOL,
  isSessionReused: false,
  certificate: new X509Certificate(partner.certificatePem),
  verifyError: "DEPTH_ZERO_SELF_SIGNED_CERT",
};

describe("checkPeer", () => {
  it("trusts a pinned certificate and returns its partner", () => {
    expect(checkPeer(good, pins, nowMs)).toMatchObject({ kind: "trusted", pin: { partner: "repl://b:1" } });
  });

  it.each<[string, Partial<PeerFacts>]>([
    ["other-version", { tlsVersion: "TLSv1.2" }],
    ["other-version", { tlsVersion: null }],
    ["other-version", { applicationProtocol: "concordat/2" }],
    ["other-version", { applicationProtocol: false }],
    ["session-reused", { isSessionReused: true }],
    ["certificate-missing", { certificate: undefined }],
    ["not-valid-now", { verifyError: "CERT_HAS_EXPIRED" }],
    ["not-valid-now", { verifyError: "CERT_NOT_YET_VALID" }],
    ["not-self-signed", { verifyError: "INVALID_PURPOSE" }],
    // OpenSSL reports success only if its trust store contains a CA. The trust store must always be empty, so a
    // successful verification is rejected.
    ["not-self-signed", { verifyError: "null" }],
  ])("returns the verdict %s for a handshake with %o", (kind, facts) => {
    expect(checkPeer({ ...good, ...facts }, pins, nowMs).kind).toBe(kind);
  });

  describe("if the TLS library reports an unknown issuer, as BoringSSL does for a self-signed certificate", () => {
    const verdictFor = ({ certificatePem, der }: MadeCertificate, atMs = Date.now()) => {
      const facts = {
        ...good,
        certificate: new X509Certificate(certificatePem),
        verifyError: "UNABLE_TO_VERIFY_LEAF_SIGNATURE",
      };
      return checkPeer(facts, parsePins(new Map([["repl://b:1", [der]]])), atMs).kind;
    };

    it("trusts a pinned self-signed certificate", () => {
      expect(verdictFor(partner)).toBe("trusted");
    });

    it.each<[string, () => CertificateOptions]>([
      ["has another issuer", () => ({ issuer: maker.make({ isAuthority: true }) })],
      [
        "only claims to be self-signed",
        () => ({ subject: "a", issuer: maker.make({ subject: "a", isAuthority: true }) }),
      ],
      ["is only for servers", () => ({ usage: "serverAuth" })],
      ["is only for clients", () => ({ usage: "clientAuth" })],
      ["has an unknown critical extension", () => ({ extension: "1.2.3.4=critical,ASN1:NULL" })],
      ["is limited to email by a Netscape extension", () => ({ extension: "nsCertType=email" })],
      ["does not use Ed25519", () => ({ keyAlgorithm: "EC" })],
    ])("rejects a pinned certificate that %s", (_, options) => {
      expect(verdictFor(maker.make(options()))).toBe("not-self-signed");
    });

    it("checks the validity period against the system clock", () => {
      const atMs = Date.now();
      const clock = vi.spyOn(Date, "now").mockReturnValue(partner.validToMs + 1);
      const verdict = verdictFor(partner, atMs);
      clock.mockRestore();
      expect(verdict).toBe("not-valid-now");
    });
  });

  it("also checks the validity period against the caller's clock", () => {
    const pin = [...pins.values()][0];
    const at = (ms: number | undefined) => checkPeer(good, pins, ms ?? Number.NaN).kind;
    expect(at(pin?.validFromMs)).toBe("trusted");
    expect(at((pin?.validFromMs ?? 0) - 1)).toBe("not-valid-now");
    expect(at(pin?.validToMs)).toBe("trusted");
    expect(at((pin?.validToMs ?? 0) + 1)).toBe("not-valid-now");
    expect(at(Number.NaN)).toBe("not-valid-now");
  });

  it("compares certificate bytes, not only the key or the subject", () => {
    const sameKey = maker.make({ keyOf: partner });
    const facts = { ...good, certificate: new X509Certificate(sameKey.certificatePem) };
    expect(checkPeer(facts, pins, nowMs).kind).toBe("not-pinned");
    const sameSubject = maker.make({ subject: "test-1" });
    expect(checkPeer({ ...good, certificate: new X509Certificate(sameSubject.certificatePem) }, pins, nowMs).kind).toBe(
      "not-pinned",
    );
  });

  it("compares the certificate bytes even if the fingerprint matches", () => {
    const other = maker.make();
    const forged = new Map([...pins.values()].map((pin) => [other.fingerprint, pin]));
    const facts = { ...good, certificate: new X509Certificate(other.certificatePem) };
    expect(checkPeer(facts, forged, nowMs).kind).toBe("not-pinned");
  });

  it("rejects a CA certificate even if it is pinned", () => {
    const authority = maker.make({ isAuthority: true });
    const facts = { ...good, certificate: new X509Certificate(authority.certificatePem) };
    expect(checkPeer(facts, parsePins(new Map([["repl://b:1", [authority.der]]])), nowMs).kind).toBe("authority");
  });
});
