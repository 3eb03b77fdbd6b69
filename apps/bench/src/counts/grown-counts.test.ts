import { expect, test } from "vitest";
import { grownCounts } from "./grown-counts.js";

test("reports a count that has grown by more than 2%, or that has no baseline", () => {
  const baseline = { calls: 1_000, blocks: 1_000, promises: 9, searches: 1, rows: 1 };
  expect(
    grownCounts({ calls: 1_021, blocks: 1_019, promises: 5, searches: 1.1, rows: 1.2, hashes: 1 }, baseline),
  ).toEqual(["calls from 1000 to 1021", "rows from 1 to 1.2", "hashes from 0 to 1"]);
});
