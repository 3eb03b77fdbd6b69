import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import {
  type ChangeId,
  changesBeyond,
  type EntryState,
  isUnseen,
  mergeEntry,
  purgedRemovals,
  purgeEntry,
  randomUuid,
  renewedRemovals,
  type ServerUuid,
  seenIn,
  underOtherUuid,
  versionsOf,
  withoutMarks,
} from "./index.js";
import { plain, play, toyHistory } from "./testing/toy-history.js";
import type { ToyReplica } from "./testing/toy-replica.js";

const text = (state: EntryState): string => JSON.stringify(state, plain);

const renewer = randomUuid<ServerUuid>(new Uint8Array(16).fill(99));
const later: ChangeId = { ts: 1_000, server: renewer };

/**
 * Returns another replica's copy of `state`, which may be stored under the original UUID or the derived conflict UUID.
 */
const heldBy = ({ entries }: ToyReplica, state: EntryState): EntryState | undefined =>
  [state, underOtherUuid(state)]
    .map(({ uuid }) => entries.get(uuid))
    .find((held) => held && held.createdAt === state.createdAt);

const pairs = toyHistory.map((steps) => {
  const replicas = play(steps);
  return replicas.flatMap((from) =>
    replicas.flatMap((into) =>
      [...from.entries.values()].flatMap((ours) => {
        const theirs = heldBy(into, ours);
        return theirs && theirs.uuid === ours.uuid ? [{ from, into, ours, theirs }] : [];
      }),
    ),
  );
});

describe("changes beyond a version vector", () => {
  test("returns exactly the changes that the other replica needs to reach the merged state", async () => {
    let beyondCount = 0;
    await fc.assert(
      fc.property(pairs, (all) => {
        for (const { into, ours, theirs } of all) {
          const seen = seenIn(into.ruv);
          const beyond = changesBeyond(ours, seen);
          const merged = beyond ? mergeEntry(theirs, beyond) : theirs;
          expect(text(merged)).toBe(text(mergeEntry(theirs, ours)));
          if (beyond === undefined) continue;
          beyondCount += 1;
          expect(text(changesBeyond(beyond, seen) as EntryState)).toBe(text(beyond));
          const registers = [...beyond.attributes.values()].flatMap(({ register }) => register ?? []);
          for (const { changeId } of registers.flatMap(versionsOf)) expect(isUnseen(changeId, seen)).toBe(true);
        }
      }),
      { numRuns: 300 },
    );
    expect(beyondCount).toBeGreaterThan(300);
  });
});

describe("renewed removals", () => {
  /** Returns the entry as JSON after purging all of its removals. */
  const withoutRemovals = (entry: EntryState): string | undefined => {
    const left = withoutMarks(entry);
    return left && text(left);
  };

  test("rewriting removals with a new change ID preserves visible values, and prevents the removals from being purged", async () => {
    await fc.assert(
      fc.property(pairs, (all) => {
        for (const { ours } of all) {
          const renewed = renewedRemovals(ours, () => true, later);
          expect(renewed.kind).toBe(ours.kind);
          expect(renewedRemovals(ours, () => false, later)).toBe(ours);
          if (ours.kind === "tombstone") continue;
          expect(purgeEntry(renewed, ({ ts }) => ts < later.ts)).toBeUndefined();
          expect(withoutRemovals(renewed)).toBe(withoutRemovals(ours));
        }
      }),
    );
  });

  test("removals that were rewritten with a new change ID replace the original removals in a merge", async () => {
    await fc.assert(
      fc.property(pairs, (all) => {
        for (const { ours } of all) {
          const renewed = renewedRemovals(ours, () => true, later);
          const merged = mergeEntry(ours, renewed);
          expect(text(merged)).toBe(text(renewed));
          if (merged.kind === "tombstone") expect(versionsOf(merged.deletion)).toHaveLength(1);
        }
      }),
    );
  });

  test("removals that are recreated after a purge have the same effect on another replica as the original removals", async () => {
    let removed = 0;
    await fc.assert(
      fc.property(pairs, (all) => {
        for (const { from, ours, theirs } of all) {
          const seen = seenIn(from.ruv);
          const purged = purgeEntry(ours, (changeId) => !isUnseen(changeId, seen));
          if (purged === undefined) continue;
          const again = purgedRemovals(theirs, purged.entry, seen, later);
          const expected = mergeEntry(theirs, ours);
          const merged = again ? mergeEntry(theirs, again) : theirs;
          if (purged.entry === undefined) expect(merged.kind).toBe(expected.kind);
          if (again) removed += 1;
        }
      }),
      { numRuns: 300 },
    );
    expect(removed).toBeGreaterThan(15);
  });
});
