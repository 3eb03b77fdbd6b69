import type { ServerUuid } from "@concordat/crdt";
import type { PartnerStatus, ReplicaStatus } from "@concordat/replica";
import { describe, expect, it } from "vitest";
import { statusJson } from "../status/status-json.js";
import { ME, partner, status } from "../testing/replica-status.js";
import { healthOf } from "./conditions.js";
import { DEFAULT_THRESHOLDS, type NodeFacts } from "./health-facts.js";
import { remedyText } from "./remedy.js";
import { withAreas } from "./site-conditions.js";

const NOW_MS = Date.parse("2026-06-01T12:00:00Z");
const WEEK_MICROS = 7 * 86_400_000_000;
const secondsAgo = (seconds: number): number => (NOW_MS - seconds * 1_000) * 1_000;

const [A, B, C] = ["repl://a:8444", "repl://b:8444", "repl://c:8444"] as const;
const uuidOf = (last: string) => `00000000-0000-4000-8000-00000000000${last}` as ServerUuid;

const node = (more: Partial<NodeFacts> = {}): NodeFacts => ({
  nowMs: NOW_MS,
  upSeconds: 9_999,
  version: "1.2.3",
  origin: A,
  pins: new Map(),
  refused: [],
  isDiskFull: false,
  thresholds: DEFAULT_THRESHOLDS,
  ...more,
});

/** Creates a partner whose last complete pull was the given number of seconds ago. Deletions are kept for a week. */
const heard = (origin: string, state: PartnerStatus["state"], seconds: number, more: Partial<PartnerStatus> = {}) =>
  partner(state, {
    origin,
    lastPullAtMicros: secondsAgo(seconds),
    forcedRefreshAtMicros: secondsAgo(seconds) + WEEK_MICROS,
    lag: { seconds: 0, secondsMax: seconds, changes: undefined },
    lastSuppliedAtMicros: secondsAgo(1),
    ...more,
  });

const reportedOf = (of: ReplicaStatus, facts = node()) =>
  healthOf({ status: of, node: facts }).conditions.map(({ code, severity, remedy = [] }) => [
    code,
    severity,
    remedyText(remedy),
  ]);

const [MONTH, MINUTE] = [30 * 86_400, 60];
const refreshFrom = (origin: string) => `concordat refresh-replication-consumer --from ${origin}`;

it("reports a single remedy for a cloned node, instead of one for each member that rejects it", () => {
  const facts = node({ isInUseElsewhere: true });
  expect(reportedOf(status([heard(B, "certificate-refused", MINUTE)]), facts)).toEqual([
    ["membership-copied", "degraded", "on another member: concordat invite, then concordat join TOKEN"],
  ]);
});

describe("a node that is no longer a member", () => {
  const again = "to rejoin the cluster, on";
  const alone = `to keep running it as a standalone node, concordat members remove ${A}`;

  it("a removed node reports who removed it, and offers both rejoining and running standalone", () => {
    const facts = node({ removal: { atMs: NOW_MS, by: B } });
    const [condition] = healthOf({ status: status([]), node: facts }).conditions;
    expect(condition?.message).toMatch(/^This node was removed from the cluster by repl:..b:8444 at 2026-06-0/);
    expect(reportedOf(status([]), facts)).toEqual([
      ["membership-ended", "unready", `${again} ${B}: concordat invite, then concordat join TOKEN; ${alone}`],
    ]);
  });

  it("a node that left its cluster voluntarily reports only an informational note", () => {
    const [reported] = reportedOf(status([]), node({ removal: { atMs: NOW_MS, by: "itself" } }));
    expect(reported?.slice(0, 2)).toEqual(["membership-ended", "note"]);
  });
});

describe("a node that reconnects after a long time offline", () => {
  const refresh = { origin: B, entries: 1, entriesEstimate: 9, bytes: 1, bytesEstimate: 9 };

  it("a node is ready during a refresh only if it was recently in sync with another partner", () => {
    const returning = heard(B, "refreshing", MONTH);
    expect(reportedOf(status([returning], { refresh }))[0]?.slice(0, 2)).toEqual(["refreshing", "unready"]);
    const inTouch = status([returning, heard(C, "in-sync", MINUTE)], { refresh });
    expect(reportedOf(inTouch)[0]?.slice(0, 2)).toEqual(["refreshing", "note"]);
  });

  it("advises refreshing a lagging partner that does not catch up automatically", () => {
    const other = status([heard(B, "unwilling", MONTH, { reason: "partner-lags" })]);
    expect(reportedOf(other)).toEqual([["unwilling", "degraded", `on ${B}: ${refreshFrom(A)}`]]);
  });
});

