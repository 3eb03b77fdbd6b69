import { diffRuv, type Ruv, type ServerLag } from "@concordat/crdt";
import { expect, test } from "vitest";
import { vectorFile } from "./testing/vector-file.js";

interface DecisionVector {
  readonly name: string;
  readonly meaning: string;
  readonly consumer: readonly ServerLag[];
  readonly supplier: readonly ServerLag[];
  readonly answer: string;
  readonly reason?: string;
  readonly lags?: readonly ServerLag[];
}

const { vectors } = vectorFile<{ vectors: DecisionVector[] }>("decisions");

const ruvOf = (rows: readonly ServerLag[]): Ruv =>
  new Map(rows.map(({ server, ...row }) => [server, { ...row, lineage: { at: row.seen, hash: 0n } }]));

test.each(vectors)(
  "matches the supply decision vector $name: $meaning",
  ({ consumer, supplier, answer, reason, lags }) => {
    const difference = diffRuv(ruvOf(consumer), ruvOf(supplier));
    const expected = {
      NoChanges: { kind: "supply", ranges: [] },
      Begin: { kind: "supply", ranges: expect.arrayContaining([expect.anything()]) },
      RefreshRequired: { kind: "consumer-lags", lags },
      Unwilling: reason === "no-overlap" ? { kind: reason } : { kind: reason, lags },
    }[answer];
    expect(difference).toEqual(expected);
  },
);
