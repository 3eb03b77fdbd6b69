// Tests that a device reads its stored rows only when it needs them, and repairs the damage that it finds then.
import { subscribe } from "@concordat/client";
import type { Uuid } from "@concordat/replica";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { oneDevice } from "../testing/one-device.js";

const area = "north";
const SALE = { area, name: "A sale" };

const uuidAt = (at: number): Uuid => `aa00000${at}-0000-4000-8000-000000000000` as Uuid;

/** Prepares a closed device with three kept sales, and with a task and a project from the node. */
const closedDevice = async () => {
  const all = await oneDevice(0);
  const { db, device, node } = all;
  await node.db.kinds.task.create({ area, title: 'Tea\n,"kind":"project"}' }, { uuid: uuidAt(1) });
  await node.db.kinds.project.create(SALE, { uuid: uuidAt(2) });
  const restore = await node.backUp();
  for (let count = 0; count < 3; count += 1) await db.kinds.project.create(SALE);
  await db.sync();
  await db.close();
  const damage = async (key: string, change = (text: string) => text.replace('"uuid":', "?")): Promise<void> => {
    const store = await device.openStore();
    const value = (await store.read()).get(key) as string;
    expect(change(value)).not.toBe(value);
    await store.write(new Map([[key, change(value)]]), { key: "", value: undefined });
  };
  const damagePage = async (change: (text: string) => string): Promise<void> => {
    const pages = [...(await (await device.openStore()).read())].filter(([key]) => key.startsWith("~"));
    await damage(pages.find(([, text]) => text.includes("Tea"))?.[0] as string, change);
  };
  return { ...all, damage, damagePage, restore };
};

test("the first screen parses no other kind", async () => {
  const { device } = await closedDevice();
  const parse = vi.spyOn(JSON, "parse");
  onTestFinished(() => parse.mockRestore());
  const { kinds } = await device.openTab();
  expect([await kinds.task.count(), (await kinds.task.get(uuidAt(1)))?.uuid]).toEqual([1, uuidAt(1)]);
  expect(parse.mock.calls.filter(([text]) => text.includes(SALE.name) && !text.includes("nonce"))).toEqual([]);
  expect(await kinds.project.count()).toBe(4);
});

test("a device reads few of its kept transactions until a node is restored", async () => {
  const { db: first, device, node } = await oneDevice(0);
  await first.sync();
  const restore = await node.backUp();
  for (let count = 0; count < 400; count += 1) await first.kinds.project.create(SALE);
  await first.sync();
  const [{ storage }, read] = [device, new Set<string>()];
  device.storage = {
    open: async (name) => {
      const store = await storage.open(name);
      const recorded: typeof store.read = async (...given) => {
        const rows = await store.read(...given);
        for (const key of rows.keys()) if (key.startsWith("outbox/")) read.add(key);
        return rows;
      };
      return { ...store, read: recorded };
    },
  };
  const [db, other] = [await device.openTab(), await device.openTab()];
  expect([...read]).toEqual(["outbox/400"]);
  await db.kinds.project.create(SALE);
  await db.sync();
  expect(read.size).toBeLessThan(200);
  await restore();
  await db.sync();
  await other.sync();
  for (const { kinds } of [node.db, db, other]) expect(await kinds.project.count()).toBe(401);
  await (await device.openTab()).close({ erase: true });
  expect([...(await (await device.openStore()).read()).keys()].sort()).toEqual(["head", "revision", "written"]);
});

describe.for<[string, (text: string) => string]>([
  ["a damaged value", (text) => text.replace('"title":', "?")],
  ["a different value", (text) => text.replace("Tea", "Sea")],
  ["a damaged UUID", (text) => text.replace(uuidAt(1), uuidAt(5))],
  ["a lost text", () => ""],
])("a page with %s is downloaded again", ([, change]) => {
  test("and live queries continue", async () => {
    const { damagePage, device } = await closedDevice();
    await damagePage(change);
    const db = await device.openTab();
    const counts: Record<string, number | undefined> = {};
    subscribe(db.kinds.project.live(), ({ entries }) => Object.assign(counts, { projects: entries.length }));
    subscribe(db.kinds.task.liveTotals(), ([row]) => Object.assign(counts, { tasks: row?.count }));
    await expect.poll(() => counts.tasks).toBe(0);
    await db.sync();
    await expect.poll(() => counts).toEqual({ projects: 4, tasks: 1 });
  });

  test("if get finds the damage", async () => {
    const { damagePage, device } = await closedDevice();
    await damagePage(change);
    const db = await device.openTab();
    expect(await db.kinds.task.get(uuidAt(1))).toBeUndefined();
    await db.sync();
    expect(await db.kinds.task.get(uuidAt(1))).toBeDefined();
  });

  test("if a response finds the damage", async () => {
    const { damagePage, device, node } = await closedDevice();
    await damagePage(change);
    await node.db.kinds.task.create({ area, title: "Coffee" }, { uuid: uuidAt(3) });
    await (await device.openTab()).sync();
    const { kinds } = await device.openTab();
    expect([await kinds.task.count(), await kinds.project.count()]).toEqual([2, 4]);
  });
});

test.for([1, 2, 3])("the damaged kept transaction %i becomes a gap, and later ones are resent", async (number) => {
  const { damage, device, node, restore } = await closedDevice();
  await damage(`outbox/${number}`);
  await restore();
  await (await device.openTab()).sync();
  expect(await node.db.kinds.project.count()).toBe(4 - number);
  expect(node.db.status().losses?.[0]?.gaps).toMatchObject([{ first: 1, last: number }]);
});

test("a transaction that is damaged while it waits to be resent is listed as lost", async () => {
  const { damage, device, node, restore } = await closedDevice();
  await restore();
  const before = await device.openTab();
  device.failNextWrite("lose-request");
  await expect(before.sync()).rejects.toMatchObject({ code: "offline" });
  await before.close();
  await damage("outbox/2");
  const db = await device.openTab();
  await db.sync();
  expect([await node.db.kinds.project.count(), db.status().rejected]).toMatchObject([3, [{ code: "write_lost" }]]);
});
