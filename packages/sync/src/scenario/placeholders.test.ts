// An old version of an application reads a value that it cannot use, or a required value that is missing, and gets a
// placeholder or the default. Saving the form must not store that substitute, unless it is a plausible value such as 0
// and replaces nothing.

import { defineKinds, type KindReplica, type Kinds, REMOVE, type Uuid } from "@concordat/replica";
import { describe, expect, onTestFinished, test } from "vitest";
import { Device, SyncWorld } from "../testing/sync-world.js";

const shared = { area: { type: "string" }, code: { type: "string", unique: true }, note: { type: "string" } } as const;
const OLD = defineKinds({
  task: {
    ...shared,
    quantity: { type: "integer", required: true },
    weight: { type: "integer", default: 1 },
    height: { type: "integer" },
    sizes: { merge: "set", type: "integer", default: [] },
    due: { type: "date", required: true },
  },
});
const NEW = defineKinds({
  task: {
    ...shared,
    quantity: { type: "number" },
    weight: { type: "number" },
    height: { type: "number" },
    sizes: { merge: "set", type: "number" },
    due: { type: "date" },
  },
});
const STORED = { area: "north", code: "a", quantity: 2.5, weight: 1.5, height: 0.5, sizes: [1.5] };

type OldKind = KindReplica<typeof OLD>["kinds"]["task"];

/** Creates an entry with the new schema, and returns the old version's API for it on a replica or on a client. */
const setUp = async (side: "replica" | "client", values: Partial<typeof STORED> = STORED) => {
  const world = new SyncWorld({ replica: { kinds: NEW, area: "area" } });
  onTestFinished(() => world.close());
  const node = await world.addNode();
  const taskOf = <All extends Kinds>() => (node.db as unknown as KindReplica<All>).kinds;
  const id = await taskOf<typeof NEW>().task.create(values);
  world.grant("ann", ["north"], { kinds: ["task"] });
  const client = await new Device(world, "ann").openTab({ kinds: OLD });
  await client.sync();
  if (side === "replica") await node.restart(OLD);
  const old = (side === "client" ? client.kinds.task : taskOf<typeof OLD>().task) as OldKind;
  const stored = async (): Promise<unknown> => {
    if (side === "client") await client.sync();
    const { kind: _, ...attributes } = (await node.db.get(id))?.attributes ?? {};
    return attributes;
  };
  const form = { ...(await old.get(id))?.attributes, height: REMOVE } as never as Parameters<OldKind["save"]>[0];
  return { world, client, node, id, old, form, stored };
};

type Write = (old: OldKind, id: Uuid, form: Parameters<OldKind["save"]>[0]) => Promise<unknown>;

const WRITES: readonly (readonly ["replica" | "client", string, Write])[] = [
  ["replica", "put", (old, id, form) => old.put(id, { ...form, height: undefined } as never)],
  ["replica", "save", (old, _, form) => old.save(form)],
  ["replica", "modify", (old, id, form) => old.modify(id, form)],
  ["client", "modify", (old, id, form) => old.modify(id, form)],
];

describe.for(WRITES)("on a %s, %s", ([side, method, write]) => {
  test("ignores the substitutes that are written back with other attributes", async () => {
    const { client, form, id, old, stored } = await setUp(side);
    expect(form).toMatchObject({ quantity: 0, weight: 1, sizes: [], due: new Date(0) });
    await write(old, id, { ...form, note: "urgent" });
    expect([await stored(), client.status().rejected]).toEqual([{ ...STORED, note: "urgent" }, []]);
  });

  test("stores a 0 for a missing required value together with other attributes", async () => {
    const { form, id, old, stored } = await setUp(side, { area: "north", code: "a" });
    await write(old, id, { ...form, note: "urgent" });
    expect(await stored()).toMatchObject({ quantity: 0, note: "urgent" });
  });

  // `save` always names its key too.
  if (method === "save") return;

  test("stores a placeholder that is written alone", async () => {
    const { id, old, stored } = await setUp(side);
    await write(old, id, { due: new Date(0) } as never);
    expect(new Date(Object(await stored()).due)).toEqual(new Date(0));
  });
});

test("a replica repairs unreadable values with a write that names only those attributes", async () => {
  const { id, old, stored } = await setUp("replica");
  await old.modify(id, { quantity: 0, weight: 3 });
  expect(await stored()).toMatchObject({ quantity: 0, weight: 3 });
});

