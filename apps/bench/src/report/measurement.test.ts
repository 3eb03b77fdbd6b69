import { expect, it } from "vitest";
import { isAsGood, median, mediansOf, percentile } from "./measurement.js";

it("treats higher throughput and shorter durations as improvements", () => {
  expect([isAsGood({ unit: "/s" }, 2, 1), isAsGood({ unit: "/s" }, 1, 2)]).toEqual([true, false]);
  expect([isAsGood({ unit: "ms" }, 2, 1), isAsGood({ unit: "ms" }, 1, 2)]).toEqual([false, true]);
});

it("computes percentiles without interpolation", () => {
  expect(median([5, 1, 3])).toBe(3);
  expect(median([4, 1, 3, 2])).toBe(2);
  expect(percentile([1, 2, 3, 4, 5, 6, 7, 8, 9, 10], 99)).toBe(10);
  expect(percentile([1], 50)).toBe(1);
});

it("interleaves jobs and separates the first round from the medians of the second half", async () => {
  const order: string[] = [];
  const job = (name: string, factor: number) => async (round: number) => {
    order.push(`${name}${round}`);
    return round * factor;
  };
  expect(await mediansOf(4, { a: job("a", 1), b: job("b", 10) })).toMatchObject({ a: 2, b: 20, cold: { a: 0, b: 0 } });
  expect(order).toEqual(["a0", "b0", "a1", "b1", "a2", "b2", "a3", "b3"]);
});
