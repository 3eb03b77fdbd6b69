// Tests users with very many areas, and entries that move to a new area in order to be shared.
import type { SyncRequest } from "@concordat/client/protocol";
import { describe, expect, test, vi } from "vitest";
import { oneDevice } from "../testing/one-device.js";
import { withoutMembers } from "../testing/plain-client.js";
import { Device } from "../testing/sync-world.js";

const areas = (length: number): string[] => Array.from({ length }, (_, at) => `shared-${at}`);

const lastTags = ({ sent }: Device) => (JSON.parse(sent.at(-1) as string) as SyncRequest).tags;

describe("a client", () => {
  test("syncs 400 shared entries with children", async () => {
    const { device, node, world } = await oneDevice(0);
    await node.db.transact(async ({ kinds }) => {
      for (const area of areas(400))
        await kinds.comment.create({ task: await kinds.task.create({ area, title: area }) });
    });
    world.grant("ann", ["north", ...areas(400)]);
    const db = await device.openTab();
    await db.kinds.task.create({ area: "north", title: "new" });
    await db.sync();
    await db.sync();
    expect([await db.kinds.task.count(), await db.kinds.comment.count(), lastTags(device).length]).toEqual([
      401, 400, 801,
    ]);
  });

  test("is woken by a part that fills, and forgets a part that empties", async () => {
    const { device, node, world } = await oneDevice(0);
    const db = await device.openTab({ autoSync: true });
    const state = async () => [world.waitingRequests, await db.kinds.task.count(), lastTags(device).length];
    await expect.poll(state).toEqual([1, 0, 0]);
    const id = await node.db.kinds.task.create({ area: "south", title: "x" });
    await expect.poll(state).toEqual([1, 1, 1]);
    await node.db.kinds.task.delete(id);
    await expect.poll(state).toEqual([1, 0, 0]);
    expect(db.status().hasData).toBe(true);
  });

  test.for([true, false])(
    "beyond the limit, still syncs, and learns of the recipe (readsExcess: %s)",
    async (readsExcess) => {
      const { device, node, world } = await oneDevice(1, { sync: { longPollMs: 100 } });
      if (!readsExcess) device.prepare = async (request) => withoutMembers(request, "readsExcess");
      await node.db.kinds.task.create({ area: "south", title: "revoked" });
      const db = await device.openTab();
      await db.sync();
      world.grant("ann", [...areas(1_400), "north"]);
      await db.kinds.task.create({ area: "north", title: "new" });
      const problem = { code: "too_many_areas", message: expect.stringContaining("Use a few areas") };
      await expect(db.sync()).rejects.toMatchObject(problem);
      expect([db.status().unsent, [...(await db.kinds.task.countBy("area"))]]).toEqual([0, [["north", 2]]]);
      const polling = await device.openTab({ autoSync: true });
      for await (const status of polling.liveStatus()) if (status.problem) break;
      expect(polling.status().problem).toMatchObject(problem);
      const hasFailed = (): boolean => device.heard.some((body) => JSON.parse(body).code === "too_many_areas");
      await expect.poll(hasFailed).toBe(!readsExcess);
      world.grant("ann", ["north"]);
      await polling.sync();
      expect(polling.status().problem).toBeUndefined();
    },
  );
});

test("the route warns once at 80% of the limit, and once beyond the limit", async () => {
  const { node, world } = await oneDevice(0);
  const warnings: number[] = [];
  for (const count of [3_199, 3_200, 4_000, 4_001, 4_002]) {
    world.grant("ann", areas(count), { kinds: ["comment"] });
    await node.post("ann", {});
    warnings.push(world.logged.length);
  }
  expect(warnings).toEqual([0, 1, 1, 2, 2]);
});

describe("with one area for each audience", () => {
  const shared = async () => {
    const { id, node, world } = await oneDevice(1);
    world.grant("bob", ["south", "north+south", "east+north+south"]);
    await node.db.kinds.comment.create({ task: id });
    await node.db.kinds.task.modify(id, { area: "north+south" });
    const guest = await new Device(world, "bob").openTab();
    const counts = async () => {
      await guest.sync();
      return [await guest.kinds.task.count(), await guest.kinds.comment.count()];
    };
    expect(await counts()).toEqual([1, 1]);
    return { counts, guest, id, node, world };
  };

  test("a revocation removes the entry and its children, and rejects the guest's offline edit", async () => {
    const { counts, guest, id, node } = await shared();
    await guest.kinds.task.modify(id, { title: "late" });
    await node.db.kinds.task.modify(id, { area: "north" });
    expect([await counts(), guest.status().rejected[0]?.code]).toEqual([[0, 0], "entry_not_found"]);
  });

  test.for(["an edit", "a new child"])(
    "%s is accepted if its entry gets a new audience during the request",
    async (write) => {
      const { guest, id, node, world } = await shared();
      await (write === "an edit"
        ? guest.kinds.task.modify(id, { title: "new" })
        : guest.kinds.comment.create({ task: id }));
      const earlier = world.rights.get("bob");
      world.grant("bob", ["south", "south+west"]);
      await node.db.kinds.task.modify(id, { area: "south+west" });
      vi.spyOn(world.rights, "get").mockReturnValueOnce(earlier);
      await guest.sync();
      expect(guest.status()).toMatchObject({ unsent: 0, rejected: [] });
      expect(await guest.kinds.task.count()).toBe(1);
    },
  );

  test("a concurrent share on another node undoes a revocation, and is listed as a conflict", async () => {
    const { counts, id, node, world } = await shared();
    const other = await world.addNode();
    await node.db.kinds.task.modify(id, { area: "north" });
    world.nowMs += 1_000;
    await other.db.kinds.task.modify(id, { area: "east+north+south" });
    await world.meet();
    expect(await counts()).toEqual([1, 1]);
    expect((await node.db.conflicts()).conflicts).not.toEqual([]);
  });
});
