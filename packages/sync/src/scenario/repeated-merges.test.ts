// A shop is restored twice from a backup that lacks a task, which has moved away. Each time, the tablet resends the
// task's creation, so the task splits, and an operator merges it.
import { expect, test } from "vitest";
import { movingWorld } from "../testing/moving-world.js";
import { syncWithin } from "../testing/one-device.js";

test("a second merge does not bring back the initial values that were edited after the first merge", async () => {
  const { exchange, hub, moveAway, openTablet, site } = await movingWorld();
  await exchange();
  const tablet = await openTablet();
  const restoreShop = await site.backUp();
  const uuid = await tablet.kinds.task.create({ area: "north", title: "repair", tags: ["new"], notes: { door: 1 } });
  await tablet.sync();
  await moveAway(uuid);
  const { task } = hub.db.kinds;

  const splitAndMerge = async (status: string): Promise<void> => {
    await restoreShop();
    await syncWithin(tablet, 2);
    await site.db.kinds.task.modify(uuid, { status });
    await exchange();
    const [split] = (await hub.db.conflicts({ uuid })).conflicts.filter(({ kind }) => kind === "creation");
    await hub.db.resolveConflict(String(split?.id), { action: "merge" });
  };
  await splitAndMerge("started");
  await task.modify(uuid, { title: "replace", tags: { remove: ["new"] }, notes: { remove: ["door"] } });
  await splitAndMerge("done");

  const { notes, status, tags, title } = (await task.get(uuid))?.attributes ?? {};
  expect({ notes, status, tags, title }).toEqual({ notes: {}, status: "done", tags: [], title: "replace" });
});
