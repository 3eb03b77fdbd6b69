import { describe, expect, test } from "vitest";
import {
  claimedRows,
  diffRuv,
  extendLineage,
  isEmptyRuv,
  NO_LINEAGE,
  type Ruv,
  randomUuid,
  type ServerUuid,
} from "./index.js";

const [a, b] = [1, 2].map((seed) => randomUuid<ServerUuid>(new Uint8Array(16).fill(seed))) as [ServerUuid, ServerUuid];

const ruv = (rows: Record<string, { seen?: number; purged?: number }>): Ruv =>
  new Map(
    Object.entries(rows).map(([server, { seen = 0, purged = 0 }]) => [
      server as ServerUuid,
      { seen, purged, lineage: NO_LINEAGE },
    ]),
  );

describe("diffRuv", () => {
  test("returns no ranges if the consumer has seen everything", () => {
    expect(diffRuv(ruv({ [a]: { seen: 5 }, [b]: { seen: 7 } }), ruv({ [a]: { seen: 5 } }))).toEqual({
      kind: "supply",
      ranges: [],
    });
  });

  test("returns a half-open range for each server from which the supplier has newer changes", () => {
    expect(diffRuv(ruv({ [a]: { seen: 5 } }), ruv({ [a]: { seen: 9 }, [b]: { seen: 2 } }))).toEqual({
      kind: "supply",
      ranges: [
        { server: a, after: 5, through: 9 },
        { server: b, after: 0, through: 2 },
      ],
    });
  });

  test("requires a refresh of an empty consumer only if the supplier has purged changes", () => {
    expect(diffRuv(ruv({}), ruv({ [a]: { seen: 9 } })).kind).toBe("supply");
    expect(diffRuv(ruv({}), ruv({ [a]: { seen: 9, purged: 3 } }))).toEqual({
      kind: "consumer-lags",
      lags: [{ server: a, seen: 0, purged: 3 }],
    });
  });

  test("reports whether the consumer, the supplier or both have missed purged changes", () => {
    const behind = { [a]: { seen: 2 } };
    const purged = { [a]: { seen: 9, purged: 3 } };
    expect(diffRuv(ruv(behind), ruv(purged)).kind).toBe("consumer-lags");
    expect(diffRuv(ruv(purged), ruv(behind)).kind).toBe("supplier-lags");
    expect(diffRuv(ruv({ ...behind, [b]: { seen: 9, purged: 3 } }), ruv({ ...purged, [b]: { seen: 2 } })).kind).toBe(
      "critical",
    );
  });

  test("does not treat a consumer as lagging if it has seen changes exactly up to the purge point", () => {
    expect(diffRuv(ruv({ [a]: { seen: 3 } }), ruv({ [a]: { seen: 9, purged: 3 } })).kind).toBe("supply");
  });

  test("reports no overlap between histories without a common server", () => {
    expect(diffRuv(ruv({ [a]: { seen: 3 } }), ruv({ [b]: { seen: 3 } })).kind).toBe("no-overlap");
    expect(diffRuv(ruv({ [a]: { seen: 3 } }), ruv({ [a]: { seen: 1 }, [b]: { seen: 3 } })).kind).toBe("supply");
  });
});

describe("claimedRows", () => {
  test("advances a row's `seen` time without ever lowering it, and leaves `purged` unchanged", () => {
    const ours = ruv({ [a]: { seen: 5, purged: 2 } });
    const rows = claimedRows(ours, ruv({ [a]: { seen: 9, purged: 8 }, [b]: { seen: 1 } }));
    expect([...rows].map(([server, { seen, purged }]) => [server, seen, purged])).toEqual([
      [a, 9, 2],
      [b, 1, 0],
    ]);
    expect(claimedRows(ours, ruv({ [a]: { seen: 4 } })).size).toBe(0);
  });
});

test("treats a version vector with only zeros as empty", () => {
  expect(isEmptyRuv(ruv({ [a]: {} }))).toBe(true);
  expect(isEmptyRuv(ruv({ [a]: { seen: 1 } }))).toBe(false);
});

test("a lineage hash depends on every earlier change and on their order", () => {
  const lineageOf = (times: readonly number[], name: number): bigint =>
    times.reduce((before, ts) => extendLineage(before, ts, new Uint8Array(8).fill(name)), NO_LINEAGE).hash;
  const lineage = (...times: number[]): bigint => lineageOf(times, 7);
  expect(lineageOf([1, 2, 3], 8)).not.toBe(lineage(1, 2, 3));
  expect(lineage(1, 2, 3)).toBe(lineage(1, 2, 3));
  expect(new Set([lineage(1, 2, 3), lineage(2, 1, 3), lineage(1, 3), lineage(3), lineage(1, 2, 4)]).size).toBe(5);
  expect(lineage(1, 2, 3)).toBeLessThan(2n ** 64n);
});
