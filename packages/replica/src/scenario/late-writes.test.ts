import { memoryStorage } from "@concordat/storage";
import { afterEach, beforeEach, describe, expect, onTestFinished, test } from "vitest";
import { defineKinds, openReplica, type Replica, type Uuid } from "../index.js";

/** The values that a web client had read before it went offline, and the values that it writes afterwards. */
const SEEN = { title: "plan", owner: "Ann", tags: ["a", "b"], votes: 3, rooms: { x: 1, y: 2 } };
const EDITED = { title: "plan B", owner: "Ann", tags: ["b", "c"], votes: 5, rooms: { x: 9 } };

const attributes = { tags: { merge: "set" }, votes: { merge: "counter" }, rooms: { merge: "map" } } as const;

let replica: Replica;
let uuid: Uuid;

beforeEach(async () => {
  replica = await openReplica({ storage: memoryStorage(), attributes });
  uuid = await replica.create(SEEN);
});

afterEach(async () => {
  expect((await replica.verify()).problems).toEqual([]);
  await replica.close();
});

const shown = async (): Promise<unknown> => (await replica.get(uuid))?.attributes;

test("a delayed write from an offline client updates only the values that the client changed", async () => {
  await replica.modify(uuid, {
    owner: "Bob",
    tags: { add: ["d"] },
    votes: { increment: 10 },
    rooms: { set: { z: 3 } },
  });
  await replica.modify(uuid, EDITED, { seen: SEEN });
  expect(await shown()).toEqual({
    title: "plan B",
    owner: "Bob",
    tags: ["b", "c", "d"],
    votes: 15,
    rooms: { x: 9, z: 3 },
  });
});

test("repeating a late write changes nothing", async () => {
  await replica.modify(uuid, { title: "plan B", tags: ["c"] }, { seen: SEEN });
  const { version } = (await replica.get(uuid)) ?? {};
  await replica.modify(uuid, { title: "plan B", tags: ["c"] }, { seen: SEEN });
  expect((await replica.get(uuid))?.version).toBe(version);
});

test("a late write is rejected as a whole if another writer has changed the same value", async () => {
  await replica.modify(uuid, { title: "plan A" });
  for (const title of ["plan B", undefined])
    await expect(replica.modify(uuid, { tags: ["x"], title }, { seen: SEEN })).rejects.toMatchObject({
      code: "version_mismatch",
      message: expect.stringContaining('"title"'),
    });
  expect(await shown()).toEqual({ ...SEEN, title: "plan A" });
});

test("a kind accepts `seen` values that are keyed by its declared attribute names", async () => {
  const kinds = defineKinds({
    task: { name: { type: "string", required: true, stored: "title" }, due: { type: "date" } },
  });
  const program = await openReplica({ storage: memoryStorage(), kinds });
  const { task } = program.kinds;
  const seen = { name: "a", due: new Date("2026-12-24") };
  const id = await task.create(seen);
  await task.modify(id, { due: new Date("2026-12-25") });
  await task.modify(id, { ...seen, name: "b" }, { seen });
  expect((await task.get(id))?.attributes).toEqual({ name: "b", due: new Date("2026-12-25") });
  await program.close();
});

describe("late writes through a kind", () => {
  const kinds = defineKinds({
    task: {
      title: { type: "string" },
      status: { type: "string", default: "open", stored: "state" },
      due: { type: "date", default: new Date(0) },
      tags: { merge: "set", default: [] },
      notes: { merge: "map", default: {} },
      votes: { merge: "counter", default: 0 },
    },
  });
  const openTasks = async () => {
    const db = await openReplica({ storage: memoryStorage(), kinds });
    onTestFinished(() => db.close());
    return db.kinds.task;
  };

  test.for([
    ["status", "done"],
    ["due", new Date(5)],
    ["tags", ["urgent"]],
    ["notes", { a: 1 }],
    ["votes", 1],
  ] as const)("a late write can change %s from its default value", async ([name, value]) => {
    const task = await openTasks();
    const id = await task.create({ title: "Call back" });
    const seen = (await task.get(id))?.attributes;
    await task.modify(id, { ...seen, [name]: value }, { seen });
    expect((await task.get(id))?.attributes).toEqual({ ...seen, [name]: value });
  });

  test("a late write to an attribute with a default is rejected if another writer has changed it first", async () => {
    const task = await openTasks();
    const id = await task.create({});
    const seen = (await task.get(id))?.attributes;
    await task.modify(id, { status: "blocked" });
    await expect(task.modify(id, { status: "done" }, { seen })).rejects.toMatchObject({ code: "version_mismatch" });
  });

  test("a late write applies set, map and counter operations directly, without comparing them with `seen`", async () => {
    const task = await openTasks();
    const id = await task.create({ tags: ["a"], notes: { a: 1, b: 2 }, votes: 1 });
    const seen = (await task.get(id))?.attributes;
    await task.modify(id, { tags: { add: ["b"] }, notes: { set: { c: 3 } }, votes: { increment: 1 } });
    const changes = { tags: { add: ["c"] }, notes: { set: { d: 4 }, remove: ["a"] }, votes: { increment: 1 } };
    await task.modify(id, changes, { seen });
    const { tags, notes, votes } = (await task.get(id))?.attributes ?? {};
    expect({ tags, notes, votes }).toEqual({ tags: ["a", "b", "c"], notes: { b: 2, c: 3, d: 4 }, votes: 3 });
  });
});

test("a late write can replace a whole map whose only key has the same name as an operation", async () => {
  await replica.modify(uuid, { rooms: { set: 1 } }, { seen: SEEN });
  expect(await shown()).toEqual({ ...SEEN, rooms: { set: 1 } });
  await replica.modify(uuid, { rooms: { set: { a: 1 } } }, { seen: { rooms: { set: 1 } }, areValues: true });
  expect(await shown()).toEqual({ ...SEEN, rooms: { set: { a: 1 } } });
});
