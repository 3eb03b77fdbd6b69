import type { LinkState, PartnerStatus } from "@concordat/replica";
import { describe, expect, it } from "vitest";
import { DEFAULT_THRESHOLDS, type NodeFacts, type SiteFacts } from "../health/health-facts.js";
import { partner, status } from "../testing/replica-status.js";
import { statusJson } from "./status-json.js";

const HQ = "repl://hq:8444";
const AREAS = { attribute: "area", reads: ["all"], writes: ["all"] };

const shop = (origin: string, state: LinkState, more: Partial<PartnerStatus> = {}): PartnerStatus =>
  partner(state, { origin, site: AREAS, isPulling: state !== "away", ...more });

const site = (name: string, more: Partial<SiteFacts> = {}): SiteFacts => ({
  name,
  isOnline: false,
  lastSeenAtMs: 0,
  follows: HQ,
  expectEveryMs: undefined,
  isOverdue: false,
  ...more,
});

const nodeWith = (sites: readonly SiteFacts[]): NodeFacts => ({
  nowMs: 0,
  upSeconds: 0,
  version: "1",
  origin: HQ,
  pins: new Map(),
  refused: [],
  isDiskFull: false,
  thresholds: DEFAULT_THRESHOLDS,
  sites,
});

const ONLINE = [shop("basel", "in-sync"), shop("bern", "in-sync")];
const ELSEWHERE = { isOnline: true, follows: "repl://other:8444" };

describe("the status summary of a full node with sites", () => {
  it.each<[string, PartnerStatus[], SiteFacts[], string]>([
    ["all are online", [], [], "In sync with both partners"],
    ["one is offline", [shop("zug", "away")], [site("zug")], "In sync with 2 of 3 partners (zug is offline)"],
    [
      "one that only reads is offline",
      [shop("kiosk", "supply-only", { isPulling: false })],
      [site("kiosk")],
      "In sync with 2 of 3 partners (kiosk is offline)",
    ],
    [
      "one follows another node",
      [shop("zug", "away")],
      [site("zug", ELSEWHERE)],
      "In sync with 2 partners (1 site follows another node)",
    ],
    [
      "many are offline, and one is fetching a new copy",
      [...["a", "b", "c", "d"].map((name) => shop(name, "away")), shop("zug", "away", { isPulling: true })],
      [],
      "In sync with 2 of 7 partners and catching up with 1 (4 are offline)",
    ],
    [
      "a read-only full node is not pulling",
      [partner("supply-only", { isPulling: false, hasOwnChanges: true })],
      [],
      "In sync with 2 partners",
    ],
  ])("summarises the state of the sites when %s", (_, others, sites, verdict) => {
    expect(statusJson(status([...ONLINE, ...others]), "1", nodeWith(sites))).toMatchObject({
      verdict: `${verdict}, holding 1,234 entries.`,
      health: "ok",
    });
  });

  it.each([
    [1, "shop-0 has been offline for longer than expected"],
    [1_000, "1,000 sites have been offline for longer than expected"],
  ])("reports %i overdue sites as one condition", (count, headline) => {
    const overdue = { expectEveryMs: 36 * 3_600_000, isOverdue: true };
    const sites = Array.from({ length: count }, (_, at) => site(`shop-${at}`, overdue));
    expect(statusJson(status(ONLINE), "1", nodeWith(sites))).toMatchObject({
      verdict: `Attention: ${headline}; holding 1,234 entries.`,
      conditions: [{ code: "site-silent", message: expect.stringContaining(count === 1 ? "every 36 h" : "shop-0") }],
    });
  });
});

it("the status summary shows the site's name if a node's only site is offline", () => {
  const { verdict } = statusJson(status([shop("zug", "away")]), "1", nodeWith([site("zug")]));
  expect(verdict).toBe("No partner is connected at the moment (zug is offline), holding 1,234 entries.");
});

it("a site's status summary considers only the site's current hub", () => {
  const partners = [partner("in-sync", { origin: HQ }), partner("away")];
  const { verdict } = statusJson({ ...status(partners), site: { ...AREAS, follows: HQ } }, "1");
  expect(verdict).toBe(`In sync with ${HQ}, holding 1,234 entries in the area all.`);
});

it("the status omits the sites' version vectors if the node has too many partners", () => {
  const listed = (count: number): number => {
    const sites = Array.from({ length: count }, (_, at) =>
      shop(`shop-${at}`, "in-sync", { acknowledgedRuv: new Map() }),
    );
    const { partners } = statusJson(status([partner("in-sync", { acknowledgedRuv: new Map() }), ...sites]), "1");
    return partners.filter(({ acknowledged }) => acknowledged).length;
  };
  expect([listed(254), listed(255)]).toEqual([255, 1]);
});
