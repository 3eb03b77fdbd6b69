import * as fc from "fast-check";
import { expect, test } from "vitest";
import {
  type ChangeId,
  conflictsIn,
  diffRuv,
  type EntryState,
  lostUpdates,
  type RegisterState,
  type Uuid,
  versionsOf,
  withoutMarks,
} from "./index.js";
import {
  contendedHistory,
  contentText,
  ENTRY_UUIDS,
  heal,
  plain,
  purgedHistory,
  REPLICAS,
  sharedHistory,
  type ToyStep,
  toyHistory,
  toyReplicas,
} from "./testing/toy-history.js";
import type { ToyReplica } from "./testing/toy-replica.js";

/** A write or deletion, together with all changes that its replica had received by then, directly or indirectly. */
interface RecordedWrite {
  readonly place: string;
  readonly change: string;
  readonly isRemoval: boolean;
  readonly knew: ReadonlySet<string>;
}

const histories = fc.oneof(contendedHistory, sharedHistory, toyHistory);

const textOf = ({ ts, server }: ChangeId): string => `${ts}@${server}`;

const creationText = ({ uuid, conflictOf, createdAt }: EntryState): string =>
  `${conflictOf ?? uuid} ${textOf(createdAt)}`;

const DELETION = "(deletion)";

/** Returns the change IDs in each of an entry's registers and in its deletion, keyed by name. */
const placesOf = (state: EntryState): [string, string[], RegisterState][] => {
  const places: [string, RegisterState][] = [];
  for (const [name, { register, map, named }] of state.attributes) {
    if (register) places.push([name, register]);
    for (const [key, one] of map?.keys ?? []) places.push([`${name}/${key}`, one]);
    for (const [kind, one] of named ?? []) places.push([`${name} of ${kind}`, one]);
  }
  if (state.kind === "tombstone") places.push([DELETION, state.deletion]);
  return places.map(([place, register]) => [
    place,
    versionsOf(register).map(({ changeId }) => textOf(changeId)),
    register,
  ]);
};

/** Runs a history, and records which changes each replica had received. */
const playAndRecord = (steps: readonly ToyStep[]): { replicas: ToyReplica[]; allWrites: RecordedWrite[] } => {
  const replicas = toyReplicas();
  const receivedBy = replicas.map(() => new Set<string>());
  const allWrites: RecordedWrite[] = [];
  const recordWrite = (at: number, uuid: Uuid, before: EntryState | undefined): void => {
    const after = replicas[at]?.entries.get(uuid);
    if (after === undefined || after === before) return;
    for (const [place, [change = ""], { value }] of placesOf(after)) {
      const known = receivedBy[at] as Set<string>;
      if (known.has(change)) continue;
      const isRemoval = value === undefined;
      allWrites.push({ place: `${creationText(after)} ${place}`, change, isRemoval, knew: new Set(known) });
      known.add(change);
    }
  };
  for (const step of steps) {
    const at = replicas[step.at] as ToyReplica;
    if (step.kind === "write") {
      const uuid = ENTRY_UUIDS[step.entry] as Uuid;
      const before = at.entries.get(uuid);
      at.write(uuid, step.write, step.wallMicros);
      recordWrite(step.at, uuid, before);
    } else if (step.kind === "purge") at.purge();
    else {
      const from = replicas[step.from] as ToyReplica;
      const supplied = !["supplier-lags", "no-overlap"].includes(diffRuv(at.ruv, from.ruv).kind);
      at.pull(from);
      if (supplied) for (const change of receivedBy[step.from] ?? []) receivedBy[step.at]?.add(change);
    }
  }
  return { replicas, allWrites };
};

/**
 * Returns, for each location, the writes that no later write has superseded. These writes must survive, and no others.
 */
const unknownToOthers = (allWrites: readonly RecordedWrite[]): Map<string, string[]> => {
  const left = new Map<string, string[]>();
  for (const { place, change } of allWrites) {
    const isKnown = allWrites.some(
      (other) => other.place === place && other.change !== change && other.knew.has(change),
    );
    if (!isKnown) left.set(place, [...(left.get(place) ?? []), change].sort());
  }
  return left;
};

test("every replica keeps exactly the writes that no other writer had seen, for any relay order and clocks", async () => {
  let siblings = 0;
  await fc.assert(
    fc.property(histories, (steps) => {
      const { replicas, allWrites } = playAndRecord(steps);
      heal(replicas);
      const expected = unknownToOthers(allWrites);
      for (const { entries } of replicas) {
        const found = [...entries.values()].flatMap((state) =>
          placesOf(state).map(([place, changes]) => [`${creationText(state)} ${place}`, [...changes].sort()] as const),
        );
        expect(new Map(found)).toEqual(expected);
        siblings += found.filter(([, changes]) => changes.length > 1).length;
      }
    }),
    { numRuns: 1_000 },
  );
  expect(siblings).toBeGreaterThan(100);
});

