// Tests that a device parses its stored rows only when it needs them, and repairs the damage that it finds then.
import { subscribe } from "@concordat/client";
import type { Uuid } from "@concordat/replica";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { oneDevice } from "../testing/one-device.js";
import { loadClient } from "../testing/released-library.js";

const area = "north";
const SALE = { area, name: "A sale" };

const inOneBucket = (at: number): Uuid => `aa00000${at}-0000-4000-8000-000000000000` as Uuid;

/** Prepares a closed device with three kept sales, and with a bucket that contains a task and a project. */
const closedDevice = async () => {
  const all = await oneDevice(0);
  const { db, device, node } = all;
  await node.db.kinds.task.create({ area, title: 'Tea\n,"kind":"project"}' }, { uuid: inOneBucket(1) });
  await node.db.kinds.project.create(SALE, { uuid: inOneBucket(2) });
  const restore = await node.backUp();
  for (let count = 0; count < 3; count += 1) await db.kinds.project.create(SALE);
  await db.sync();
  await db.close();
  const damage = async (key: string, change = (text: string) => text.replace('"uuid":', "?")): Promise<void> => {
    const store = await device.openStore();
    const value = (await store.read()).get(key) as string;
    expect(change(value)).not.toBe(value);
    await store.write(new Map([[key, change(value)]]), { key, value });
  };
  return { ...all, damage, restore };
};

test("the first screen parses no other kind and no kept transaction", async () => {
  const { device } = await closedDevice();
  const parse = vi.spyOn(JSON, "parse");
  onTestFinished(() => parse.mockRestore());
  const { kinds } = await device.openTab();
  expect([await kinds.task.count(), (await kinds.task.get(inOneBucket(1)))?.uuid]).toEqual([1, inOneBucket(1)]);
  expect(parse.mock.calls.filter(([text]) => text.includes(SALE.name))).toEqual([]);
  expect(await kinds.project.count()).toBe(4);
});

test("a tab of version 1.5.0 shares the rows", async () => {
  const { device } = await closedDevice();
  const tabs = [await device.openTab(), await device.openTab({}, await loadClient())];
  for (const [at, writer] of [...tabs, ...tabs].entries()) {
    await writer.kinds.task.modify(inOneBucket(1), { votes: { increment: 1 } });
    await writer.sync();
    for (const { kinds } of [...tabs, await device.openTab()])
      await expect.poll(() => Promise.all([kinds.task.sum("votes"), kinds.project.count()])).toEqual([at + 1, 4]);
  }
});

describe.for<[string, (text: string) => string]>([
  ["a damaged value", (text) => text.replace('"title":', "?")],
  ["a damaged UUID", (text) => text.replaceAll(`${inOneBucket(1)}"`, "?")],
  ["a damaged end of a line", (text) => text.replace('"kind":"task"', "?")],
  ["two joined lines", (text) => text.replace("\n,", "??")],
  ["damage in a single line", (text) => JSON.stringify(JSON.parse(text)).replace('"title":', "?")],
])("a bucket with %s is downloaded again", ([, change]) => {
  test("and live queries continue", async () => {
    const { damage, device } = await closedDevice();
    await damage("entries/aa", change);
    const db = await device.openTab();
    const counts: Record<string, number | undefined> = {};
    subscribe(db.kinds.project.live(), ({ entries }) => Object.assign(counts, { projects: entries.length }));
    subscribe(db.kinds.task.liveTotals(), ([row]) => Object.assign(counts, { tasks: row?.count }));
    await expect.poll(() => counts.tasks).toBe(0);
    await db.sync();
    await expect.poll(() => counts).toEqual({ projects: 4, tasks: 1 });
  });

  test("if get finds the damage", async () => {
    const { damage, device } = await closedDevice();
    await damage("entries/aa", change);
    const db = await device.openTab();
    expect(await db.kinds.task.get(inOneBucket(1))).toBeUndefined();
    await db.sync();
    expect(await db.kinds.task.get(inOneBucket(1))).toBeDefined();
  });

  test("if a response finds the damage", async () => {
    const { damage, device, node } = await closedDevice();
    await damage("entries/aa", change);
    await node.db.kinds.task.create({ area, title: "Coffee" }, { uuid: inOneBucket(3) });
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
