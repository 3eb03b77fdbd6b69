import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import {
  alignedRuv,
  countRowsOutside,
  differingRows,
  differingRowsEndingWith,
  emptyRuvOver,
  NO_LINEAGE,
  newestRows,
  newestSeen,
  newestSeenEndingWith,
  newPackedRow,
  PartedRuv,
  packedRowsFor,
  packedRowsIn,
  packedRowsOf,
  RuvDraft,
  RuvLoader,
  type RuvRow,
  rangeSummaries,
  readPackedRow,
  rowsAfter,
  rowsEndingWith,
  ruvSummary,
  ServerTable,
  type ServerUuid,
  seenByIndex,
  unpackRow,
  writePackedRow,
} from "./index.js";

/*
 * Each test case derives several version vectors from one another while the server table grows, and keeps a plain map
 * with the same rows for each vector. Every query must return the same result for a packed vector and for its map.
 */

type Rows = readonly (readonly [ServerUuid, RuvRow])[];
type Pair = { readonly ruv: PartedRuv; readonly map: ReadonlyMap<ServerUuid, RuvRow> };

const suffixOf = (node: number): string => (node * 4_096).toString(16).padStart(12, "0");

const serverOf = (number: number): ServerUuid => {
  const first = (Math.imul(number, 0x9e3779b1) >>> 0).toString(16).padStart(8, "0");
  return `${first}-0000-4000-8000-${suffixOf(number % 7)}` as ServerUuid;
};

/** The generated server indexes cluster around the boundaries of the first pages and of the first branch. */
const TABLE_LENGTH = 33_000;
const number = fc.oneof(
  fc.nat(12),
  fc.integer({ min: 250, max: 262 }),
  fc.nat(800),
  fc.integer({ min: 32_760, max: 32_775 }),
);
const newNumber = fc.integer({ min: TABLE_LENGTH, max: TABLE_LENGTH + 20 });
const time = fc.oneof(fc.nat(9), fc.maxSafeNat());
const row: fc.Arbitrary<RuvRow> = fc
  .record(
    {
      seen: time,
      purged: time,
      lineage: fc.record({ at: time, hash: fc.bigInt(0n, 2n ** 64n - 1n) }, { noNullPrototype: true }),
    },
    { noNullPrototype: true },
  )
  .map((one) => ({ ...one, purged: Math.min(one.purged, one.seen) }));
const rows = fc.array(fc.tuple(fc.oneof(number, newNumber).map(serverOf), row), { maxLength: 25 });

const step = fc.record({
  parent: fc.nat(),
  other: fc.nat(),
  rows,
  removed: fc.nat(3),
  action: fc.constantFrom("derive", "align", "copy"),
});
const steps = fc.array(step, { minLength: 1, maxLength: 6 });

const table = new ServerTable(Array.from({ length: TABLE_LENGTH }, (_, at) => serverOf(at)));

const familyOf = (plan: typeof steps extends fc.Arbitrary<infer T> ? T : never, over: ServerTable): Pair[] => {
  const family: Pair[] = [{ ruv: emptyRuvOver(over), map: new Map() }];
  for (const { action, other, parent, removed, rows: changed } of plan) {
    const base = family[parent % family.length] as Pair;
    const map = new Map([...base.map, ...changed]);
    const draft = new RuvDraft(base.ruv.with(changed));
    let left = removed;
    for (const packed of packedRowsOf(base.ruv)) {
      if (left-- === 0) break;
      draft.delete(packed);
      map.delete(unpackRow(packed)[0]);
    }
    const derived = action === "copy" ? PartedRuv.of(map) : draft.finish();
    // Add a server to the database's table after the vector already has a row for that server.
    if (over !== table && changed[0]) over.indexOf(changed[0][0]);
    const ours = (family[other % family.length] as Pair).ruv;
    family.push({ ruv: action === "align" ? alignedRuv(derived, ours) : derived, map });
  }
  return family;
};

/** Runs `check` on sets of related vectors, using both a large fixed server table and a small growing one. */
const forFamilies = (check: (family: readonly Pair[], over: ServerTable) => void): Promise<void> =>
  fc.assert(
    fc.property(steps, fc.boolean(), (plan, isLarge) => {
      const over = isLarge ? table : new ServerTable([0, 1, 2].map(serverOf));
      check(familyOf(plan, over), over);
    }),
  );

const sorted = (some: Iterable<Rows[number]>): Rows => [...some].sort(([one], [other]) => (one < other ? -1 : 1));
const textOf = (one: RuvRow | undefined): string =>
  one ? [one.seen, one.purged, one.lineage.at, one.lineage.hash].join() : "";

