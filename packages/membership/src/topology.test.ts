import { expect, it } from "vitest";
import { simulate } from "./testing/simulate.js";

it.each([1, 2, 3, 4])("all nodes converge on the same members and changes after random faults (seed %i)", (seed) => {
  expect(simulate({ seed, nodeCount: 12, steps: 150, releasedCount: 0 })).toEqual([]);
});

it.each([21, 28, 34, 39])("membership converges alongside nodes without membership support (seed %i)", (seed) => {
  expect(simulate({ seed, nodeCount: 12, steps: 150, releasedCount: 2 })).toEqual([]);
});

it.each([1, 2, 3, 4])(
  "membership converges after each side of a partition has replaced its lost administrators (seed %i)",
  (seed) => {
    expect(simulate({ seed, nodeCount: 16, steps: 100, releasedCount: 1, losesAdministrators: true })).toEqual([]);
  },
);

it("membership converges after a node that most members had removed promotes itself to administrator", () => {
  expect(simulate({ seed: 562, nodeCount: 12, steps: 150, releasedCount: 1 })).toEqual([]);
});

it("membership converges with fifty nodes", () => {
  expect(simulate({ seed: 1, nodeCount: 50, steps: 30, releasedCount: 2 })).toEqual([]);
});
