import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { IdleTimer } from "./idle-timer.js";

let calls: number;
let timer: IdleTimer;

beforeEach(() => {
  vi.useFakeTimers();
  calls = 0;
  timer = new IdleTimer(100, () => {
    calls += 1;
  });
});

afterEach(() => {
  vi.useRealTimers();
});

test("invokes the callback once when the delay has elapsed since the last restart", () => {
  timer.restart();
  for (let restart = 0; restart < 5; restart += 1) {
    vi.advanceTimersByTime(60);
    timer.restart();
  }
  vi.advanceTimersByTime(99);
  expect(calls).toBe(0);
  vi.advanceTimersByTime(1);
  expect(calls).toBe(1);
  vi.advanceTimersByTime(1_000);
  expect(calls).toBe(1);
});

test("a cancelled timer does not fire until it is restarted", () => {
  timer.restart();
  vi.advanceTimersByTime(60);
  timer.cancel();
  vi.advanceTimersByTime(1_000);
  expect(calls).toBe(0);
  timer.restart();
  vi.advanceTimersByTime(100);
  expect(calls).toBe(1);
});
