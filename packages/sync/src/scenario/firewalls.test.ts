// Tests that the outbox drains although something between the client and the server refuses large requests.
import { expect, test, vi } from "vitest";
import { oneDevice, syncWithin } from "../testing/one-device.js";
import type { Device } from "../testing/sync-world.js";

/** Queues one task for each title length. The status 0 stands for a dropped connection. */
const behindFirewall = async (
  status: number,
  lengths: readonly number[],
  refuses = (body: string) => body.length > 8_192,
) => {
  const { device, node, world } = await oneDevice(0);
  const fetch = vi.fn<Device["fetch"]>(async (url, init) => {
    if (!refuses(init.body)) return device.fetch(url, init);
    if (status === 0) throw new TypeError("The connection was reset.");
    return new Response("Refused", { status });
  });
  const db = await device.openTab({ fetch });
  await db.sync();
  for (const length of lengths) await db.kinds.task.create({ area: "north", title: "x".repeat(length) });
  fetch.mockClear();
  return { db, fetch, node, world };
};

const MANY: readonly number[] = Array(40).fill(500);

test.for([0, 200, 302, 400, 401, 403, 406, 413, 429, 500, 502, 503])(
  "the outbox drains despite status %i",
  async (status) => {
    const { db, fetch, node } = await behindFirewall(status, MANY);
    await syncWithin(db, [0, 429, 502, 503].includes(status) ? 4 : 1);
    expect([await node.db.kinds.task.count(), db.status().rejected]).toEqual([40, []]);
    expect(fetch.mock.calls.length).toBeLessThan(20);
  },
);

test.for([403, 500])("a transaction that always gets status %i does not block the queue", async (status) => {
  const { db, node } = await behindFirewall(status, [10, 9_000, 10]);
  await expect(db.sync()).rejects.toMatchObject({ code: "request_too_large" });
  await syncWithin(db, 5);
  expect(db.status().rejected).toMatchObject([{ code: "entry_too_large", mayHaveBeenApplied: status === 500 }]);
  expect(await node.db.kinds.task.count()).toBe(2);
});

test.for([2, 3])("one broken server among %i causes no rejection", async (servers) => {
  let requests = 0;
  const { db } = await behindFirewall(404, [9_000], () => requests++ % servers === 1);
  await syncWithin(db, 20).catch(() => undefined);
  expect(db.status().rejected).toEqual([]);
});

test.for([
  ["the route", 3],
  ["a proxy", 4],
] as const)("three attempts that %s refuses take %i requests", async ([refuser, requests]) => {
  let isSignedOut = false;
  const { db, fetch, world } = await behindFirewall(403, MANY, () => isSignedOut && refuser === "a proxy");
  isSignedOut = true;
  world.rights.clear();
  for (const _attempt of [1, 2, 3]) await expect(db.sync()).rejects.toMatchObject({ code: "unauthorized" });
  expect([fetch.mock.calls.length, db.status().unsent]).toEqual([requests, 40]);
});

test("a proxy that refuses everything during the comparison of many parts causes no storm of requests", async () => {
  let refusals = 0;
  const refuses = (body: string) => (refusals > 0 || body.includes('"sums"')) && ++refusals < 30;
  const { db, node, world } = await behindFirewall(401, [], refuses);
  const areas = Array.from({ length: 40 }, (_, at) => `inspection-${String(at).padStart(36, "0")}`);
  world.grant("ann", areas);
  for (const area of areas) await node.db.kinds.task.create({ area, title: "Short" });
  await db.sync();
  await node.restart();
  await node.db.kinds.task.modifyAll({ title: "Short" }, { title: "x".repeat(2_000) });
  await expect(db.sync()).rejects.toMatchObject({ code: "unauthorized" });
  expect(refusals).toBeLessThan(5);
});
