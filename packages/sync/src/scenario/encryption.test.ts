// Tests the option `encryptionKey`: what a store reveals, wrong keys, and conversions that fail or race.
import { createHash } from "node:crypto";
import type { ClientStorage, ClientStore } from "@concordat/client";
import { expect, test } from "vitest";
import { jpeg, photoWorld } from "../testing/photo-world.js";
import { loadClient } from "../testing/released-library.js";
import { seededRandom } from "../testing/sync-world.js";

const [FIRST, SECOND] = ["first", "second"].map((seed) => seededRandom(seed).bytes(32)) as [Uint8Array, Uint8Array];
const WRONG_KEY = { code: "wrong_key" };
const PHOTO = "a wound";
const SECRETS = [
  "Depot",
  "healing",
  "north",
  "comment",
  "bearer",
  PHOTO,
  createHash("sha256").update(PHOTO).digest("hex"),
];

const withKey = (encryptionKey?: Uint8Array | Uint8Array[]) => (encryptionKey ? { encryptionKey } : {});

/** Prepares a device with entries, a token, an unsent text and an unsent photo. Its disk can fail. */
const workedDevice = async (key?: Uint8Array) => {
  const all = await photoWorld();
  const [device, disk] = [all.addDevice(), { onWrite: async (_isStoring: boolean): Promise<unknown> => undefined }];
  const { storage } = device;
  const open: ClientStorage["open"] = async (name) => {
    const store = await storage.open(name);
    const write: ClientStore["write"] = async (rows, expected) => {
      await disk.onWrite([...rows.values()].some((row) => row !== undefined));
      return store.write(rows, expected);
    };
    return { ...store, write };
  };
  device.storage = { ...storage, open };
  const db = await device.open({ ...withKey(key), accessToken: () => "bearer" });
  await db.sync();
  await db.kinds.comment.modify(all.id, { text: "healing" });
  await db.kinds.comment.putFile(all.id, "photo", jpeg(PHOTO));

  const dump = async (): Promise<string> => {
    const stores = await Promise.all(["concordat", "concordat files"].map((prefix) => device.openStore(prefix)));
    const rows = (await Promise.all(stores.map((store) => store.read()))).flatMap((one) => [...one].flat());
    return rows.map((row) => Buffer.from(row).toString("latin1")).join();
  };
  const findSecrets = async (): Promise<string[]> => {
    const text = await dump();
    return [...SECRETS, all.id].filter((secret) => text.includes(secret));
  };
  const expectDelivery = async (keys?: Uint8Array | Uint8Array[], text = "healing"): Promise<void> => {
    const next = await device.open(withKey(keys));
    await next.sync();
    const stored = [(await all.comments.get(all.id))?.attributes.text, await all.onNode()];
    expect([...stored, await next.kinds.task.count(), next.status().rejected]).toEqual([text, PHOTO, 1, []]);
  };
  const fill = (): void => {
    disk.onWrite = async (isStoring) =>
      isStoring && Promise.reject(new DOMException("No space.", "QuotaExceededError"));
  };
  const free = (): void => {
    disk.onWrite = async () => undefined;
  };
  return { ...all, db, device, disk, dump, expectDelivery, fill, findSecrets, free };
};

test("only a store without a key reveals its data", async () => {
  expect(await (await workedDevice()).findSecrets()).toHaveLength(SECRETS.length + 1);
  const { expectDelivery, findSecrets } = await workedDevice(FIRST);
  expect(await findSecrets()).toEqual([]);
  await expectDelivery(FIRST);
  expect(await findSecrets()).toEqual([]);
});

test("a wrong key, no key, an invalid key and a client of version 2.0.0 change no row", async () => {
  const { db, device, dump, expectDelivery } = await workedDevice(FIRST);
  await db.close();
  const before = await dump();
  for (const key of [SECOND, undefined]) await expect(device.open(withKey(key))).rejects.toMatchObject(WRONG_KEY);
  for (const encryptionKey of [undefined, null, "4711", [], [FIRST, undefined], FIRST.subarray(1), new Uint8Array(32)])
    await expect(device.open({ encryptionKey } as never)).rejects.toMatchObject({ code: "invalid_argument" });
  await expect(device.open({}, await loadClient())).rejects.toMatchObject({ code: "storage_failed" });
  expect(await dump()).toBe(before);
  await expectDelivery(FIRST);
});

