// Tests which confirmed writes a device resends after a restore, if its own clock or its node's clock has been wrong.
import { type Clock, systemClock } from "@concordat/replica";
import { describe, expect, onTestFinished, test } from "vitest";
import { jpeg, photoWorld } from "../testing/photo-world.js";
import { DAY_MS, Device, START_MS, SyncWorld } from "../testing/sync-world.js";

const SALE = { area: "north", title: "Tea" };

/** Opens a till whose node has just been backed up. `days` holds the error of each clock. */
const openShop = async () => {
  const days = { device: 0, node: 0 };
  const world = new SyncWorld();
  onTestFinished(() => world.close());
  const nowMsOf = (name: keyof typeof days): number => world.nowMs + days[name] * DAY_MS;
  const clockOf = (name: keyof typeof days): Clock => ({ ...world.clock, wallMicros: () => nowMsOf(name) * 1_000 });
  world.options.sync = { clock: clockOf("node") };
  const node = await world.addNode();
  await node.db.kinds.task.create({ area: "north", title: "Earlier" });
  const restoreBackup = await node.backUp();
  world.grant("ann", ["north"]);
  const device = new Device(world, "ann");
  const open = () => device.openTab({ ports: { clock: clockOf("device") } });
  let db = await open();
  return {
    days,
    sync: () => db.sync(),
    sell: () => db.kinds.task.create(SALE).then(() => db.sync()),
    wait: (count: number): void => {
      world.nowMs += count * DAY_MS;
    },
    reload: async (): Promise<void> => {
      await db.close();
      db = await open();
    },
    /** Reloads the page with confirmations that have only the device's time, as those in old stores do. */
    reloadWithDeviceTimes: async (): Promise<void> => {
      await db.close();
      const store = await device.openStore();
      const rows = await store.read();
      const toDeviceTime = (text: string) => text.replace(/"micros":-?\d+,"deviceMicros":/, '"micros":');
      const converted = new Map([...rows].map(([key, text]) => [key, toDeviceTime(text)]));
      expect(converted).not.toEqual(rows);
      await store.write(converted, { key: "revision", value: rows.get("revision") });
      db = await open();
    },
    countKept: async (): Promise<number> =>
      [...(await (await device.openStore()).read()).keys()].filter((key) => key.startsWith("outbox/")).length,
    restore: async () => {
      await restoreBackup();
      await db.sync();
      const gaps = node.db.status().losses?.flatMap(({ gaps = [] }) => gaps) ?? [];
      const reported = gaps.reduce((count, { first, last }) => count + last - first + 1, 0);
      return { resent: await node.db.kinds.task.count(SALE), reported };
    },
  };
};

describe("the node's clock decides", () => {
  test.for([30, -2_000])("a device that is wrong by %i days resends all recent sales", async (error) => {
    const shop = await openShop();
    for (const device of [0, error, 0, error]) {
      shop.days.device = device;
      await shop.sell();
    }
    await shop.reload();
    expect(await shop.restore()).toEqual({ resent: 4, reported: 0 });
  });

  test("a device whose clock has stopped resends no old sale", async () => {
    const shop = await openShop();
    await shop.sell();
    shop.wait(8);
    shop.days.device = -8;
    expect(await shop.restore()).toEqual({ resent: 0, reported: 1 });
  });
});

test("the kept sales stay bounded", async () => {
  const shop = await openShop();
  for (let day = 0; day < 12; day += 1) {
    shop.wait(1);
    await shop.sell();
  }
  expect(await shop.countKept()).toBe(7);
});

