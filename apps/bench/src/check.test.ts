import { expect, it } from "vitest";
import { regressedFrom, withWorst } from "./check.js";
import type { Measurement } from "./report/measurement.js";

const rate: Measurement = {
  what: "refresh",
  value: 90,
  unit: "/s",
  limit: { subject: "raw", value: 100 },
  goal: 1,
};
const delay: Measurement = { ...rate, what: "pull", unit: "ms" };
const { goal: _, ...aimless } = rate;
const baseline = withWorst(withWorst({}, "W1", [rate, delay, { ...aimless, what: "the first refresh" }]), "W1", [
  { ...rate, value: 95 },
  { ...delay, value: 85 },
]);

it("keeps the worst ratio from several runs in the baseline", () => {
  expect(baseline).toEqual({ "W1 refresh": 0.9, "W1 pull": 0.9 });
});

it.each([
  [{ ...rate, value: 61 }, 0],
  [{ ...rate, value: 59 }, 1],
  [{ ...rate, value: 59, limit: { subject: "raw", value: 65 } }, 0],
  [{ ...delay, value: 134 }, 0],
  [{ ...delay, value: 136 }, 1],
  [{ ...rate, what: "something new", value: 1 }, 0],
] satisfies [Measurement, number][])(
  "reports a regression only if a result is more than 33 percent worse than the baseline: %j, %s",
  (measurement, count) => {
    expect(regressedFrom(baseline, "W1", [measurement])).toHaveLength(count);
  },
);
