// Tests devices that take turns to resend to a node which has their receipts, but not all of their writes.
import { internalsOf } from "@concordat/replica/internal";
import { expect, onTestFinished, test, vi } from "vitest";
import { Device, SyncWorld } from "../testing/sync-world.js";

/** Lets two devices edit one task alternately, and then switch to a node that an interrupted pull has left behind. */
const resendAlternately = async (editCount: number) => {
  const world = new SyncWorld({
    replica: { chunk: { entriesMax: 1, bytesMax: 1_000_000 } },
    sync: { replicationTimeoutMs: 1 },
  });
  onTestFinished(() => world.close());
  const [first, second] = [await world.addNode(), await world.addNode()];
  const id = await first.db.kinds.task.create({ area: "north", title: "New" });
  await world.meet();
  const openDevice = async (user: string) => {
    world.grant(user, ["north"]);
    const device = new Device(world, user, first);
    return { device, db: await device.openTab() };
  };
  const [ann, bob] = [await openDevice("ann"), await openDevice("bob")];
  for (let edit = 1; edit <= editCount; edit += 1) {
    const { db } = edit % 2 === 0 ? ann : bob;
    world.nowMs += 1_000;
    await db.sync();
    await db.kinds.task.modify(id, { title: `Edit ${edit}` });
    await db.sync();
  }
  // A pull sends entries in the order of their last change, so these writes put the receipts far ahead of the task.
  for (let at = 0; at < 100; at += 1) await first.db.kinds.salary.create({});
  await first.db.kinds.task.modify(id, { votes: { increment: 1 } });
  await world.pull(second, first, 60);
  expect((await second.db.kinds.task.get(id))?.attributes.title).toBe("New");

  const waitForRows = vi.spyOn(internalsOf(second.db), "waitForRows");
  for (const { db, device } of [ann, bob]) {
    device.node = second;
    device.failNextWrite("lose-request");
    await expect(db.sync()).rejects.toMatchObject({ code: "offline" });
  }
  for (let round = 0; round < editCount; round += 1)
    for (const { db } of [ann, bob]) await db.sync().catch((error) => expect(error.code).toBe("server_busy"));
  expect((await second.db.kinds.task.get(id))?.attributes.title).toBe(`Edit ${editCount}`);
  expect([ann.db.status().unsent, bob.db.status().unsent, world.rejections]).toEqual([0, 0, []]);
  return { replicationWaits: waitForRows.mock.calls.filter(([, options]) => options?.timeoutMs).length };
};

test("the number of waits for replication does not grow with the number of turns", async () => {
  expect(await resendAlternately(8)).toEqual(await resendAlternately(4));
});
