import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import {
  claimedRows,
  diffRuv,
  emptyRuvOver,
  NO_LINEAGE,
  PartedRuv,
  type Ruv,
  type RuvRow,
  rowsAhead,
  ServerTable,
  type ServerUuid,
} from "./index.js";

/** Generates a few server UUIDs, some of which belong to the same part of the version vector. */
const server = fc
  .tuple(fc.constantFrom("00", "0f", "a0", "ff"), fc.constantFrom("1", "2", "3"))
  .map(([part, last]) => `${part}000000-0000-4000-8000-00000000000${last}` as ServerUuid);

const row: fc.Arbitrary<RuvRow> = fc
  .tuple(fc.nat(9), fc.nat(9))
  .map(([one, other]) => ({ seen: Math.max(one, other), purged: Math.min(one, other), lineage: NO_LINEAGE }));

const rows = fc.array(fc.tuple(server, row), { maxLength: 12 });

const sorted = (ruv: Ruv): unknown => [...ruv].sort(([one], [other]) => (one < other ? -1 : 1));

describe("PartedRuv", () => {
  test("a PartedRuv holds the same rows as a Map, and is immutable", async () => {
    await fc.assert(
      fc.property(rows, rows, (first, then) => {
        const before = PartedRuv.EMPTY.with(first);
        const after = before.with(then);
        expect(sorted(before)).toEqual(sorted(new Map(first)));
        expect(sorted(after)).toEqual(sorted(new Map([...first, ...then])));
        expect(after.size).toBe(new Map([...first, ...then]).size);
        for (const [of] of [...first, ...then]) expect(after.get(of)).toEqual(new Map([...first, ...then]).get(of));
      }),
    );
  });

  test("rowsAhead skips the rows that differ but are not ahead", async () => {
    await fc.assert(
      fc.property(rows, rows, fc.constantFrom("seen", "purged"), (ours, theirs, time) => {
        const table = new ServerTable();
        for (const [of] of [...ours, ...theirs]) table.indexOf(of);
        const empty = emptyRuvOver(table);
        const other = empty.with(theirs);
        const ahead = [...new Map(ours)].filter(([of, one]) => one[time] > (other.get(of)?.seen ?? -1));
        expect(new Map(rowsAhead(empty.with(ours), other, time))).toEqual(new Map(ahead));
      }),
    );
  });

  test("diffing PartedRuvs matches diffing Maps, regardless of which parts they share", async () => {
    await fc.assert(
      fc.property(rows, rows, rows, (shared, ours, theirs) => {
        const common = PartedRuv.EMPTY.with(shared);
        const [one, other] = [common.with(ours), common.with(theirs)];
        const [oneMap, otherMap] = [new Map([...shared, ...ours]), new Map([...shared, ...theirs])];
        const told = diffRuv(one, other);
        const expected = diffRuv(oneMap, otherMap);
        expect(told.kind).toBe(expected.kind);
        if (told.kind === "supply" && expected.kind === "supply")
          expect(new Set(told.ranges)).toEqual(new Set(expected.ranges));
        expect(sorted(claimedRows(one, other))).toEqual(sorted(claimedRows(oneMap, otherMap)));
      }),
    );
  });
});
