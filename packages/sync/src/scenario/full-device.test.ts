// Tests a device whose storage accepts only the writes that store nothing, as a browser does at its quota.
import { expect, test } from "vitest";
import { jpeg, photoWorld } from "../testing/photo-world.js";
import { DAY_MS } from "../testing/sync-world.js";

const SALE = { area: "north", title: "Tea" };

/** Opens two tabs on a full device that has a token, a file, three confirmed sales and one unsent sale. */
const fullDevice = async () => {
  const all = await photoWorld();
  const [device, disk, restore] = [all.addDevice(), { isFull: false }, await all.node.backUp()];
  const { storage } = device;
  device.storage = {
    open: async (name) => {
      const store = await storage.open(name);
      const write: typeof store.write = (rows, expected) =>
        disk.isFull && [...rows.values()].some((value) => value !== undefined)
          ? Promise.reject(new DOMException("No space.", "QuotaExceededError"))
          : store.write(rows, expected);
      return { ...store, write };
    },
  };
  const [db, other] = [await device.open({ accessToken: () => "secret" }), await device.open()];
  for (let count = 0; count < 3; count += 1) await db.kinds.task.create(SALE);
  await db.sync();
  await db.kinds.comment.putFile(all.id, "photo", jpeg("tea"));
  await db.sync();
  await db.kinds.task.create(SALE);
  disk.isFull = true;
  const keys = async (prefix = ""): Promise<string[]> =>
    [...(await (await device.openStore("concordat")).read()).keys()].filter((key) => key.startsWith(prefix));
  return { ...all, db, device, disk, keys, other, restore };
};

test("an erasure keeps only the token of the confirmed writes, and closes the other tabs", async () => {
  const { db, device, disk, keys, node, other, restore } = await fullDevice();
  await db.close({ erase: true, discardUnsent: true });
  expect([other.status().problem?.code, await other.kinds.task.count()]).toEqual(["closed", 0]);
  disk.isFull = false;
  await other.close({ erase: true });
  expect([await keys(), await device.files()]).toEqual([["written"], []]);
  await restore();
  await (await device.open()).sync();
  expect(node.db.status().losses?.[0]?.gaps).toMatchObject([{ user: "ann" }]);
});

test.for(["signOut", "erase"])("%s removes the token, and keeps the unsent writes", async (how) => {
  const { db, device, disk, keys, node, other } = await fullDevice();
  await db.close({ [how]: true });
  expect([other.status().problem?.code, await keys("access-token")]).toEqual(["closed", []]);
  disk.isFull = false;
  const left = [(await keys("~")).length > 0, await device.files()];
  expect(left).toEqual(how === "erase" ? [false, []] : [true, ["tea"]]);
  const next = await device.open();
  await next.sync();
  expect([await node.db.kinds.task.count(SALE), await next.kinds.task.count(SALE)]).toEqual([4, 4]);
});

test("only expired transactions make room, and every tab reports them as a gap", async () => {
  const { db, disk, keys, node, other, restore, world } = await fullDevice();
  await expect(db.sync()).rejects.toMatchObject({ code: "storage_full" });
  expect(await keys("outbox/")).toHaveLength(4);
  world.nowMs += 7 * DAY_MS;
  await expect(db.sync()).rejects.toMatchObject({ code: "storage_full" });
  expect(await keys("outbox/")).toEqual(["outbox/3", "outbox/4"]);
  disk.isFull = false;
  await restore();
  await other.sync();
  expect(node.db.status().losses?.[0]?.gaps).toMatchObject([{ first: 1, last: 3 }]);
  expect(await node.db.kinds.task.count(SALE)).toBe(1);
});
