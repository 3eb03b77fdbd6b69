// A device writes a value that it already shows, while an earlier write from another node has yet to arrive.
import { describe, expect, test } from "vitest";
import { oneDevice } from "../testing/one-device.js";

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

  test("that its user may not change causes no conflict with a write that has seen it", async () => {
    const { edit, expectEverywhere, repeatOnDevice } = await setUp(false);
    await repeatOnDevice();
    await expectEverywhere(own, []);
    await edit();
    await expectEverywhere(other, []);
  });
});
