import { defineKinds } from "@concordat/replica";
import { expect, onTestFinished, test } from "vitest";
import { KINDS } from "../testing/board-kinds.js";
import { Device, SyncWorld } from "../testing/sync-world.js";

const kinds = defineKinds({ ...KINDS, task: { ...KINDS.task, area: { type: "string", index: true } } });

test("a device stops moving entries once the cluster has a site, and its queued move still arrives", async () => {
  const world = new SyncWorld({ replica: { kinds } });
  onTestFinished(() => world.close());
  const hub = await world.addNode();
  world.grant("ann", ["north", "south"], { kinds: ["task", "comment", "project", "review"] });
  const db = await new Device(world, "ann", hub).openTab();
  const task = await db.kinds.task.create({ area: "north", title: "Repair the valve" });
  const project = await db.kinds.project.create({ area: "north", name: "Maintenance" });
  await db.sync();

  await db.kinds.task.modify(task, { area: "south" });
  await world.addNode({ site: { reads: ["north"], writes: ["north"] } });
  await db.sync();
  expect((await hub.db.kinds.task.get(task))?.attributes.area).toBe("south");

  await expect(db.kinds.task.modify(task, { area: "north" })).rejects.toMatchObject({ code: "invalid_change" });
  await db.kinds.project.modify(project, { area: "south" });
  await db.sync();
  expect((await hub.db.kinds.project.get(project))?.attributes.area).toBe("south");
});
