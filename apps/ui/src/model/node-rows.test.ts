import type { MemberJson, NodePartnerJson } from "@concordat/daemon";
import { describe, expect, it } from "vitest";
import { memberAnswer, overviewAnswer, partnerAnswer, peerAnswer, siteAnswer } from "../testing/status-answer.js";
import { capabilitiesIn } from "./capabilities.js";
import { nodeActions } from "./node-actions.js";
import { type NodeRow, nodeRows } from "./node-rows.js";

const B = "repl://b:8444";
const EARLIER = "2026-11-27T11:00:00.000Z";
const AWAY = { state: "away", connected: false } as const;

const rowOf = (member: MemberJson | undefined, partner?: NodePartnerJson): NodeRow =>
  nodeRows(overviewAnswer(member ? [member] : [], partner ? [partner] : []))[1] as NodeRow;

const contact = (more: object) => ({ contact: { isOnline: true, isOverdue: false, writesWaitingAt: [], ...more } });
const report = (at: string, more = {}) => ({
  report: { at, version: "1", certificateEnds: at, pullsFrom: [], ...more },
});

describe("nodeRows", () => {
  it("returns one row for a node that is both a member and a partner, even if the partner uses a former origin", () => {
    const members = [memberAnswer(B), memberAnswer("repl://new:1", { formerOrigins: ["repl://old:1"] })];
    const partners = [B, "repl://old:1", "repl://pinned:1"].map((origin) => partnerAnswer(origin));
    expect(nodeRows(overviewAnswer(members, partners)).map(({ label, partner }) => [label, partner?.origin])).toEqual([
      ["a.example:8444", undefined],
      ["b:8444", B],
      ["new:1", "repl://old:1"],
      ["pinned:1", "repl://pinned:1"],
    ]);
  });

  it("shows a powered-off site as offline, without a green tick or a lag of 0", () => {
    const link = partnerAnswer("zug", { ...AWAY, behindBy: { seconds: 0, changes: 0 } });
    const row = rowOf(siteAnswer("zug", contact({ isOnline: false, lastSeenAt: EARLIER })), link);
    expect(row).toMatchObject({ state: "Offline", tone: "neutral", lastSeenAt: EARLIER, lagMs: undefined });
  });

  it("shows a site as offline despite a recent report if the daemon provides no contact information", () => {
    const row = rowOf(siteAnswer("zug", report("2026-11-27T11:59:59.000Z")), partnerAnswer("zug", AWAY));
    expect(row).toMatchObject({ state: "Offline", isOnline: false });
  });

  it("shows a site that is connected to another full node as online, and ignores the lag of its idle link", () => {
    const link = partnerAnswer("zug", { ...AWAY, behindBy: { seconds: 900, changes: 3 } });
    expect(rowOf(siteAnswer("zug", contact({ follows: B })), link)).toMatchObject({
      state: "Online",
      lagMs: undefined,
    });
  });

  it.each([
    ["Overdue", "trouble", siteAnswer("zug", contact({ isOnline: false, isOverdue: true })), undefined],
    ["Writes waiting", "warning", siteAnswer("zug", contact({ writesWaitingAt: [B] })), undefined],
    ["Retiring", "under-way", siteAnswer("zug", { isRetiring: true }), undefined],
    ["Not responding", "trouble", memberAnswer(B, { answers: false }), undefined],
    ["Reports a problem", "warning", memberAnswer(B, { answers: true, ...report(EARLIER, { worst: "x" }) }), undefined],
    ["Not connected", "neutral", memberAnswer(B, report(EARLIER)), partnerAnswer(B, AWAY)],
    ["Domain mismatch", "trouble", undefined, partnerAnswer(B, { state: "domain-mismatch" })],
    ["Catching up", "under-way", undefined, partnerAnswer(B, { state: "catching-up" })],
  ])("reports a node's state as %s", (state, tone, member, partner) => {
    expect(rowOf(member, partner)).toMatchObject({ state, tone });
  });

  it("shows the larger of the incoming and outgoing lag, and the version of a partner that is not a member", () => {
    const lags = { lag: { seconds: 2 }, behindBy: { seconds: 5, changes: 1 } };
    const row = rowOf(undefined, partnerAnswer(B, { ...lags, peer: peerAnswer("x") }));
    expect(row).toMatchObject({ lagMs: 5_000, version: "0.1.0" });
  });
});

describe("nodeActions", () => {
  const none = capabilitiesIn(overviewAnswer([], []));
  const writer = { ...none, operate: true };
  const administrator = { ...writer, manageMembers: true };
  const offered = (row: NodeRow, can = administrator): string[] =>
    Object.entries(nodeActions(row, can)).flatMap(([name, isOffered]) => (isOffered ? name : []));
  const full = rowOf(memberAnswer(B), partnerAnswer(B));
  const site = rowOf(siteAnswer("zug"), partnerAnswer("zug"));

  it("never offers to refresh from a site, or to promote or rename it", () => {
    expect(offered(full)).toEqual(["pause", "refresh", "rename", "promote", "remove"]);
    expect(offered(site)).toEqual(["pause", "changeSite", "remove"]);
  });

  it("offers only the actions that the node's role and read-only mode allow", () => {
    expect(offered(full, writer)).toEqual(["pause", "refresh"]);
    expect(offered(full, none)).toEqual([]);
  });

  it("does not offer a refresh over a paused or supply-only link", () => {
    for (const link of [{ state: "paused" }, { direction: "supply" }] as const)
      expect(offered(rowOf(undefined, partnerAnswer(B, link)))).toEqual(["pause"]);
  });
});
