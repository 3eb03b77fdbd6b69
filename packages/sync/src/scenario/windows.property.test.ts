// Orders, lines and notes are written while the clock jumps and tablets sync. Each tablet must end with exactly the
// entries that a plain reading of the window selects.
import type { Uuid } from "@concordat/replica";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { KEEP_MS, SHOP_KINDS, shopWorld } from "../testing/shop-world.js";

const HOUR_MS = 3_600_000;

const action = fc.record({
  name: fc.constantFrom(
    "order",
    "order",
    "line",
    "line",
    "note",
    "date",
    "status",
    "area",
    "parent",
    "delete",
    "clock",
  ),
  one: fc.nat(143),
  other: fc.nat(143),
});

const round = fc.record({
  actions: fc.array(action, { maxLength: 8 }),
  restarts: fc.nat(4).map((number) => number === 0),
  hasSlowReads: fc.boolean(),
});

type World = Awaited<ReturnType<typeof shopWorld>>;
type Action = typeof action extends fc.Arbitrary<infer T> ? T : never;

const act = async ({ server, world }: World, { name, one, other }: Action): Promise<unknown> => {
  const { line, note, order } = server().kinds;
  const pick = ({ entries }: { entries: readonly { uuid: Uuid }[] }) => entries[one % entries.length]?.uuid;
  const [someOrder, someLine] = [pick(await order.query()), pick(await line.query())];
  const placedAt = new Date(world.nowMs - other * HOUR_MS);
  const [area, status] = [one % 4 ? "north" : "south", other % 3 ? "paid" : "open"];
  if (name === "clock") world.nowMs += (other - 40) * HOUR_MS;
  if (name === "order") return order.create({ area, placedAt, status });
  if (name === "line") return line.create(someOrder && other % 8 ? { order: someOrder } : { area });
  if (name === "note" && someLine) return note.create({ line: someLine });
  if (someOrder === undefined) return undefined;
  if (name === "date") return order.modify(someOrder, { placedAt });
  if (name === "status") return order.modify(someOrder, { status });
  if (name === "area") return order.modify(someOrder, { area: other % 2 ? "north" : "south" });
  if (name === "parent" && someLine) return line.modify(someLine, { order: someOrder });
  return name === "delete" && other % 2 && order.delete(someOrder);
};

const expectedIn = async ({ server, world }: World, areas: readonly string[]) => {
  const { line, note, order } = server().kinds;
  const fromMs = Math.floor(world.nowMs / HOUR_MS) * HOUR_MS - KEEP_MS;
  const where = { area: { in: areas } };
  const orders = (await order.query({ where })).entries
    .filter(({ attributes }) => attributes.placedAt.getTime() >= fromMs || attributes.status === "open")
    .map(({ uuid }) => uuid);
  const lines = (await line.query({ where })).entries
    .filter(({ attributes }) => attributes.order === undefined || orders.includes(attributes.order))
    .map(({ uuid }) => uuid);
  const notes = (await note.query()).entries.filter(({ attributes }) => lines.includes(attributes.line));
  return { order: orders, line: lines, note: notes.map(({ uuid }) => uuid) };
};

test("each tablet holds exactly the entries of its window, even if it may not read the parents", async () => {
  const property = fc.property(fc.array(round, { minLength: 10, maxLength: 10 }), async (rounds) => {
    const shop = await shopWorld();
    try {
      const whole = await shop.openTablet(["north", "south"]);
      const notesOnly = await shop.openTablet(["north"], ["note"]);
      const heldBy = async ({ kinds }: typeof whole, kind: keyof typeof SHOP_KINDS) =>
        (await kinds[kind as "order"].query()).entries.map(({ uuid }) => uuid);
      const sync = () => Promise.all([whole.sync(), notesOnly.sync()]);
      for (const { actions, hasSlowReads, restarts } of rounds) {
        if (restarts) await shop.node.restart(SHOP_KINDS);
        shop.node.hasSlowReads = hasSlowReads;
        const syncing = sync();
        for (const one of actions) await act(shop, one);
        await syncing;
        await sync();
        const held = { order: await heldBy(whole, "order"), line: await heldBy(whole, "line") };
        expect({ ...held, note: await heldBy(whole, "note") }).toEqual(await expectedIn(shop, ["north", "south"]));
        expect(await heldBy(notesOnly, "note")).toEqual((await expectedIn(shop, ["north"])).note);
      }
      expect(shop.world.logged).toEqual([]);
    } finally {
      await shop.world.close();
    }
  });
  const numRuns = Math.ceil((fc.readConfigureGlobal().numRuns ?? 100) / 10);
  await fc.assert(property, { numRuns, endOnFailure: true });
});
