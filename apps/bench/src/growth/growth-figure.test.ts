import { expect, it } from "vitest";
import { type GrowthFigure, growsTooFast, growthOf } from "./growth-figure.js";

const figure = (readsAll: boolean, smallMs: number, largeMs: number): GrowthFigure => {
  const rest = { memoryMiB: 0, holdMs: 0, requestMs: 0 };
  return { what: "a job", readsAll, small: { ms: smallMs, ...rest }, large: { ms: largeMs, ...rest } };
};

it("allows a job's time to grow with the database size only if the job reads all entries", () => {
  expect(growthOf(figure(true, 10, 100))).toBeCloseTo(1);
  expect(growthOf(figure(false, 10, 100))).toBeCloseTo(10);
  expect(growsTooFast(figure(true, 10, 120))).toBe(false);
  expect(growsTooFast(figure(true, 10, 140))).toBe(true);
  expect(growsTooFast(figure(false, 10, 14))).toBe(true);
});

it("ignores growth in timings below two milliseconds", () => {
  expect(growsTooFast(figure(false, 0.1, 1.9))).toBe(false);
});
