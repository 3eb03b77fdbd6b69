// Tests that neither a new URL nor the browser's eviction takes the only copy of a write by surprise.
import type { ClientStorage } from "@concordat/client";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { KINDS } from "../testing/board-kinds.js";
import { oneDevice } from "../testing/one-device.js";

const TASK = { area: "north", title: "Buy tea" };
const [FORMER, NEW] = ["http://localhost/sync", "http://localhost/api/sync"];

describe("a new URL", () => {
  test.each(["unsent", "rejected"])("is refused while a write is %s, until a name is passed", async (state) => {
    const { db, device, world } = await oneDevice(0);
    world.grant("ann", ["north"], { allows: () => false });
    await db.kinds.task.create(TASK);
    if (state === "rejected") await db.sync();
    for (const _ of ["the first attempt", "a reload"])
      await expect(device.openTab({ url: NEW })).rejects.toMatchObject({
        code: "invalid_argument",
        message: expect.stringContaining(`name: "${FORMER}"`),
      });
    const { rejected, unsent } = (await device.openTab({ url: NEW, name: FORMER })).status();
    expect(rejected.length + unsent).toBe(1);
  });

  test("opens with a warning if everything has been sent, and its store still opens after further writes", async () => {
    const { db, device } = await oneDevice(0);
    const warn = vi.spyOn(console, "warn").mockReturnValue();
    onTestFinished(() => warn.mockRestore());
    await db.kinds.task.create(TASK);
    await db.sync();
    await (await device.openTab({ url: NEW })).sync();
    await db.kinds.task.create(TASK);
    expect((await device.openTab({ url: NEW })).status().unsent).toBe(0);
    expect(warn.mock.calls).toEqual([[expect.stringContaining(`name: "${FORMER}"`)]]);
  });

  test("reports the writes that a tab of the former page has left behind, until they are sent", async () => {
    const { db, device, world } = await oneDevice(0);
    await (await device.openTab({ url: NEW })).sync();
    await db.kinds.task.create(TASK);
    const sleep: typeof world.clock.sleep = (ms, signal) => world.clock.sleep(ms / 30, signal);
    const reloaded = await device.openTab({ url: NEW, ports: { clock: { ...world.clock, sleep } } });
    await reloaded.sync();
    await vi.waitFor(() =>
      expect(reloaded.status().problem).toMatchObject({
        code: "unsent_writes",
        message: expect.stringContaining(`name: "${FORMER}"`),
      }),
    );
    await db.sync();
    await expect.poll(() => reloaded.status().problem).toBeUndefined();
  });

  test("opens for an application with other kinds, although a write is unsent", async () => {
    const { db, device } = await oneDevice(0);
    await db.sync();
    await db.kinds.task.create(TASK);
    const other = await device.openTab({ url: NEW, kinds: { salary: KINDS.salary } });
    expect([other.status().unsent, db.status().unsent]).toEqual([0, 1]);
  });

  test.each([{ name: NEW }, { user: "bob" }])("has a separate store with %o", async (options) => {
    const { db, device } = await oneDevice(0);
    await db.kinds.task.create(TASK);
    expect((await device.openTab({ url: NEW, ...options })).status().unsent).toBe(0);
  });
});

test("the client asks for persistent storage once, and only if a write stays unsent", async () => {
  const { device, world } = await oneDevice(0);
  const persist = vi.fn();
  const storage: ClientStorage = { open: async (name) => Object.assign(await device.storage.open(name), { persist }) };
  const sleepers = new Set<() => void>();
  const sleep = (_: number, signal?: AbortSignal): Promise<void> =>
    new Promise((resolve) => {
      sleepers.add(resolve);
      signal?.addEventListener("abort", () => resolve());
    });
  const db = await device.openTab({ storage, ports: { clock: { sleep, wallMicros: () => world.clock.wallMicros() } } });
  const countAfterWait = async (): Promise<number> => {
    for (const wake of sleepers) wake();
    await db.kinds.task.count();
    return persist.mock.calls.length;
  };
  await db.kinds.task.create(TASK);
  await db.sync();
  expect(await countAfterWait()).toBe(0);
  for (const _ of ["the first write", "the second write"]) {
    await db.kinds.task.create(TASK);
    expect(await countAfterWait()).toBe(1);
  }
});
