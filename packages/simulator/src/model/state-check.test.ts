import type { EntryState, Ruv, ServerUuid, Uuid } from "@concordat/crdt";
import { encodeValue } from "@concordat/protocol";
import { expect, test } from "vitest";
import {
  type Creation,
  type Effect,
  History,
  type Knowledge,
  nameInCreation,
  nameOfChange,
  type RecordedOperation,
} from "./history.js";
import { stateProblems } from "./state-check.js";

const uuid = "00000000-0000-4000-8000-000000000001" as Uuid;
const left = "11111111-0000-4000-8000-000000000000" as ServerUuid;
const right = "22222222-0000-4000-8000-000000000000" as ServerUuid;
const creation = { uuid, ts: 1, server: left };
const title = (value: string): Effect => ({ kind: "register", value });

/** Returns a version vector with the given newest change for each server. */
const claiming = (seen: Readonly<Record<string, number>>): Ruv =>
  new Map(
    Object.entries(seen).map(([server, ts]) => [
      server as ServerUuid,
      { seen: ts, purged: 0, lineage: { at: ts, hash: 0n } },
    ]),
  );

const everything = claiming({ [left]: 100, [right]: 100 });

interface Written {
  readonly ts: number;
  readonly server: ServerUuid;
  readonly effect: Effect;
  readonly knew?: Ruv;
  readonly early?: ReadonlySet<string>;
}

const historyOf = (...writes: readonly Written[]): History => {
  const history = new History();
  const add = (ts: number, server: ServerUuid, operation: RecordedOperation, knew: Partial<Knowledge> = {}): void => {
    const before: Knowledge = { ruv: new Map(), early: new Set(), ...knew };
    history.add({ ts, server, node: 0, operations: [operation], status: "acknowledged", mayBeMissing: false, before });
  };
  add(1, left, { kind: "create", creation });
  for (const { ts, server, effect, knew: ruv = new Map(), early = new Set<string>() } of writes)
    add(ts, server, { kind: "attribute", creation, attribute: "title", effect }, { ruv, early });
  return history;
};

/** Returns an entry state with these versions of its title, newest first. */
const stored = (...versions: readonly (readonly [ts: number, server: ServerUuid, value?: string])[]): EntryState => {
  const [newest, ...siblings] = versions.map(([ts, server, value]) => ({
    changeId: { ts, server },
    value: value === undefined ? undefined : encodeValue(value),
    context: new Map<ServerUuid, number>(),
  }));
  const attributes = new Map(newest ? [["title", { register: { ...newest, siblings } }]] : []);
  return { kind: "live", uuid, createdAt: { ts: 1, server: left }, conflictOf: undefined, attributes };
};

const problemsOf = (history: History, ...states: readonly EntryState[]): string =>
  stateProblems({ states, ruv: everything }, history).join("; ");

test("tolerates an interrupted pull that applied a change to only one of the two affected entries", () => {
  const change = { ts: 5, server: right };
  const elsewhere = { ...creation, uuid: "00000000-0000-4000-8000-0000000000ff" as Uuid };
  const knowing = (where: Creation): History =>
    historyOf(
      { ...change, effect: title("a") },
      {
        ts: 6,
        server: left,
        effect: title("b"),
        early: new Set([nameOfChange(change), nameInCreation(change, where)]),
      },
    );
  expect(problemsOf(knowing(elsewhere), stored([6, left, "b"], [5, right, "a"]))).toBe("");
  expect(problemsOf(knowing(creation), stored([6, left, "b"], [5, right, "a"]))).toContain("replaced");
});

test("requires both concurrent writes to be stored", () => {
  const history = historyOf({ ts: 5, server: left, effect: title("a") }, { ts: 6, server: right, effect: title("b") });
  expect(problemsOf(history, stored([6, right, "b"], [5, left, "a"]))).toBe("");
  expect(problemsOf(history, stored([6, right, "b"]))).toContain("no later write had seen and replaced it");
});

test("requires a write to be dropped once a later write has seen and replaced it", () => {
  const knew = claiming({ [left]: 5 });
  const history = historyOf(
    { ts: 5, server: left, effect: title("a") },
    { ts: 6, server: right, effect: title("b"), knew },
  );
  expect(problemsOf(history, stored([6, right, "b"]))).toBe("");
  expect(problemsOf(history, stored([6, right, "b"], [5, left, "a"]))).toContain("replaced");
});

test("reports stored values and entries that were never written", () => {
  const history = historyOf({ ts: 5, server: left, effect: title("a") });
  expect(problemsOf(history, stored([7, right, "x"], [5, left, "a"]))).toContain("did not write this attribute");
  expect(problemsOf(new History(), stored())).toContain("nobody created it");
});

test("allows a change to be missing if the version vector does not cover it", () => {
  const history = historyOf({ ts: 500, server: right, effect: title("b") });
  expect(problemsOf(history, stored())).toBe("");
});

test("accepts a removal that was rewritten by a recovery, even under a different merge type", () => {
  const array: Effect = { kind: "register", value: ["m"] };
  const emptied: Effect = { kind: "set", present: [], absent: ["m"] };
  const history = historyOf({ ts: 5, server: left, effect: array }, { ts: 6, server: right, effect: emptied });
  expect(problemsOf(history, stored([7, left]))).toBe("");
  expect(problemsOf(history, stored([7, left, "x"]))).toContain("did not write this attribute");
});

test("still checks the other attributes after a timestamp correction and a conflict resolution", () => {
  const history = historyOf({ ts: 5, server: left, effect: title("a") });
  history.restamps.add(0, left, 50, [uuid]);
  history.rewrites.addAttribute(uuid, "name");
  expect(problemsOf(history, stored())).toContain("lacks title");
  history.rewrites.addAttribute(uuid, "title");
  expect(problemsOf(history, stored())).toBe("");
  expect(history.exemptions.counts).toEqual({ "rewritten-attribute": 1 });
});

test("accepts an empty deleted creation only if a recorded deletion has missed another creation", () => {
  const createdAt = { ts: 50, server: left };
  const deletion = { changeId: createdAt, value: undefined, context: new Map<ServerUuid, number>(), siblings: [] };
  const repeated: EntryState = {
    kind: "tombstone",
    uuid,
    createdAt,
    conflictOf: undefined,
    deletion,
    attributes: new Map(),
  };
  const history = historyOf();
  const add = (ts: number, server: ServerUuid, operation: RecordedOperation): void =>
    history.add({ ts, server, node: 0, operations: [operation], status: "acknowledged", mayBeMissing: false });

  add(3, left, { kind: "delete", creation });
  expect(problemsOf(history, repeated)).toContain("nobody created it");
  add(2, right, { kind: "create", creation: { uuid, ts: 2, server: right } });
  expect(problemsOf(history, repeated)).toBe("");
  const withTitle = { ...repeated, attributes: stored([50, left, "invented"]).attributes };
  expect(problemsOf(history, withTitle)).toContain("nobody created it");
});