it("tells a new node to refresh from one of its partners", () => {
  const empty = { totals: { liveEntries: 0, tombstones: 0, recordBytes: 0 } };
  const partners = [B, C].map((origin) => partner("domain-mismatch", { origin, lastSuppliedAtMicros: secondsAgo(1) }));
  const links = reportedOf(status(partners, empty)).filter(([code]) => code === "domain-mismatch");
  expect(links.map(([, , remedy]) => remedy)).toEqual([refreshFrom(B), refreshFrom(B)]);
});

it("does not suggest refreshing a partner that never pulls from this node", () => {
  const states = ["refresh-required", "no-overlap", "domain-mismatch", "unwilling"] as const;
  for (const state of states) {
    const source = heard(B, state, MONTH, { type: "pull", ...(state === "unwilling" && { reason: "partner-lags" }) });
    expect(reportedOf(status([source, heard(C, "in-sync", 0)]))[0]?.[2]).toContain(refreshFrom(B));
    expect(reportedOf(status([source, heard(C, "in-sync", 0)]))[0]?.[2]).not.toContain(`on ${B}`);
  }
});

describe("a partner in sync", () => {
  const silent = { lastSuppliedAtMicros: undefined };

  it("reports a partner that has stopped pulling, unless it receives all changes through other nodes", () => {
    expect(reportedOf(status([heard(B, "in-sync", 0, silent)]))[0]?.slice(0, 2)).toEqual([
      "partner-does-not-pull",
      "degraded",
    ]);
    expect(reportedOf(status([heard(B, "in-sync", 0, { ...silent, hasOwnChanges: true })]))).toEqual([]);
  });

  it("reports no problem for a one-way ring or a pull-only link", () => {
    const ring = [
      heard(B, "in-sync", 0, { type: "pull", ...silent }),
      partner("supply-only", { type: "allow-pull", lastSuppliedAtMicros: secondsAgo(1) }),
    ];
    expect(reportedOf(status(ring))).toEqual([]);
    expect(reportedOf(status([heard(B, "in-sync", 0, { type: "pull", ...silent })]))).toEqual([]);
  });
});

describe("a partner that only pulls from this node", () => {
  const copy = { type: "allow-pull", lastPullAtMicros: undefined, lag: undefined } as const;
  const remedy = `on ${B}: ${refreshFrom(A)}`;

  it("advises refreshing a new allow-pull partner that has its own database", () => {
    const peer = { domainUuid: uuidOf("7"), clockAheadMicros: 0, software: "" } as unknown as PartnerStatus["peer"];
    const fresh = heard(B, "supply-only", 0, { ...copy, lastSuppliedAtMicros: undefined, peer });
    expect(reportedOf(status([fresh]))).toEqual([["partner-does-not-pull", "degraded", remedy]]);
  });
});

describe("several effects of one cause are reported once", () => {
  const certificate = (fromDays: number, toDays: number, fingerprintSha256 = "own") => ({
    fingerprintSha256,
    notBeforeMs: NOW_MS + fromDays * 86_400_000,
    notAfterMs: NOW_MS + toDays * 86_400_000,
  });

  it.each([
    ["own-certificate-expired", certificate(-9, -1)],
    ["own-certificate-not-yet-valid", certificate(1, 900)],
  ] as const)("reports %s once instead of once per link", (code, own) => {
    const { conditions, ofLinks } = healthOf({
      status: status([partner("certificate-refused"), partner("certificate-expired", { origin: C })]),
      node: node({ certificate: own }),
    });
    expect(conditions.map((one) => one.code)).toEqual([code]);
    expect([...ofLinks.values()].map((one) => one.code)).toEqual([code, code]);
  });

  it("does not describe a partner's not-yet-valid certificate as expired", () => {
    const pins = new Map([[B, { accepted: [certificate(1, 900, "theirs")], isOutdated: false }]]);
    expect(reportedOf(status([partner("certificate-expired")]), node({ pins }))).toEqual([
      ["pin-not-yet-valid", "degraded", expect.stringContaining("clocks")],
    ]);
    const ended = new Map([[B, { accepted: [certificate(-9, -1, "theirs")], isOutdated: false }]]);
    expect(reportedOf(status([partner("certificate-expired")]), node({ pins: ended })).map(([code]) => code)).toEqual([
      "certificate-expired",
    ]);
  });

  it("reports future timestamps once, even if they affect several links", () => {
    const stampedAhead = { untilMicros: 1, message: "stamped", remedy: "wait", mendedBy: "time" } as const;
    const skewed = partner("clock-skew", { reason: "stamped-ahead" });
    expect(reportedOf(status([skewed, { ...skewed, origin: C }], { stampedAhead })).map(([code]) => code)).toEqual([
      "stamped-ahead",
    ]);
  });
});

