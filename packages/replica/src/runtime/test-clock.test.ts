import { memoryStorage } from "@concordat/storage";
import { expect, onTestFinished, test, vi } from "vitest";
import { openReplica } from "../index.js";
import { testClock } from "./test-clock.js";

const DAY_MS = 86_400_000;

test("a sleep ends once enough time has been skipped, or when it is aborted", async () => {
  const [clock, stop] = [testClock(), new AbortController()];
  const ended: number[] = [];
  const [day, week, fortnight] = [1, 7, 14].map((days) =>
    clock.sleep(days * DAY_MS - 1, stop.signal).then(() => ended.push(days)),
  );
  clock.advance(DAY_MS);
  await day;
  await clock.sleep(1);
  expect(ended).toEqual([1]);
  clock.advance(6 * DAY_MS);
  await week;
  expect(ended).toEqual([1, 7]);
  stop.abort();
  await fortnight;
});

test.each([-1, Number.NaN, undefined])("rejects an advance by %s", (ms) => {
  expect(() => testClock().advance(ms as number)).toThrow(expect.objectContaining({ code: "invalid_argument" }));
});

test("a replica purges a deletion after two skipped weeks", async () => {
  const clock = testClock();
  const db = await openReplica({ storage: memoryStorage(), clock });
  onTestFinished(() => db.close());
  const uuid = await db.create({ name: "Tea" });
  await db.delete(uuid);
  clock.advance(14 * DAY_MS);
  await vi.waitFor(async () => expect(await db.lookup(uuid)).toMatchObject({ kind: "absent" }));
});
