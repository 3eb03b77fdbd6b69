import type { ReplicaStatus } from "@concordat/replica";
import { shellWord } from "@concordat/storage/operating-system";
import { describe, expect, it } from "vitest";
import { partner, status } from "../testing/replica-status.js";
import { healthOf } from "./conditions.js";
import { DEFAULT_THRESHOLDS, type NodeFacts, type SiteFacts } from "./health-facts.js";
import { remedyText } from "./remedy.js";

const [HUB, OTHER_HUB] = ["repl://b:8444", "repl://c:8444"];
const AREAS = { attribute: "area", reads: ["all", "shop"], writes: ["shop"] };
const AT_SITE = { site: { ...AREAS, follows: HUB } };

const reported = (of: ReplicaStatus, facts: Partial<NodeFacts>) => {
  const pins = new Map([[HUB, { accepted: [], isOutdated: false, isMember: true }]]);
  const basics = { nowMs: 0, upSeconds: 0, version: "1", origin: "shop", refused: [], isDiskFull: false };
  const node = { ...basics, pins, thresholds: DEFAULT_THRESHOLDS, ...facts };
  return healthOf({ status: of, node }).conditions.map(({ code, message, remedy }) => ({
    code,
    message,
    remedy: remedyText(remedy),
  }));
};

const site = (name: string, more: Partial<SiteFacts>): SiteFacts => ({
  name,
  isOnline: true,
  lastSeenAtMs: 0,
  follows: OTHER_HUB,
  expectEveryMs: undefined,
  isOverdue: false,
  ...more,
});

const reporting = (name: string, code: string, severity = "degraded"): SiteFacts =>
  site(name, { health: { atMs: 0, conditions: [{ code, severity }] } });

describe("on a site", () => {
  it.each([
    [[HUB], `on ${HUB}: concordat invite --reads ${shellWord("all,shop")} --writes shop, then concordat join TOKEN`],
    [[HUB, OTHER_HUB], `on ${OTHER_HUB}: concordat invite, then on ${HUB}: concordat join TOKEN`],
  ])("a site's remedy runs the invite command on one of the administrators %j", (administrators, steps) => {
    const [found] = reported(status([partner("certificate-not-pinned")], AT_SITE), { administrators });
    expect(found?.remedy).toContain(steps);
  });

  it.each(["domain-mismatch", "no-overlap"] as const)(
    "the remedy for %s never refreshes a full node from a site",
    (state) => {
      const [found] = reported(status([partner(state)], AT_SITE), { administrators: [HUB] });
      expect(found?.remedy).not.toMatch(/--from shop|--keep-local-changes/);
    },
  );

  it("a site directs the operator to a full node for administrator recovery and backup setup", () => {
    const facts = { succession: {}, topologyBackups: { isKnown: true } };
    expect(reported(status([partner("in-sync", { hasOwnChanges: true })], AT_SITE), facts)).toMatchObject([
      { code: "administrator-missing", remedy: expect.stringMatching(/^on a full node: concordat members recover/) },
      { code: "no-backups", remedy: expect.stringContaining(`on ${HUB}: concordat reload`) },
    ]);
  });

  it("a retired site reports a single condition, which does not mention the reserved area or read_only", () => {
    const retired = { site: { ...AT_SITE.site, reads: ["x.concordat/retired"], writes: [] }, readOnly: true };
    const found = reported(status([], retired), { removal: { atMs: 0, by: "itself" }, readOnlyBecause: "removed" });
    expect(found).toMatchObject([{ code: "membership-ended", message: expect.stringContaining("erased its data") }]);
    expect(found[0]?.remedy).not.toMatch(/x\.concordat|standalone/);
  });
});

describe("on a full node", () => {
  it("asks the operator to accept or reject a site's pending writes, instead of reporting lag", () => {
    const lag = { seconds: 9_999, secondsMax: 9_999, changes: undefined };
    const shop = partner("in-sync", { origin: "shop", site: AREAS, lag, hasOwnChanges: true });
    const found = reported(status([shop], { waitingWrites: { entries: 1, sites: ["shop"] } }), {});
    expect(found).toMatchObject([{ code: "writes-waiting", remedy: expect.stringMatching(/^to accept/) }]);
  });

  it("reports up to three sites with problems separately, and combines more than three into one condition", () => {
    const sites = [
      reporting("quiet", "clock-drift", "note"),
      ...["a", "b", "c"].map((one) => reporting(one, "disk-full")),
    ];
    expect(reported(status([]), { sites }).map(({ remedy }) => remedy.split(",")[0])).toEqual(
      ["a", "b", "c"].map((name) => `concordat members show ${name}`),
    );
    expect(reported(status([]), { sites: [...sites, reporting("d", "paused")] })).toMatchObject([
      { code: "site-trouble", message: expect.stringMatching(/^4 sites/) },
    ]);
  });
});
