import { expect, test } from "vitest";
import { StartTime } from "./start-time.js";

const YEARS_MS = 10 * 365 * 86_400_000;

test("recalculates the start time when the system clock jumps", () => {
  const start = new StartTime({ wallMs: 1_000, monotonicMs: 50 });
  expect(start.seenAt({ wallMs: 4_000, monotonicMs: 3_050 })).toBe(1_000);
  expect(start.seenAt({ wallMs: YEARS_MS, monotonicMs: 4_050 })).toBe(YEARS_MS - 4_000);
  expect(start.seenAt({ wallMs: YEARS_MS + 60_000, monotonicMs: 64_050 })).toBe(YEARS_MS - 4_000);
});

test("keeps the start time when the clock is only adjusted slightly", () => {
  const start = new StartTime({ wallMs: 1_000, monotonicMs: 0 });
  for (const offMs of [-900, 3, 900]) expect(start.seenAt({ wallMs: 61_000 + offMs, monotonicMs: 60_000 })).toBe(1_000);
});
