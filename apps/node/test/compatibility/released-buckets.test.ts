// Tests that a store of version 1.5.0 is converted to pages without a network, even if the device is full or crashes.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { type Client, type ClientStorage, type ClientStore, openClient } from "@concordat/client";
import { defineKinds, type KindReplica, openReplica, type Uuid } from "@concordat/replica";
import { lmdbStorage } from "@concordat/storage-lmdb";
import { createSync } from "@concordat/sync";
import { expect, onTestFinished, test } from "vitest";
import { type ClientStores, loadClientStorage } from "../released/client-stores.js";
import { useReleasedFolder } from "../testing/released-node.js";

const kinds = defineKinds({
  task: { area: { type: "string", index: true }, title: { type: "string" }, votes: { merge: "counter" } },
});

type Tab = Client<typeof kinds>;

const COUNT = 30;
const UUIDS = Array.from({ length: COUNT }, (_, at) => `${10 + at}000000-0000-4000-8000-000000000000` as Uuid);
const VOTED = UUIDS[0] as Uuid;

/** The tasks that version 1.5.0 showed on the device. */
const SHOWN = UUIDS.map((uuid) => ({
  uuid,
  attributes: { area: "north", title: "x".repeat(800), ...(uuid === VOTED && { votes: 2 }) },
}));

const readTasks = async (reader: Tab | KindReplica<typeof kinds>) =>
  (await reader.kinds.task.query()).entries.map(({ attributes, uuid }) => ({ attributes, uuid }));

const noSpace = (): Error => new DOMException("No space.", "QuotaExceededError");

