import { expect, it } from "vitest";
import { overviewAnswer, partnerAnswer } from "../testing/status-answer.js";
import { withActivity } from "./activity.js";

const at = (seconds: number, ...applied: readonly number[]) => ({
  ...overviewAnswer(
    [],
    applied.map((entriesApplied, index) => partnerAnswer(`site-${index}`, { entriesApplied })),
  ),
  at: new Date(seconds * 1_000).toISOString(),
});

it("sums the entries received per second across all partners, and ignores a counter that was reset", () => {
  expect(withActivity([], at(0, 10, 500), at(2, 16, 0, 4))).toEqual([{ atMs: 2_000, entriesPerSecond: 5 }]);
});

it("retains only the last five minutes of samples", () => {
  const samples = [1_000, 200_000].map((atMs) => ({ atMs, entriesPerSecond: 1 }));
  expect(withActivity(samples, at(400), at(401)).map(({ atMs }) => atMs)).toEqual([200_000, 401_000]);
});
