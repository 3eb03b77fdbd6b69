import { memoryStorage } from "@concordat/storage";
import { afterEach, beforeEach, expect, test } from "vitest";
import { defineKinds, openReplica, type Replica, type Uuid } from "../index.js";

/** What a web client had read before it went offline, and the values that it writes afterwards. */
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

test("a late write changes only what its client had changed", async () => {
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

test("a late write is rejected entirely if another writer has changed the same value", async () => {
  await replica.modify(uuid, { title: "plan A" });
  for (const title of ["plan B", undefined])
    await expect(replica.modify(uuid, { tags: ["x"], title }, { seen: SEEN })).rejects.toMatchObject({
      code: "version_mismatch",
      message: expect.stringContaining('"title"'),
    });
  expect(await shown()).toEqual({ ...SEEN, title: "plan A" });
});

test("a kind accepts `seen` values under its declared attribute names", async () => {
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