/** Opens a fixture's node, and prepares its device with a disk that can fail. */
const loadDevice = async (fixture = "bucket-node", key: { readonly encryptionKey?: Uint8Array } = {}) => {
  const directory = await useReleasedFolder("bbf25d1", fixture);
  const node = await openReplica({ storage: lmdbStorage(join(directory, "data")), kinds, area: "area" });
  onTestFinished(() => node.close());
  const route = createSync(node, {
    rightsOf: () => ({ user: "ann", reads: ["north"], writes: ["north"], kinds: ["task"] }),
  });
  const stores: ClientStores = JSON.parse(readFileSync(join(directory, "device.json"), "utf8"));
  const memory = await loadClientStorage(stores);
  const store = await memory.open(Object.keys(stores)[0] as string);

  /** `failureOf` receives the number of characters that a write stores. */
  const disk = { failureOf: (_length: number): Error | undefined => undefined };
  const storage: ClientStorage = {
    open: async (name) => {
      const opened = await memory.open(name);
      const write: ClientStore["write"] = async (rows, expected) => {
        const failure = disk.failureOf([...rows.values()].join("").length);
        if (failure) throw failure;
        return opened.write(rows, expected);
      };
      return { ...opened, write };
    },
  };
  const heard: string[] = [];
  const fetch = async (url: string | URL, init?: RequestInit): Promise<Response> => {
    const response = await route(new Request(url, init));
    heard.push(await response.clone().text());
    return response;
  };
  const options = { url: "http://localhost/sync", user: "ann", kinds, autoSync: false, storage, fetch, ...key };
  const openTab = async (): Promise<Tab> => {
    const tab = await openClient(options);
    onTestFinished(() => tab.close());
    return tab;
  };

  const countBuckets = async () =>
    [...(await store.read()).keys()].filter((key) => /^(entries|staged)\//.test(key)).length;
  const readVotes = async () => (await node.kinds.task.get(VOTED))?.attributes.votes;
  const expectSynced = async (tab: Tab, votes = 2): Promise<void> => {
    await tab.sync();
    expect([await readVotes(), await countBuckets()]).toEqual([votes, 0]);
    for (const one of [tab, await openTab()]) expect(await readTasks(one)).toEqual(await readTasks(node));
  };
  return { countBuckets, disk, expectSynced, heard, openTab, readVotes, store };
};

test("two tabs convert a store at once, and download nothing again", async () => {
  const { expectSynced, heard, openTab } = await loadDevice();
  const tabs = await Promise.all([openTab(), openTab()]);
  for (const tab of tabs) expect([await readTasks(tab), tab.status().unsent]).toEqual([SHOWN, 1]);
  await expectSynced(tabs[0]);
  expect(heard.join().length).toBeLessThan(5_000);
});

test("a store is encrypted and converted in one start", async () => {
  const { expectSynced, openTab, store } = await loadDevice(undefined, { encryptionKey: new Uint8Array(32).fill(7) });
  const tab = await openTab();
  expect([await readTasks(tab), tab.status().unsent]).toEqual([SHOWN, 1]);
  expect([...(await store.read()).values()].map((row) => Buffer.from(row)).join()).not.toContain("xxxxxxxx");
  await expectSynced(tab);
});

test("a store in the middle of a download shows its former entries, and completes the download", async () => {
  const { expectSynced, openTab, store } = await loadDevice("staged-node");
  expect([...(await store.read()).keys()].join()).toContain("staged/");
  const tab = await openTab();
  expect(await readTasks(tab)).toEqual(SHOWN);
  await expectSynced(tab);
});

test("a full device shows its entries, sends its unsent writes, and converts its store later", async () => {
  const { disk, expectSynced, openTab, readVotes, store } = await loadDevice();
  disk.failureOf = (length) => (length > 0 ? noSpace() : undefined);
  const [before, tab, other] = [await store.read(), await openTab(), await openTab()];
  expect([await readTasks(tab), tab.status().unsent]).toEqual([SHOWN, 1]);
  // The first request of a tab carries no writes, and its response has a token that the device cannot store.
  for (const _ of ["first", "second"]) await expect(tab.sync()).rejects.toMatchObject({ code: "storage_full" });
  expect([await readVotes(), await store.read()]).toEqual([2, before]);
  disk.failureOf = () => undefined;
  await expectSynced(tab);
  await expectSynced(other);
});

test("a device that has space only for its own writes keeps them until it can convert its store", async () => {
  const { countBuckets, disk, expectSynced, openTab } = await loadDevice();
  disk.failureOf = (length) => (length > 0 ? noSpace() : undefined);
  const tab = await openTab();
  disk.failureOf = (length) => (length > COUNT * 800 ? noSpace() : undefined);
  await tab.kinds.task.modify(VOTED, { votes: { increment: 1 } });
  expect(await countBuckets()).toBe(COUNT);
  disk.failureOf = () => undefined;
  await tab.close();
  await expectSynced(await openTab(), 3);
});

test("a full device that erases its unconverted entries downloads them again", async () => {
  const { countBuckets, disk, expectSynced, openTab } = await loadDevice();
  disk.failureOf = (length) => (length > 0 ? noSpace() : undefined);
  await (await openTab()).close({ erase: true });
  expect(await countBuckets()).toBe(0);
  disk.failureOf = () => undefined;
  await expectSynced(await openTab());
});

test("an almost full device converts its store in small steps", async () => {
  const { countBuckets, disk, openTab } = await loadDevice();
  disk.failureOf = (length) => (length > COUNT * 800 ? noSpace() : undefined);
  expect([await readTasks(await openTab()), await countBuckets()]).toEqual([SHOWN, 0]);
});

test.for([0, 1, 5])("a conversion that is interrupted after %i writes loses nothing", async (count) => {
  const { countBuckets, disk, expectSynced, openTab } = await loadDevice();
  let left = count;
  disk.failureOf = (length) => (length > COUNT * 800 ? noSpace() : left-- > 0 ? undefined : new Error("Crashed."));
  await expect(openTab()).rejects.toMatchObject({ code: "storage_failed" });
  expect(await countBuckets()).toBeGreaterThan(0);
  disk.failureOf = () => undefined;
  const tab = await openTab();
  expect([await readTasks(tab), tab.status().unsent]).toEqual([SHOWN, 1]);
  await expectSynced(tab);
});

test("a damaged bucket is downloaded again", async () => {
  const { expectSynced, openTab, store } = await loadDevice();
  const [key = "", value] = [...(await store.read())].find(([name]) => name.startsWith("entries/")) ?? [];
  await store.write(new Map([[key, ""]]), { key, value });
  await expectSynced(await openTab());
});
