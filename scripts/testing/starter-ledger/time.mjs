// The simulated time. The starter reads `Date`, and the library reads `clock`.
import { TestClock } from "../../../apps/whole-application/src/world/test-clock.ts";

export const time = { nowMs: 0, errorMs: 0 };

export const clock = new TestClock(() => time.nowMs);

const RealDate = Date;
const now = () => time.nowMs + time.errorMs;
globalThis.Date = new Proxy(RealDate, {
  construct: (_, given) => (given.length > 0 ? new RealDate(...given) : new RealDate(now())),
  get: (_, name) => (name === "now" ? now : RealDate[name]),
});

/** Runs `work` while `Date` is wrong by `errorMs`. */
export const withWrongClock = (errorMs, work) => {
  time.errorMs = errorMs;
  return work().finally(() => {
    time.errorMs = 0;
  });
};
