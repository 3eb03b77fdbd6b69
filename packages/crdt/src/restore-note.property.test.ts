import * as fc from "fast-check";
import { expect, test } from "vitest";
import {
  asElsewhere,
  deletedEntry,
  ELSEWHERE,
  type EntryState,
  isElsewhere,
  mergeEntry,
  restoredEntry,
  type ServerUuid,
  type Uuid,
} from "./index.js";
import { plain } from "./testing/toy-history.js";

const SERVERS = ["1", "2", "3"].map((digit) => `${digit.repeat(8)}-0000-4000-8000-000000000000` as ServerUuid);

const CREATED: EntryState = {
  kind: "live",
  uuid: "00000000-0000-4000-8000-000000000001" as Uuid,
  createdAt: { server: SERVERS[0] as ServerUuid, ts: 1 },
  conflictOf: undefined,
  attributes: new Map(),
};

/** A state of the entry, with the numbers of the steps whose deletions it has received, and has seen undone. */
interface Known {
  readonly state: EntryState;
  readonly deletions: ReadonlySet<number>;
  readonly undone: ReadonlySet<number>;
}

const merge = (left: Known, right: Known): Known => ({
  state: mergeEntry(left.state, right.state),
  deletions: new Set([...left.deletions, ...right.deletions]),
  undone: new Set([...left.undone, ...right.undone]),
});

/** Deletes a live entry, and restores a deleted one. `isDeletedAgain` deletes it again in the same transaction. */
const toggle = (known: Known, server: ServerUuid, step: number, isDeletedAgain: boolean): Known => {
  const changeId = { server, ts: step + 2 };
  const { state, deletions } = known;
  const live = state.kind === "live" ? known : { state: restoredEntry(state, changeId), deletions, undone: deletions };
  if (state.kind === "tombstone" && !isDeletedAgain) return live;
  return { ...live, state: deletedEntry(live.state, changeId), deletions: new Set(deletions).add(step) };
};

/** Generates all states that three nodes pass through. A step either pulls from a node, or writes. */
const reachableStates = fc
  .array(fc.record({ at: fc.nat(2), from: fc.option(fc.nat(2), { freq: 2 }), isDeletedAgain: fc.boolean() }), {
    minLength: 1,
    maxLength: 30,
    size: "max",
  })
  .map((steps) => {
    const nodes = SERVERS.map((): Known => ({ state: CREATED, deletions: new Set(), undone: new Set() }));
    return steps.map(({ at, from, isDeletedAgain }, step) => {
      const own = nodes[at] as Known;
      nodes[at] =
        from === null ? toggle(own, SERVERS[at] as ServerUuid, step, isDeletedAgain) : merge(own, nodes[from] as Known);
      return nodes[at];
    });
  });

const threeStates = reachableStates.chain((states) => {
  const one = fc.constantFrom(...states);
  return fc.tuple(one, one, one);
});

const text = ({ state }: Known): string => JSON.stringify(state, plain);

test("states with deletions and restores merge commutatively, associatively and idempotently", async () => {
  await fc.assert(
    fc.property(threeStates, ([a, b, c]) => {
      expect(text(merge(a, b))).toBe(text(merge(b, a)));
      expect(text(merge(merge(a, b), c))).toBe(text(merge(a, merge(b, c))));
      const { state } = merge(a, b);
      expect(mergeEntry(state, a.state)).toBe(state);
    }),
    { numRuns: 1_000 },
  );
});

test("an entry is live exactly if a restore has seen each of its deletions", async () => {
  await fc.assert(
    fc.property(threeStates, (states) => {
      const { state, deletions, undone } = states.reduce(merge);
      expect(state.kind === "live").toBe([...deletions].every((one) => undone.has(one)));
    }),
    { numRuns: 1_000 },
  );
});

test("a restore cannot reveal an entry that a site has hidden", () => {
  const forged = restoredEntry(
    deletedEntry({ ...CREATED, createdAt: { server: ELSEWHERE, ts: 5 } }, { ...CREATED.createdAt, ts: 6 }),
    { ...CREATED.createdAt, ts: 7 },
  );
  expect(isElsewhere(mergeEntry(asElsewhere(CREATED), { ...forged, createdAt: CREATED.createdAt }))).toBe(true);
});
