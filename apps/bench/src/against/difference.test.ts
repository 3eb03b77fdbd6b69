import { expect, test } from "vitest";
import { differenceOf } from "./difference.js";

test.each([
  { ours: [100, 104, 96], verdict: "within noise" },
  { ours: [130, 128, 104], verdict: "within noise" },
  { ours: [106, 108, 107], verdict: "within noise" },
  { ours: [120, 124, 118], verdict: "worse" },
  { ours: [80, 84, 78], verdict: "better" },
])("reports a timing change only if the difference exceeds the measurement noise (%o)", ({ ours, verdict }) => {
  expect(differenceOf([95, 100, 105], ours, false).verdict).toBe(verdict);
});

test("treats a higher rate as better, and reports no noise if all runs give the same result", () => {
  expect(differenceOf([10, 10, 10], [11, 11, 11], true)).toEqual({ theirs: 10, ours: 11, noise: 0, verdict: "better" });
});
