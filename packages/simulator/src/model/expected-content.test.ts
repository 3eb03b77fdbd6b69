import { NO_LINEAGE, type ServerUuid, type Uuid, type Value } from "@concordat/crdt";
import { describe, expect, test } from "vitest";
import type { AttributeHistory, Claimed } from "./attribute-history.js";
import { whyNotShown } from "./expected-content.js";
import type { AttributeOperation, Effect, RecordedChange } from "./history.js";

const at = (ts: number, effect: Effect, mayBeMissing = false): AttributeOperation => ({
  change: { ts, server: `server-${ts}` as ServerUuid, node: 0, operations: [], status: "acknowledged", mayBeMissing },
  effect,
});
const title = (value: string | undefined): Effect => ({ kind: "register", value });

/** Returns the same operation by a writer that had seen the `earlier` operations. */
const knowing = ({ change, effect }: AttributeOperation, ...earlier: AttributeOperation[]): AttributeOperation => {
  const ruv = new Map(
    earlier.map(({ change }) => [change.server, { seen: change.ts, purged: 0, lineage: NO_LINEAGE }]),
  );
  return { change: { ...change, before: { ruv, early: new Set() } }, effect };
};

const claimed: Claimed = {
  isCertain: ({ mayBeMissing }) => !mayBeMissing,
  hasRestamped: () => false,
  isPurged: () => false,
  haveSameTrace: () => false,
  isListed: () => false,
  exempt: () => true,
};
const purged = { ...claimed, isPurged: () => true };

const creation = (operations: readonly AttributeOperation[], ...deletes: RecordedChange[]): AttributeHistory => ({
  creation: { uuid: "entry" as Uuid, ts: 0, server: "creator" as ServerUuid },
  operations,
  deletes,
  liveness: deletes.length > 0 ? "deleted" : "live",
});

const whyNot = (shown: Value | undefined, operations: readonly AttributeOperation[], known = claimed) =>
  whyNotShown(shown, [creation(operations)], known);

describe("a register", () => {
  test("a register must contain the value of the newest write", () => {
    const writes = [at(1, title("a")), at(2, title("b"))];
    expect(whyNot("b", writes)).toBeUndefined();
    expect(whyNot("a", writes)).toContain("the newest write was");
    expect(whyNot("c", writes)).toContain("the newest write was");
  });

  test("a register may have the value of a newer write whose outcome is uncertain", () => {
    const writes = [at(1, title("a")), at(2, title(undefined), true)];
    expect(whyNot("a", writes)).toBeUndefined();
    expect(whyNot(undefined, writes)).toBeUndefined();
  });
});

test("a purged removal hides the earlier writes that its writer had not seen", () => {
  const first = at(1, title("a"));
  const writes = [first, at(2, title("b")), knowing(at(3, title(undefined)), first)];
  expect(whyNot("b", writes, purged)).toContain("the newest write was");
  expect(whyNot("b", writes)).toContain("the newest write was");
  expect(whyNot("a", writes, purged)).toContain("the newest write was");
  expect(whyNot(undefined, writes, purged)).toBeUndefined();
});

test("an element that has the trace of a purged removal may be missing only if it is listed", () => {
  const writes = [
    at(1, { kind: "set", present: ["a"], absent: [] }),
    at(2, { kind: "set", present: [], absent: ["b"] }),
  ];
  const colliding = { ...purged, haveSameTrace: () => true };
  expect(whyNot(undefined, writes, { ...colliding, isListed: (part) => part === "a" })).toBeUndefined();
  expect(whyNot(undefined, writes, colliding)).toContain("the newest write was");
  expect(whyNot(undefined, writes, { ...purged, isListed: () => true })).toContain("the newest write was");
});

test("a write with a corrected timestamp replaces the values that its writer had seen", () => {
  const first = at(1, title("a"));
  const writes = [first, at(2, title("b")), knowing(at(900, title("c"), true), first)];
  const restamped: Claimed = { ...claimed, hasRestamped: ({ ts }) => ts === 900 };
  expect(whyNot("b", writes, restamped)).toBeUndefined();
  expect(whyNot("c", writes, restamped)).toBeUndefined();
  expect(whyNot("a", writes.toSpliced(1, 1), restamped)).toBeDefined();
});

