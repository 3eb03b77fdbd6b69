import type { Snapshot } from "@concordat/storage";
import { expect, test } from "vitest";
import { PartnerPullTimes, PULL_TIMES } from "./pull-times.js";

const MINUTE = 60_000_000;
const ORIGIN = "repl://a";
const at = (micros: number) => ({ lastPullAtMicros: micros, wholeAtMicros: micros });

test("pull times are stored with the first commit, then at most once a minute, and on close", () => {
  const times = new PartnerPullTimes();
  expect(times.takeOperations()).toEqual([]);
  times.observePulled(ORIGIN, at(MINUTE));
  expect(times.takeOperations()).toHaveLength(1);
  expect(times.takeOperations({ last: true })).toEqual([]);
  times.observeWhole(ORIGIN, 2 * MINUTE - 1);
  expect(times.takeOperations()).toEqual([]);
  expect(times.takeOperations({ last: true })).toHaveLength(1);
  times.observeWhole(ORIGIN, 3 * MINUTE);
  expect(times.takeOperations()).toHaveLength(1);
  expect(times.of(ORIGIN)).toEqual({ lastPullAtMicros: MINUTE, wholeAtMicros: 3 * MINUTE });
});

test("pull times round-trip, and omit partners that were never pulled from", async () => {
  const times = new PartnerPullTimes();
  times.observeWhole("repl://never", MINUTE);
  times.observePulled(ORIGIN, at(MINUTE));
  const [operation] = times.takeOperations();
  const snapshot: Pick<Snapshot, "getMany"> = { getMany: async () => [operation?.value] };
  const read = new PartnerPullTimes(new Map(await PULL_TIMES.read(snapshot)));
  expect([read.of(ORIGIN), read.of("repl://never")]).toEqual([at(MINUTE), undefined]);
  expect(read.takeOperations({ last: true })).toEqual([]);
});

test("pull times are stored again after a clock that was ahead is corrected", () => {
  const times = new PartnerPullTimes(new Map([[ORIGIN, at(1_000 * MINUTE)]]));
  times.observePulled(ORIGIN, at(MINUTE));
  expect(times.takeOperations()).toHaveLength(1);
});
