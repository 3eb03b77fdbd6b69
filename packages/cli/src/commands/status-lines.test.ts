import type { NodePartnerJson, NodeStatus } from "@concordat/daemon";
import { describe, expect, it } from "vitest";
import { lagText, serverLines, statusLines } from "./status-lines.js";

describe("lagText", () => {
  it.each([
    [undefined, "unknown"],
    [{ seconds: 0, secondsMax: 0, changes: 0 }, "0 s"],
    [{ seconds: 3.2, secondsMax: 4, changes: 1_234 }, "3 s, ≤ 1,234 changes"],
    [{ seconds: 90 }, "1 min"],
    [{ seconds: 0, secondsMax: 7_200 }, "≤ 2 h"],
  ])("formats the lag %j as %s", (lag, text) => expect(lagText(lag)).toBe(text));
});

describe("a domain that has had many servers", () => {
  const partners = [
    { origin: "repl://small:8444", peer: { serversMax: 1_000 } },
    { origin: "repl://new:8444", peer: { serversMax: 100_000 } },
    { origin: "repl://unheard:8444" },
  ] as unknown as NodePartnerJson[];

  it.each([
    [899, []],
    [
      900,
      [
        "The domain has had 900 servers, and repl://small:8444 supports at most 1,000. That partner cannot replicate above its limit.",
      ],
    ],
  ])("warns only when the server count reaches 90 percent of a partner's limit (%i servers)", (servers, lines) =>
    expect(serverLines({ partners, servers })).toEqual(lines),
  );
});

it("uses singular nouns for a count of one, and adds the configuration file to remedies", () => {
  const plain = (text: string): string => text;
  const style = { bold: plain, dim: plain, good: plain, bad: plain };
  const remedies = [{ steps: [{ act: "run", argv: ["concordat", "reload"] }] }];
  const status = {
    verdict: "Attention: something is wrong.",
    health: "degraded",
    conditions: [{ code: "read-only", about: "node", severity: "note", message: "read_only is set", remedies }],
    totals: { liveEntries: 1, tombstones: 1, recordBytes: 1 },
    startedAt: new Date(0).toISOString(),
    partners: [],
    refusedConnections: [],
  } as unknown as NodeStatus;
  const text = statusLines(status, style, 60_000, "/etc/concordat/server.toml").join("\n");
  expect(text).toContain("1 entry, 1 tombstone, 1 B");
  expect(text).toContain("  read_only is set\n  → concordat reload -c /etc/concordat/server.toml");
});

it("prints each remedy once per partner, and prints times in the local time zone", () => {
  const plain = (text: string): string => text;
  const style = { bold: plain, dim: plain, good: plain, bad: plain };
  const origin = "repl://b:8444";
  const remedy = "see that it runs";
  const [unreachable, near] = ["cannot be reached", "nothing was pulled for days"].map((message, index) => ({
    code: index === 0 ? "unreachable" : "purge-horizon-near",
    ...{ about: origin, partner: origin, severity: "degraded", message, remedy },
  }));
  const partner = { origin, state: "unreachable", direction: "both", message: unreachable?.message, remedy };
  const text = statusLines(
    {
      verdict: "Attention.",
      health: "degraded",
      conditions: [unreachable, near],
      totals: { liveEntries: 1, tombstones: 1, recordBytes: 1 },
      startedAt: new Date(0).toISOString(),
      partners: [{ ...partner, certificates: [] }],
      refusedConnections: [
        { count: 1, from: "b", lastAt: new Date(0).toISOString(), message: "2026-01-31T12:00:00.000Z" },
      ],
    } as unknown as NodeStatus,
    style,
    60_000,
  ).join("\n");
  expect(text.split(remedy).length - 1).toBe(1);
  expect(text).toContain(near?.message);
  expect(text).not.toContain("T12:00:00");
});

it("shows the progress of an index build", () => {
  const plain = (text: string): string => text;
  const status = {
    verdict: "Healthy.",
    health: "ok",
    totals: { liveEntries: 50_000, tombstones: 0, recordBytes: 1 },
    indexBuild: { entries: 12_000, entriesEstimate: 50_000 },
    startedAt: new Date(0).toISOString(),
    partners: [],
    refusedConnections: [],
  } as unknown as NodeStatus;
  const lines = statusLines(status, { bold: plain, dim: plain, good: plain, bad: plain }, 60_000);
  expect(lines).toContain("building indexes · 12,000 of about 50,000 entries");
});

it("prints a few sites and a count for each state of a large fleet", () => {
  const plain = (text: string): string => text;
  const style = { bold: plain, dim: plain, good: plain, bad: plain };
  const names = Array.from({ length: 1_000 }, (_, at) => `shop-${at}`);
  const status = {
    verdict: "In sync.",
    conditions: [{ code: "site-silent", partner: "shop-700", message: "shop-700 is overdue.", remedies: [] }],
    totals: { liveEntries: 1, tombstones: 1, recordBytes: 1 },
    startedAt: new Date(0).toISOString(),
    renewal: { successorFingerprintSha256: "AA", having: [], waitingFor: names, until: new Date(0).toISOString() },
    partners: names.map((origin, at) => ({ origin, site: {}, state: at === 900 ? "clock-skew" : "in-sync" })),
    refusedConnections: [],
  } as unknown as NodeStatus;
  const text = statusLines(status, style, 0).join("\n");
  expect(new Set(text.match(/shop-\d+/g))).toEqual(new Set([...names.slice(0, 4), "shop-700", "shop-900"]));
  expect(text).toContain("shop-2 and 997 more");
  expect(text).toContain("994 more sites");
});