describe("a packed version vector", () => {
  test("has the same rows as a plain map, even after other vectors are derived from it", async () => {
    await forFamilies((family, over) => {
      for (const { map, ruv } of family) {
        expect([ruv.size, sorted(ruv)]).toEqual([map.size, sorted(map)]);
        const servers = [...(family.at(-1) as Pair).map.keys(), ...map.keys()];
        expect(servers.map((one) => [ruv.has(one), ruv.get(one)])).toEqual(
          servers.map((one) => [map.has(one), map.get(one)]),
        );
        const inTable = servers.filter((one) => over.has(one));
        expect(inTable.map((one) => seenByIndex(ruv, over)(over.find(one)))).toEqual(
          inTable.map((one) => map.get(one)?.seen ?? 0),
        );
        expect(countRowsOutside(ruv, over)).toBe([...map.keys()].filter((one) => !over.has(one)).length);
      }
    });
  });

  test("finds the same differing rows between two vectors as between the equivalent plain maps", async () => {
    await forFamilies((family) => {
      for (const one of family) {
        for (const other of family) {
          const expected = [...one.map].filter(([server, mine]) => textOf(mine) !== textOf(other.map.get(server)));
          expect(sorted(differingRows(one.ruv, other.ruv))).toEqual(sorted(expected));
          expect(sorted(differingRowsEndingWith(one.ruv, other.ruv, suffixOf(3)))).toEqual(
            sorted(expected.filter(([server]) => server.endsWith(suffixOf(3)))),
          );
        }
      }
    });
  });

  test("lookups by time and by node return the same results as scanning a plain map", async () => {
    await forFamilies((family) => {
      const { map, ruv } = family.at(-1) as Pair;
      const times = [...map.values()]
        .map(({ seen }) => seen)
        .filter((seen) => seen > 0)
        .sort((one, other) => other - one);
      const middle = times[times.length >> 1] ?? 1;
      expect(sorted(rowsAfter(ruv, middle))).toEqual(sorted([...map].filter(([, { seen }]) => seen > middle)));
      for (const count of [1, 2, 5, 200])
        expect(newestRows(ruv, count).map(([, { seen }]) => seen)).toEqual(times.slice(0, count));
      const ofNode = [...map].filter(([server]) => server.endsWith(suffixOf(3)));
      expect(sorted(rowsEndingWith(ruv, suffixOf(3)))).toEqual(sorted(ofNode));
      expect(newestSeen(ruv, (server) => server.endsWith(suffixOf(3)))).toBe(
        Math.max(0, ...ofNode.map(([, { seen }]) => seen)),
      );
      expect(newestSeenEndingWith(ruv, suffixOf(3))).toBe(Math.max(0, ...ofNode.map(([, { seen }]) => seen)));
      const { count, newestPurged } = ruvSummary(ruv);
      expect([count, newestPurged]).toEqual([
        times.length,
        Math.max(0, ...[...map.values()].map(({ purged }) => purged)),
      ]);
      const ranges = [
        { from: 1, to: 4 },
        { from: 6, to: middle + 7 },
        { from: middle + 7, to: Number.POSITIVE_INFINITY },
      ];
      const within = ranges.map(({ from, to }) => [...map].filter(([, { seen }]) => seen >= from && seen < to));
      expect(rangeSummaries(ruv, ranges).map(({ digest }) => digest)).toEqual(
        within.map((some) => ruvSummary(new Map(some.toReversed())).digest),
      );
      expect(sorted(Array.from(packedRowsIn(ruv, ranges), unpackRow))).toEqual(sorted(within.flat()));
    });
  });

  test("round-trips through the storage encoding, and rejects a duplicate row for a server", async () => {
    await forFamilies((family) => {
      const { map, ruv } = family.at(-1) as Pair;
      const [loader, bytes, read] = [new RuvLoader(), new Uint8Array(49), newPackedRow()];
      for (const packed of packedRowsOf(ruv)) {
        writePackedRow(packed, bytes, 1);
        expect([readPackedRow(bytes, 1, read), loader.add(read), loader.add(read)]).toEqual([true, true, false]);
      }
      expect(sorted(loader.finish())).toEqual(sorted(map));
    });
  });

  test("yields a row for every server in a list or table, using zeros for servers missing from the vector", () => {
    const blank: RuvRow = { seen: 0, purged: 0, lineage: NO_LINEAGE };
    forFamilies((family, over) => {
      const { map, ruv } = family.at(-1) as Pair;
      const list = [...map.keys(), serverOf(TABLE_LENGTH + 21)].toReversed();
      for (const servers of over === table ? [list, new ServerTable(list)] : [list, over])
        expect(Array.from(packedRowsFor(servers, 1, ruv), unpackRow)).toEqual(
          servers.slice(1).map((server) => [server, map.get(server) ?? blank]),
        );
    });
  });

  test("alignedRuv reuses this node's own vector if all rows are equal", () => {
    const all: Rows = [3, 300, 32_770].map((at) => [serverOf(at), { seen: at, purged: 0, lineage: NO_LINEAGE }]);
    const ours = emptyRuvOver(table).with(all);
    expect(alignedRuv(PartedRuv.of(new Map(all)), ours)).toBe(ours);
  });

  test("returns no row when the lookup key is not a UUID", () => {
    const ruv = PartedRuv.EMPTY.with([[serverOf(0), { seen: 1, purged: 0, lineage: NO_LINEAGE }]]);
    for (const text of ["", serverOf(0).replace("0", "g"), serverOf(0).replace("-", "0")])
      expect(ruv.has(text as ServerUuid)).toBe(false);
  });
});

describe("a server table", () => {
  test.each([0, 1, 255, 256, 1_000])(
    "finds every server after the table has grown beyond its reserved capacity of %i",
    (capacity) => {
      const grown = new ServerTable();
      grown.reserve(capacity);
      const indexes = Array.from({ length: 3_000 }, (_, at) => at);
      expect(indexes.map((at) => [grown.find(serverOf(at)), grown.indexOf(serverOf(at))])).toEqual(
        indexes.map((at) => [-1, at]),
      );
      const packed = newPackedRow();
      const found = indexes.map((at) => {
        grown.copyTo(at, packed);
        return [grown.findPacked(packed), grown.findPacked(packed, at), grown.findPacked(packed, at + 1)];
      });
      expect(found).toEqual(indexes.map((at) => [at, at, at]));
    },
  );
});
