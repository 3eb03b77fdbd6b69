import { expect, it } from "vitest";
import { hasSlept } from "./watch-sleep.js";

const before = { monotonicMs: 0, upMs: 0, processorMs: 0 };

it.each([
  ["a second passes", { monotonicMs: 1_010, upMs: 2_000, processorMs: 5 }, false],
  ["the machine sleeps for a minute", { monotonicMs: 1_010, upMs: 61_000, processorMs: 5 }, true],
  ["the process is stopped for three seconds", { monotonicMs: 3_100, upMs: 3_000, processorMs: 5 }, true],
  ["the process is busy for three seconds", { monotonicMs: 3_100, upMs: 3_000, processorMs: 2_900 }, false],
])("detects whether the process was suspended (%s): %o", (_, now, expected) => {
  expect(hasSlept(before, now)).toBe(expected);
});
