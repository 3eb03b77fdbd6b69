import { describe, expect, test } from "vitest";
import {
  type AttributeState,
  asConflict,
  type ChangeId,
  commonChanges,
  conflictUuid,
  counterValue,
  deletedEntry,
  type EntryState,
  type LiveEntry,
  mergeEntry,
  reannouncedEntry,
  type ServerUuid,
  type Uuid,
  versionsOf,
  writtenRegister,
} from "./index.js";

const FROM = "11111111-1111-4111-8111-111111111111" as ServerUuid;
const TO = "22222222-2222-4222-8222-222222222222" as ServerUuid;
const OTHER = "33333333-3333-4333-8333-333333333333" as ServerUuid;
const uuid = "44444444-4444-4444-8444-444444444444" as Uuid;

const AFTER = 100;
const how = { from: FROM, after: AFTER, to: TO, baseOf: () => undefined };

const at = (ts: number, server: ServerUuid = FROM): ChangeId => ({ ts, server });
const bytes = (value: number): Uint8Array => Uint8Array.of(value);

const entry = (attributes: LiveEntry["attributes"], createdAt = at(1)): LiveEntry => ({
  kind: "live",
  uuid,
  createdAt,
  conflictOf: undefined,
  attributes,
});

const shared = entry(new Map([["title", { register: writtenRegister(undefined, at(50), bytes(1)) }]]));

const withTitle = (state: LiveEntry, changeId: ChangeId, value: number): LiveEntry => ({
  ...state,
  attributes: new Map(state.attributes).set("title", {
    register: writtenRegister(state.attributes.get("title")?.register, changeId, bytes(value)),
  }),
});

const values = (state: EntryState): (number | undefined)[] => {
  const register = state.attributes.get("title")?.register;
  return register ? versionsOf(register).map(({ value }) => value?.[0]) : [];
};

describe("reannouncedEntry", () => {
  test("returns undefined if the entry has no change after the fork point", () => {
    expect(reannouncedEntry(shared, how)).toBeUndefined();
    expect(reannouncedEntry(withTitle(shared, at(900, OTHER), 2), how)).toBeUndefined();
  });

  test("a reissued write still replaces the values that the original write replaced", () => {
    const again = reannouncedEntry(withTitle(shared, at(200), 2), how) as EntryState;
    expect(again.createdAt).toEqual(at(1));
    expect(again.attributes.get("title")?.register?.changeId).toEqual(at(200, TO));
    expect(values(mergeEntry(shared, again))).toEqual([2]);
    expect(values(mergeEntry(again, shared))).toEqual([2]);
  });

  test("keeps the concurrent values from both branches of a fork", () => {
    const again = reannouncedEntry(withTitle(shared, at(200), 2), how) as EntryState;
    const other = withTitle(shared, at(150), 3);
    expect(values(mergeEntry(other, again))).toEqual([2, 3]);
    expect(mergeEntry(again, other)).toEqual(mergeEntry(other, again));
  });

  test("leaves changes by other servers unchanged when reissuing an entry", () => {
    const over = withTitle(withTitle(shared, at(200), 2), at(300, OTHER), 3);
    const created = { ...over, createdAt: at(150) };
    const again = reannouncedEntry(created, how);
    expect(again?.createdAt).toEqual(at(150, TO));
    expect(again?.attributes.get("title")?.register).toEqual(over.attributes.get("title")?.register);
  });

  test("splits a counter total at the fork point", () => {
    const counter = { totals: new Map([[FROM, { ts: 200, increments: 15, decrements: 2 }]]) };
    const base = { ts: 60, increments: 10, decrements: 1 };
    const again = reannouncedEntry(entry(new Map([["hits", { counter }]])), { ...how, baseOf: () => base });
    const split = again?.attributes.get("hits")?.counter;
    expect(split?.totals).toEqual(
      new Map([
        [FROM, base],
        [TO, { ts: 200, increments: 5, decrements: 1 }],
      ]),
    );
    expect(split && counterValue(split)).toBe(counterValue(counter));
  });

  test("reissues set elements, map keys and deletions under the new server UUID", () => {
    const set = { elements: new Map([["x", { changeId: at(200), present: true }]]) };
    const map = { keys: new Map([["k", writtenRegister(undefined, at(201), bytes(1))]]) };
    const gone = deletedEntry(
      entry(
        new Map([
          ["tags", { set }],
          ["more", { map }],
        ]),
      ),
      at(202),
    );
    const again = reannouncedEntry(gone, how);
    expect(again?.kind === "tombstone" && again.deletion.changeId).toEqual(at(202, TO));
    expect(again?.attributes.get("tags")?.set?.elements.get("x")?.changeId).toEqual(at(200, TO));
    expect(again?.attributes.get("more")?.map?.keys.get("k")?.changeId).toEqual(at(201, TO));
  });

  test("derives a new UUID for a conflict entry whose creation is reissued", () => {
    const lost = asConflict(entry(new Map(), at(200)));
    const again = reannouncedEntry(lost, how);
    expect(again).toMatchObject({ uuid: conflictUuid(uuid, at(200, TO)), conflictOf: uuid, createdAt: at(200, TO) });
  });
});

