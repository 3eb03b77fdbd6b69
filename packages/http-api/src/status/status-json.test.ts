import type { LinkState, ReplicaStatus } from "@concordat/replica";
import { describe, expect, it } from "vitest";
import { ME, OTHER, partner, row, status } from "../testing/replica-status.js";
import { readinessOf } from "./readiness.js";
import { statusJson } from "./status-json.js";

describe("statusJson", () => {
  it("the status contains only JSON types", () => {
    const refresh = { origin: "repl://b:8444", entries: 50, entriesEstimate: 1_000, bytes: 1, bytesEstimate: 2 };
    const partners = [partner("in-sync", { lastPullAtMicros: 1_769_860_800_000_001, remedy: "none" })];
    const ruv = new Map([
      [ME, row(1_769_860_800_000_001, 1_000)],
      [OTHER, row(2_000)],
    ]);
    const json = statusJson(status(partners, { refresh, ruv }), "1.0.0");
    expect(JSON.parse(JSON.stringify(json))).toEqual(json);
    expect(json).toMatchObject({
      partners: [{ lastPullAt: "2026-01-31T12:00:00.000001Z", remedy: "none" }],
      refresh,
      ruv: {
        [ME]: { seen: "2026-01-31T12:00:00.000001Z", purged: "1970-01-01T00:00:00.001000Z" },
        [OTHER]: { seen: "1970-01-01T00:00:00.002000Z" },
      },
      verdict: "Refreshing from repl://b:8444, 50 of about 1,000 entries.",
    });
    expect(Object.keys(json.partners[0] ?? {})).not.toContain("lastAttemptAt");
  });

  it.each<[LinkState[], string, "ok" | "degraded"]>([
    [["in-sync"], "In sync with repl://b:8444, holding 1,234 entries.", "ok"],
    [["in-sync", "in-sync"], "In sync with both partners, holding 1,234 entries.", "ok"],
    [
      ["in-sync", "catching-up"],
      "In sync with 1 of 2 partners and catching up with the rest, holding 1,234 entries.",
      "ok",
    ],
    [
      ["in-sync", "away"],
      "In sync with 1 of 2 partners (repl://c:8444 is not connected), holding 1,234 entries.",
      "ok",
    ],
    [["away"], "No partner is connected at the moment, holding 1,234 entries.", "ok"],
    [["supply-only"], "Supplying 1 partner, holding 1,234 entries.", "ok"],
    [["in-sync", "unreachable"], "Attention: repl://c:8444 is unreachable; holding 1,234 entries.", "degraded"],
    [
      ["domain-mismatch", "clock-skew"],
      "Attention: repl://b:8444 belongs to a different domain (and 1 more problem); holding 1,234 entries.",
      "degraded",
    ],
  ])("summarises the link states %j", (states, verdict, health) => {
    const partners = states.map((state, index) => partner(state, { origin: `repl://${"bcd"[index]}:8444` }));
    expect(statusJson(status(partners), "1")).toMatchObject({ verdict, health });
  });
});

describe("readinessOf", () => {
  const PULLED = { lastPullAtMicros: 1 };
  const EMPTY = { totals: { liveEntries: 0, tombstones: 0, recordBytes: 0 } };
  const RELAYED = { ruv: new Map([[OTHER, row(5)]]) };

  it.each<[string, ReplicaStatus, boolean]>([
    ["no partners", status([]), true],
    ["a partner that only pulls from this node", status([partner("supply-only", { type: "allow-pull" })]), true],
    ["an empty node that has not contacted its partner yet", status([partner("never-connected")], EMPTY), false],
    ["an empty node with an unreachable partner", status([partner("unreachable")], EMPTY), false],
    ["an empty node whose partner has a different domain", status([partner("domain-mismatch")], EMPTY), false],
    ["an empty node with an offline outbound-only partner", status([partner("away")], EMPTY), true],
    ["a node with data and an unreachable new partner", status([partner("unreachable")]), true],
    ["a partner in sync", status([partner("in-sync", PULLED)]), true],
    ["an offline partner", status([partner("unreachable", PULLED)]), true],
    ["a restart while the partner is offline", status([partner("unreachable")], RELAYED), true],
    ["a partner with another database", status([partner("domain-mismatch", PULLED)]), true],
    ["a refresh required", status([partner("refresh-required", PULLED)], RELAYED), false],
    ["a running refresh", status([partner("refreshing", PULLED)], RELAYED), false],
    [
      "an unrelated partner alongside one that is in sync",
      status([partner("domain-mismatch"), partner("in-sync", PULLED)]),
      true,
    ],
  ])("determines readiness: %s", (_, given, ready) => {
    expect(readinessOf(given).ready).toBe(ready);
  });

  it("returns the reasons why a node is not ready", () => {
    const refresh = partner("refresh-required", { message: "it has purged more", remedy: "refresh" });
    expect(readinessOf(status([refresh]))).toEqual({
      ready: false,
      reasons: ["repl://b:8444 is refresh-required: it has purged more (refresh)"],
    });
  });
});
