// `undefined` could mean "keep" or "remove", so a node and a device both reject it, and `REMOVE` is explicit.
import { memoryClientStorage, openClient } from "@concordat/client";
import { defineKinds, openReplica, REMOVE, type Uuid } from "@concordat/replica";
import { memoryStorage } from "@concordat/storage";
import { describe, expect, onTestFinished, test } from "vitest";
import { createSync } from "../create-sync.js";

const kinds = defineKinds({
  member: {
    area: { type: "string", index: true },
    card: { type: "string", unique: true },
    phone: { type: "string", stored: "tel" },
    fax: { type: "string" },
    visits: { merge: "counter", default: 0 },
    tags: { merge: "set", type: "string" },
    prefs: { merge: "map", type: "string" },
    extra: { type: "json" },
  },
});

const KEY = { area: "gym", card: "7" };
const VALUES = { phone: "555", visits: 12, tags: ["gold"], prefs: { lang: "de" }, extra: null };
const OPTIONAL = [...Object.keys(VALUES), "fax"];

const setUp = async () => {
  const node = await openReplica({ storage: memoryStorage(), kinds });
  const id = await node.kinds.member.create({ ...KEY, ...VALUES, fax: undefined });
  const route = createSync(node, {
    rightsOf: () => ({ user: "ann", reads: ["gym"], writes: ["gym"], kinds: ["member"] }),
  });
  const fetch = async (url: string, init: RequestInit) => route(new Request(url, init));
  const storage = memoryClientStorage();
  const device = await openClient({
    url: "http://localhost/sync",
    user: "ann",
    kinds,
    storage,
    fetch,
    autoSync: false,
  });
  onTestFinished(() => device.close().then(() => node.close()));
  await device.sync();
  const stored = async () => {
    await device.sync();
    return (await node.kinds.member.get(id))?.attributes;
  };
  return { node, device, id, stored };
};

type World = Awaited<ReturnType<typeof setUp>>;

describe.for<[string, (world: World, changes: object) => Promise<unknown>]>([
  ["modify", ({ node, id }, changes) => node.kinds.member.modify(id, changes)],
  ["modify in a transaction", ({ node, id }, changes) => node.transact((tx) => tx.kinds.member.modify(id, changes))],
  ["modifyAll", ({ node }, changes) => node.kinds.member.modifyAll({}, changes)],
  ["modifyAll in batches", ({ node }, changes) => node.kinds.member.modifyAll({}, changes, { batchSize: 1 })],
  ["save", ({ node }, changes) => node.kinds.member.save({ ...KEY, ...changes })],
  ["a device's modify", ({ device, id }, changes) => device.kinds.member.modify(id, changes)],
  ["a device's modifyAll", ({ device }, changes) => device.kinds.member.modifyAll({}, changes)],
])("%s", ([, write]) => {
  test("rejects undefined and writes nothing, whether or not the entry has a value", async () => {
    const world = await setUp();
    for (const attribute of OPTIONAL)
      await expect(write(world, { card: "7", fax: "1", [attribute]: undefined })).rejects.toMatchObject({
        code: "invalid_change",
        attribute,
        message: expect.stringMatching(/Omit.*REMOVE/),
      });
    expect(await world.stored()).toEqual({ ...KEY, ...VALUES });
  });

  test("removes a value of every type with REMOVE", async () => {
    const world = await setUp();
    await write(world, Object.fromEntries(OPTIONAL.map((name) => [name, REMOVE])));
    expect(await world.stored()).toEqual({ ...KEY, visits: 0 });
  });
});

test("undefined is rejected even if the call would change no entry, and without a kind", async () => {
  const { node, device, id } = await setUp();
  const [none, changes] = [{ card: "8" }, { fax: undefined } as never];
  for (const call of [
    () => node.kinds.member.modifyAll(none, changes),
    () => node.kinds.member.modifyAll(none, changes, { batchSize: 1 }),
    () => device.kinds.member.modifyAll(none, changes),
    // @ts-expect-error: the types reject it too.
    () => node.kinds.member.save({ ...KEY, ...none, fax: undefined }),
    // @ts-expect-error: the types reject it too.
    () => node.modify(id, { fax: undefined }),
    // @ts-expect-error: `seen` must have a value.
    () => device.kinds.member.modify(id, { fax: undefined }, { seen: undefined }),
  ])
    await expect(call()).rejects.toMatchObject({ code: "invalid_change", attribute: "fax" });
});

test("save creates an entry without the values that it removes", async () => {
  const { member } = (await setUp()).node.kinds;
  const created: Uuid = await member.save({ area: "gym", card: "8", phone: REMOVE });
  expect((await member.get(created))?.attributes).toEqual({ area: "gym", card: "8", visits: 0 });
});

describe.for(["node", "device"] as const)("on a %s", (side) => {
  test("with seen, undefined and REMOVE both clear a field", async () => {
    const world = await setUp();
    const { member } = world[side].kinds;
    const seen = (await member.get(world.id))?.attributes ?? {};
    await member.modify(world.id, { phone: undefined, fax: undefined, tags: REMOVE }, { seen });
    expect(await world.stored()).toEqual({ ...KEY, ...VALUES, phone: undefined, tags: undefined });
  });

  test("REMOVE is rejected inside a value and in a new entry", async () => {
    const world = await setUp();
    const { member } = world[side].kinds;
    for (const changes of [{ extra: { a: REMOVE } }, { tags: [REMOVE] }, { prefs: { set: { lang: REMOVE } } }])
      await expect(member.modify(world.id, changes as never)).rejects.toMatchObject({ code: "invalid_change" });
    await expect(member.create({ area: "gym", extra: REMOVE as never })).rejects.toMatchObject({
      code: "invalid_change",
    });
    expect(await world.stored()).toEqual({ ...KEY, ...VALUES });
  });
});