test.for(["replica", "client"] as const)("modifyAll on a %s stores a placeholder like any value", async (side) => {
  const { old, stored } = await setUp(side);
  await old.modifyAll({}, { due: new Date(0), note: "migrated" });
  expect(await stored()).toHaveProperty("due");
});

test.for([{ quantity: 3, note: "more" }, { quantity: 0 }, { weight: 2 }, { height: REMOVE }, { sizes: [2] }])(
  "a client's edit %j of a value that it cannot read is rejected",
  async (edit) => {
    const { client, id, old, stored } = await setUp("client");
    await old.modify(id, edit);
    expect([await stored(), client.status().rejected]).toMatchObject([STORED, [{ code: "version_mismatch" }]]);
  },
);

test("a client reports a value that it cannot read, and keeps syncing", async () => {
  const { client, id, old, stored } = await setUp("client");
  await old.modify(id, { note: "urgent" });
  expect(await stored()).toHaveProperty("note", "urgent");
  expect(client.status().problem).toMatchObject({
    code: "schema_mismatch",
    message: expect.stringContaining(`"quantity" of the task ${id}`),
  });
});

test("a client stops reporting once it can read every value that it has met", async () => {
  const { client, id, node } = await setUp("client");
  const { task } = (node.db as unknown as KindReplica<typeof NEW>).kinds;
  const other = await task.create({ area: "north", height: 0.5 });
  await client.sync();
  for (const uuid of [id, other]) await client.kinds.task.get(uuid);
  await task.delete(id);
  await task.modify(other, { note: "urgent" });
  await client.sync();
  await expect.poll(() => client.status().problem?.message).toContain(`"height" of the task ${other}`);
  await task.modify(other, { height: 1 });
  await client.sync();
  await expect.poll(() => client.status().problem).toBeUndefined();
});

test("a client does not report a value that its server cannot read either", async () => {
  const { id, world } = await setUp("replica");
  const page = await new Device(world, "ann").openTab({ kinds: OLD });
  await page.sync();
  expect([(await page.kinds.task.get(id))?.attributes.quantity, page.status().problem]).toEqual([0, undefined]);
});

test("a client reports neither a missing value nor an attribute that it does not declare", async () => {
  const { id, world } = await setUp("client", { area: "north", height: 0.5 });
  const { height: _, ...task } = OLD.task;
  const page = await new Device(world, "ann").openTab({ kinds: defineKinds({ task }) });
  await page.sync();
  expect(await page.kinds.task.get(id)).toMatchObject({ attributes: { quantity: 0 }, unread: { height: {} } });
  expect(page.status().problem).toBeUndefined();
});

test("a server stores a client's value that equals the server's own placeholder", async () => {
  const { id, node, stored, world } = await setUp("client");
  await node.restart(OLD);
  const page = await new Device(world, "ann").openTab({ kinds: NEW });
  await page.sync();
  await page.kinds.task.modify(id, { due: new Date(0), note: "meant" });
  await page.sync();
  expect(await stored()).toHaveProperty("due");
});

test("a client can add to a set that also holds an earlier version's value of another type", async () => {
  const sets = defineKinds({ task: { ...shared, tags: { type: "string", merge: "set" } } });
  const flags = defineKinds({ task: { ...shared, tags: { type: "boolean" } } });
  const world = new SyncWorld({ replica: { kinds: flags, area: "area" } });
  onTestFinished(() => world.close());
  const node = await world.addNode();
  const id = await node.db.create({ kind: "task", area: "north", tags: true });
  await node.restart(sets);
  const { task } = (node.db as unknown as KindReplica<typeof sets>).kinds;
  await task.modify(id, { tags: { add: ["green"] } });
  world.grant("ann", ["north"], { kinds: ["task"] });
  const client = await new Device(world, "ann").openTab({ kinds: sets });
  await client.sync();
  await client.kinds.task.modify(id, { tags: { add: ["new"] } });
  const mistyped = client.kinds.task.modify(id, { tags: { add: [7 as never] } });
  await expect(mistyped).rejects.toMatchObject({ code: "entry_invalid" });
  await client.sync();
  for (const reader of [task, client.kinds.task])
    expect(new Set((await reader.get(id))?.attributes.tags)).toEqual(new Set(["green", "new"]));
});
