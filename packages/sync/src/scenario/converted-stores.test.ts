// Tests that a store of version 1.5.0 is converted to pages without a network, even if the device is full or crashes.
import type { Client, ClientStore, Uuid } from "@concordat/client";
import { expect, test } from "vitest";
import { oneDevice } from "../testing/one-device.js";
import { jpeg, photoWorld } from "../testing/photo-world.js";
import { loadClient } from "../testing/released-library.js";
import { type Board, DAY_MS } from "../testing/sync-world.js";

const COUNT = 30;

const shownBy = async ({ kinds }: Pick<Client<Board>, "kinds">) =>
  (await kinds.task.query()).entries.map(({ attributes, uuid }) => ({ attributes, uuid }));

const noSpace = (): Error => new DOMException("No space.", "QuotaExceededError");

/** Prepares an offline device on which version 1.5.0 has stored its tasks, a kept vote and an unsent vote. */
const releasedDevice = async () => {
  const all = await oneDevice(0);
  const { device, node } = all;
  // Version 1.5.0 stores an entry in the bucket that the first two digits of its UUID name.
  const ids = Array.from({ length: COUNT }, (_, at) => `${10 + at}000000-0000-4000-8000-000000000000` as Uuid);
  const id = ids[0] as Uuid;
  for (const uuid of ids) await node.db.kinds.task.create({ area: "north", title: "x".repeat(800) }, { uuid });
  const released = await device.withNewStorage().openTab({}, await loadClient());
  const vote = (db = released) => db.kinds.task.modify(id, { votes: { increment: 1 } });
  await released.sync();
  await vote();
  await released.sync();
  await vote();
  device.node = undefined;
  /** `failureOf` receives the number of characters that a write stores. */
  const disk = { failureOf: (_length: number): Error | undefined => undefined };
  const { storage } = device;
  device.storage = {
    open: async (name) => {
      const store = await storage.open(name);
      const write: ClientStore["write"] = async (rows, expected) => {
        const failure = disk.failureOf([...rows.values()].join("").length);
        if (failure) throw failure;
        return store.write(rows, expected);
      };
      return { ...store, write };
    },
  };
  const rows = async () => (await device.openStore()).read();
  const bucketCount = async () => [...(await rows()).keys()].filter((key) => /^(entries|staged)\//.test(key)).length;
  const expectSynced = async (db: Client<Board>, votes = 2): Promise<void> => {
    device.node = node;
    await db.sync();
    expect([(await node.db.kinds.task.get(id))?.attributes.votes, await bucketCount()]).toEqual([votes, 0]);
    for (const tab of [db, await device.openTab()])
      expect(await shownBy(tab)).toEqual(await shownBy(node.db as unknown as Client<Board>));
  };
  return { ...all, bucketCount, disk, expectSynced, id, ids, released, rows, shown: await shownBy(released), vote };
};

test("two tabs convert a store at once, and download nothing again", async () => {
  const { device, expectSynced, shown } = await releasedDevice();
  const tabs = await Promise.all([device.openTab(), device.openTab()]);
  for (const tab of tabs) expect([await shownBy(tab), tab.status().unsent]).toEqual([shown, 1]);
  device.heard.length = 0;
  await expectSynced(tabs[0]);
  expect(device.heard.join().length).toBeLessThan(5_000);
});

test("an open tab of version 1.5.0 cannot write to a converted store", async () => {
  const { device, expectSynced, released, rows, vote } = await releasedDevice();
  const db = await device.openTab();
  await shownBy(db);
  const before = await rows();
  await expect(vote()).rejects.toMatchObject({ code: "storage_failed" });
  await released.close();
  await expect(device.openTab({}, await loadClient())).rejects.toMatchObject({ code: "storage_failed" });
  expect(await rows()).toEqual(before);
  await expectSynced(db);
});

test.for([0, 1, 5])(
  "a tab of version 1.5.0 that writes before step %i of a conversion loses nothing",
  async (count) => {
    const { device, disk, expectSynced, vote } = await releasedDevice();
    disk.failureOf = (length) => (length > COUNT * 800 ? noSpace() : undefined);
    const { storage } = device;
    let [left, outcome]: [number, unknown] = [count, undefined];
    const open = async (name: string): Promise<ClientStore> => {
      const store = await storage.open(name);
      const write: ClientStore["write"] = async (rows, expected) => {
        const fits = !disk.failureOf([...rows.values()].join("").length);
        if (fits && left-- === 0) outcome = await vote().catch(({ code }) => code);
        return store.write(rows, expected);
      };
      return { ...store, write };
    };
    const db = await device.openTab({ storage: { open } });
    expect([outcome, db.status().unsent]).toEqual(count === 0 ? [undefined, 2] : ["storage_failed", 1]);
    disk.failureOf = () => undefined;
    await expectSynced(db, count === 0 ? 3 : 2);
  },
);

test("a response that reaches a tab of version 1.5.0 after the conversion changes nothing", async () => {
  const { device, expectSynced, id, node, released } = await releasedDevice();
  let db: Client<Board> | undefined;
  device.node = node;
  device.prepare = async (request) => {
    if (request.writes[0]?.operations) db ??= await device.openTab();
    return request;
  };
  await expect(released.sync()).rejects.toMatchObject({ code: "storage_failed" });
  expect([(await node.db.kinds.task.get(id))?.attributes.votes, db?.status().unsent]).toEqual([2, 1]);
  await expectSynced(db as Client<Board>);
});

test("an open tab of version 1.5.0 keeps the unsent files of a converted store without entries", async () => {
  const { addDevice, onNode, world } = await photoWorld();
  world.grant("ann", ["south"]);
  const device = addDevice();
  const released = await device.open({}, await loadClient());
  const task = await released.kinds.task.create({ area: "south", title: "Depot" });
  const id = await released.kinds.comment.create({ task });
  await released.kinds.comment.putFile(id, "photo", jpeg("first"));
  const db = await device.open();
  const other = await db.kinds.comment.create({ task });
  await db.kinds.comment.putFile(other, "photo", jpeg("second"));
  // The claim that protects a new file ends.
  world.nowMs += DAY_MS;
  await expect(released.kinds.comment.putFile(id, "photo", jpeg("third"))).rejects.toMatchObject({
    code: "storage_failed",
  });
  await db.sync();
  expect([await onNode(id), await onNode(other), db.status().rejected]).toEqual(["first", "second", []]);
});

test("a store in the middle of a download shows its former entries, and completes the download", async () => {
  const { device, expectSynced, ids, node, released, rows, shown } = await releasedDevice();
  for (const uuid of ids.slice(1)) await node.db.kinds.task.modify(uuid, { title: "y".repeat(800) });
  let requests = 0;
  device.node = node;
  device.prepare = async (request) => ({ ...request, pageBytes: 4_000 });
  device.faultOf = () => (requests++ === 2 ? "lose-request" : undefined);
  await expect(released.sync()).rejects.toMatchObject({ code: "offline" });
  expect([...(await rows()).keys()].join()).toContain("staged/");
  const db = await device.openTab();
  expect(await shownBy(db)).toEqual(shown);
  await expectSynced(db);
});

test("a full device shows its entries, sends its unsent writes, and converts its store later", async () => {
  const { device, disk, expectSynced, id, node, rows, shown } = await releasedDevice();
  disk.failureOf = (length) => (length > 0 ? noSpace() : undefined);
  const [before, db, other] = [await rows(), await device.openTab(), await device.openTab()];
  expect([await shownBy(db), db.status().unsent]).toEqual([shown, 1]);
  device.node = node;
  await expect(db.sync()).rejects.toMatchObject({ code: "storage_full" });
  expect([(await node.db.kinds.task.get(id))?.attributes.votes, await rows()]).toEqual([2, before]);
  disk.failureOf = () => undefined;
  await expectSynced(db);
  await expectSynced(other);
});

test("a device that has space only for its own writes keeps them until it can convert its store", async () => {
  const { bucketCount, device, disk, expectSynced, vote } = await releasedDevice();
  disk.failureOf = (length) => (length > 0 ? noSpace() : undefined);
  const db = await device.openTab();
  disk.failureOf = (length) => (length > COUNT * 800 ? noSpace() : undefined);
  await vote(db);
  expect(await bucketCount()).toBe(COUNT);
  disk.failureOf = () => undefined;
  await db.close();
  await expectSynced(await device.openTab(), 3);
});

test("a full device that erases its unconverted entries downloads them again", async () => {
  const { bucketCount, device, disk, expectSynced } = await releasedDevice();
  disk.failureOf = (length) => (length > 0 ? noSpace() : undefined);
  await (await device.openTab()).close({ erase: true });
  expect(await bucketCount()).toBe(0);
  disk.failureOf = () => undefined;
  await expectSynced(await device.openTab());
});

test("an almost full device converts its store in small steps", async () => {
  const { bucketCount, device, disk, shown } = await releasedDevice();
  disk.failureOf = (length) => (length > COUNT * 800 ? noSpace() : undefined);
  expect([await shownBy(await device.openTab()), await bucketCount()]).toEqual([shown, 0]);
});

test.for([0, 1, 5])("a conversion that is interrupted after %i writes loses nothing", async (count) => {
  const { bucketCount, device, disk, expectSynced, shown } = await releasedDevice();
  let left = count;
  disk.failureOf = (length) => (length > COUNT * 800 ? noSpace() : left-- > 0 ? undefined : new Error("Crashed."));
  await expect(device.openTab()).rejects.toMatchObject({ code: "storage_failed" });
  expect(await bucketCount()).toBeGreaterThan(0);
  disk.failureOf = () => undefined;
  const db = await device.openTab();
  expect([await shownBy(db), db.status().unsent]).toEqual([shown, 1]);
  await expectSynced(db);
});

test("a damaged bucket is downloaded again", async () => {
  const { device, expectSynced, rows } = await releasedDevice();
  const [key = "", value] = [...(await rows())].find(([name]) => name.startsWith("entries/")) ?? [];
  await (await device.openStore()).write(new Map([[key, ""]]), { key, value });
  await expectSynced(await device.openTab());
});
