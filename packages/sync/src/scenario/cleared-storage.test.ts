// Tests which data survives when a browser clears the storage under open tabs, or when the user logs out.
import type { ClientStorage } from "@concordat/client";
import { expect, test } from "vitest";
import { oneDevice } from "../testing/one-device.js";

/** The tabs receive no storage events, as if they were frozen until the test calls them. */
const setUp = async () => {
  const { device, db, id, node } = await oneDevice(1);
  await db.close();
  const shared = device.storage;
  const storage: ClientStorage = { open: async (name) => ({ ...(await shared.open(name)), watch: () => undefined }) };
  const store = await shared.open(`concordat ${JSON.stringify(["http://localhost/sync", "ann"])}`);
  const openTab = () => device.openTab({ storage });
  const tab = await openTab();
  await tab.sync();
  return {
    device,
    id,
    openTab,
    tab,
    vote: (one: typeof tab, increment: number) => one.kinds.task.modify(id, { votes: { increment } }),
    votes: async () => (await node.db.kinds.task.get(id))?.attributes.votes,
    stored: async () => JSON.stringify([...(await (await device.openStore()).read())]),
    clear: async () =>
      store.write(new Map([...(await store.read()).keys()].map((key) => [key, undefined])), {
        key: "",
        value: undefined,
      }),
  };
};

test.for(["new", "stale", "fresh"] as const)(
  "unsent and rejected work survives once if the %s tab writes first",
  async (first) => {
    const { clear, id, openTab, tab: stale, vote, votes } = await setUp();
    await stale.kinds.task.modify(id, { area: "west" });
    await stale.sync();
    await vote(stale, 1);
    const fresh = await openTab();
    await vote(fresh, 10);
    await clear();
    const tabs = { new: await openTab(), stale, fresh };
    await tabs[first].sync();
    await vote(tabs[first], 100);
    for (const tab of Object.values(tabs)) await tab.sync();
    expect(await votes()).toBe(111);
    expect(fresh.status()).toMatchObject({ unsent: 0, hasData: true, rejected: [{ code: "area_not_writable" }] });
  },
);

test.for([true, false])(
  "a frozen tab does not repeat a write that another tab has sent (new store: %s)",
  async (isReplaced) => {
    const { clear, openTab, tab, vote, votes } = await setUp();
    await vote(tab, 1);
    await (await openTab()).sync();
    await clear();
    if (isReplaced) await (await openTab()).sync();
    await tab.sync();
    expect([await votes(), tab.status().rejected]).toEqual([1, []]);
  },
);

test("an unanswered write is listed as rejected if the store has another client by now", async () => {
  const { clear, device, openTab, tab, vote, votes } = await setUp();
  await vote(tab, 1);
  device.failNextWrite("lose-response");
  await expect(tab.sync()).rejects.toMatchObject({ code: "offline" });
  await clear();
  await (await openTab()).sync();
  await tab.sync();
  expect([await votes(), tab.status().rejected]).toMatchObject([
    1,
    [{ code: "outcome_unknown", mayHaveBeenApplied: true }],
  ]);
});

test("confirmed data does not return after a log-out that clears the storage", async () => {
  const { clear, device, id, stored, tab, vote } = await setUp();
  await tab.kinds.task.modify(id, { title: "secret" });
  await tab.sync();
  await vote(tab, 1);
  device.session = "";
  await clear();
  await expect(tab.sync()).rejects.toMatchObject({ code: "unauthorized" });
  expect(await stored()).not.toContain("secret");
  expect(tab.status()).toMatchObject({ unsent: 1, hasData: false });
});

test("a tab that was frozen during a log-out and a log-in does not restore the discarded writes", async () => {
  const { openTab, tab, vote, votes } = await setUp();
  await vote(tab, 1);
  await (await openTab()).close({ erase: true, discardUnsent: true });
  await (await openTab()).sync();
  await tab.sync();
  expect(await votes()).toBe(0);
});

test("a log-out empties the live queries of other tabs", async () => {
  const { db, device } = await oneDevice(1);
  await db.sync();
  const other = await device.openTab();
  const counts: number[] = [];
  for await (const { entries } of other.kinds.task.live())
    if (counts.push(entries.length) === 1) void db.close({ erase: true });
  expect(counts).toEqual([1, 0]);
});

test("a name adopts the storage of a former URL", async () => {
  const { device, tab, vote, votes } = await setUp();
  await vote(tab, 1);
  await (await device.openTab({ url: "http://localhost/sync?v=2", name: "http://localhost/sync" })).sync();
  expect(await votes()).toBe(1);
  await expect(device.openTab({ name: "" })).rejects.toMatchObject({ code: "invalid_argument" });
});

test("the device's ID survives a reload, and changes when the storage is cleared or erased", async () => {
  const { clear, openTab, tab, vote } = await setUp();
  const first = tab.device;
  expect(first).toEqual({ id: expect.any(String), createdAt: expect.any(Date) });
  expect((await openTab()).device).toEqual(first);
  expect((await tab.transact((tx) => tx.device)).result).toEqual(first);

  await vote(tab, 1);
  await clear();
  await tab.sync();
  const second = tab.device;
  expect((await openTab()).device).toEqual(second);

  await tab.close({ erase: true });
  expect(new Set([first.id, second.id, (await openTab()).device.id]).size).toBe(3);
});

test("a storage that an earlier version created has a lasting ID, and no time of creation", async () => {
  const { device, openTab, tab, vote } = await setUp();
  await tab.close();
  const store = await device.openStore();
  const stored = (await store.read(["head"])).get("head") ?? "";
  const head = JSON.stringify({ ...JSON.parse(stored), device: undefined });
  await store.write(new Map([["head", head]]), { key: "", value: undefined });

  const upgraded = await openTab();
  const before = upgraded.device;
  await vote(upgraded, 1);
  await upgraded.sync();
  expect((await openTab()).device).toEqual({ id: before.id, createdAt: undefined });
});
