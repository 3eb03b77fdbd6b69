// Tests the work that a change causes in a device's live totals.
import { expect, onTestFinished, test, vi } from "vitest";
import { oneDevice } from "../testing/one-device.js";

test("a change recomputes only its groups", async () => {
  const { db } = await oneDevice(0);
  const { task } = db.kinds;
  const create = (at: number) => task.create({ area: "north", title: `Tea ${at}`, votes: at });
  const [first, second] = [await create(0), await create(1)];
  for (let at = 2; at < 100; at += 1) await create(at);
  const options = { of: "votes", by: "title" } as const;
  const results = task.liveTotals(options)[Symbol.asyncIterator]();
  await results.next();
  // Building a row calls this function once.
  const fromEntries = vi.spyOn(Object, "fromEntries");
  onTestFinished(() => fromEntries.mockRestore());
  for (const write of [
    () => task.modify(first, { votes: { increment: 5 } }),
    () => task.modify(first, { title: "Tea 1" }),
    () => create(555),
    () => task.delete(second),
  ]) {
    await write();
    fromEntries.mockClear();
    const { value } = await results.next();
    expect(fromEntries.mock.calls.length).toBeLessThanOrEqual(2);
    expect(value).toEqual(await task.totals(options));
    for (const row of value) Object.assign(row.group, { title: "Edited by the application" });
  }
});
