import { expect, test } from "vitest";
import { oneDevice } from "../testing/one-device.js";
import { Device } from "../testing/sync-world.js";

test("the kinds of a grant apply only to its own areas, and are read-only without writes", async () => {
  const { db, node, world } = await oneDevice(0);
  await node.db.kinds.salary.create({ area: "north", cents: 1 });
  const sample = await node.db.kinds.salary.create({ area: "all", cents: 2 });
  world.grant("ann", ["north"], { grants: [{ reads: ["all"], kinds: ["salary"] }] });
  await db.sync();
  expect((await db.kinds.salary.query()).entries.map(({ uuid }) => uuid)).toEqual([sample]);
  await db.kinds.salary.modify(sample, { cents: 3 });
  await db.kinds.salary.create({ area: "north" });
  await db.sync();
  expect(db.status().rejected.map(({ code }) => code)).toEqual(["not_allowed", "not_allowed"]);
});

test("a deletion fails only if it reaches a child whose kind is granted only in another area", async () => {
  const { db, node, world } = await oneDevice(0);
  const childless = await node.db.kinds.project.create({ area: "north" });
  const reviewed = await node.db.kinds.project.create({ area: "north" });
  await node.db.kinds.review.create({ project: reviewed });
  world.grant("ann", ["north"], { grants: [{ reads: ["south"], writes: ["south"], kinds: ["review"] }] });
  await db.sync();
  for (const project of [childless, reviewed]) await db.kinds.project.delete(project);
  await db.sync();
  expect(db.status().rejected).toMatchObject([{ code: "not_allowed" }]);
  expect((await node.db.kinds.project.query()).entries).toMatchObject([{ uuid: reviewed }]);
});

test("a site answers wrong_site if a grant names an area that the site lacks", async () => {
  const { world } = await oneDevice(0, { replica: { area: "area" } });
  const site = await world.addNode({ site: { reads: ["north"], writes: ["north"] } });
  world.grant("ann", ["north"], { grants: [{ reads: ["south"], kinds: ["task"] }] });
  await expect((await new Device(world, "ann", site).openTab()).sync()).rejects.toMatchObject({ code: "wrong_site" });
});
