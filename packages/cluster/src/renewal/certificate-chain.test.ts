import { randomBytes } from "node:crypto";
import { announceSuccessor, createIdentity, type Identity } from "@concordat/identity";
import { expect, it } from "vitest";
import { followChain } from "./certificate-chain.js";
import type { LearnedCertificate } from "./learned-certificate.js";

const identity = (): Identity =>
  createIdentity({ origin: "localhost", nowMs: Date.UTC(2026, 0, 1), randomBytes: (length) => randomBytes(length) });

const [one, two, three, stranger] = [identity(), identity(), identity(), identity()] as const;

const learned = (before: Identity, after: Identity, inUseSinceMs?: number): LearnedCertificate => ({
  ...announceSuccessor(before, after.certificate),
  fingerprintSha256: after.certificate.fingerprintSha256,
  signedBy: before.certificate.fingerprintSha256,
  learnedAtMs: 1,
  inUseSinceMs,
});

const nobody = (_fingerprintSha256: string): boolean => false;

const names = new Map(
  Object.entries({ one, two, three, stranger }).map(([name, { certificate }]) => [certificate.fingerprintSha256, name]),
);

const accepted = (pinned: readonly Identity[], all: readonly LearnedCertificate[], isTaken = nobody) =>
  [
    ...followChain(
      pinned.map(({ certificate }) => certificate.der),
      all,
      isTaken,
    ).accepted.keys(),
  ].map((key) => names.get(key));

it("accepts both the pinned certificate and its successor until the successor is in use", () => {
  expect(accepted([one], [])).toEqual(["one"]);
  expect(accepted([one], [learned(one, two)])).toEqual(["one", "two"]);
  expect(accepted([one], [learned(one, two, 5)])).toEqual(["two"]);
});

it("accepts the certificate in a member's profile even after a successor certificate has been used", () => {
  const chain = followChain([one.certificate.der], [learned(one, two, 5), learned(two, three, 9)], nobody, true);
  expect([...chain.accepted.keys()].map((key) => names.get(key))).toEqual(["one", "three"]);
});

it("follows a certificate chain to its end from any pinned certificate", () => {
  const chain = [learned(one, two, 5), learned(two, three)];
  expect(accepted([one], chain)).toEqual(["two", "three"]);
  expect(accepted([two], chain)).toEqual(["two", "three"]);
  expect(accepted([three], chain)).toEqual(["three"]);
  // Only the last certificate has been seen in use, so all earlier certificates are rejected.
  expect(accepted([one], [learned(one, two), learned(two, three, 9)])).toEqual(["three"]);
  expect(accepted([one, stranger], [learned(one, two, 5)])).toEqual(["stranger", "two"]);
});

it("ignores certificates that have no signature chain to a pinned certificate", () => {
  const forged = { ...learned(stranger, two), signedBy: one.certificate.fingerprintSha256 };
  expect(accepted([one], [forged])).toEqual(["one"]);
  expect(accepted([one], [learned(stranger, two)])).toEqual(["one"]);
  expect(accepted([one], [{ ...learned(one, two, 5), certificate: stranger.certificate.der }])).toEqual(["one"]);
  expect(
    accepted([one], [{ ...learned(one, two, 5), fingerprintSha256: stranger.certificate.fingerprintSha256 }]),
  ).toEqual(["one"]);
  expect(accepted([one], [{ ...learned(one, two), certificate: new Uint8Array(3) }])).toEqual(["one"]);
  expect(accepted([], [learned(one, two)])).toEqual([]);
});

it("ignores a certificate that belongs to another partner", () => {
  const isTaken = (fingerprintSha256: string) => fingerprintSha256 === two.certificate.fingerprintSha256;
  expect(accepted([one], [learned(one, two, 5), learned(two, three)], isTaken)).toEqual(["one"]);
});
