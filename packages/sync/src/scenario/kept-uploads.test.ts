// Tests what a device keeps for a resend after an entry has left it, and in which order it lists rejected resends.
import { describe, expect, test } from "vitest";
import { syncWithin } from "../testing/one-device.js";
import { jpeg, photoWorld, storedFile } from "../testing/photo-world.js";
import { DAY_MS } from "../testing/sync-world.js";

/** Backs up the node, uploads a photo, and then takes the photo's entry away from the device. */
const afterDeparture = async (cause: "move" | "revocation" = "move", fileCacheBytesMax?: number) => {
  const all = await photoWorld();
  const { device, id, node, task, world } = all;
  await all.db.close();
  const db = await device.open({ fileCacheBytesMax });
  const restore = await node.backUp();
  await db.kinds.comment.putFile(id, "photo", jpeg("boiler"));
  await db.sync();
  if (cause === "move") await node.db.kinds.task.modify(task, { area: "south" });
  else world.grant("ann", []);
  await db.sync();
  expect(await db.kinds.comment.getFile(id, "photo")).toBeUndefined();
  return { ...all, db, restore };
};

describe("a confirmed upload whose entry has left the device", () => {
  test.for(["move", "revocation"] as const)("is resent to a node that is restored after the %s", async (cause) => {
    const { db, device, onNode, restore, world } = await afterDeparture(cause);
    await db.close();
    await restore();
    world.grant("ann", ["north"]);
    const reloaded = await device.open();
    await reloaded.sync();
    expect([await onNode(), reloaded.status().rejected]).toEqual(["boiler", []]);
  });

  test("keeps its file if the resend is rejected, and can be retried after the six days", async () => {
    const { db, node, onNode, restore, task, world } = await afterDeparture();
    await restore();
    await node.db.kinds.task.modify(task, { area: "south" });
    await db.sync().catch(() => undefined);
    world.nowMs += DAY_MS;
    await db.sync();
    world.nowMs += 7 * DAY_MS;
    await db.sync();
    const [item] = db.status().rejected;
    const file = await db.getRejectedFile(item?.writes[0]?.changes.photo as { sha256: string });
    expect([item?.code, await file?.text()]).toEqual(["entry_not_found", "boiler"]);

    await node.db.kinds.task.modify(task, { area: "north" });
    await db.sync();
    await db.retry(item?.id as string);
    await db.sync();
    expect(await onNode()).toBe("boiler");
  });

  test("loses its file after six days", async () => {
    const { db, device, world } = await afterDeparture();
    world.nowMs += 5.9 * DAY_MS;
    await db.sync();
    expect(await device.files()).toEqual(["boiler"]);
    world.nowMs += 0.2 * DAY_MS;
    await db.sync();
    await expect.poll(() => device.files()).toEqual([]);
  });

  test("counts towards the cache, and is reported if it has been evicted", async () => {
    const { db, device, restore } = await afterDeparture("move", 8);
    expect(await device.files()).toEqual(["boiler"]);
    const task = await db.kinds.task.create({ area: "north", title: "Next job" });
    await db.kinds.comment.putFile(await db.kinds.comment.create({ task }), "photo", jpeg("pump"));
    await db.sync();
    await expect.poll(() => device.files()).toEqual(["pump"]);
    await restore();
    await db.sync();
    expect(db.status().rejected).toMatchObject([{ code: "file_lost" }]);
  });

  test("is removed by an erasing sign-out", async () => {
    const { db, device } = await afterDeparture("revocation");
    expect(await device.files()).toEqual(["boiler"]);
    await db.close({ erase: true });
    expect(await device.files()).toEqual([]);
  });
});

test("a device drops a confirmed file that its user has replaced or removed", async () => {
  const { comment, db, device, id } = await photoWorld();
  for (const text of ["blurred", "sharp"]) await comment.putFile(id, "photo", jpeg(text)).then(() => db.sync());
  await expect.poll(() => device.files()).toEqual(["sharp"]);
  await comment.deleteFile(id, "photo");
  await db.sync();
  await expect.poll(() => device.files()).toEqual([]);
});

test.for(["deletion", "removal"])("a %s does not wait forever for a resent file that never arrives", async (write) => {
  const { comment, comments, db, device, id, node, world } = await photoWorld();
  const restore = await node.backUp();
  await comment.putFile(id, "photo", jpeg("large")).then(() => db.sync());
  if (write === "removal") await comments.modify(id, { photo: storedFile("office") }).then(() => db.sync());
  await (write === "removal" ? comment.deleteFile(id, "photo") : comment.delete(id));
  await db.sync();
  await restore();
  device.intercept = (deliver, method) => (method === "PUT" ? Promise.reject(new TypeError("offline")) : deliver());
  for (let round = 0; round < 20; round += 1) {
    await db.sync().catch(() => undefined);
    world.nowMs += 120_000;
  }
  expect([db.status().unsent, (await comments.get(id))?.attributes.photo]).toEqual([0, undefined]);
});

