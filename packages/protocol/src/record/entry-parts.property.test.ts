import { type EntryState, mergeEntry, type ServerUuid, sameBytes, type Uuid } from "@concordat/crdt";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { DEFAULT_LIMITS } from "../limits.js";
import { arbitraryEntry, indexOfServer, SERVERS } from "../testing/arbitrary-entry.js";
import { encodeEntry } from "./encode-entry.js";
import { entryParts } from "./entry-parts.js";
import { validateEntry } from "./validate-entry.js";

const recordOf = (state: EntryState): Uint8Array => encodeEntry(state, indexOfServer);

const arbitraryBytesMax = fc.integer({ min: 1, max: 1_500 });

/** Counts the elements of `state` that can be merged independently. */
const memberCount = ({ attributes }: EntryState): number =>
  [...attributes.values()].reduce(
    (sum, { register, set, map, counter, named }) =>
      sum +
      (register ? 1 + register.siblings.length : 0) +
      (set?.elements.size ?? 0) +
      [...(map?.keys.values() ?? []), ...(named?.values() ?? [])].reduce(
        (all, { siblings }) => all + 1 + siblings.length,
        0,
      ) +
      (counter?.totals.size ?? 0),
    0,
  );

test("splits an entry into valid records that can be merged in any order to reproduce the entry", async () => {
  await fc.assert(
    fc.property(arbitraryEntry, arbitraryBytesMax, fc.boolean(), (state, bytesMax, isReversed) => {
      const parts = [...entryParts(state, bytesMax)];
      for (const part of parts) validateEntry(recordOf(part), SERVERS, DEFAULT_LIMITS);
      if (isReversed) parts.reverse();
      const merged = parts.reduce((left, right) => mergeEntry(left, right));
      expect(sameBytes(recordOf(merged), recordOf(state))).toBe(true);
    }),
  );
});

test("a part of a split entry exceeds the size limit only if it holds a single element", async () => {
  let split = 0;
  await fc.assert(
    fc.property(arbitraryEntry, arbitraryBytesMax, (state, bytesMax) => {
      const parts = entryParts(state, bytesMax);
      if (parts.length > 1) split += 1;
      for (const part of parts) if (recordOf(part).length > bytesMax) expect(memberCount(part)).toBeLessThanOrEqual(1);
    }),
  );
  expect(split).toBeGreaterThan(10);
});

test("splits the versions of a map key if the key and its versions do not fit into one part", () => {
  const [one, other] = SERVERS as [ServerUuid, ServerUuid];
  const value = new Uint8Array([0xc3]);
  const version = { changeId: { ts: 2, server: one }, value, context: new Map() };
  const siblings = [{ ...version, changeId: { ts: 1, server: other } }];
  const map = { keys: new Map([["k".repeat(400), { ...version, siblings }]]) };
  const state: EntryState = {
    kind: "live",
    uuid: "00000000-0000-4000-8000-000000000001" as Uuid,
    createdAt: { ts: 1, server: one },
    conflictOf: undefined,
    attributes: new Map([["a", { map }]]),
  };
  const whole = recordOf(state).length;
  // A part's size is an upper bound, which counts three bytes for each character of a name.
  expect(entryParts(state, whole + 1_000)).toHaveLength(1);
  expect(entryParts(state, whole)).toHaveLength(2);
});

test("does not split a small entry", async () => {
  await fc.assert(
    fc.property(arbitraryEntry, (state) => {
      expect(entryParts(state, 1 << 20)).toHaveLength(1);
    }),
  );
});
