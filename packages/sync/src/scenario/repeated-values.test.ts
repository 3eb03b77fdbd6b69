// A device writes a value that it already shows, while an earlier write from another node has yet to arrive.
import { defineKinds, type KindReplica, REMOVE } from "@concordat/replica";
import { describe, expect, onTestFinished, test } from "vitest";
import { oneDevice } from "../testing/one-device.js";
import { Device, SyncWorld } from "../testing/sync-world.js";

const FIELDS = [
  { field: "register", name: "status", repeat: "in", earlier: "out", own: "in", other: "out" },
  {
    field: "map key",
    name: "notes",
    repeat: { set: { place: "in" } },
    earlier: { set: { place: "out" } },
    own: { place: "in" },
    other: { place: "out" },
  },
] as const;

describe.each(FIELDS)("a repeated $field", ({ earlier, name, other, own, repeat }) => {
  const setUp = async (mayChange: boolean) => {
    const { db, id, node, world } = await oneDevice(1);
    await node.db.kinds.task.modify(id, { [name]: repeat });
    const partner = await world.addNode();
    await world.meet();
    const textOf = (entry: { attributes: object } | undefined) => JSON.stringify(Object(entry?.attributes)[name]);
    world.grant("ann", ["north"], { allows: ({ after, before }) => mayChange || textOf(before) === textOf(after) });
    await db.sync();
    return {
      edit: () => partner.db.kinds.task.modify(id, { [name]: earlier }),
      onNode: (changes: object) => node.db.kinds.task.modify(id, changes),
      repeatOnDevice: async () => {
        world.nowMs += 1_000;
        await db.kinds.task.modify(id, { [name]: repeat });
        await db.sync();
        expect(db.status()).toMatchObject({ unsent: 0, rejected: [] });
      },
      expectEverywhere: async (value: unknown, losers: readonly string[]) => {
        await world.meet();
        for (const one of [node, partner]) {
          const { conflicts } = await one.db.conflicts();
          expect((await one.db.get(id))?.attributes[name]).toEqual(value);
          expect(conflicts.flatMap((conflict) => conflict.losers.map((loser) => loser.value))).toEqual(losers);
          expect((await one.db.verify()).problems).toEqual([]);
        }
      },
    };
  };

  test("wins if its user may change it", async () => {
    const { edit, expectEverywhere, repeatOnDevice } = await setUp(true);
    await edit();
    await repeatOnDevice();
    await expectEverywhere(own, ["out"]);
  });

  test("loses, and is listed, if its user may not change it", async () => {
    const { edit, expectEverywhere, repeatOnDevice } = await setUp(false);
    await edit();
    await repeatOnDevice();
    await expectEverywhere(other, ["in"]);
  });

  test("that has lost stays listed after a job has repeated the winner", async () => {
    const { edit, expectEverywhere, onNode, repeatOnDevice } = await setUp(false);
    await edit();
    await repeatOnDevice();
    await expectEverywhere(other, ["in"]);
    await onNode({ [name]: earlier });
    await expectEverywhere(other, ["in"]);
  });

  test("that its user may not change causes no conflict with a write that has seen it", async () => {
    const { edit, expectEverywhere, repeatOnDevice } = await setUp(false);
    await repeatOnDevice();
    await expectEverywhere(own, []);
    await edit();
    await expectEverywhere(other, []);
  });
});

const KINDS = defineKinds({
  task: {
    area: { type: "string", fixed: false },
    code: { type: "string", unique: true },
    owner: { type: "string" },
    credit: { type: "integer", required: true },
    limits: { type: "json", default: { daily: 1 } },
  },
});
const START = { area: "north", code: "a", credit: 0, limits: { daily: 1 } };

/** Opens two nodes and a device of the first node. With `isProtected`, the device's user may change no value. */
const twoNodes = async (areas: readonly string[], isProtected: boolean) => {
  const world = new SyncWorld({ replica: { kinds: KINDS, area: "area" } });
  onTestFinished(() => world.close());
  const add = async () => (await world.addNode()).db as unknown as KindReplica<typeof KINDS>;
  const near = await add();
  const id = await near.kinds.task.create(START);
  const far = await add();
  await world.meet();
  world.grant("ann", areas, {
    kinds: ["task"],
    ...(isProtected && {
      allows: ({ after, before }) => JSON.stringify(before?.attributes) === JSON.stringify(after?.attributes),
    }),
  });
  const client = await new Device(world, "ann").openTab({ kinds: KINDS });
  await client.sync();
  const onDevice = async (changes: object): Promise<void> => {
    world.nowMs += 1_000;
    await client.kinds.task.modify(id, changes);
    await client.sync();
    expect(client.status()).toMatchObject({ unsent: 0, rejected: [] });
  };
  const settled = async () => {
    await world.meet();
    return (await near.kinds.task.get(id))?.attributes;
  };
  return { client, far, id, near, onDevice, settled, world };
};

