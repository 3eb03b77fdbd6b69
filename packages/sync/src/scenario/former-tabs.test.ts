// Tests a tab of version 2.0.0 that is still open when a new page writes to the same store.
import { expect, test } from "vitest";
import { oneDevice } from "../testing/one-device.js";
import { loadClient } from "../testing/released-library.js";

test("a tab of version 2.0.0 stops at the new page's first write, and loses nothing", async () => {
  const { device, id, node } = await oneDevice(1);
  const former = await device.withNewStorage().openTab({}, await loadClient());
  const vote = (db = former) => db.kinds.task.modify(id, { votes: { increment: 1 } });
  await former.sync();
  const db = await device.openTab();
  await vote();
  await vote(db);

  const store = await device.openStore();
  const before = await store.read();
  for (const call of [vote, former.sync, async () => device.openTab({}, await loadClient())])
    await expect(call()).rejects.toMatchObject({ code: "storage_failed" });
  expect(await store.read()).toEqual(before);
  await db.sync();
  expect((await node.db.kinds.task.get(id))?.attributes.votes).toBe(2);
});
