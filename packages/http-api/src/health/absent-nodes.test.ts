import type { PartnerStatus, ReplicaStatus } from "@concordat/replica";
import { expect, it } from "vitest";
import { partner, status } from "../testing/replica-status.js";
import { healthOf } from "./conditions.js";
import { DEFAULT_THRESHOLDS, type NodeFacts } from "./health-facts.js";
import { remedyText } from "./remedy.js";

const NOW_MS = Date.parse("2026-06-01T12:00:00Z");
const DAY_MS = 86_400_000;
const [A, B, C] = ["repl://a:8444", "repl://b:8444", "repl://c:8444"] as const;

const pin = (daysLeft: number) => ({
  accepted: [{ fingerprintSha256: `${daysLeft}`, notBeforeMs: 0, notAfterMs: NOW_MS + daysLeft * DAY_MS }],
  isOutdated: false,
  isMember: true,
});

/** Returns the conditions of the node C, in a cluster whose administrators are A and B. */
const conditionsOf = (
  links: readonly PartnerStatus[],
  more: Partial<ReplicaStatus>,
  facts: Partial<NodeFacts> = {},
) => {
  const node: NodeFacts = {
    nowMs: NOW_MS,
    upSeconds: 9_999,
    version: "1.2.3",
    origin: C,
    pins: new Map([A, B].map((origin, at) => [origin, pin(10 + at)])),
    administrator: A,
    administrators: [A, B],
    refused: [],
    isDiskFull: false,
    thresholds: DEFAULT_THRESHOLDS,
    ...facts,
  };
  const { conditions, ofLinks } = healthOf({ status: status(links, more), node });
  return [...conditions, ...ofLinks.values()];
};

const link = (origin: string, state: PartnerStatus["state"], more: Partial<PartnerStatus> = {}) =>
  partner(state, { origin, hasOwnChanges: true, ...more });

const QUOTA_OF_A = { siteQuotas: [{ origin: A, isReached: true, message: "", remedy: "", writers: 8, writersMax: 8 }] };

const removalOfA = (...links: PartnerStatus[]): string =>
  remedyText(
    conditionsOf(links, QUOTA_OF_A)
      .find(({ code }) => code === "site-quota-reached")
      ?.remedy.slice(1) ?? [],
  );

it.for(["unreachable", "away", "paused"] as const)("lets the other administrator remove one that is %s", (state) => {
  expect(removalOfA(link(A, state), link(B, "in-sync"))).toContain(`on ${B}: concordat members remove ${A}`);
});

it("lets the last survivor become an administrator before it removes a member", () => {
  expect(removalOfA(link(A, "unreachable"), link(B, "name-not-resolved"))).toContain(
    `concordat members recover --yes, then concordat members remove ${A}`,
  );
});

it("uses an administrator that still pulls, although its port is closed", () => {
  const closed = link(B, "unreachable", { isPulling: true });
  expect(removalOfA(link(A, "unreachable"), closed)).toContain(`on ${B}: concordat members remove ${A}`);
});

const MANY_PROBLEMS: Partial<NodeFacts> = {
  readOnlyBecause: "reader",
  isCopied: true,
  copiedCallers: ["laptop"],
  removal: { atMs: NOW_MS, by: A },
  topologyBackups: { isKnown: true },
  routeFaults: [{ message: "An area is missing.", remedy: ["members", "areas", "shop"], severity: "degraded" }],
  sites: [{ name: "shop", isOnline: false, isOverdue: true, lastSeenAtMs: 0, follows: A, expectEveryMs: DAY_MS }],
  tokens: [
    {
      name: "till",
      nextName: "till-2",
      scope: "write",
      everywhere: true,
      notBeforeMs: 0,
      notAfterMs: NOW_MS + DAY_MS,
      usedAtMs: NOW_MS,
    },
  ],
};

const behind = { type: "allow-pull", behindBy: { seconds: 999, changes: 1 } } as const;
const SITE = { site: { attribute: "area", follows: A, reads: ["shop"], writes: ["shop"] } };

it.for<[string, PartnerStatus[], Partial<ReplicaStatus>, Partial<NodeFacts>, string[]]>([
  ["one administrator", [link(A, "unreachable"), link(B, "in-sync")], {}, {}, [A]],
  ["both administrators", [link(A, "unreachable"), link(B, "unreachable")], {}, {}, [A, B]],
  ["the only administrator", [link(A, "unreachable")], {}, { administrators: [A] }, [A]],
  ["a member that it only supplies", [link(A, "supply-only", behind)], {}, { unresponsive: [A] }, [A]],
  ["its hub", [link(A, "unreachable")], SITE, { unresponsive: [A, B] }, [A, B]],
])("runs no command of any remedy on a lost node, after losing %s", ([, links, more, facts, lost]) => {
  const conditions = conditionsOf(links, { ...QUOTA_OF_A, readOnly: true, ...more }, { ...MANY_PROBLEMS, ...facts });
  expect(new Set(conditions.map(({ code }) => code)).size).toBeGreaterThan(8);
  const steps = conditions.flatMap(({ remedy }) => remedy.flatMap((way) => way.steps));
  expect(steps.filter(({ act, on = "" }) => act === "run" && lost.includes(on))).toEqual([]);
});

it("prefers an administrator with a working link to one whose state is unknown", () => {
  const conditions = conditionsOf([link(B, "in-sync", { connected: true })], { readOnly: true }, MANY_PROBLEMS);
  const commands = conditions.flatMap(({ remedy }) => remedy.flatMap(({ steps }) => steps));
  const elsewhere = commands.filter(({ argv = [], on }) => on && ["members", "token"].includes(argv[1] ?? ""));
  expect(new Set(elsewhere.map(({ on }) => on))).toEqual(new Set([B]));
});
