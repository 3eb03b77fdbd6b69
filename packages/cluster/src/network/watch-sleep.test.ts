import { expect, it, onTestFinished, vi } from "vitest";
import { activityBetween, watchSleep } from "./watch-sleep.js";

const before = { monotonicMs: 0, upMs: 0, processorMs: 0 };

it.each([
  ["a second passes", { monotonicMs: 1_010, upMs: 2_000, processorMs: 5 }, "ran"],
  ["the machine sleeps for a minute", { monotonicMs: 1_010, upMs: 61_000, processorMs: 5 }, "slept"],
  ["both clocks count a minute of sleep", { monotonicMs: 61_000, upMs: 61_000, processorMs: 5 }, "slept"],
  ["the process waits three seconds for the disk", { monotonicMs: 3_100, upMs: 3_000, processorMs: 5 }, "stalled"],
  ["the process is busy for three seconds", { monotonicMs: 3_100, upMs: 3_000, processorMs: 2_900 }, "ran"],
])("distinguishes system sleep from a process stall when %s", (_, now, expected) => {
  expect(activityBetween(before, now)).toBe(expected);
});

it("reports a short stall only if a signal had suspended the process", () => {
  vi.useFakeTimers({ toFake: ["setInterval", "clearInterval"] });
  const now = vi.spyOn(performance, "now").mockReturnValue(0);
  const onWake = vi.fn();
  const stop = watchSleep(onWake);
  onTestFinished(() => {
    stop();
    now.mockRestore();
    vi.useRealTimers();
  });
  process.emit("SIGCONT");
  now.mockReturnValue(5_000);
  vi.advanceTimersToNextTimer();
  expect(onWake).not.toHaveBeenCalled();
  process.emit("SIGCONT");
  expect(onWake).toHaveBeenCalledOnce();
});
