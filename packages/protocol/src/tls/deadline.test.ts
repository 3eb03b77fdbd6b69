import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { Deadline } from "./deadline.js";

beforeEach(() => void vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "performance"] }));
afterEach(() => void vi.useRealTimers());

/** Transfers data for some seconds, and returns the deadline's callback. */
const transfer = (bytesPerSecond: number, seconds: number) => {
  const onExpired = vi.fn();
  const deadline = new Deadline(30_000, onExpired);
  for (let second = 0; second < seconds; second += 1) {
    vi.advanceTimersByTime(1_000);
    deadline.observeProgress(bytesPerSecond);
  }
  return onExpired;
};

it("never expires at the minimum rate", () => {
  expect(transfer(500, 3_600)).not.toHaveBeenCalled();
});

it("expires once a transfer has fallen one timeout behind the minimum rate", () => {
  expect(transfer(250, 58)).not.toHaveBeenCalled();
  expect(transfer(250, 61).mock.calls).toEqual([[true]]);
});

it("expires after one timeout of silence, however much was transferred before", () => {
  const onExpired = transfer(1_000_000, 100);
  vi.advanceTimersByTime(29_999);
  expect(onExpired).not.toHaveBeenCalled();
  vi.advanceTimersByTime(1);
  expect(onExpired.mock.calls).toEqual([[false]]);
});