test.each([
  ["placeholder", { credit: 0 }, { credit: 5 }],
  ["default object", { limits: { daily: 1 } }, { limits: { daily: 5 } }],
])("a protected value loses although its removal would read as the same %s", async (_, repeat, earlier) => {
  const { far, id, onDevice, settled } = await twoNodes(["north"], true);
  await far.kinds.task.modify(id, earlier);
  await onDevice(repeat);
  expect(await settled()).toEqual({ ...START, ...earlier });
});

describe.each(["has never had a value", "has lost its value"])("clearing an attribute that %s", (history) => {
  const setUp = async () => {
    const nodes = await twoNodes(["north"], true);
    const { client, far, id, near, world } = nodes;
    const changes = history === "has lost its value" ? [{ owner: "ann" }, { owner: REMOVE }] : [];
    for (const change of changes) await near.kinds.task.modify(id, change);
    await world.meet();
    await client.sync();
    const listed = async () => {
      await world.meet();
      for (const node of [near, far]) expect((await node.verify()).problems).toEqual([]);
      const pages = await Promise.all([near, far].map((node) => node.conflicts()));
      return pages.map(({ conflicts }) => conflicts.length);
    };
    return { ...nodes, listed };
  };

  test("is listed if it loses to an earlier write", async () => {
    const { far, id, listed, onDevice, settled } = await setUp();
    await far.kinds.task.modify(id, { owner: "bob" });
    await onDevice({ owner: REMOVE });
    expect(await settled()).toEqual({ ...START, owner: "bob" });
    expect(await listed()).toEqual([1, 1]);
    const [conflict] = (await far.conflicts()).conflicts;
    await far.resolveConflict(conflict?.id ?? "", { action: "keep-winner" });
    expect(await listed()).toEqual([0, 0]);
  });

  test("changes nothing alone, and causes no conflict with a write that has seen it", async () => {
    const { far, id, listed, onDevice, settled } = await setUp();
    await onDevice({ owner: REMOVE });
    expect(await settled()).toEqual(START);
    expect(await listed()).toEqual([0, 0]);
    await far.kinds.task.modify(id, { owner: "bob" });
    expect(await listed()).toEqual([0, 0]);
  });
});

test.each([
  [["north"], "west"],
  [["north", "south"], "north"],
])("if a user with the areas %j repeats the area after a move, the entry ends up in %s", async (areas, area) => {
  const { far, id, onDevice, settled } = await twoNodes(areas, false);
  await far.kinds.task.modify(id, { area: "west" });
  await onDevice({ area: "north" });
  expect(await settled()).toMatchObject({ area });
});

test("a claim to have seen an area that the user may not write does not undo a move", async () => {
  const { client, far, id, near, onDevice, settled, world } = await twoNodes(["north", "south"], false);
  await near.kinds.task.modify(id, { area: "south" });
  await client.sync();
  await near.kinds.task.modify(id, { area: "north" });
  await world.meet();
  await far.kinds.task.modify(id, { area: "west" });
  world.grant("ann", ["north"], { kinds: ["task"] });
  await onDevice({ area: "north" });
  expect(await settled()).toMatchObject({ area: "west" });
});

test("a protected value that a device has repeated does not win through a later save", async () => {
  const { far, id, near, onDevice, settled } = await twoNodes(["north"], true);
  await far.kinds.task.modify(id, { code: "b" });
  await onDevice({ code: "a" });
  await near.kinds.task.save({ code: "a", credit: 0 });
  expect(await settled()).toMatchObject({ code: "b" });
});

test("a protected value that a device has repeated leaves no conflict after a resolution has removed it", async () => {
  const { client, far, id, near, onDevice, settled, world } = await twoNodes(["north"], true);
  await far.kinds.task.create({ ...START, code: "b" });
  world.nowMs += 1_000;
  await near.kinds.task.modify(id, { code: "b" });
  await client.sync();
  await onDevice({ code: "b" });
  await settled();
  for (const conflict of (await near.conflicts()).conflicts)
    await near.resolveConflict(conflict.id, { action: "keep-winner" });
  expect((await near.conflicts()).conflicts).toEqual([]);
});
