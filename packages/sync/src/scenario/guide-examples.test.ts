// Runs the `allows` rule and the window from the client guide, because users copy them.
import { readFileSync } from "node:fs";
import { defineKinds, type KindReplica } from "@concordat/replica";
import { describe, expect, onTestFinished, test } from "vitest";
import { DAY_MS, Device, SyncWorld } from "../testing/sync-world.js";

const GUIDE = readFileSync(new URL("../../../../docs/guides/client.md", import.meta.url), "utf8");

/** Runs the guide's code block that contains `text`, and returns the value of the expression `result`. */
const runExample = (text: string, result: string) => {
  const code = [...GUIDE.matchAll(/```js\n(.*?)```/gs)].find(([block]) => block.includes(text))?.[1];
  const run = new Function("defineKinds", "createSync", "db", "rightsOf", `${code}; return ${result};`);
  return run(defineKinds, (_db: unknown, options: unknown) => options);
};

const dayOf: (ms: number) => string = new Function(`${/const dayOf = .*/.exec(GUIDE)?.[0]} return dayOf;`)();

type Shop = {
  order: { area: { type: "string" }; status: { type: "string" }; statusAt: { type: "string" } };
  line: { order: { reference: "order" } };
};

/** Opens a till with a paid order, and with an order that has been open for ten days. Each order has one line. */
const openShop = async () => {
  const { kinds, windows } = runExample("windows:", "{ kinds, ...sync }");
  const world = new SyncWorld({ replica: { kinds }, sync: { windows } });
  onTestFinished(() => world.close());
  const server = (await world.addNode()).db as unknown as KindReplica<Shop>;
  world.grant("ann", ["north"], { kinds: ["order", "line"] as never, allows: runExample("const allows =", "allows") });
  const addOrder = async (status: string, ageDays: number) => {
    const statusAt = dayOf(world.nowMs - ageDays * DAY_MS);
    const order = await server.kinds.order.create({ area: "north", status, statusAt });
    return { order, line: await server.kinds.line.create({ order }) };
  };
  const [paid, open] = [await addOrder("paid", 0), await addOrder("open", 10)];
  const till = await new Device(world, "ann").openTab<Shop>({ kinds });
  await till.sync();
  return { ...till.kinds, kinds, world, till, paid, open };
};

type Write = (shop: Awaited<ReturnType<typeof openShop>>) => Promise<unknown>;

const rejectionsOf = async (write: Write) => {
  const shop = await openShop();
  await write(shop);
  await shop.till.sync();
  return shop.till.status().rejected.map(({ code }) => code);
};

describe("the guide's rule", () => {
  test.for<[string, Write]>([
    ["adding a line to", ({ line, paid }) => line.create({ order: paid.order })],
    ["deleting a line of", ({ line, paid }) => line.delete(paid.line)],
    ["moving a line out of", ({ line, open, paid }) => line.modify(paid.line, { order: open.order })],
    ["moving a line into", ({ line, open, paid }) => line.modify(open.line, { order: paid.order })],
    ["reopening", ({ order, paid }) => order.modify(paid.order, { status: "open" })],
    ["deleting", ({ order, paid }) => order.delete(paid.order)],
  ])("rejects %s a paid order", async ([, write]) => {
    expect(await rejectionsOf(write)).toEqual(["not_allowed"]);
  });

  test.for<[string, Write]>([
    ["deleting an open order with its lines", ({ open, order }) => order.delete(open.order)],
    [
      "a whole sale in one transaction",
      ({ till, world }) =>
        till.transact(async ({ kinds }) => {
          const order = await kinds.order.create({ area: "north", status: "open", statusAt: dayOf(world.nowMs) });
          await kinds.line.create({ order });
          await kinds.order.modify(order, { status: "paid" });
        }),
    ],
  ])("accepts %s", async ([, write]) => {
    expect(await rejectionsOf(write)).toEqual([]);
  });
});

test("the guide's window keeps an old order with its lines for a week after its payment", async () => {
  const { line, open, order, till, world } = await openShop();
  await order.modify(open.order, { status: "paid", statusAt: dayOf(world.nowMs) });
  const counts = [];
  for (const days of [0, 6, 2]) {
    world.nowMs += days * DAY_MS;
    await till.sync();
    counts.push(await line.count({ order: open.order }));
  }
  expect(counts).toEqual([1, 1, 0]);
});

test("with the guide's day, two tills can pay the same order at different times", async () => {
  const { kinds, open, till, world } = await openShop();
  world.grant("ann", ["north"], { kinds: ["order", "line"] as never });
  const other = await new Device(world, "ann").openTab<Shop>({ kinds });
  await other.sync();
  for (const db of [till, other]) {
    world.nowMs += 60_000;
    await db.kinds.order.modify(open.order, { status: "paid", statusAt: dayOf(world.nowMs) });
    await db.sync();
  }
  expect(other.status()).toMatchObject({ rejected: [], unsent: 0 });
});
