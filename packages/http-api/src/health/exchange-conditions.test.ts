import type { PartnerStatus } from "@concordat/replica";
import { describe, expect, it } from "vitest";
import { partner, status } from "../testing/replica-status.js";
import { certificateConditions } from "./certificate-conditions.js";
import { healthOf } from "./conditions.js";
import { type CertificateFacts, DEFAULT_THRESHOLDS, type PinFacts } from "./health-facts.js";
import { remedyText } from "./remedy.js";

const NOW_MS = Date.parse("2026-06-01T12:00:00Z");
const B = "repl://b:8444";
const at = (secondsAgo: number): number => (NOW_MS - secondsAgo * 1_000) * 1_000;
const certificate = (days: number, fingerprintSha256 = `ends in ${days}`): CertificateFacts => ({
  fingerprintSha256,
  notBeforeMs: NOW_MS - 2 * 86_400_000,
  notAfterMs: NOW_MS + days * 86_400_000,
});
const pinned = (...accepted: CertificateFacts[]): PinFacts => ({ accepted, isOutdated: false });

const codes = (
  more: Partial<PartnerStatus>,
  pins = pinned(certificate(1_000)),
  facts = {},
  others: readonly PartnerStatus[] = [],
): string[] => {
  const well = {
    lastPullAtMicros: at(1),
    lastSuppliedAtMicros: at(1),
    forcedRefreshAtMicros: at(1 - 7 * 86_400),
    lag: { seconds: 0, secondsMax: 0, changes: 0 },
    behindBy: { seconds: 0, changes: 0 },
  };
  const node = {
    nowMs: NOW_MS,
    upSeconds: 3_600,
    version: "1.2.3",
    origin: "repl://a:8444",
    certificate: certificate(1_000, "own"),
    pins: new Map([[B, pins]]),
    refused: [],
    isDiskFull: false,
    thresholds: DEFAULT_THRESHOLDS,
    ...facts,
  };
  const partners = [partner("in-sync", { ...well, ...more }), ...others];
  return healthOf({ status: status(partners), node }).conditions.map(({ code }) => code);
};

const peer = { software: "concordat/1.2.3", clockAheadMicros: 0 } as PartnerStatus["peer"] & object;
const { behindSeconds, silentSeconds, clockDriftSeconds } = DEFAULT_THRESHOLDS;

it.each<[string, Partial<PartnerStatus>, string[]]>([
  ["nothing for a healthy partner", { peer }, []],
  ["missing changes", { lag: { seconds: behindSeconds + 1, secondsMax: 0, changes: 0 } }, ["changes-missing"]],
  [
    "nothing for changes that are still in transit",
    { lag: { seconds: behindSeconds - 1, secondsMax: 0, changes: 0 } },
    [],
  ],
  ["unacknowledged changes", { behindBy: { seconds: behindSeconds + 1, changes: 3 } }, ["partner-behind"]],
  ["a silent partner", { lastSuppliedAtMicros: at(silentSeconds + 1) }, ["partner-does-not-pull"]],
  [
    "a partner that has not pulled since the link started",
    { lastSuppliedAtMicros: undefined },
    ["partner-does-not-pull"],
  ],
  [
    "nothing for a silent partner whose link has just restarted",
    { lastSuppliedAtMicros: undefined, linkedAtMicros: at(silentSeconds - 1) },
    [],
  ],
  ["an unreachable partner only once", { lastSuppliedAtMicros: at(9_999), state: "unreachable" }, ["unreachable"]],
  [
    "nothing for a silent partner that is not configured to pull",
    { type: "pull", lastSuppliedAtMicros: at(9_999) },
    [],
  ],
  ["a wrong clock", { peer: { ...peer, clockAheadMicros: (-clockDriftSeconds - 1) * 1e6 } }, ["clock-drift"]],
  ["another version", { peer: { ...peer, software: "concordat/1.2.2" } }, ["version-differs"]],
  ["no version difference for another implementation", { peer: { ...peer, software: "other/9" } }, []],
  [
    "the purge horizon in its last quarter",
    { state: "unreachable", lastPullAtMicros: at(6 * 86_400), forcedRefreshAtMicros: at(-86_400) },
    ["unreachable", "purge-horizon-near"],
  ],
  [
    "no purge horizon before its last quarter",
    { state: "unreachable", lastPullAtMicros: at(5 * 86_400), forcedRefreshAtMicros: at(-2 * 86_400) },
    ["unreachable"],
  ],
  [
    "the purge horizon of a paused partner",
    { state: "paused", lastPullAtMicros: at(9), forcedRefreshAtMicros: at(-1) },
    ["paused", "purge-horizon-near"],
  ],
  [
    "no purge horizon for a supply-only link",
    { type: "allow-pull", state: "supply-only", lastPullAtMicros: at(9), forcedRefreshAtMicros: at(-1) },
    [],
  ],
  [
    "no purge horizon for a paused supply-only link",
    { type: "allow-pull", state: "paused", lastPullAtMicros: at(9), forcedRefreshAtMicros: at(-1) },
    ["paused"],
  ],
  [
    "no purge horizon if a refresh is due",
    { state: "unwilling", lastPullAtMicros: at(9), forcedRefreshAtMicros: at(-1) },
    ["unwilling"],
  ],
  [
    "nothing else about a paused partner",
    { state: "paused", lag: { seconds: 9_999, secondsMax: 0, changes: 0 } },
    ["paused"],
  ],
])("reports %s", (_, more, expected) => expect(codes(more)).toEqual(expected));

