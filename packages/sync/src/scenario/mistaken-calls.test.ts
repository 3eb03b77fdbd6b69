// A client rejects the same mistaken calls as a node, before it queues anything.
import * as v from "valibot";
import { expect, onTestFinished, test } from "vitest";
import { Device, SyncWorld } from "../testing/sync-world.js";

const kinds = {
  task: {
    area: { type: "string" },
    due: { type: "date" },
    labels: { merge: "map" },
    number: { type: v.optional(v.number(), Math.random) },
    hours: { type: v.pipe(v.string(), v.transform(Number)) },
  },
} as const;

// biome-ignore lint/suspicious/noExplicitAny: most of these mistakes are only possible without types.
type Untyped = any;

const start = async () => {
  const world = new SyncWorld({ replica: { kinds } });
  onTestFinished(() => world.close());
  const node = await world.addNode();
  world.grant("ann", ["north"], { kinds: ["task"] });
  const db: Untyped = await new Device(world, "ann").openTab({ kinds });
  return { node, db, uuid: await db.kinds.task.create({ area: "north", labels: { de: "Tee" } }) };
};

class TaskForm {
  due = undefined;
}

const US_DATE = { due: { lt: "05/01/2020" } };

test.each<[string, string, (task: Untyped, db: Untyped) => Promise<unknown>]>([
  ["30 February", "entry_invalid", (task) => task.create({ area: "north", due: "2021-02-30" })],
  ["30 February in a bulk write", "entry_invalid", (task) => task.modifyAll({}, { due: "2021-02-30" })],
  ["an unconverted value", "invalid_change", (task) => task.create({ area: "north", hours: "7" })],
  ["a date bound that is no date", "invalid_argument", (task) => task.sum("hours", { where: US_DATE })],
  [
    "a bound in a transaction",
    "invalid_argument",
    (_, db) => db.transact((tx: Untyped) => tx.kinds.task.count(US_DATE)),
  ],
  ["an instance with unset fields", "invalid_argument", (task) => task.modifyAll({}, new TaskForm())],
  [
    "undefined for a key of a map",
    "invalid_change",
    (task) => task.modifyAll({}, { labels: { set: { de: undefined } } }),
  ],
  ["an async filter", "invalid_argument", (task) => task.query({ filter: async () => false })],
  ["an inherited condition", "invalid_argument", (task) => task.deleteAll(Object.create({ area: "south" }))],
  ["an option of deleteAll", "invalid_argument", (task) => task.deleteAll({}, { dryRun: true })],
  ["an option of modifyAll", "invalid_argument", (task) => task.modifyAll({}, { area: "x" }, { batchSize: 1 })],
])("%s is rejected, and changes nothing", async (_, code, call) => {
  const { db } = await start();
  const before = await db.kinds.task.query();
  await expect(call(db.kinds.task, db)).rejects.toMatchObject({ code });
  expect(await db.kinds.task.query()).toEqual(before);
});

test("the node stores the computed default that the page has shown", async () => {
  const { db, node, uuid } = await start();
  const { number } = (await db.kinds.task.get(uuid)).attributes;
  await db.sync();
  expect([typeof number, (await node.db.get(uuid))?.attributes.number]).toEqual(["number", number]);
});
