import { expect, it } from "vitest";
import { decideSwitch, isRenewalDue, OVERLAP_MS } from "./renewal-decision.js";

const DAY_MS = 86_400_000;
const NOW_MS = Date.UTC(2026, 0, 1);
const successor = { notBeforeMs: NOW_MS - 5 * 60_000 };
const current = { notAfterMs: NOW_MS + 30 * DAY_MS };
const partners = (...having: string[]) => ({ all: ["a", "b"], having: new Set(having) });

it("switches certificates once all partners have received the new certificate, or after the overlap period", () => {
  expect(decideSwitch(current, successor, partners("a"), NOW_MS)).toEqual({
    kind: "wait",
    having: ["a"],
    waitingFor: ["b"],
    untilMs: NOW_MS + OVERLAP_MS,
  });
  expect(decideSwitch(current, successor, partners("b", "a"), NOW_MS).kind).toBe("all-have-it");
  expect(decideSwitch(current, successor, { all: [], having: new Set() }, NOW_MS).kind).toBe("all-have-it");
  expect(decideSwitch(current, successor, partners("a"), NOW_MS + OVERLAP_MS - 1).kind).toBe("wait");
  expect(decideSwitch(current, successor, partners("a"), NOW_MS + OVERLAP_MS).kind).toBe("overlap-over");
});

it("does not wait for the sites of another hub, once some partner has accepted the new certificate", () => {
  const fleet = (...having: string[]) => ({ ...partners(...having), elsewhere: new Set(["b"]) });
  expect(decideSwitch(current, successor, fleet(), NOW_MS)).toMatchObject({ kind: "wait", waitingFor: ["a"] });
  expect(decideSwitch(current, successor, fleet("a"), NOW_MS).kind).toBe("all-have-it");
  expect(decideSwitch(current, successor, { ...fleet(), all: ["b"] }, NOW_MS).kind).toBe("wait");
});

it("switches certificates before the current one expires", () => {
  const soon = { notAfterMs: NOW_MS + 2 * DAY_MS };
  expect(decideSwitch(soon, successor, partners(), NOW_MS)).toMatchObject({ kind: "wait", untilMs: NOW_MS + DAY_MS });
  expect(decideSwitch({ notAfterMs: NOW_MS }, successor, partners("b"), NOW_MS).kind).toBe("overlap-over");
});

it("keeps the current certificate until a partner accepts its successor, even if the clock is years ahead", () => {
  const yearsAheadMs = NOW_MS + 4_000 * DAY_MS;
  expect(decideSwitch(current, successor, partners(), yearsAheadMs).kind).toBe("wait");
});

it("starts a renewal at the configured time before expiry, or never if renewal is disabled", () => {
  expect(isRenewalDue(current, 30 * DAY_MS, NOW_MS)).toBe(true);
  expect(isRenewalDue(current, 30 * DAY_MS, NOW_MS - 1)).toBe(false);
  expect(isRenewalDue(current, undefined, NOW_MS + 60 * DAY_MS)).toBe(false);
});
