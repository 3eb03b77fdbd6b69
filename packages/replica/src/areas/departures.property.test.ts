import {
  asElsewhere,
  deletedAtOf,
  deletedEntry,
  type EntryState,
  type LiveEntry,
  mergeEntry,
  purgeableSince,
  type ServerUuid,
  type Uuid,
  withoutElsewhere,
  writtenRegister,
} from "@concordat/crdt";
import { encodeValue } from "@concordat/protocol";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { isDeparted } from "../database/departed-entry.js";
import { asDeparted, mergeAtSite } from "./departures.js";

const serverOf = (digit: number) => `00000000-0000-4000-8000-00000000000${digit}` as ServerUuid;
const createdAt = { ts: 10, server: serverOf(1) };
const ENTRY: LiveEntry = {
  kind: "live",
  uuid: "10000000-0000-4000-8000-000000000000" as Uuid,
  createdAt,
  conflictOf: undefined,
  attributes: new Map([["area", { register: writtenRegister(undefined, createdAt, encodeValue("north")) }]]),
};

/** The range is small, so that deletions and markers often have the same time. */
const micros = fc.integer({ min: 11, max: 20 });
const deletions = fc.array(
  fc
    .record({ ts: micros, server: fc.integer({ min: 1, max: 4 }).map(serverOf) })
    .map((at): EntryState => deletedEntry(ENTRY, at)),
  { maxLength: 3 },
);

test("the marker of a departed entry stays its oldest deletion, and hides none of the others", async () => {
  const property = fc.property(deletions, fc.boolean(), micros, deletions, (earlier, wasHidden, nowMicros, later) => {
    let real = earlier.reduce((state, one) => mergeEntry(state, one), ENTRY);
    let kept = asDeparted(wasHidden ? asElsewhere(real) : real, nowMicros);
    for (const sent of [ENTRY, ...later]) {
      [real, kept] = [mergeEntry(real, sent), asDeparted(mergeAtSite(kept, sent), nowMicros + 5)];
      expect([isDeparted(kept), withoutElsewhere(kept)]).toEqual([true, real]);
      expect(purgeableSince(kept)).toBeLessThanOrEqual(real.kind === "live" ? nowMicros : deletedAtOf(real).ts);
    }
  });
  await fc.assert(property);
});
