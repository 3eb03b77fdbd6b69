import { expect, test } from "vitest";
import {
  type AttributeState,
  type ChangeId,
  deletedEntry,
  type EntryState,
  type Field,
  findTrace,
  JOINT,
  type LiveEntry,
  lostUpdates,
  mergeEntry,
  purgeableSince,
  purgeEntry,
  randomUuid,
  type ServerUuid,
  type Tombstone,
  TRACES,
  traceByteOf,
  type Uuid,
  visibleKind,
  withoutMarks,
  withoutTraces,
  writtenRegister,
} from "./index.js";

const [a, b] = [1, 2].map((seed) => randomUuid<ServerUuid>(new Uint8Array(16).fill(seed))) as [ServerUuid, ServerUuid];
const at = (ts: number, server = a): ChangeId => ({ ts, server });
const value = Uint8Array.of(1);

const live = (attributes: Record<string, AttributeState>): LiveEntry => ({
  kind: "live",
  uuid: randomUuid<Uuid>(new Uint8Array(16)),
  createdAt: at(1),
  conflictOf: undefined,
  attributes: new Map(Object.entries(attributes)),
});

const through = (micros: number) => (change: ChangeId) => change.ts <= micros;
const always = () => true;

const removedElements = (keys: readonly string[], changeId: ChangeId): AttributeState => ({
  set: { elements: new Map(keys.map((key) => [key, { changeId, present: false }])) },
});

test("purges expired element tombstones and reports them by server, but keeps values and removed registers", () => {
  const entry = live({
    gone: { register: writtenRegister(undefined, at(3), undefined) },
    young: { register: writtenRegister(undefined, at(9), undefined) },
    kept: { register: writtenRegister(undefined, at(2), value) },
    tags: {
      set: {
        elements: new Map([
          ["x", { changeId: at(4, b), present: false }],
          ["y", { changeId: at(2), present: true }],
        ]),
      },
    },
    left: { set: { elements: new Map([["x", { changeId: at(5, b), present: false }]]) } },
    phones: {
      map: {
        keys: new Map([
          ["home", writtenRegister(undefined, at(2), undefined)],
          ["work", writtenRegister(undefined, at(2), value)],
        ]),
      },
    },
    hits: { counter: { totals: new Map([[a, { ts: 2, increments: 0, decrements: 0 }]]) } },
  });
  const purged = purgeEntry(entry, through(5));
  const { attributes } = withoutTraces(purged?.entry as EntryState);
  expect([...attributes.keys()]).toEqual(["gone", "young", "kept", "tags", "phones", "hits"]);
  expect([...(attributes.get("tags")?.set?.elements.keys() ?? [])]).toEqual(["y"]);
  expect([...(attributes.get("phones")?.map?.keys.keys() ?? [])]).toEqual(["work"]);
  expect(purged?.purged).toEqual(
    new Map([
      [a, 2],
      [b, 5],
    ]),
  );
  expect(purgeableSince(entry)).toBe(2);
});

test("finds nothing to purge in an entry without removals", () => {
  const entry = live({ kept: { register: writtenRegister(undefined, at(2), value) } });
  expect(purgeEntry(entry, always)).toBeUndefined();
  expect(purgeableSince(entry)).toBeUndefined();
});

test("purges a deleted entry entirely once all of its deletions have expired", () => {
  const entry = live({ name: { register: writtenRegister(undefined, at(2), value) } });
  const both = mergeEntry(deletedEntry(entry, at(4)), deletedEntry(entry, at(7, b)));
  expect(purgeableSince(both)).toBe(7);
  expect(purgeEntry(both, through(6))).toBeUndefined();
  expect(purgeEntry(both, through(7))).toEqual({
    entry: undefined,
    purged: new Map([
      [a, 4],
      [b, 7],
    ]),
  });
});

test("purges an unexpired deletion along with an expired deletion that has the same timestamp", () => {
  const entry = live({ name: { register: writtenRegister(undefined, at(2), value) } });
  const twice = mergeEntry(deletedEntry(entry, at(4)), deletedEntry(entry, at(4, b)));
  const ofA = ({ server }: ChangeId) => server === a;
  expect(purgeEntry(twice, ofA)).toEqual({ entry: undefined, purged: new Map([[a, 4]]) });
  expect(purgeEntry(mergeEntry(deletedEntry(entry, at(4)), deletedEntry(entry, at(3, b))), ofA)).toBeUndefined();
});

test("keeps an awaited deletion, even if an expired deletion has the same timestamp", () => {
  const twice = mergeEntry(deletedEntry(live({}), at(4)), deletedEntry(live({}), at(4, b)));
  const awaited = () => 4;
  expect(purgeEntry(twice, ({ server }) => server === a, awaited)).toBeUndefined();
  expect(purgeEntry(twice, always, awaited)?.purged).toEqual(
    new Map([
      [a, 4],
      [b, 4],
    ]),
  );
});

test("keeps a tombstone with a lost update until a later deletion covers that update", () => {
  const entry = live({ name: { register: writtenRegister(undefined, at(2), value) } });
  const updated = live({
    name: { register: writtenRegister(entry.attributes.get("name")?.register, at(3, b), value) },
  });
  const lost: EntryState = mergeEntry(deletedEntry(entry, at(4)), updated);
  expect(purgeableSince(lost)).toBeUndefined();
  expect(purgeEntry(lost, always)).toBeUndefined();
  const settled = deletedEntry(lost, at(8));
  expect(purgeEntry(settled, always)?.purged).toEqual(new Map([[a, 8]]));
});

