// The same calls through a replica and through a lone client must leave the same stored values, even across an upgrade.

import type { Kinds, Uuid } from "@concordat/replica";
import { withRemovals } from "@concordat/replica/internal";
import * as fc from "fast-check";
import { expect, onTestFinished, test } from "vitest";
import { retryAll, strictServer } from "../testing/strict-server.js";
import { Device, SyncWorld } from "../testing/sync-world.js";

const text = { type: "string" } as const;
const common = { area: text, copy: text, due: { type: "date", default: new Date(0) } } as const;
const OLD: Kinds = {
  task: {
    ...common,
    rate: { type: "integer", default: 1 },
    count: { type: "integer" },
    owners: text,
    notes: { type: "json" },
  },
};
const NEW: Kinds = {
  task: {
    ...common,
    tax: { type: "integer", default: 2, stored: "rate" },
    count: { merge: "counter", default: 0 },
    owners: { ...text, merge: "set", default: [] },
    notes: { merge: "map" },
  },
};

const [number, letter, nothing] = [fc.nat(2), fc.constantFrom("a", "b"), fc.constant(undefined)];
const [letters, map] = [fc.uniqueArray(letter, { maxLength: 2 }), fc.constantFrom({ a: 1 }, { b: 1 }, { a: 2, b: 1 })];
const some = (values: Record<string, fc.Arbitrary<unknown>>) =>
  fc.record(values, { requiredKeys: [] }).map((one) => ({ ...one }));
const oldValues = some({ rate: number, count: number, owners: letter, notes: map });
const newValues = some({
  due: fc.oneof(
    nothing,
    number.map((ms) => new Date(ms)),
  ),
  tax: fc.oneof(nothing, number),
  count: fc.oneof(number, fc.record({ increment: number })),
  owners: fc.oneof(nothing, letters, fc.record({ add: letters }), fc.record({ remove: letters })),
  notes: fc.oneof(nothing, map, fc.record({ set: map }), fc.record({ remove: letters })),
});
const call = fc.record({ method: fc.constantFrom("modify", "modifyAll", "form", "form with seen"), values: newValues });

const perform = async (owner: object, uuid: Uuid, method: string, values: object): Promise<unknown> => {
  const { task } = Object(owner).kinds;
  const seen = (await task.get(uuid)).attributes;
  const changes = withRemovals({ ...values });
  if (method === "modifyAll") return task.modifyAll({ copy: seen.copy }, changes);
  if (method === "modify") return task.modify(uuid, changes);
  if (method === "form") return task.modify(uuid, { ...seen, ...changes }, {});
  return task.modify(uuid, { ...seen, ...values }, { seen });
};

/** Creates two equal entries, and lets each side write `queued` with the old schema. The new page starts offline. */
const upgrade = async (world: SyncWorld, initial: object, queued: object) => {
  const node = await world.addNode();
  const create = (copy: string): Promise<Uuid> =>
    Object(node.db).kinds.task.create({ area: "north", copy, ...initial });
  const [ofReplica, ofClient] = [await create("replica"), await create("client")];
  world.grant("ann", ["north"], { kinds: ["task"] });
  const device = new Device(world, "ann");
  const oldPage = await device.openTab({ kinds: OLD });
  await oldPage.sync();
  await perform(node.db, ofReplica, "modify", queued);
  await perform(oldPage, ofClient, "modify", queued);
  await node.restart(NEW);
  const page = await device.openTab({ kinds: NEW });
  const performOnBoth = async (method: string, values: object): Promise<void> => {
    await perform(node.db, ofReplica, method, values);
    await perform(page, ofClient, method, values);
  };
  const read = async (owner: object, uuid: Uuid) => ({ ...(await Object(owner).get(uuid)).attributes, copy: "" });
  const expectSame = async (): Promise<void> => {
    const visible = await read(node.db.kinds.task, ofReplica);
    expect(await read(Object(page.kinds.task), ofClient)).toEqual(visible);
    await page.sync();
    if (Object.keys(queued).length > 0) await retryAll(page);
    expect([page.status().rejected, await read(node.db.kinds.task, ofClient)]).toEqual([[], visible]);
    const readStored = async (uuid: Uuid) => {
      const { owners = [], ...others } = await read(node.db, uuid);
      // A single value from the old schema is the same set, whether or not it has been rewritten as one.
      return { ...others, owners: [owners].flat() };
    };
    expect(await readStored(ofClient)).toEqual(await readStored(ofReplica));
  };
  return { expectSame, performOnBoth };
};

test("a client shows and stores what the library stores", () =>
  fc.assert(
    fc.property(oldValues, fc.array(call, { minLength: 1, maxLength: 4 }), async (initial, calls) => {
      const world = new SyncWorld({ replica: { kinds: OLD } });
      try {
        const { expectSame, performOnBoth } = await upgrade(world, initial, {});
        for (const { method, values } of calls) await performOnBoth(method, values);
        await expectSame();
      } finally {
        await world.close();
      }
    }),
  ));

test.for([
  [{ count: 8 }, { count: 9 }],
  [{ owners: "b" }, { owners: ["c"] }],
  [{ notes: { b: 1 } }, { notes: { c: 1 } }],
] as const)("a retry converts the queued write %j, on which %j builds", async ([queued, later]) => {
  const world = new SyncWorld({ replica: { kinds: OLD } });
  onTestFinished(() => world.close());
  const { expectSame, performOnBoth } = await upgrade(world, { count: 5, owners: "a", notes: { a: 1 } }, queued);
  await performOnBoth("modify", later);
  await expectSame();
});

test("a default that a form writes back neither conflicts with somebody else's value nor replaces it", async () => {
  const { db, id, node, onServer, task } = await strictServer();
  await node.db.kinds.task.modify(id, { status: "done" });
  const seen = (await task.get(id))?.attributes;
  await task.modify(id, { ...seen, title: "mine" }, { seen });
  await db.sync();
  expect([db.status().rejected, await onServer()]).toMatchObject([[], { status: "done", title: "mine" }]);
});