describe("a sale that was confirmed while a clock was ahead", () => {
  test.for([
    { error: 30, isSynced: false, age: 5, resent: 1 },
    { error: 30, isSynced: false, age: 8, resent: 0 },
    { error: 30, isSynced: true, age: 31, resent: 0 },
    { error: 3, isSynced: true, age: 5, resent: 1 },
    { error: 3, isSynced: true, age: 7, resent: 0 },
  ])("is resent $resent times after $age days (node: $error days)", async ({ age, error, isSynced, resent }) => {
    const shop = await openShop();
    shop.days.node = error;
    await shop.sell();
    shop.days.node = 0;
    if (isSynced) await shop.sync();
    shop.wait(age);
    await shop.reload();
    expect(await shop.restore()).toEqual({ resent, reported: 1 - resent });
  });

  test("is not resent late if its confirmation has only the device's time", async () => {
    const shop = await openShop();
    shop.days.device = 30;
    await shop.sell();
    shop.days.device = 0;
    shop.wait(8);
    await shop.reloadWithDeviceTimes();
    expect(await shop.restore()).toEqual({ resent: 0, reported: 1 });
  });

  test("stays corrected after both clocks have passed the wrong time", async () => {
    const shop = await openShop();
    for (const error of [0, 3, 0]) {
      Object.assign(shop.days, { device: error, node: error });
      await shop.sell();
    }
    shop.wait(8);
    expect(await shop.restore()).toEqual({ resent: 0, reported: 3 });
  });

  test.for([
    { errors: [0, 3, 0], age: 5, resent: 3 },
    { errors: [0, 3, 0], age: 8, resent: 0 },
    { errors: [3, 3, 3], age: 5, resent: 3 },
    { errors: [3, 3, 3], age: 8, resent: 0 },
  ])("is corrected after an upgrade (device: $errors days, age: $age days)", async ({ age, errors, resent }) => {
    const shop = await openShop();
    for (const error of errors) {
      shop.days.device = error;
      await shop.sell();
    }
    await shop.reloadWithDeviceTimes();
    await shop.sync();
    shop.days.device = 0;
    shop.wait(age);
    expect(await shop.restore()).toEqual({ resent, reported: 3 - resent });
  });

  test("is as old as its predecessor if both clocks were ahead", async () => {
    const shop = await openShop();
    await shop.sell();
    Object.assign(shop.days, { device: 3, node: 3 });
    await shop.sell();
    Object.assign(shop.days, { device: 0, node: 0 });
    expect(await shop.restore()).toEqual({ resent: 2, reported: 0 });
  });
});

test.for([
  { error: 30, outcome: { resent: 1, reported: 1 } },
  { error: -2_000, outcome: { resent: 2, reported: 0 } },
])("after a node was wrong by $error days, each sale is resent or reported", async ({ error, outcome }) => {
  const shop = await openShop();
  await shop.sell();
  shop.days.node = error;
  await shop.sell();
  shop.days.node = 0;
  await shop.sync();
  expect(await shop.restore()).toEqual(outcome);
});

test.for([
  { error: 30, age: 1, isResent: true },
  { error: 30, age: 8, isResent: false },
  { error: -30, age: 1, isResent: false },
  { error: 0, age: 6.001, isResent: false },
])("an upload is resent or reported after $age days (node: $error days)", async ({ age, error, isResent }) => {
  let nodeDays = error;
  const clock = { ...systemClock, wallMicros: () => (START_MS + nodeDays * DAY_MS) * 1_000 };
  const { world, node, db, comment, id, onNode } = await photoWorld({ clock });
  const restore = await node.backUp();
  await comment.putFile(id, "photo", jpeg("tea"));
  await db.sync();
  nodeDays = age;
  world.nowMs += age * DAY_MS;
  await restore();
  await db.sync();
  expect([await onNode(), node.db.status().losses?.length ?? 0]).toEqual(isResent ? ["tea", 0] : [undefined, 1]);
});

test("a device discards a request for a sale that has expired since the node passed", async () => {
  const { world, node, db, device } = await photoWorld();
  const restore = await node.backUp();
  await db.kinds.task.create(SALE);
  await db.sync();
  await restore();
  const passAt = device.sent.length;
  device.faultOf = () => (device.sent.length === passAt + 2 ? "lose-request" : undefined);
  await expect(db.sync()).rejects.toMatchObject({ code: "offline" });
  world.nowMs += 8 * DAY_MS;
  await db.sync();
  expect([await node.db.kinds.task.count(SALE), node.db.status().losses?.length]).toEqual([0, 1]);
});
