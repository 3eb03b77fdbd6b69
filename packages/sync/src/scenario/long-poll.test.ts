import type { SyncRequestInit } from "@concordat/client";
import { expect, test } from "vitest";
import { oneDevice } from "../testing/one-device.js";

test("longPollMs limits how long a request waits", async () => {
  const { world, device } = await oneDevice(0, { sync: { longPollMs: 100 } });
  await device.openTab({ autoSync: true });
  await expect.poll(() => device.heard.length > 2 || world.waitingRequests > 0).toBe(true);
  expect(world.waitingRequests).toBe(0);
});

test("a client shortens its long poll behind a proxy with a short timeout, and reports no problem", async () => {
  const { world, node, device } = await oneDevice(0);
  const waits: number[] = [];
  const problems: unknown[] = [];
  const fetch = async (url: string, init: SyncRequestInit): Promise<Response> => {
    const { waitMs } = JSON.parse(init.body);
    if (waits.push(waitMs) > 1) problems.push(db.status().problem);
    if (waitMs < 10_000) return device.fetch(url, init);
    world.nowMs += 10_000;
    return new Response(null, { status: 504 });
  };
  const db = await device.openTab({ autoSync: true, fetch });
  await expect.poll(() => waits.length).toBeGreaterThanOrEqual(4);
  expect([waits.slice(0, 4), problems.filter(Boolean)]).toEqual([[0, 25_000, 0, 7_500], []]);
  await node.db.kinds.task.create({ area: "north", title: "news" });
  await expect.poll(() => db.kinds.task.count()).toBe(1);
});

test("the signal ends waiting requests and downloads, and turns new requests away", async () => {
  const shutdown = new AbortController();
  const { world, node, device } = await oneDevice(100, { sync: { signal: shutdown.signal } });
  const db = await device.openTab({ autoSync: true });
  await expect.poll(() => world.waitingRequests).toBe(1);
  const download = await node.post("ann", {});
  shutdown.abort();
  await expect(download.text()).rejects.toThrow();
  const { headers, status } = await node.post("ann", {});
  expect([status, headers.get("connection"), world.waitingRequests, world.logged]).toEqual([503, "close", 0, []]);
  await expect.poll(() => db.status().problem?.code).toBe("server_busy");
});