describe("with three clocks", () => {
  const clock = (origin: string, aheadSeconds: number, state: PartnerStatus["state"] = "in-sync") =>
    heard(origin, state, 0, {
      hasOwnChanges: true,
      peer: {
        serverUuid: ME,
        clockAheadMicros: 0,
        clockAheadNowMicros: aheadSeconds * 1e6,
        saidAtMicros: secondsAgo(1),
        software: "",
      } as PartnerStatus["peer"] & object,
    });
  const sentencesOf = (partners: readonly PartnerStatus[]) =>
    healthOf({ status: status(partners), node: node() }).conditions.map(({ message }) => message.replace(/.*\. /, ""));

  it("identifies which of three nodes has an incorrect clock", () => {
    expect(sentencesOf([clock(B, 1_200, "clock-skew"), clock(C, 1)])[0]).toBe(
      `The other partners agree with this node, so the clock of ${B} is wrong.`,
    );
    const own = [clock(B, 1_200, "clock-skew"), clock(C, 1_201, "clock-skew")];
    expect(sentencesOf(own)[0]).toBe(`The other partners agree with ${B}, so this node's clock is wrong.`);
    expect(statusJson(status(own), "1", node()).verdict).toMatch(/^Attention: this node's clock is wrong; holding/);
  });

  it("identifies which node has an incorrect clock, even if the clocks differ by only a few minutes", () => {
    expect(sentencesOf([clock(B, 120), clock(C, 1)])).toEqual([
      `The other partners agree with this node, so the clock of ${B} is wrong.`,
    ]);
    expect(reportedOf(status([clock(B, -120), clock(C, -121)])).map(([, , remedy]) => remedy)).toEqual([
      "synchronise this machine with NTP",
      "synchronise this machine with NTP",
    ]);
    expect(reportedOf(status([clock(B, 120)])).map(([, , remedy]) => remedy)).toEqual([
      "synchronise both machines with NTP",
    ]);
  });
});

describe("the messages about a shop", () => {
  const site = { attribute: "area", reads: ["all"], writes: ["north"], gives: [], follows: B };

  it("a clone names itself in the summary", () => {
    const { conditions } = healthOf({ status: status([]), node: node({ origin: "north", isCopied: true }) });
    expect(conditions[0]?.headline).toBe("two machines connect as north");
  });

  it("every invitation in a remedy lists the areas once", () => {
    const pins = new Map([[B, { accepted: [], isOutdated: false, isMember: true }]]);
    const shop = { ...status([heard(B, "certificate-refused", MINUTE)]), site };
    const [refused] = healthOf({ status: shop, node: node({ pins }) }).conditions;
    expect(refused && remedyText(withAreas(refused, shop).remedy)).not.toMatch(/--gives none --reads/);
  });

  it("a clock at 1970 is reported as a wrong clock", () => {
    const stampedAhead = { untilMicros: NOW_MS * 1_000, mendedBy: "time", message: "", remedy: "" } as const;
    const [first] = healthOf({ status: { ...status([]), stampedAhead }, node: node({ nowMs: 60_000 }) }).conditions;
    expect(first).toMatchObject({
      headline: "this node's clock is behind",
      remedy: [{ steps: [{ act: "set-clock" }] }],
    });
  });

  it("a full node reports that it approaches the server limit, but its sites do not repeat that", () => {
    const serverLimit = { servers: 60_004, serversMax: 100_000, isReached: false, message: "", remedy: "" };
    const hub = { ...status([heard(B, "in-sync", 1)]), serverLimit };
    expect(reportedOf(hub)).toEqual([["server-limit-near", "note", expect.stringContaining("restart")]]);
    expect(reportedOf({ ...hub, site })).toEqual([]);
  });
});
