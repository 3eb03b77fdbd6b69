import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import type { AttributeState, ChangeId, CounterState, EntryState, NamedKind, Uuid } from "./index.js";
import { compareChangeIds, counterValue, mergeEntry, sameCreation, visibleKind } from "./index.js";
import { contentText, ENTRY_UUIDS, heal, plain, play, purgedHistory, toyHistory } from "./testing/toy-history.js";
import type { ToyReplica } from "./testing/toy-replica.js";

const text = (state: EntryState): string => JSON.stringify(state, plain);

/** Runs a random history, and generates each replica's state of the same entry (same UUID and same creating change). */
const statesOfOneCreation = toyHistory
  .map((steps) => play(steps).flatMap((replica) => [...replica.entries.values()]))
  .map((states) =>
    states.filter(
      (state) => states[0] !== undefined && state.uuid === states[0].uuid && sameCreation(state, states[0]),
    ),
  )
  .filter((states) => states.length > 0);

describe("mergeEntry as a semilattice join", () => {
  test("merges commutatively, associatively and idempotently for all reachable states", async () => {
    await fc.assert(
      fc.property(statesOfOneCreation, fc.nat(), fc.nat(), fc.nat(), (states, i, j, k) => {
        const [a, b, c] = [i, j, k].map((index) => states[index % states.length] as EntryState) as [
          EntryState,
          EntryState,
          EntryState,
        ];
        expect(text(mergeEntry(a, b))).toBe(text(mergeEntry(b, a)));
        expect(text(mergeEntry(mergeEntry(a, b), c))).toBe(text(mergeEntry(a, mergeEntry(b, c))));
        expect(mergeEntry(a, a)).toBe(a);
      }),
      { numRuns: 1_500 },
    );
  });

  test("returns the same local object if the incoming state contains nothing new", async () => {
    await fc.assert(
      fc.property(statesOfOneCreation, (states) => {
        const all = states.reduce(mergeEntry);
        for (const state of states) expect(mergeEntry(all, state)).toBe(all);
      }),
    );
  });
});

describe("replicas with arbitrary clocks that relay changes in any order", () => {
  test("replicas become identical once all of them have pulled from each other", async () => {
    await fc.assert(
      fc.property(toyHistory, (steps) => {
        const replicas = play(steps);
        heal(replicas);
        const [first, ...others] = replicas.map(contentText);
        for (const other of others) expect(other).toBe(first);
      }),
      { numRuns: 1_000 },
    );
  });

  test("replicas converge on the same visible values, even if a removal was purged before a late value arrived", async () => {
    let late = 0;
    await fc.assert(
      fc.property(purgedHistory, (steps) => {
        const replicas = play(steps);
        heal(replicas);
        const [first, ...others] = replicas.map(shownText);
        for (const other of others) expect(other).toBe(first);
        for (const { lateChanges } of replicas) late += lateChanges;
      }),
      { numRuns: 6_000 },
    );
    expect(late).toBeGreaterThan(1_000);
  });

  test("a replica holds every change that its version vector covers, or a later change to the same location", async () => {
    await fc.assert(
      fc.property(toyHistory, (steps) => {
        const replicas = play(steps);
        for (const holder of replicas) for (const claimer of replicas) expectClaimsHeld(claimer, holder);
      }),
      { numRuns: 500 },
    );
  });

  test("replication never resurrects a deleted entry", async () => {
    await fc.assert(
      fc.property(toyHistory, (steps) => {
        const replicas = play(steps);
        const dead = replicas.flatMap(({ entries }) =>
          [...entries.values()].filter(({ kind }) => kind === "tombstone"),
        );
        heal(replicas);
        for (const tombstone of dead) for (const { entries } of replicas) expectDead(entries, tombstone);
      }),
      { numRuns: 500 },
    );
  });

  test("all replicas derive the same UUID for the loser of a UUID conflict, and keep its change IDs", async () => {
    await fc.assert(
      fc.property(toyHistory, (steps) => {
        const before = play(steps);
        const creations = new Set(before.flatMap(({ entries }) => [...entries.values()].map(identityText)));
        heal(before);
        for (const { entries } of before) {
          const found = new Set([...entries.values()].map(identityText));
          expect([...creations].filter((identity) => !found.has(identity))).toEqual([]);
        }
      }),
      { numRuns: 500 },
    );
  });
});

/** Returns the values that are visible to readers, as JSON. */
const shownText = ({ entries }: ToyReplica): string => {
  const live = [...entries.values()].filter(({ kind }) => kind === "live");
  const shown = live.map((state): [string, unknown] => [
    identityText(state),
    Object.fromEntries([...state.attributes].map(([name, attribute]) => [name, shownIn(attribute)])),
  ]);
  return JSON.stringify(shown.sort(), plain);
};