describe("a UUID with several creations", () => {
  const [older, newer] = [at(1, title("a")), at(2, title("b"))];
  const write = knowing(at(3, title("c")), older, newer);
  const emptied = creation([newer, { ...write, effect: title(undefined) }]);
  const { change: deletion } = knowing(at(4, title(undefined)), older);

  test("the newest write wins among the creations, even if it is a removal", () => {
    expect(whyNotShown("a", [creation([older]), creation([newer])], purged)).toBeDefined();
    const revoked = [creation([older]), creation([newer, at(3, title(undefined))])];
    expect([undefined, "a", "b"].filter((value) => !whyNotShown(value, revoked, claimed))).toEqual([undefined]);
  });

  test.each([
    ["both creations are live", [creation([older, write]), emptied]],
    ["a concurrent deletion covers only the first creation", [creation([older, write], deletion), emptied]],
  ])("a write that replaced both values is the only possible result if %s", (_, creations) => {
    expect([undefined, "a", "b", "c", "d"].filter((value) => !whyNotShown(value, creations, claimed))).toEqual(["c"]);
  });

  test("a stored default loses to an earlier value or removal in another creation", () => {
    const defaulted = creation([at(5, { kind: "register", value: "d", isDefault: true })]);
    const possibleWith = (...operations: AttributeOperation[]) =>
      [undefined, "a", "d"].filter((value) => !whyNotShown(value, [creation(operations), defaulted], claimed));
    expect(possibleWith()).toEqual(["d"]);
    expect(possibleWith(older)).toEqual(["a"]);
    expect(possibleWith(older, knowing(at(2, title(undefined)), older))).toEqual([undefined]);
  });

  test("a counter excludes the increments of a deleted creation", () => {
    const [two, five] = [at(1, { kind: "counter", amount: 2 }), at(2, { kind: "counter", amount: 5 })];
    const creations = [creation([two], deletion), creation([five])];
    expect([2, 5, 7].filter((value) => !whyNotShown(value, creations, claimed))).toEqual([5]);
  });
});

test("an element may be missing if it has the same trace as a later removal that has been purged", () => {
  const writes = [
    at(1, { kind: "set", present: ["x"], absent: [] }),
    at(2, { kind: "set", present: [], absent: ["y"] }),
  ];
  const listed = { haveSameTrace: () => true, isListed: () => true };
  expect(whyNot(undefined, writes, { ...purged, ...listed })).toBeUndefined();
  expect(whyNot(undefined, writes, { ...claimed, ...listed })).toBeDefined();
  expect(whyNot(undefined, writes, purged)).toBeDefined();
});

test("each element of a set is checked separately", () => {
  const writes = [
    at(1, { kind: "set", present: ["x", "y"], absent: [] }),
    at(2, { kind: "set", present: [], absent: ["x"] }),
  ];
  expect(whyNot(["y"], writes)).toBeUndefined();
  expect(whyNot(["x", "y"], writes)).toContain("nothing at 2");
  expect(whyNot(undefined, writes)).toContain("at 1");
  expect(whyNot(["y", "z"], writes)).toContain("was none");
});

test("each key of a map is checked separately", () => {
  const writes = [
    at(1, { kind: "map", values: { k: 1 }, removed: [] }),
    at(3, { kind: "map", values: {}, removed: ["k"] }),
  ];
  expect(whyNot(undefined, writes)).toBeUndefined();
  expect(whyNot({ k: 1 }, writes)).toContain("key k");
});

test("a counter must equal the sum of all guaranteed increments plus any subset of the uncertain increments", () => {
  const writes = [
    at(1, { kind: "counter", amount: 5 }),
    at(2, { kind: "counter", amount: -2 }),
    at(3, { kind: "counter", amount: 7 }, true),
  ];
  expect(whyNot(3, writes)).toBeUndefined();
  expect(whyNot(10, writes)).toBeUndefined();
  expect(whyNot(5, writes)).toContain("add up to 3");
});

test("an attribute with two merge types may have only values that were written", () => {
  const writes = [at(1, title("b")), at(2, { kind: "counter", amount: 1 })];
  expect(["a", "b", 1, 2].filter((value) => !whyNot(value, writes))).toEqual(["b", 1]);
});

test("an attribute that was never written must be absent", () => {
  expect(whyNot("a", [])).toContain("nobody wrote");
});
