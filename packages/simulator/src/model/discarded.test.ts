import { type EntryState, elementKey, type ServerUuid, type Uuid, uuidToBytes } from "@concordat/crdt";
import { encodeEntry, encodeValue } from "@concordat/protocol";
import type { DiscardedEntry } from "@concordat/replica";
import { expect, test } from "vitest";
import { isExported, isGone } from "./discarded.js";
import type { CreationHistory, Effect, RecordedChange, RecordedOperation } from "./history.js";

const uuid = "00000000-0000-4000-8000-000000000001" as Uuid;
const server = "11111111-0000-4000-8000-000000000000" as ServerUuid;
const creation = { uuid, ts: 1, server };
const change = { ts: 7, server };
const write = (effect: Effect): RecordedOperation => ({ kind: "attribute", creation, attribute: "tags", effect });

/** Returns a discarded entry with the visible `attributes`, whose state has a title that was written at `ts`. */
const entry = (attributes: DiscardedEntry["attributes"], ts = 2): DiscardedEntry => {
  const register = { changeId: { ts, server }, value: encodeValue("a"), context: new Map(), siblings: [] };
  const state: EntryState = {
    kind: "live",
    uuid,
    createdAt: creation,
    conflictOf: undefined,
    attributes: new Map([["title", { register }]]),
  };
  const bytes = [1, 0, 1, ...uuidToBytes(server), ...encodeEntry(state, () => 0)];
  return {
    uuid,
    attributes,
    createdAt: creation,
    modifiedAt: creation,
    conflictOf: undefined,
    hidden: [],
    hiddenValues: {},
    unread: {},
    version: "",
    deletedAt: undefined,
    state: btoa(String.fromCharCode(...bytes)),
  };
};

test("a value counts as exported only if it appears in the attribute that it was written to", () => {
  const added = write({ kind: "set", present: ["a"], absent: [] });
  expect(isExported(change, added, [entry({ tags: ["a", "b"] })])).toBe(true);
  expect(isExported(change, added, [entry({ tags: ["b"] })])).toBe(false);
  expect(isExported(change, added, [entry({ title: "a" })])).toBe(false);
  expect(isExported(change, added, [])).toBe(false);
});

test("a value that lost a merge counts as exported if its change ID is in the exported state", () => {
  const lost = write({ kind: "register", value: "a" });
  expect(isExported(change, lost, [entry({}, change.ts)])).toBe(true);
  expect(isExported(change, lost, [entry({})])).toBe(false);
});

test("a removal or a deletion counts as exported if the entry was exported", () => {
  expect(isExported(change, write({ kind: "register", value: undefined }), [entry({})])).toBe(true);
  expect(isExported(change, { kind: "delete", creation }, [entry({})])).toBe(true);
  expect(isExported(change, { kind: "delete", creation }, [])).toBe(false);
});

test("an increment does not count as lost if its server's total includes it", () => {
  const adding: RecordedChange = { ...change, node: 0, operations: [], status: "acknowledged", mayBeMissing: false };
  const of: CreationHistory = { creation, creates: [], deletes: [], restores: [], attributes: new Map() };
  const countedAt = (ts: number): EntryState => {
    const counter = { totals: new Map([[server, { ts, increments: 3, decrements: 0 }]]) };
    const attributes = new Map([["tags", { counter }]]);
    return { kind: "live", uuid, createdAt: creation, conflictOf: undefined, attributes };
  };
  const added = write({ kind: "counter", amount: 1 });
  expect(isGone(adding, added, of, countedAt(9))).toBe(false);
  expect(isGone(adding, added, of, countedAt(5))).toBe(true);
});

test("a removal counts as lost only if the removed value is present", () => {
  const removing: RecordedChange = { ...change, node: 0, operations: [], status: "acknowledged", mayBeMissing: false };
  const of: CreationHistory = { creation, creates: [], deletes: [], restores: [], attributes: new Map() };
  const holding = (elements: readonly (readonly [name: string, ts: number, present: boolean])[]): EntryState => {
    const states = elements.map(
      ([name, ts, present]) => [elementKey(encodeValue(name)), { changeId: { ts, server }, present }] as const,
    );
    const attributes = new Map([["tags", { set: { elements: new Map(states) } }]]);
    return { kind: "live", uuid, createdAt: creation, conflictOf: undefined, attributes };
  };
  const removed = write({ kind: "set", present: [], absent: ["a"] });
  const isGoneFrom = (...elements: Parameters<typeof holding>[0]) => isGone(removing, removed, of, holding(elements));
  expect(isGoneFrom(["a", 9, false], ["b", 2, true])).toBe(false);
  expect(isGoneFrom(["b", 2, true])).toBe(false);
  expect(isGoneFrom(["a", 2, true])).toBe(true);
});

test("a value does not count as lost if the change that wrote it also deleted the entry", () => {
  const both: RecordedChange = { ...change, node: 0, operations: [], status: "acknowledged", mayBeMissing: false };
  const written = write({ kind: "register", value: "a" });
  const of = (deletes: RecordedChange[]): CreationHistory => ({
    creation,
    creates: [],
    deletes,
    restores: [],
    attributes: new Map(),
  });
  expect(isGone(both, written, of([both]), undefined)).toBe(false);
  expect(isGone(both, written, of([]), undefined)).toBe(true);
});
