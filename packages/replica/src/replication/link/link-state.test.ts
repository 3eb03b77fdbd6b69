import { type DomainUuid, DuplicateChangeError, type ServerUuid } from "@concordat/crdt";
import { type Blame, ProtocolError, type ProtocolErrorCode, UNWILLING_REASONS } from "@concordat/protocol";
import { StorageError } from "@concordat/storage";
import { describe, expect, test } from "vitest";
import type { PullOutcome } from "../../api/pull-outcome.js";
import type { LinkState } from "../../api/replica-status.js";
import { otherDatabase } from "../../replacement/refusals.js";
import { localTimeText } from "../../runtime/local-time.js";
import { pausedReport, reportOfError, reportOfOutcome, reportOfShownFork, reportOfSkew } from "./link-state.js";
import { CALLS } from "./remedies.js";

const ORIGIN = "repl://b.example:8444";

const stateOfCode: Readonly<Record<ProtocolErrorCode, LinkState>> = {
  frame: "protocol-error",
  frame_too_large: "protocol-error",
  shape: "protocol-error",
  unexpected_message: "protocol-error",
  clock_skew: "clock-skew",
  stream_digest: "protocol-error",
  false_claim: "protocol-error",
  peer_error: "protocol-error",
  connection_lost: "unreachable",
  timeout: "unreachable",
  closed: "unreachable",
  name_not_resolved: "name-not-resolved",
  connection_refused: "unreachable",
  version: "protocol-error",
  certificate_not_pinned: "certificate-not-pinned",
  certificate_expired: "certificate-expired",
  certificate_missing: "certificate-missing",
  certificate_refused: "certificate-refused",
  too_many_connections: "unreachable",
  paused: "paused",
  left_out: "protocol-error",
};

describe("a protocol error", () => {
  for (const [code, state] of Object.entries(stateOfCode)) {
    test(`the error ${code} maps to the link state ${state}, with a message and a remedy`, () => {
      const blame: Blame = "peer";
      const error = new ProtocolError(code as ProtocolErrorCode, "what happened", { blame });
      const report = reportOfError(error, ORIGIN);
      expect(report).toMatchObject({ state, message: "what happened" });
      expect(report.remedy).toMatch(/\w+ .*\w/);
      expect(report.remedy).not.toContain("ORIGIN");
    });
  }

  test("the remedy for a protocol error names the partner to check", () => {
    const refused = new ProtocolError("connection_refused", "nothing listens there", { blame: "network" });
    expect(reportOfError(refused, ORIGIN).remedy).toContain(ORIGIN);
  });
});

test("the report for a duplicate change ID includes the server UUID that is used twice", () => {
  const server = "33333333-3333-4333-8333-333333333333" as ServerUuid;
  const report = reportOfError(new DuplicateChangeError({ ts: 1, server }), ORIGIN);
  expect(report.state).toBe("duplicate-server-uuid");
  expect(report.remedy).toContain(server);
});

test("a full disk is reported as a local problem, with a remedy", () => {
  const report = reportOfError(new StorageError("store_full", "cannot commit to x: no space left"), ORIGIN);
  expect(report).toMatchObject({ state: "storage-full", remedy: expect.stringContaining("disk space on this node") });
  expect(report.message).toContain("no space left");
  expect(reportOfError(new StorageError("store_io", "broken"), ORIGIN).state).toBe("protocol-error");
});

test("an unrecognized error is reported with its own message, and the pull is retried", () => {
  expect(reportOfError(new Error("odd"), ORIGIN)).toMatchObject({ message: "odd", remedy: expect.any(String) });
  expect(reportOfError("odder", ORIGIN)).toMatchObject({ message: "odder", remedy: expect.any(String) });
});

const lags = [{ server: "33333333-3333-4333-8333-333333333333" as ServerUuid, seen: 5, purged: 9 }];
const seen = {
  server: "33333333-3333-4333-8333-333333333333" as ServerUuid,
  partner: "55555555-5555-4555-8555-555555555555" as ServerUuid,
  oursMicros: 5,
  theirsMicros: 9,
  partedBeforeMicros: 9,
};
const domainUuid = "44444444-4444-4444-8444-444444444444" as DomainUuid;

const outcomes: readonly (readonly [PullOutcome, LinkState])[] = [
  [{ kind: "domain-mismatch", domainUuid }, "domain-mismatch"],
  [{ kind: "refresh-required", lags }, "refresh-required"],
  [{ kind: "forked", evidence: { kind: "other-history", ...seen } }, "duplicate-server-uuid"],
  [{ kind: "forked", evidence: { kind: "same-server", ...seen } }, "duplicate-server-uuid"],
  [{ kind: "unwilling", reason: "supplier-lags", lags }, "unwilling"],
  [{ kind: "unwilling", reason: "critical", lags }, "unwilling"],
  [{ kind: "unwilling", reason: "no-overlap", lags: [] }, "no-overlap"],
  [{ kind: "unwilling", reason: "refreshing", lags: [] }, "unwilling"],
  [{ kind: "unwilling", reason: "empty", lags: [] }, "unwilling"],
];

