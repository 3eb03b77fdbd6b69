import type { Uuid } from "@concordat/replica";
import { expect, test } from "vitest";
import { oneDevice } from "../testing/one-device.js";

const values = { area: "north", title: "Tea" };
const invalid = { code: "invalid_argument" };

test("an entry gets the UUID from newUuid, even after a failed attempt", async () => {
  const { db, node } = await oneDevice(0);
  const uuid = db.newUuid();
  const failing = db.transact((tx) =>
    tx.kinds.task.create(values, { uuid }).then(() => Promise.reject(new Error("no"))),
  );
  await expect(failing).rejects.toThrow("no");
  expect(await db.kinds.task.create(values, { uuid })).toBe(uuid);
  await db.sync();
  expect((await node.db.kinds.task.get(uuid))?.attributes).toMatchObject(values);
});

test("a UUID is valid for one entry, and only in the client that has returned it", async () => {
  const { db, device } = await oneDevice(0);
  const [uuid, other] = [db.newUuid(), (await device.openTab()).newUuid()];
  const twice = db.transact(async ({ kinds: { task } }) => {
    await task.delete(await task.create(values, { uuid }));
    await task.create(values, { uuid });
  });
  await expect(twice).rejects.toMatchObject(invalid);
  await db.kinds.task.delete(await db.kinds.task.create(values, { uuid }));
  for (const one of [uuid, other, "tea" as Uuid])
    await expect(db.kinds.task.create(values, { uuid: one })).rejects.toMatchObject(invalid);
});
