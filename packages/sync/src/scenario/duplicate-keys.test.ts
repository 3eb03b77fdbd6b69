// Tests that nodes and devices find the winner of a conflict over a unique key.
import { defineKinds, type KindReplica, type Uuid } from "@concordat/replica";
import * as v from "valibot";
import { expect, onTestFinished, test } from "vitest";
import { Device, SyncWorld, type TestNode } from "../testing/sync-world.js";

const kinds = defineKinds({
  task: {
    area: { type: "string", required: true, index: true },
    card: { type: "string", uniqueWith: ["area"], stored: "number" },
    day: { type: "date", uniqueWith: ["area", "shift"] },
    shift: { type: "integer" },
    email: { type: v.pipe(v.string(), v.toLowerCase()), unique: true },
    codes: { type: "string", merge: "set", unique: true },
  },
});
const area = "north";
const day = new Date(0);
const [LOW, MIDDLE, HIGH] = [1, 2, 3].map((at) => `${at}0000000-0000-4000-8000-000000000000`) as [Uuid, Uuid, Uuid];

const tasksOf = ({ db }: TestNode) => (db as unknown as KindReplica<typeof kinds>).kinds.task;
type Values = Parameters<ReturnType<typeof tasksOf>["modify"]>[1];

/** Lets three nodes give `values` to three entries. The newest entry, which has the highest UUID, gets them first. */
const causeConflict = async (values: Values) => {
  const world = new SyncWorld({ replica: { kinds } });
  onTestFinished(() => world.close());
  const node = await world.addNode();
  for (const uuid of [LOW, MIDDLE, HIGH]) await tasksOf(node).create({ area }, { uuid });
  const writers = [await world.addNode(), await world.addNode(), node];
  for (const [at, uuid] of [HIGH, MIDDLE, LOW].entries()) {
    world.nowMs += 1_000;
    await tasksOf(writers[at] as TestNode).modify(uuid, values);
  }
  world.grant("ann", [area], { kinds: ["task"] });
  const device = new Device(world, "ann");
  const db = await device.openTab({ kinds });
  await db.sync();
  await world.meet();
  await db.sync();
  return { db, device, node, world };
};

test.for([
  { values: { card: "C1" }, where: { area, card: "C1" } },
  { values: { card: "C1" }, where: { card: { in: ["C1"] } } },
  { values: { day }, where: { area, day } },
  { values: { email: "ann@example.com" }, where: { email: "Ann@Example.com" } },
  { values: { codes: ["a", "b"] }, where: { codes: "b" } },
])("first returns the winner for $where", async ({ values, where }) => {
  const { db, node, world } = await causeConflict(values);
  const newcomer = await new Device(world, "ann", world.nodes[1]).openTab({ kinds });
  for (const winner of [HIGH, MIDDLE]) {
    await Promise.all([db.sync(), newcomer.sync()]);
    const found = await Promise.all([
      node.db.conflicts().then(({ conflicts }) => conflicts[0]?.winner),
      ...[tasksOf(node), db.kinds.task, newcomer.kinds.task].map((tasks) => tasks.first({ where })),
      db.transact((tx) => tx.kinds.task.first({ where })).then(({ result }) => result),
    ]);
    expect(found.map((one) => one?.uuid)).toEqual(Array(5).fill(winner));
    await node.db.delete(winner);
    await world.meet();
  }
});

test("save updates the winner", async () => {
  const { node } = await causeConflict({ card: "C1" });
  expect(await tasksOf(node).save({ area, card: "C1", shift: 1 })).toBe(HIGH);
});

test("unsent writes change the result only if they take the key from the winner", async () => {
  const { db } = await causeConflict({ card: "C1" });
  const { task } = db.kinds;
  await task.modify(LOW, { shift: 1 });
  await task.modify(HIGH, { shift: 2 });
  expect(await task.first({ where: { card: "C1" } })).toMatchObject({ uuid: HIGH, attributes: { shift: 2 } });
  await task.modify(HIGH, { card: "C2" });
  await task.delete(LOW);
  expect((await task.first({ where: { card: "C1" } }))?.uuid).toBe(MIDDLE);
  await db.sync();
  expect(db.status().rejected).toEqual([]);
});
