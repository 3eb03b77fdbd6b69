// Tests what a sign-out in one tab does to the user's other tabs, and to the data on the device.
import type { Client, ClientStorage } from "@concordat/client";
import { expect, test } from "vitest";
import { oneDevice } from "../testing/one-device.js";
import { jpeg, photoWorld } from "../testing/photo-world.js";

const TASK = { area: "north", title: "Buy tea" };

const signOut = (db: Pick<Client<never>, "close">): Promise<void> => db.close({ erase: true });

/** A tab with this storage does not hear of other tabs' writes, like a tab that is frozen. */
const unwatched = (storage: ClientStorage): ClientStorage => ({
  open: async (name) => Object.assign(await storage.open(name), { watch: () => undefined }),
});

test("a sign-out with an unsent write closes and empties the other tab, and keeps the write", async () => {
  const { node, device, db } = await oneDevice(1);
  await db.sync();
  await db.kinds.task.create(TASK);
  const other = await device.openTab();
  const counts: number[] = [];
  for await (const { entries } of other.kinds.task.live({})) if (counts.push(entries.length) === 1) void signOut(db);
  expect(counts).toEqual([2, 0]);
  expect(other.status().problem?.code).toBe("closed");
  await expect(other.kinds.task.create(TASK)).rejects.toMatchObject({ code: "closed" });

  await (await device.openTab()).sync();
  expect(await node.db.kinds.task.count()).toBe(2);
});

test("a frozen tab accepts no write after a sign-out, even if the user has signed in again", async () => {
  const { device, db } = await oneDevice(0);
  const frozen = await device.openTab({ storage: unwatched(device.storage) });
  await db.kinds.task.create(TASK);
  await signOut(db);
  const later = await device.openTab();
  await expect(frozen.kinds.task.create(TASK)).rejects.toMatchObject({ code: "closed" });
  await later.kinds.task.create(TASK);
  expect(later.status().unsent).toBe(2);
});

test("a transaction that is open in another tab during a sign-out is not stored", async () => {
  const { device, db } = await oneDevice(0);
  const other = await device.openTab({ storage: unwatched(device.storage) });
  await db.kinds.task.create(TASK);
  const open = other.transact(({ kinds }) => kinds.task.create(TASK).then(() => signOut(db)));
  await expect(open).rejects.toMatchObject({ code: "closed" });
  expect((await device.openTab()).status().unsent).toBe(1);
});

test("a sign-out removes the downloaded and the confirmed data, and an unanswered write counts once", async () => {
  const { node, device, db, id, world } = await oneDevice(1);
  await node.db.kinds.task.create({ area: "north", title: "secret of a colleague" });
  await db.kinds.task.create({ area: "north", title: "secret of the user" });
  await db.sync();
  world.grant("ann", ["north"], { allows: ({ after }) => Object(after?.attributes).title !== TASK.title });
  await db.kinds.task.create(TASK);
  await db.sync();
  await db.kinds.task.modify(id, { votes: { increment: 1 } });
  device.failNextWrite("lose-response");
  await expect(db.sync()).rejects.toMatchObject({ code: "offline" });
  await signOut(db);
  expect([...(await (await device.openStore()).read()).values()].join()).not.toContain("secret");

  const next = await device.openTab();
  expect([await next.kinds.task.count(), next.status()]).toMatchObject([
    0,
    { hasData: false, unsent: 1, rejected: [{}] },
  ]);
  device.node = await world.addCluster();
  await expect(next.sync()).rejects.toMatchObject({ code: "wrong_database" });
  device.node = node;
  await next.sync();
  expect([await next.kinds.task.count(), (await next.kinds.task.get(id))?.attributes.votes]).toEqual([3, 1]);
});

test("a tab that a sign-out has closed does not claim to erase the kept writes", async () => {
  const { device, db } = await oneDevice(0);
  const other = await device.openTab();
  await db.kinds.task.create(TASK);
  await signOut(db);
  await expect(other.close({ erase: true, discardUnsent: true })).rejects.toMatchObject({ code: "unsent_writes" });
  await expect(signOut(other)).resolves.toBeUndefined();
});

test("a tab that a sign-out has closed does not claim to erase the kept entries", async () => {
  const { device, db } = await oneDevice(1);
  const other = await device.openTab();
  await db.close({ signOut: true });
  await expect(signOut(other)).rejects.toMatchObject({ code: "unsent_writes" });
});

test.for([true, false])(
  "a sign-out in a tab that declares no files keeps only unsent files (sent: %s)",
  async (isSent) => {
    const { device, db, id } = await photoWorld();
    await db.kinds.comment.putFile(id, "photo", jpeg("tea"));
    if (isSent) await db.sync();
    await signOut(await device.openTab());
    await db.close();
    expect(await device.files()).toEqual(isSent ? [] : ["tea"]);
  },
);

test.for([false, true])(
  "a restored node reports an erased tablet's sales (discardUnsent: %s)",
  async (discardUnsent) => {
    const { db, device, node, world } = await oneDevice(0);
    const restore = await node.backUp();
    await db.kinds.task.create(TASK);
    await db.sync();
    await db.close({ erase: true, discardUnsent });
    await restore();
    for (let shift = 0; shift < 2; shift += 1) {
      const next = await device.openTab();
      await next.sync();
      await signOut(next);
    }
    expect(node.db.status().losses).toMatchObject([{ gaps: [{ user: "ann" }] }]);

    device.node = await world.addCluster();
    await (await device.openTab()).sync();
    expect(device.node.db.status().losses).toBeUndefined();
  },
);