describe("a pull that was declined", () => {
  for (const [outcome, state] of outcomes) {
    const why = outcome.kind === "unwilling" ? outcome.reason : outcome.kind === "forked" && outcome.evidence.kind;
    const name = why ? `${outcome.kind}, ${why},` : outcome.kind;
    test(`the outcome ${name} maps to the link state ${state}, with the partner's name and a remedy`, () => {
      const report = reportOfOutcome(outcome, ORIGIN);
      expect(report.state).toBe(state);
      expect(report.message).toContain(ORIGIN);
      expect(report.remedy).toMatch(/\w+ .*\w/);
    });
  }

  test("the test cases cover every reason for which a supplier can decline a pull", () => {
    const told = outcomes.flatMap(([outcome]) => (outcome.kind === "unwilling" ? [outcome.reason] : []));
    expect(told.toSorted()).toEqual([...UNWILLING_REASONS].sort());
  });
});

test("a healthy or self-correcting state has no remedy", () => {
  expect(reportOfOutcome({ kind: "up-to-date" }, ORIGIN)).toMatchObject({ state: "in-sync", remedy: undefined });
  expect(reportOfOutcome({ kind: "applied", entries: 3 }, ORIGIN)).toMatchObject({
    state: "in-sync",
    remedy: undefined,
  });
  expect(reportOfOutcome({ kind: "superseded" }, ORIGIN)).toMatchObject({ state: "catching-up", remedy: undefined });
});

test("clock skew is reported with both times, the difference and its direction", () => {
  const [early, late] = [1_700_000_000_000_000, 1_700_000_420_000_000];
  const ahead = reportOfSkew({ oursMicros: late, theirsMicros: early }, ORIGIN);
  expect(ahead).toMatchObject({ state: "clock-skew", remedy: expect.stringContaining("Synchronize the clocks") });
  expect(ahead.message).toContain(
    `7 minutes ahead of the clock of ${ORIGIN} (${localTimeText(late)} here, ${localTimeText(early)} there)`,
  );
  const behind = reportOfSkew({ oursMicros: early, theirsMicros: late }, ORIGIN);
  expect(behind.message).toContain(
    `7 minutes behind the clock of ${ORIGIN} (${localTimeText(early)} here, ${localTimeText(late)} there)`,
  );
});

test("remedies for library users never mention daemon commands", () => {
  const errors = Object.keys(stateOfCode).map(
    (code) => new ProtocolError(code as ProtocolErrorCode, "what happened", { blame: "peer" }),
  );
  const pausedThere = new ProtocolError("peer_error", "paused", { blame: "peer", cause: { code: "paused" } });
  const clocks = { oursMicros: 1, theirsMicros: 1, skewMicros: 300_000_000 };
  const reports = [
    ...[...errors, pausedThere].map((error) => reportOfError(error, ORIGIN, clocks)),
    ...outcomes.map(([outcome]) => reportOfOutcome(outcome, ORIGIN)),
    reportOfShownFork({ kind: "other-history", ...seen }, ORIGIN),
    pausedReport(ORIGIN, 1),
    otherDatabase(ORIGIN, CALLS),
  ];
  for (const { remedy } of reports)
    expect(remedy).not.toMatch(/concordat [a-z]|-replication-|server\.toml|bindaddress|--/);
});

test("link messages format timestamps as local times", () => {
  const server = "00000000-0000-4000-8000-000000000001" as ServerUuid;
  const micros = 1_800_000_000_000_000;
  const lags = [{ server, seen: micros, purged: micros + 1 }];
  const evidence = { kind: "later-change", server, oursMicros: micros, theirsMicros: micros } as const;
  const outcomes = [
    { kind: "refresh-required", lags },
    ...UNWILLING_REASONS.map((reason) => ({ kind: "unwilling", reason, lags })),
    { kind: "forked", evidence },
  ] as unknown as PullOutcome[];
  const told = outcomes.map((outcome) => reportOfOutcome(outcome, ORIGIN).message);
  told.push(reportOfError(new DuplicateChangeError({ ts: micros, server }), ORIGIN).message);
  expect(told.filter((message) => /\d{13}/.test(message))).toEqual([]);
  expect(told.join()).toContain(localTimeText(micros));
});
