import type { Replica } from "@concordat/replica";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { conflictCount } from "./conflict-count.js";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** Counts on a replica whose listings end when the test says so. */
const slowCount = () => {
  const listings: { end(conflicts: number): void; fail(error: Error): void }[] = [];
  const conflicts: Replica["conflicts"] = () =>
    new Promise((resolve, fail) => {
      listings.push({ end: (length) => resolve({ conflicts: new Array(length), next: undefined }), fail });
    });
  const read = conflictCount({ conflicts }, () => Date.now());
  /** Returns what a scrape has received after a second. */
  const scrape = async () => {
    const reading = read();
    await vi.advanceTimersByTimeAsync(1_000);
    return Promise.race([reading, "still waiting"]);
  };
  return { listings, read, scrape };
};

test("a scrape reports a quick count at once, and reuses it for 30 seconds", async () => {
  const { listings, read } = slowCount();
  const reading = read();
  listings[0]?.end(3);
  expect(await reading).toEqual({ conflicts: 3, ageSeconds: 0 });
  await vi.advanceTimersByTimeAsync(29_000);
  expect(await read()).toEqual({ conflicts: 3, ageSeconds: 29 });
  expect(listings).toHaveLength(1);
});

test("a slow count delays no scrape by more than a second, runs alone, and is followed by a pause", async () => {
  const { listings, read, scrape } = slowCount();
  expect(await scrape()).toBeUndefined();
  await vi.advanceTimersByTimeAsync(39_000);
  expect(await read()).toBeUndefined();
  listings[0]?.end(0);
  await vi.advanceTimersByTimeAsync(200_000);
  expect(await read()).toEqual({ conflicts: 0, ageSeconds: 240 });
  expect(listings).toHaveLength(1);
  await vi.advanceTimersByTimeAsync(100_000);
  expect(await scrape()).toEqual({ conflicts: 0, ageSeconds: 341 });
  expect(listings).toHaveLength(2);
});

test.for(["is too old", "was followed by a failure"])("a count that %s is not reported", async (reason) => {
  const { listings, read, scrape } = slowCount();
  void read();
  listings[0]?.end(0);
  await vi.advanceTimersByTimeAsync(30_000);
  expect(await scrape()).toEqual({ conflicts: 0, ageSeconds: 31 });
  if (reason === "is too old") await vi.advanceTimersByTimeAsync(900_000);
  else listings[1]?.fail(new Error("The disk has failed."));
  expect(await scrape()).toBeUndefined();
});