/** Returns an attribute's visible value, or `undefined` if it has none. */
const shownIn = (state: AttributeState): unknown => {
  const kind = visibleKind(state);
  if (kind === "counter")
    return [...(state.counter?.clients?.values() ?? [])].reduce(
      (sum, { total }) => sum + total,
      counterValue(state.counter as CounterState),
    );
  if (kind === "set" || kind === "map") {
    const present = [...(state.set?.elements ?? [])].filter(([, element]) => element.present).map(([key]) => [key]);
    const keys = [...(state.map?.keys ?? [])].flatMap(([key, { value }]) => (value ? [[key, value]] : []));
    const all = kind === "set" ? present : keys;
    return all.length === 0 ? undefined : { [kind]: all.sort() };
  }
  return (kind === "register" ? state.register : state.named?.get(kind as NamedKind))?.value;
};

/**
 * Returns a key that identifies an entry by its UUID and the change that created it. The key is the same whether the
 * entry is stored under its original UUID or its derived UUID.
 */
const identityText = ({ uuid, conflictOf, createdAt }: EntryState): string =>
  `${conflictOf ?? uuid} ${createdAt.ts} ${createdAt.server}`;

/**
 * Checks each change on `holder` that is covered by `claimer`'s version vector. `claimer` must have that change, or a
 * later change to the same location.
 */
const expectClaimsHeld = (claimer: ToyReplica, holder: ToyReplica): void => {
  for (const theirs of holder.entries.values()) {
    for (const [place, change] of newestByPlace(theirs)) {
      const { ts, server } = change;
      if (ts > (claimer.ruv.get(server)?.seen ?? 0)) continue;
      const mine = stateOfCreation(claimer.entries, theirs);
      expect(mine, `${claimer.server} claims ${ts} of ${server} and has no such entry`).toBeDefined();
      const found = mine && newestByPlace(mine).get(place);
      expect(found, `${claimer.server} claims ${ts} of ${server} and has no ${place}`).toBeDefined();
      if (found) expect(compareChangeIds(found, change), place).toBeGreaterThanOrEqual(0);
    }
  }
};

/** Returns the latest change at each location in an entry, such as a register, set element or map key. */
const newestByPlace = (state: EntryState): Map<string, ChangeId> => {
  const places = new Map<string, ChangeId>([["creation", state.createdAt]]);
  if (state.kind === "tombstone") places.set("deletion", state.deletion.changeId);
  for (const [name, { register, set, map, counter, named }] of state.attributes) {
    if (register) places.set(`register ${name}`, register.changeId);
    for (const [key, { changeId }] of set?.elements ?? []) places.set(`element ${key} of ${name}`, changeId);
    for (const [key, { changeId }] of map?.keys ?? []) places.set(`key ${key} of ${name}`, changeId);
    for (const [kind, { changeId }] of named ?? []) places.set(`${kind} ${name}`, changeId);
    for (const [server, { ts }] of counter?.totals ?? []) places.set(`total of ${server} in ${name}`, { ts, server });
  }
  return places;
};

const expectDead = (entries: ReadonlyMap<Uuid, EntryState>, tombstone: EntryState): void => {
  const state = stateOfCreation(entries, tombstone);
  if (state) expect(state.kind).toBe("tombstone");
};

/**
 * Finds a replica's state of the entry `wanted`. Depending on the replica, the entry is stored under its original UUID
 * or its derived UUID.
 */
const stateOfCreation = (entries: ReadonlyMap<Uuid, EntryState>, wanted: EntryState): EntryState | undefined =>
  [...entries.values()].find((state) => identityText(state) === identityText(wanted));

test("the generated histories cover deletions, conflicts and every merge type", async () => {
  const seen = new Set<string>();
  await fc.assert(
    fc.property(toyHistory, (steps) => {
      const replicas = play(steps);
      heal(replicas);
      for (const state of replicas[0]?.entries.values() ?? []) {
        seen.add(state.kind);
        if (state.conflictOf) seen.add("conflict");
        if (state.kind === "live")
          for (const kinds of state.attributes.values())
            for (const [kind, held] of Object.entries(kinds)) if (held) seen.add(kind);
      }
      expect(ENTRY_UUIDS.length).toBeGreaterThan(1);
    }),
    { numRuns: 500 },
  );
  expect([...seen].sort()).toEqual(["conflict", "counter", "live", "map", "named", "register", "set", "tombstone"]);
});