test("keeps a tombstone until a late removal has expired, unless that removal is not awaited", () => {
  const late = live({ name: { register: writtenRegister(undefined, at(9, b), undefined) } });
  const deleted = mergeEntry(deletedEntry(live({}), at(4)), late);
  expect(purgeEntry(deleted, through(8), () => 9)).toBeUndefined();
  expect(purgeEntry(deleted, through(9), () => 9)?.purged.get(b)).toBe(9);
  expect(purgeEntry(deleted, through(8), () => 8)).toEqual({ entry: undefined, purged: new Map([[a, 4]]) });
});

test("keeps an element tombstone that won over a concurrent write or may be hiding a value of another merge type", () => {
  const name = { register: writtenRegister(undefined, at(2), value) };
  const concurrent = mergeEntry(
    live({ name }),
    live({ name: { register: writtenRegister(undefined, at(3, b), undefined) } }),
  );
  expect(purgeEntry(concurrent, always)).toBeUndefined();
  const hiding = live({ name: { ...name, set: { elements: new Map([["x", { changeId: at(4), present: false }]]) } } });
  expect(purgeEntry(hiding, always)).toBeUndefined();
  expect(purgeableSince(hiding)).toBeUndefined();
});

test("purges element tombstones inside a deleted entry, and does not count removals as lost updates", () => {
  const removed = live({
    known: removedElements(["x"], at(3)),
    lost: { register: writtenRegister(undefined, at(4, b), undefined) },
  });
  const deleted = mergeEntry(removed, deletedEntry(live({ known: removed.attributes.get("known") ?? {} }), at(5)));
  expect(purgeableSince(deleted)).toBe(3);
  const purged = purgeEntry(deleted, always);
  expect(lostUpdates(deleted as Tombstone)).toBeUndefined();
  const all = new Map([
    [a, 5],
    [b, 4],
  ]);
  expect(purged).toEqual({ entry: undefined, purged: all });
  const updated = mergeEntry(deleted, live({ new: { register: writtenRegister(undefined, at(6, b), value) } }));
  expect([...(withoutMarks(updated)?.attributes.keys() ?? [])]).toEqual(["new"]);
});

test("never purges the removal of a register or of a custom merge type, which readers ignore", () => {
  const removed = writtenRegister(undefined, at(3), undefined);
  const entry = live({ high: { named: new Map([["example.com/max", removed]]) }, name: { register: removed } });
  expect(purgeableSince(entry)).toBeUndefined();
  expect(purgeEntry(entry, always)).toBeUndefined();
  expect([...(withoutMarks(entry)?.attributes.keys() ?? [])]).toEqual([]);
});

const element = (key: string, attribute = "tags"): Field => ({ attribute, type: "set", key });
const purgedAll = (entry: EntryState): EntryState => purgeEntry(entry, always)?.entry as EntryState;

test("a purged element leaves a trace that matches only in its own attribute, and is never purged", () => {
  const entry = purgedAll(live({ tags: removedElements(["x"], at(4, b)) }));
  expect(findTrace(entry, element("x"))).toEqual(at(4, b));
  const others = Array.from({ length: 2_000 }, (_, index) => `other ${index}`);
  expect(others.filter((key) => findTrace(entry, element(key))).length).toBeLessThan(20);
  expect(others.filter((key) => findTrace(entry, element(key, "roles")))).toEqual([]);
  expect(purgeableSince(entry)).toBeUndefined();
  expect(withoutMarks(entry)?.attributes.size).toBe(0);
});

test("an entry has at most 256 traces, each with its newest removal", () => {
  const keys = Array.from({ length: 5_000 }, (_, index) => `element ${index}`);
  const entry = purgedAll(live({ tags: removedElements(keys, at(4)) }));
  expect(entry.attributes.get(TRACES)?.set?.elements.size).toBe(256);
  expect(entry.attributes.get("tags")?.set?.elements.size).toBe(1);
  const again = purgedAll(mergeEntry(entry, live({ tags: removedElements(["x"], at(9)) })));
  expect(findTrace(again, element("x"))).toEqual(at(9));
});

test("a trace is the first byte of a SHA-1 hash of the UUID, the attribute and the element or key", () => {
  const uuid = "00000000-0000-4000-8000-000000000001" as Uuid;
  expect(traceByteOf(uuid, element("\xa7payroll", "roles"))).toBe(109);
  expect(traceByteOf(uuid, { attribute: "keys", type: "map", key: "büro" })).toBe(108);
});

test("the purge does not change which merge type is the newest", () => {
  const late = live({ tags: { register: writtenRegister(undefined, at(3, b), value) } });
  const purged = purgedAll(live({ tags: removedElements(["x"], at(4)) }));
  expect(visibleKind(mergeEntry(purged, late).attributes.get("tags") ?? {})).toBe("set");
});

test("purges the elements of a set that has a hidden note", () => {
  const named = new Map([[JOINT, writtenRegister(undefined, at(1), value)]]);
  const entry = purgedAll(live({ tags: { ...removedElements(["x"], at(4)), named } }));
  expect(entry.attributes.get("tags")?.set?.elements.has("x")).toBe(false);
});