test("an update is reported as lost if and only if it was not seen by any deletion of the entry", async () => {
  let lost = 0;
  await fc.assert(
    fc.property(histories, (steps) => {
      const { replicas, allWrites } = playAndRecord(steps);
      heal(replicas);
      const left = unknownToOthers(allWrites);
      for (const state of replicas[0]?.entries.values() ?? []) {
        if (state.kind === "live") continue;
        const creation = creationText(state);
        const deletions = allWrites.filter(({ place }) => place === `${creation} ${DELETION}`);
        const removals = new Set(allWrites.flatMap(({ change, isRemoval }) => (isRemoval ? [change] : [])));
        const isKnown = (change: string): boolean =>
          removals.has(change) || deletions.some(({ knew }) => knew.has(change));
        const expected = [...state.attributes]
          .filter(([, { register }]) => register)
          .map(([name]) => name)
          .filter((name) => left.get(`${creation} ${name}`)?.some((change) => !isKnown(change)));
        const found = [...(lostUpdates(state) ?? [])].filter(([, { register }]) => register).map(([name]) => name);
        // Compare only attributes that are plain registers, because a lost update includes the states of all merge
        // types in the attribute.
        expect(found.filter((name) => onlyRegister(state, name))).toEqual(
          expected.filter((name) => onlyRegister(state, name)),
        );
        lost += found.length;
      }
    }),
    { numRuns: 1_000 },
  );
  expect(lost).toBeGreaterThan(30);
});

/** Returns a replica's conflicts as a string that does not depend on their order. */
const conflictsText = ({ entries }: ToyReplica): string =>
  [...entries.values()]
    .flatMap((state) => conflictsIn(state).map((conflict) => `${state.uuid} ${JSON.stringify(conflict, plain)}`))
    .sort()
    .join("\n");

/** Returns the tombstones that remain after everything purgeable has been purged, as JSON. */
const deletionsText = ({ entries }: ToyReplica): string => {
  const kept = [...entries.values()].map(withoutMarks).filter((state) => state?.kind === "tombstone");
  return JSON.stringify(kept.sort(byUuid), plain);
};

const byUuid = (left: EntryState, right: EntryState): number => (left.uuid < right.uuid ? -1 : 1);

const onlyRegister = (state: EntryState, name: string): boolean => {
  const { set, map, counter, named } = state.attributes.get(name) ?? {};
  return !set && !map && !counter && !named;
};

test("purging preserves exactly the values that no other writer had seen, and never resurrects a deleted entry", async () => {
  let rejoined = 0;
  let exact = 0;
  await fc.assert(
    fc.property(purgedHistory, (steps) => {
      const { replicas, allWrites } = playAndRecord(steps);
      rejoined += replicas.filter(({ server }, index) => server !== toyReplicas()[index]?.server).length;
      heal(replicas);
      heal(replicas);
      const servers = replicas.map(({ server }) => server);
      heal(replicas);
      expect(
        replicas.map(({ server }) => server),
        "writes no deletion anew for ever",
      ).toEqual(servers);
      // Skip the exact check if values arrived after a purge, because they were given new change IDs that no writer had
      // seen.
      if (replicas.some(({ lateChanges }) => lateChanges > 0)) return;
      exact += 1;
      const removals = new Set(allWrites.flatMap(({ change, isRemoval }) => (isRemoval ? [change] : [])));
      const left = unknownToOthers(allWrites);
      const isDeleted = (creation: string): boolean => left.has(`${creation} ${DELETION}`);
      const values = [...left].flatMap(([place, changes]) => {
        const held = changes.filter((change) => !removals.has(change));
        return held.length === 0 ? [] : [[place, held] as const];
      });
      const expected = new Map(values.filter(([place]) => !isDeleted(place.split(" ").slice(0, 2).join(" "))));
      for (const { entries } of replicas) {
        const live = [...entries.values()].filter(({ kind }) => kind === "live");
        const found = live.flatMap((state) =>
          placesOf(state).flatMap(([place, changes]) => {
            const held = changes.filter((change) => !removals.has(change)).sort();
            return held.length === 0 ? [] : [[`${creationText(state)} ${place}`, held] as const];
          }),
        );
        expect(new Map(found)).toEqual(expected);
      }
      const [first, ...others] = replicas.map(deletionsText);
      for (const other of others) expect(other).toBe(first);
    }),
    { numRuns: 1_500 },
  );
  expect(rejoined).toBeGreaterThan(10);
  expect(exact).toBeGreaterThan(1_000);
});

test("every replica lists the same conflicts", async () => {
  const kinds = new Set<string>();
  await fc.assert(
    fc.property(histories, (steps) => {
      const { replicas } = playAndRecord(steps);
      heal(replicas);
      const [first, ...others] = replicas.map(conflictsText);
      for (const other of others) expect(other).toBe(first);
      for (const state of replicas[0]?.entries.values() ?? [])
        for (const { kind } of conflictsIn(state)) kinds.add(kind);
      expect(new Set(replicas.map(contentText)).size).toBe(1);
      expect(replicas.length).toBe(REPLICAS);
    }),
    { numRuns: 500 },
  );
  expect([...kinds].sort()).toEqual(["creation", "deletion", "overwrite"]);
});
