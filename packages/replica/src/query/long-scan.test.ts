import { memoryStorage } from "@concordat/storage";
import { afterAll, expect, onTestFinished, test, vi } from "vitest";
import { openReplica } from "../index.js";

const ENTRY_COUNT = 18_000;

const db = await openReplica({ storage: memoryStorage(), kinds: { task: {} } });
afterAll(() => db.close());
await db.transact(async ({ kinds }) => {
  for (let count = 0; count < ENTRY_COUNT; count += 1) await kinds.task.create({});
});

test("a long scan in memory lets other work run, and ends when its signal aborts", async () => {
  const controller = new AbortController();
  let testedCount = 0;
  const filter = (): boolean => {
    if (testedCount === 0) setImmediate(() => controller.abort());
    testedCount += 1;
    return false;
  };
  const scanning = db.query({ filter, signal: controller.signal });
  await expect(scanning).rejects.toMatchObject({ name: "AbortError" });
  expect(testedCount).toBeLessThan(ENTRY_COUNT);
});

test("a long scan in memory completes under fake timers", async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  expect((await db.kinds.task.query()).entries).toHaveLength(ENTRY_COUNT);
});