describe("commonChanges", () => {
  const common = (left: EntryState, right: EntryState): number[] =>
    [...commonChanges(left, right, FROM)].sort((one, other) => one - other);
  const valued = (name: string, state: AttributeState): LiveEntry => entry(new Map([[name, state]]));

  test("returns a server's changes that appear at the same location in both states", () => {
    const mine = withTitle(shared, at(70), 2);
    expect(common(mine, withTitle(shared, at(80), 3))).toEqual([1]);
    expect(common(mine, withTitle(shared, at(70), 2))).toEqual([1, 70]);
    expect(common(mine, withTitle(shared, at(70), 9))).toEqual([1]);
    expect(common(withTitle(shared, at(70, OTHER), 2), withTitle(shared, at(70, OTHER), 2))).toEqual([1]);
  });

  test("finds no common changes between two separate creations of a UUID", () => {
    expect(common(shared, { ...shared, createdAt: at(2) })).toEqual([]);
  });

  test("finds common changes in set elements, map keys, counter totals and deletions", () => {
    const set = { elements: new Map([["x", { changeId: at(10), present: true }]]) };
    expect(common(valued("t", { set }), valued("t", { set }))).toEqual([1, 10]);
    const map = { keys: new Map([["k", writtenRegister(undefined, at(11), bytes(1))]]) };
    expect(common(valued("t", { map }), valued("t", { map }))).toEqual([1, 11]);
    const counter = { totals: new Map([[FROM, { ts: 12, increments: 1, decrements: 0 }]]) };
    expect(common(valued("t", { counter }), valued("t", { counter }))).toEqual([1, 12]);
    const deleted = deletedEntry(entry(new Map()), at(13));
    expect(common(deleted, deletedEntry(entry(new Map()), at(13)))).toEqual([1, 13]);
  });
});

test("reissues and compares a custom merge type like a register", () => {
  const kind = "example.com/max";
  const high = (changeId: ChangeId, value: number, over?: LiveEntry): LiveEntry =>
    entry(new Map([["high", { named: new Map([[kind, written(changeId, value, over)]]) }]]));
  const written = (changeId: ChangeId, value: number, over?: LiveEntry) =>
    writtenRegister(over?.attributes.get("high")?.named?.get(kind), changeId, bytes(value));
  const common = high(at(50), 1);
  const [here, there] = [high(at(200), 2, common), high(at(150), 3, common)];
  expect(commonChanges(common, common, FROM)).toContain(50);
  const again = reannouncedEntry(here, how) as EntryState;
  const merged = mergeEntry(there, again).attributes.get("high")?.named?.get(kind);
  expect(merged && versionsOf(merged).map(({ changeId }) => changeId)).toEqual([at(200, TO), at(150)]);
});
