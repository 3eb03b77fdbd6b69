import { afterAll, expect, it } from "vitest";
import { PINS_MAX, parsePins } from "./pin.js";
import { CertificateMaker } from "./testing/certificate-maker.js";

const maker = new CertificateMaker();
afterAll(() => maker.dispose());
const a = maker.make();
const b = maker.make();

it("indexes pins by fingerprint, including two pins for one partner", () => {
  const pins = parsePins(new Map([["repl://a:1", [a.der, b.der]]]));
  expect([...pins.keys()]).toEqual([a.fingerprint, b.fingerprint]);
  expect(pins.get(a.fingerprint)).toMatchObject({ partner: "repl://a:1", validToMs: a.validToMs, isAuthority: false });
});

it("rejects a pin that is not exactly one DER certificate", () => {
  const parse = (der: Uint8Array) => () => parsePins(new Map([["repl://a:1", [der]]]));
  expect(parse(Uint8Array.of(1, 2, 3))).toThrow(TypeError);
  expect(parse(Buffer.from(a.certificatePem))).toThrow(/not exactly one/);
  expect(parse(Buffer.concat([a.der, Uint8Array.of(0)]))).toThrow(/repl:\/\/a:1/);
});

it("rejects a certificate that is pinned for two partners", () => {
  const partners = new Map([
    ["repl://a:1", [a.der]],
    ["repl://b:1", [a.der]],
  ]);
  expect(() => parsePins(partners)).toThrow(/is pinned for repl:\/\/a:1 and for repl:\/\/b:1/);
});

it("accepts PINS_MAX pins and no more", () => {
  // These certificates differ only in their signatures, which are not verified here.
  const many = Array.from({ length: PINS_MAX + 1 }, (_, i) => {
    const der = Buffer.from(a.der);
    der.writeUInt16BE(i, der.length - 2);
    return der;
  });
  const partners = many.map((der, at) => [`shop-${at}`, [der]] as const);
  const most = parsePins(new Map(partners.slice(1)));
  expect(most.size).toBe(PINS_MAX);
  expect(() => parsePins(new Map(partners), most)).toThrow(RangeError);
}, 60_000);

it("parses only the certificates that are new or have moved to another partner", () => {
  const before = parsePins(new Map([["repl://a:1", [a.der]]]));
  const [kept] = parsePins(new Map([["repl://a:1", [Uint8Array.from(a.der)]]]), before).values();
  expect(kept).toBe([...before.values()][0]);
  const [moved] = parsePins(new Map([["repl://b:1", [a.der]]]), before).values();
  expect(moved?.partner).toBe("repl://b:1");
});