it("reports an expiring or outdated pinned certificate, but ignores an expired pin if a valid pin also exists", () => {
  expect(codes({}, pinned(certificate(-1), certificate(100)))).toEqual([]);
  expect(codes({}, pinned(certificate(29)))).toEqual(["pin-expiring"]);
  expect(codes({}, { ...pinned(certificate(100)), isOutdated: true })).toEqual(["pin-outdated"]);
});

it("reports a certificate that is expiring, is pinned by its own node, or is pinned for two partners", () => {
  const found = (own: CertificateFacts | undefined, ...pins: readonly [string, PinFacts][]) =>
    certificateConditions({ me: "a", own, pins: new Map(pins) }, NOW_MS).map(({ code }) => code);
  const ofB = ["b", pinned(certificate(100, "same"))] as const;
  expect(found(certificate(31, "own"), [...ofB])).toEqual([]);
  expect(found(certificate(30, "own"), [...ofB])).toEqual(["own-certificate-expiring"]);
  expect(found(certificate(0, "own"), [...ofB])).toEqual(["own-certificate-expired"]);
  expect(found(certificate(100, "same"), [...ofB])).toEqual(["own-certificate-pinned"]);
  expect(found(undefined, [...ofB], ["c", pinned(certificate(100, "same"))])).toEqual(["pin-shared"]);
});

it("does not report a silent partner if that partner also pulls from other nodes", () => {
  const silent = { lastSuppliedAtMicros: at(9_999), behindBy: { seconds: behindSeconds + 1, changes: 3 } };
  expect(codes(silent)).toEqual(["partner-behind", "partner-does-not-pull"]);
  expect(codes(silent, undefined, { occasional: new Set([B]) })).toEqual([]);
});

describe("a regular consumer in a ring that has stopped pulling", () => {
  const C = "repl://c:8444";
  const late = { seconds: behindSeconds + 1, changes: 3 };
  const current = { seconds: 1, changes: 1 };
  const silent = { lastSuppliedAtMicros: at(9_999), behindBy: late };
  const reported = ["partner-behind", "partner-does-not-pull"];
  const ring = (isResponding = true) => ({
    occasional: new Set([B, C]),
    regularConsumers: [B],
    unresponsive: isResponding ? [] : [B],
  });
  const other = (more: Partial<PartnerStatus>) => [partner("supply-only", { origin: C, type: "allow-pull", ...more })];

  it.each<[string, Partial<PartnerStatus>, string[]]>([
    ["is not reported while another full node keeps up", { behindBy: current }, []],
    ["is reported if all other full nodes are behind too", { behindBy: late }, reported],
    ["is reported if no other full node has ever pulled", {}, reported],
    ["is reported if only a site keeps up", { behindBy: current, site: { reads: ["a"], writes: [] } }, reported],
  ])("%s", (_, more, expected) => {
    expect(codes(silent, undefined, ring(), other(more))).toEqual(expected);
  });

  it("is reported if it does not respond, even while another full node keeps up", () => {
    expect(codes(silent, undefined, ring(false), other({ behindBy: current }))).toEqual(reported);
  });

  it("is reported only as paused if its link is paused", () => {
    expect(codes({ ...silent, state: "paused" }, undefined, ring(), other({ behindBy: late }))).toEqual(["paused"]);
  });
});

it("reports a clock problem if neither this node's certificate nor a partner's certificate is valid yet", () => {
  const early = (fingerprintSha256: string) => ({ ...certificate(1_000, fingerprintSha256), notBeforeMs: NOW_MS + 1 });
  const found = (own: CertificateFacts) =>
    certificateConditions({ me: "a", own, pins: new Map([["b", pinned(early("theirs"))]]) }, NOW_MS);
  expect(found(early("own")).map(({ code, remedy }) => [code, remedyText(remedy)])).toEqual([
    ["own-certificate-not-yet-valid", "correct this machine's clock, which is behind"],
  ]);
  expect(found(certificate(1_000, "own")).map(({ code }) => code)).toEqual(["pin-not-yet-valid"]);
});

it("the remedy pins a new certificate on all partners before reloading any partner", () => {
  const pins = new Map(["b", "c"].map((origin) => [origin, pinned(certificate(1_000, origin))]));
  const [expired] = certificateConditions({ me: "a", own: certificate(0, "own"), pins }, NOW_MS);
  expect(expired?.remedy[1]?.steps.map(({ on, argv }) => [on, argv?.[1]])).toEqual([
    [undefined, "renew-replication-certificate"],
    [undefined, "show-replication-certificate"],
    ["b", undefined],
    ["c", undefined],
    ["b", "reload"],
    ["c", "reload"],
  ]);
});

it("does not report a port scan as a refused certificate", () => {
  const facts = { message: "closed", from: "127.0.0.1", partner: undefined, count: 3, lastAtMs: NOW_MS };
  const refused = ["connection_lost", "version", "timeout"].map((code) => ({ ...facts, code }));
  expect(codes({}, undefined, { refused })).toEqual([]);
});

it("reports a refused certificate only once if it appears on both incoming and outgoing connections", () => {
  const refusal = { code: "certificate_not_pinned", from: "127.0.0.1", partner: undefined, count: 2, lastAtMs: NOW_MS };
  const refused = [{ ...refusal, message: "got 12:AB, made 2026-06-01T11:00:00.000Z", fingerprintSha256: "12:AB" }];
  expect(codes({}, undefined, { refused })).toEqual(["refused-connections"]);
  const shown = { state: "certificate-not-pinned", message: "expected 34:CD, got 12:AB" } as const;
  expect(codes(shown, undefined, { refused })).toEqual(["certificate-not-pinned"]);
});