const CONVERSIONS = [
  { name: "an unencrypted store", former: undefined, keys: [SECOND] },
  { name: "an encrypted store", former: FIRST, keys: [SECOND, FIRST] },
];

test.for(CONVERSIONS)("the conversion of $name survives a failure at each write", async ({ former, keys }) => {
  for (let [count, isDone] = [0, false]; !isDone; count += 1) {
    const { db, device, disk, expectDelivery, findSecrets, free } = await workedDevice(former);
    await db.close();
    let left = count;
    disk.onWrite = async () => left-- === 0 && Promise.reject(new Error("The page has crashed."));
    isDone = await device.open(withKey(keys)).then(Boolean, () => false);
    free();
    if (count > 0) await expect(device.open(withKey(former))).rejects.toMatchObject(WRONG_KEY);
    // Two tabs continue at once.
    await Promise.all([device.open(withKey(keys)), device.open(withKey(keys))]);
    expect([await findSecrets(), count > 3 || !isDone]).toEqual([[], true]);
    await expectDelivery(SECOND);
  }
});

test.for(CONVERSIONS)("a tab that writes during the conversion of $name loses nothing", async ({ former, keys }) => {
  for (const count of [0, 1, 2, 3, 4]) {
    const { db, device, disk, expectDelivery, findSecrets, id } = await workedDevice(former);
    let [left, outcomes]: [number, unknown[]] = [count, []];
    disk.onWrite = async () => {
      if (left-- !== 0) return;
      const writes = [
        db.kinds.comment.modify(id, { text: "late" }),
        db.kinds.comment.putFile(id, "photo", jpeg(PHOTO)),
      ];
      outcomes = await Promise.all(writes.map((write) => write.catch(({ code }) => code)));
    };
    await device.open(withKey(keys));
    expect([outcomes, await findSecrets()]).toEqual([Array(2).fill(count === 0 ? undefined : "wrong_key"), []]);
    await expectDelivery(SECOND, count === 0 ? "late" : "healing");
  }
});

test.for(CONVERSIONS)("a slow erasure keeps the unsent photo that $name converts", async ({ former, keys }) => {
  const { db, device, disk, expectDelivery } = await workedDevice(former);
  let left = 1;
  // The erasure's first write changes the main store, and its second write changes the files.
  disk.onWrite = async () => left-- === 0 && (await device.open(withKey(keys))).close();
  await db.close({ erase: true });
  expect(left).toBeLessThan(0);
  await expectDelivery(SECOND);
});

test("a store in a newer format is not converted", async () => {
  const { db, device, dump } = await workedDevice();
  await db.close();
  const store = await device.openStore("concordat");
  await store.write(new Map([["head", '{"format":4}']]), { key: "none", value: undefined });
  const before = await dump();
  await expect(device.open(withKey(FIRST))).rejects.toMatchObject({ code: "storage_failed" });
  expect(await dump()).toBe(before);
});

test("a full device keeps its work until it can convert its store", async () => {
  const { db, device, expectDelivery, fill, free } = await workedDevice();
  fill();
  await db.close({ erase: true });
  await expect(device.open(withKey(FIRST))).rejects.toMatchObject({ code: "storage_full" });
  free();
  await expectDelivery(FIRST);
});

test.for([false, true])("any key opens an erased store, which still reports a gap (full: %s)", async (isFull) => {
  for (const key of [SECOND, undefined]) {
    const { db, device, fill, findSecrets, free, id, node } = await workedDevice(FIRST);
    const restore = await node.backUp();
    await db.sync();
    if (isFull) fill();
    await db.close({ erase: true });
    free();
    expect(await findSecrets()).toEqual([]);
    await restore();
    const next = await device.open(withKey(key));
    await next.sync();
    await next.kinds.comment.putFile(id, "photo", jpeg("healed"));
    await next.sync();
    expect([node.db.status().losses?.length, next.status().rejected]).toEqual([1, []]);
  }
});