test("a file that once needed many attempts is still resent before its entry's deletion", async () => {
  const { comment, db, device, id, node, onNode, world } = await photoWorld();
  const restore = await node.backUp();
  const { intercept } = device;
  device.intercept = (deliver, method) => (method === "PUT" ? Promise.reject(new TypeError("offline")) : deliver());
  await comment.putFile(id, "photo", jpeg("large"));
  for (let round = 0; round < 12; round += 1) await db.sync().catch(() => undefined);
  device.intercept = intercept;
  await db.sync();
  await comment.delete(id).then(() => db.sync());
  await restore();
  const sent = device.requests.length;
  await syncWithin(db, 20);
  expect([device.requests.slice(sent), await onNode(), world.rejections]).toEqual([["check", "PUT"], undefined, []]);
});

test("rejected resends stay in order after the device's clock was set back, and show that clock's time", async () => {
  const { db, device, node, task, world } = await photoWorld();
  const restore = await node.backUp();
  const id = await db.kinds.comment.create({ task });
  await db.sync();
  await db.close();
  const earlierMicros = world.clock.wallMicros() - 3_600_000_000;
  const clock = { ...world.clock, wallMicros: () => earlierMicros };
  const reloaded = await device.open({ ports: { clock, random: world.random() } });
  await reloaded.kinds.comment.modify(id, { text: "later" });
  expect((await reloaded.kinds.comment.get(id))?.modifiedAt.ts).toBe(earlierMicros);
  await reloaded.kinds.task.create({ area: "west", title: "Forbidden" });
  await restore();
  await node.db.kinds.task.modify(task, { area: "south" });
  await reloaded.sync().catch(() => undefined);
  world.nowMs += DAY_MS;
  await reloaded.sync();
  expect(reloaded.status().rejected).toMatchObject([
    { writes: [{ op: "create" }, { op: "modify" }] },
    { madeAt: new Date(earlierMicros / 1_000) },
  ]);
});

describe("a confirmed upload whose entry the user has deleted", () => {
  /** Without a cache, the device has only the record of the upload. */
  const afterDeletion = async (hasCache: boolean) => {
    const all = await photoWorld();
    const { device, id, node, task } = all;
    await all.db.close();
    const db = await device.open({ fileCacheBytesMax: hasCache ? undefined : 0 });
    const restore = await node.backUp();
    await db.kinds.comment.putFile(id, "photo", jpeg("boiler"));
    await db.sync();
    await db.kinds.task.delete(task);
    await db.sync();
    return { ...all, db, restore };
  };

  const HISTORIES = [true, false].flatMap((hasCache) => [1, 2, 3].map((restores) => ({ hasCache, restores })));

  test.for(HISTORIES)("returns or is listed if the last restore rejects the deletion: %o", async (history) => {
    const { db, id, node, onNode, restore, world } = await afterDeletion(history.hasCache);
    for (let earlier = 1; earlier < history.restores; earlier += 1) {
      await restore();
      await db.sync();
      expect([await node.db.get(id), db.status().unsent, db.status().rejected]).toEqual([undefined, 0, []]);
    }
    await restore();
    world.grant("ann", ["north"], { allows: ({ after }) => after !== undefined });
    await db.sync();
    expect([await onNode(), db.status().rejected.map(({ code }) => code)]).toEqual(
      history.hasCache ? ["boiler", ["not_allowed"]] : [undefined, ["file_lost", "not_allowed"]],
    );
  });

  test("does not take the deletion along if the node rejects the upload", async () => {
    const { db, id, node, restore, world } = await afterDeletion(true);
    await restore();
    world.grant("ann", ["north"], { allows: ({ after }) => after === undefined });
    await db.sync();
    expect([await node.db.get(id), db.status().rejected]).toEqual([undefined, []]);
  });

  test.for(["deleted", "replaced"])(
    "lets the deletion pass with its later version, if the file was %s",
    async (change) => {
      const { comment, comments, db, id, node, world } = await photoWorld();
      const restore = await node.backUp();
      for (const text of ["blurred", "sharp"]) await comment.putFile(id, "photo", jpeg(text)).then(() => db.sync());
      await comment.delete(id).then(() => db.sync());
      await restore();
      world.nowMs += 1_000;
      await (change === "deleted" ? comments.delete(id) : comments.modify(id, { photo: storedFile("office") }));
      await syncWithin(db, 20);
      expect(db.status().unsent).toBe(0);
    },
  );

  test("loses its file after the resend period", async () => {
    const { db, device, world } = await afterDeletion(true);
    expect(await device.files()).toEqual(["boiler"]);
    world.nowMs += 7 * DAY_MS;
    await db.sync();
    await expect.poll(() => device.files()).toEqual([]);
  });

  test("causes no gap after it has expired, although the restored node has never received it", async () => {
    const { db, node, restore, world } = await afterDeletion(false);
    await restore();
    await db.sync();
    world.nowMs += 8 * DAY_MS;
    await db.sync();
    const restoreAgain = await node.backUp();
    await db.kinds.task.create({ area: "north", title: "Drain the boiler" });
    await db.sync();
    await restoreAgain();
    await db.sync();
    expect([node.db.status().losses ?? [], db.status().rejected]).toEqual([[], []]);
  });
});
