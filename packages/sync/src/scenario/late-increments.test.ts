// Tests a stocktake that is made after a restore, but before a till has resent its sales.
import { expect, test } from "vitest";
import { oneDevice } from "../testing/one-device.js";
import { DAY_MS, Device } from "../testing/sync-world.js";

const setUp = async (counter: string) => {
  const { world, node, id, db: till } = await oneDevice(1);
  world.grant("bob", ["north"]);
  const tablet = await new Device(world, "bob").openTab();
  const count = async (votes: number): Promise<void> => {
    world.nowMs += 1_000;
    if (counter === "the server") return void (await node.db.kinds.task.modify(id, { votes }));
    await tablet.sync();
    await tablet.kinds.task.modify(id, { votes });
    await tablet.sync();
  };
  const sell = async (): Promise<void> => {
    world.nowMs += 1_000;
    await till.sync();
    await till.kinds.task.modify(id, { votes: { increment: -3 } });
    await till.sync();
  };
  const read = async () => [
    (await node.db.kinds.task.get(id))?.attributes.votes,
    node.db.status().losses?.flatMap(({ unorderedWrites = [] }) => unorderedWrites) ?? [],
  ];
  await count(10);
  return { world, id, till, tablet, count, sell, read, restore: await node.backUp() };
};

const CASES = ["the server", "a device"].flatMap((counter) => [0, 2].map((days) => ({ counter, days })));

test.for(CASES)("a sale that is resent $days days after a count by $counter is reported", async ({ counter, days }) => {
  const { world, id, till, count, sell, read, restore } = await setUp(counter);
  await sell();
  await restore();
  await count(7);
  world.nowMs += days * DAY_MS;
  await till.sync();
  expect(await read()).toEqual([4, [{ uuid: id, attribute: "votes", user: "ann" }]]);
});

test.for(["the server", "a device"])("a sale after a count by %s is resent without a finding", async (counter) => {
  const { till, sell, read, restore } = await setUp(counter);
  await sell();
  await restore();
  await till.sync();
  expect(await read()).toEqual([7, []]);
});

test("a resent count that had seen the sale causes no finding, even if it arrives first", async () => {
  const { till, tablet, count, sell, read, restore } = await setUp("a device");
  await sell();
  await count(6);
  await restore();
  for (const db of [tablet, till]) await db.sync();
  expect(await read()).toEqual([6, []]);
});
