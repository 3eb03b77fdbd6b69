import type { MemberJson, NodePartnerJson } from "@concordat/daemon";
import type { RevertOutcomeJson } from "@concordat/http-api/json";
import { describe, expect, it } from "vitest";
import { gapLines, offlineLines, revertLines } from "./revert-lines.js";

const UUID = "3f2b8c1e-9d4a-4e6f-8a7b-5c0d1e2f3a4b";

const skippedFor = (reason: RevertOutcomeJson["skippedEntries"][number]["reason"]): RevertOutcomeJson => ({
  transactions: [],
  returned: 0,
  changed: 0,
  deleted: 0,
  skipped: 1,
  entries: [],
  skippedEntries: [{ uuid: UUID, reason, attributes: [], message: "The reason." }],
});

it.each(["plan", "done"] as const)(
  "prints a remedy only for entries that were skipped because their earlier values are rejected (%s)",
  (stage) => {
    expect(revertLines(skippedFor("rejected"), stage).join("\n")).toMatch(/remove the cause, and run the revert again/);
    expect(revertLines(skippedFor("changed-since"), stage).at(-1)).toBe(`    ${UUID}  The reason.`);
  },
);

const NOW = new Date("2026-11-27T12:00:00.000Z");
it("warns about missing history only if the selected period starts before the oldest history record", () => {
  const outcome = skippedFor("unrecorded");
  expect(gapLines(outcome, NOW)).toEqual([]);
  expect(gapLines({ ...outcome, recordsSince: "2026-11-20T12:00:00.000000Z" }, NOW)[0]).toContain("2026-11-2");
});

const [A, B, C] = ["repl://a:1", "repl://b:1", "repl://c:1"];

const ago = (seconds: number): string => new Date(NOW.getTime() - seconds * 1_000).toISOString();

const link = (origin: string, state: string, more: object = {}) =>
  ({ origin, state, direction: "both", ...more }) as NodePartnerJson;

const member = (origin: string, more: Partial<MemberJson> = {}): MemberJson => ({
  id: origin,
  origin,
  role: "writer",
  isSelf: false,
  certificates: [],
  ...more,
});

/** Returns a member whose report is `ageSeconds` old. `links` holds the states of the member's links, by origin. */
const reporting = (origin: string, links: Record<string, string> = {}, ageSeconds = 5): MemberJson => {
  const pullsFrom = Object.entries(links).map(([origin, state]) => ({ origin, state }));
  return member(origin, { report: { at: ago(ageSeconds), version: "1", certificateEnds: ago(0), pullsFrom } });
};

const shop = (isOnline: boolean): MemberJson =>
  member("shop", { contact: { isOnline, follows: A, writesWaitingAt: [], isOverdue: false } });

/** Returns the nodes that the offline warning lists when the revert runs on node B. */
const named = (partners: NodePartnerJson[], ...others: MemberJson[]): (string | undefined)[] =>
  offlineLines({ partners }, [member(B, { isSelf: true }), ...others], NOW)
    .slice(1)
    .map((line) => line.trim().split(" ")[0]);

describe("the warning about offline nodes", () => {
  const toA = link(A, "in-sync");

  it("warns about a site that follows another full node only if the site is offline", () => {
    const partners = [toA, link("shop", "away")];
    expect(named(partners, reporting(A), shop(true))).toEqual([]);
    expect(named(partners, reporting(A, { shop: "in-sync" }), shop(false))).toEqual(["shop"]);
  });

  it("warns about an outbound-only node that uses another full node only if it has disconnected", () => {
    const partners = [toA, link("laptop", "away", { lag: { seconds: 0, secondsMax: 12 } })];
    expect(named(partners, reporting(A, { laptop: "in-sync" }), reporting("laptop"))).toEqual([]);
    expect(named(partners, reporting(A, { laptop: "away" }), reporting("laptop"))).toEqual(["laptop"]);
  });

  it("does not warn about nodes whose writes arrive through a chain of relays", () => {
    const c = { ...reporting(C, { laptop: "in-sync" }), answers: false };
    expect(named([toA, link(C, "unreachable")], reporting(A, { [C]: "in-sync" }), c, reporting("laptop"))).toEqual([]);
  });

  it("warns about a node whose report is stale or whose link just failed, even if a relay reports it in sync", () => {
    const relay = reporting(A, { [C]: "in-sync" });
    expect(named([toA], relay, reporting(C, {}, 90))).toEqual([C]);
    const failed = link(C, "unreachable", { lag: { seconds: 0, secondsMax: 3 } });
    expect(named([toA, failed], relay, reporting(C))).toEqual([C]);
  });

  it("warns about nodes behind a relay that this node does not pull from", () => {
    const others = [reporting(A, { [C]: "in-sync" }), reporting(C), shop(true)];
    expect(named([link(A, "paused")], ...others)).toEqual([A, C, "shop"]);
  });

  it("does not warn about a read-only node, or about a member whose link uses its former origin", () => {
    expect(named([toA], member(C, { formerOrigins: [A] }), member("kiosk", { role: "reader" }))).toEqual([]);
  });
});
