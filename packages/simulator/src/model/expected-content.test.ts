import { NO_LINEAGE, type ServerUuid } from "@concordat/crdt";
import { describe, expect, test } from "vitest";
import { whyNotShown } from "./expected-content.js";
import type { AttributeOperation, Effect, RecordedChange } from "./history.js";

const at = (ts: number, effect: Effect, mayBeMissing = false): AttributeOperation => ({
  change: { ts, server: `server-${ts}` as ServerUuid, node: 0, operations: [], status: "acknowledged", mayBeMissing },
  effect,
});
const isCertain = ({ mayBeMissing }: RecordedChange): boolean => !mayBeMissing;
const claimed = { isCertain, isPurged: () => false };
const title = (value: string | undefined): Effect => ({ kind: "register", value });

describe("a register", () => {
  test("a register must contain the value of the newest write", () => {
    const writes = [at(1, title("a")), at(2, title("b"))];
    expect(whyNotShown("b", writes, claimed)).toBeUndefined();
    expect(whyNotShown("a", writes, claimed)).toContain("the newest write was");
    expect(whyNotShown("c", writes, claimed)).toContain("the newest write was");
  });

  test("a register may have the value of a newer write whose outcome is uncertain", () => {
    const writes = [at(1, title("a")), at(2, title(undefined), true)];
    expect(whyNotShown("a", writes, claimed)).toBeUndefined();
    expect(whyNotShown(undefined, writes, claimed)).toBeUndefined();
  });
});

test("a purged removal hides only the writes that its writer had seen", () => {
  const purged = { isCertain, isPurged: () => true };
  const removal = at(3, title(undefined));
  const known = { ruv: new Map([["server-1" as ServerUuid, { seen: 1, purged: 0, lineage: NO_LINEAGE }]]) };
  const knowing = { ...removal, change: { ...removal.change, before: { ...known, early: new Set<string>() } } };
  const writes = [at(1, title("a")), at(2, title("b")), knowing];
  expect(whyNotShown("b", writes, purged)).toBeUndefined();
  expect(whyNotShown("b", writes, claimed)).toContain("the newest write was");
  expect(whyNotShown("a", writes, purged)).toContain("the newest write was");
  expect(whyNotShown(undefined, writes, purged)).toBeUndefined();
});

test("an older value may win in a UUID with several creations only if a rejoin could have rewritten it", () => {
  const rejoined = { ...claimed, hasSeveral: true, rewrittenAfterMicros: 2 };
  const [older, newer] = [at(1, title("a")), at(2, title("b"))];
  const known = { ruv: new Map([["server-1" as ServerUuid, { seen: 1, purged: 0, lineage: NO_LINEAGE }]]) };
  const replacing = { ...newer, change: { ...newer.change, before: { ...known, early: new Set<string>() } } };
  expect(whyNotShown("a", [older, newer], rejoined)).toBeUndefined();
  expect(whyNotShown("a", [older, replacing], rejoined)).toContain("the newest write was");
  expect(whyNotShown("a", [older, newer], { ...rejoined, rewrittenAfterMicros: 1 })).toContain("the newest write was");
  expect(whyNotShown("a", [older, newer], { ...rejoined, hasSeveral: false })).toContain("the newest write was");
  expect(whyNotShown(undefined, [older, newer], rejoined)).toContain("the newest write was");
});

test("each element of a set is checked separately", () => {
  const writes = [
    at(1, { kind: "set", present: ["x", "y"], absent: [] }),
    at(2, { kind: "set", present: [], absent: ["x"] }),
  ];
  expect(whyNotShown(["y"], writes, claimed)).toBeUndefined();
  expect(whyNotShown(["x", "y"], writes, claimed)).toContain("removed at 2");
  expect(whyNotShown(undefined, writes, claimed)).toContain("added at 1");
  expect(whyNotShown(["y", "z"], writes, claimed)).toContain("nobody added");
});

test("each key of a map is checked separately", () => {
  const writes = [
    at(1, { kind: "map", values: { k: 1 }, removed: [] }),
    at(3, { kind: "map", values: {}, removed: ["k"] }),
  ];
  expect(whyNotShown(undefined, writes, claimed)).toBeUndefined();
  expect(whyNotShown({ k: 1 }, writes, claimed)).toContain("key k");
});

test("a counter must equal the sum of all guaranteed increments plus any subset of the uncertain increments", () => {
  const writes = [
    at(1, { kind: "counter", amount: 5 }),
    at(2, { kind: "counter", amount: -2 }),
    at(3, { kind: "counter", amount: 7 }, true),
  ];
  expect(whyNotShown(3, writes, claimed)).toBeUndefined();
  expect(whyNotShown(10, writes, claimed)).toBeUndefined();
  expect(whyNotShown(5, writes, claimed)).toContain("add up to 3");
});

test("an attribute with two merge types may have any value, but an attribute that was never written must be absent", () => {
  expect(whyNotShown("a", [at(1, title("b")), at(2, { kind: "counter", amount: 1 })], claimed)).toBeUndefined();
  expect(whyNotShown("a", [], claimed)).toContain("nobody wrote");
});