test("a file that an interrupted erasure has left unencrypted is removed, and can be stored again", async () => {
  const { db, device, disk, expectDelivery, findSecrets, free, id } = await workedDevice();
  let left = 1;
  disk.onWrite = async () => left-- <= 0 && Promise.reject(new Error("The page has closed."));
  await expect(db.close({ erase: true, discardUnsent: true })).rejects.toMatchObject({ code: "storage_failed" });
  free();
  const next = await device.open(withKey(FIRST));
  await next.sync();
  await next.kinds.comment.modify(id, { text: "healing" });
  await next.kinds.comment.putFile(id, "photo", jpeg(PHOTO));
  await next.close();
  expect.soft(await findSecrets()).toEqual([]);
  await expectDelivery(FIRST);
});

test("an erasure that keeps unsent writes keeps them encrypted", async () => {
  const { db, device, expectDelivery, findSecrets } = await workedDevice(FIRST);
  await db.close({ erase: true });
  expect(await findSecrets()).toEqual([]);
  await expect(device.open(withKey(SECOND))).rejects.toMatchObject(WRONG_KEY);
  await expectDelivery(FIRST);
});

test.for(["key-ring", "head", "cache", "revision", "index"])("a lost row %s costs no unsent write", async (key) => {
  const { db, device, expectDelivery } = await workedDevice(FIRST);
  await db.close();
  const store = await device.openStore(key === "index" ? "concordat files" : "concordat");
  await store.write(new Map([[key, ""]]), { key: "none", value: undefined });
  for (const other of [SECOND, undefined]) await expect(device.open(withKey(other))).rejects.toMatchObject(WRONG_KEY);
  await expectDelivery(FIRST);
});

test("a damaged page is downloaded again, and a damaged transaction is listed as lost", async () => {
  const { db, device } = await workedDevice(FIRST);
  await db.close();
  const store = await device.openStore("concordat");
  const damaged = [...(await store.read())].filter(([key]) => /^(~|outbox\/)/.test(key));
  await store.write(new Map(damaged.map(([key, row]) => [key, row.slice(0, -1)])), { key: "none", value: undefined });
  const next = await device.open(withKey(FIRST));
  await next.sync();
  expect([await next.kinds.task.count(), next.status().rejected[0]?.code]).toEqual([1, "write_lost"]);
});

test("an open tab encrypts the writes that it rescues from a cleared store", async () => {
  const { db, device, expectDelivery, findSecrets, id } = await workedDevice(FIRST);
  const store = await device.openStore("concordat");
  await store.write(new Map([...(await store.read()).keys()].map((key) => [key, undefined])), {
    key: "none",
    value: undefined,
  });
  await db.sync();
  await db.kinds.comment.putFile(id, "photo", jpeg(PHOTO));
  expect(await findSecrets()).toEqual([]);
  await expect(device.open()).rejects.toMatchObject(WRONG_KEY);
  await expectDelivery(FIRST);
});

test.for([
  [FIRST, SECOND],
  [FIRST, undefined],
  [undefined, FIRST],
])("the first tab that writes to an empty store chooses its key (%#)", async ([one, other]) => {
  const device = (await photoWorld()).addDevice();
  const [first, second] = [await device.open(withKey(one)), await device.open(withKey(other))];
  await first.kinds.project.create({ area: "north" });
  await expect(second.kinds.project.create({ area: "north" })).rejects.toMatchObject(WRONG_KEY);
  expect((await device.open(withKey(one))).status().unsent).toBe(1);
});

test("a new URL reports the unsent writes of an encrypted store, with any key", async () => {
  const { db, device } = await workedDevice(FIRST);
  const openMoved = (key?: Uint8Array) => device.open({ ...withKey(key), url: "http://localhost/moved" });
  for (const key of [FIRST, SECOND, undefined])
    await expect(openMoved(key)).rejects.toMatchObject({ code: "invalid_argument" });
  await db.sync();
  await db.close({ erase: true });
  await openMoved(SECOND);
});
