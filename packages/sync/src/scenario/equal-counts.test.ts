// Two tills have counted a stock of 10 alike, and a node that lacks both counts receives one of them again.
import { describe, expect, onTestFinished, test } from "vitest";
import type { Rights } from "../index.js";
import { type Board, Device, SyncWorld, type TestNode } from "../testing/sync-world.js";

const setUp = async (rights: Partial<Rights<Board>> = {}) => {
  const world = new SyncWorld({ replica: { area: "area", history: true } });
  onTestFinished(() => world.close());
  world.grant("ann", ["north"], rights);
  const node = await world.addNode();
  const id = await node.db.kinds.task.create({ area: "north", title: "Tea", votes: 10 });
  const far = await world.addNode();
  const open = async () => {
    const line = new Device(world, "ann", node);
    const db = await line.openTab();
    await db.sync();
    return Object.assign(db, { line });
  };
  const tills = [await open(), await open(), await open()] as const;
  type Till = (typeof tills)[number];
  const set = (till: Till, votes: number | { increment: number }) => {
    world.nowMs += 1_000;
    return till.kinds.task.modify(id, { votes });
  };
  const syncAt = (till: Till, at: TestNode) => {
    till.line.node = at;
    return till.sync();
  };
  const stateOf = async ({ db }: TestNode) => ({
    stock: (await db.kinds.task.get(id))?.attributes.votes,
    winners: (await db.conflicts()).conflicts.map((conflict) => Object(conflict).winner.value),
    rejected: tills.flatMap((till) => till.status().rejected.map(({ code }) => code)),
  });
  return { world, node, far, id, tills, set, syncAt, stateOf };
};

const only = (stock: number) => ({ stock, winners: [], rejected: [] });

const CASES = ["restored", "disconnected"].flatMap((way) =>
  ["confirmed", "unanswered"].flatMap((answer) => [7, 12].map((count) => ({ way, answer, count }))),
);

describe.for(CASES)("a $way node that receives the second count of $count, which is $answer,", (drawn) => {
  const { answer, count, way } = drawn;
  /** `keeper` has both counts. `behind` has only the second till's resend. */
  const resend = async () => {
    const shop = await setUp();
    const { far, node, set, syncAt, tills, world } = shop;
    const [first, second] = tills;
    const restore = await node.backUp();
    for (const till of [first, second]) await set(till, count);
    await first.sync();
    if (answer === "unanswered") second.line.failNextWrite("lose-response");
    await second.sync().catch(() => undefined);
    if (way === "restored") await world.pull(far, node).then(restore);
    const [keeper, behind] = way === "restored" ? [far, node] : [node, far];
    await syncAt(second, behind);
    return { ...shop, first, second, keeper, behind };
  };

  test("has that count, even if the first count never returns", async () => {
    const { behind, stateOf } = await resend();
    expect(await stateOf(behind)).toEqual(only(count));
  });

  test.for([0, 1])("has that count and %d later sales after the nodes have met", async (sales) => {
    const { behind, keeper, second, set, stateOf, world } = await resend();
    if (sales > 0) await set(second, { increment: -sales }).then(() => second.sync());
    await world.meet();
    for (const node of [behind, keeper]) expect(await stateOf(node)).toEqual(only(count - sales));
  });

  test("agrees with a node that has received the counts in the opposite order", async () => {
    const { behind, first, keeper, stateOf, syncAt, world } = await resend();
    await syncAt(first, behind);
    expect(await stateOf(behind)).toEqual(only(count));
    await world.meet();
    for (const node of [behind, keeper]) expect(await stateOf(node)).toEqual(only(count));
  });

  test("keeps a later count of the other node", async () => {
    const { behind, id, keeper, stateOf, world } = await resend();
    await keeper.db.kinds.task.modify(id, { votes: 20 });
    await world.meet();
    expect(await stateOf(behind)).toEqual(only(20));
  });
});

test("a conflict of equal counts ends when one node has received both", async () => {
  const { far, node, set, stateOf, syncAt, tills, world } = await setUp();
  const [first, second] = tills;
  for (const till of [first, second]) await set(till, 7);
  await first.sync();
  second.line.failNextWrite("lose-response");
  await expect(syncAt(second, far)).rejects.toMatchObject({ code: "offline" });
  await syncAt(second, node);
  await world.meet();
  expect(await stateOf(far)).toEqual(only(7));
});

test("a third equal count on a disconnected node is listed as a conflict with the right winner", async () => {
  const { far, node, set, stateOf, syncAt, tills, world } = await setUp();
  const [first, second, third] = tills;
  for (const till of tills) await set(till, 7);
  for (const till of [first, second]) await till.sync();
  for (const till of [third, second]) await syncAt(till, far);
  await world.meet();
  expect((await stateOf(node)).winners).toEqual([7]);
});

test("reverting the second of two equal counts leaves the first count", async () => {
  const { id, node, set, stateOf, tills } = await setUp();
  for (const till of tills) await set(till, 7);
  for (const till of tills) await till.sync();
  const { transactions } = await node.db.history({ entry: id });
  await node.db.revert({ transactions: transactions.slice(0, 1).map((latest) => latest.id) });
  expect(await stateOf(node)).toEqual(only(7));
});

test("an equal count is rejected if its cancellation could make the counter's sum inexact", async () => {
  const { node, set, stateOf, tills } = await setUp();
  const [first, second] = tills;
  for (const till of [first, second]) await set(till, 2 ** 50);
  for (const till of [first, second]) await till.sync();
  expect(await stateOf(node)).toEqual({ ...only(2 ** 50), rejected: ["version_mismatch"] });
});

type Viewed = { attributes: object } | undefined;

const votesOf = (entry: Viewed): number => Object(entry?.attributes).votes;

const RULES: [string, (before: number, after: number) => boolean, string[]][] = [
  ["limits the size of a change", (before, after) => Math.abs(after - before) <= 8, []],
  ["forbids a negative stock", (_, after) => after >= 0, []],
  ["permits only decrements", (before, after) => after <= before, ["version_mismatch"]],
];

test.for(RULES)("equal counts give that count under a rule that %s", async ([, rule, rejected]) => {
  const { node, set, stateOf, tills } = await setUp({
    allows: ({ after, before }) => rule(votesOf(before), votesOf(after)),
  });
  const [first, second] = tills;
  for (const till of [first, second]) await set(till, 2);
  for (const till of [first, second]) await till.sync();
  expect(await stateOf(node)).toEqual({ ...only(2), rejected });
});

test("an equal count passes a rule against negative stock after most of the counted goods were sold", async () => {
  const { node, set, stateOf, tills } = await setUp({ allows: ({ after }) => votesOf(after) >= 0 });
  const [first, second] = tills;
  for (const till of [first, second]) await set(till, 30);
  await set(first, { increment: -25 });
  for (const till of [first, second]) await till.sync();
  expect(await stateOf(node)).toEqual(only(5));
});

test("an equal count passes a rule that requires a note with each change of the stock", async () => {
  const notesOf = (entry: Viewed): number => Object.keys(Object(entry?.attributes).notes ?? {}).length;
  const { id, node, stateOf, tills } = await setUp({
    allows: ({ after, before }) => votesOf(after) === votesOf(before) || notesOf(after) > notesOf(before),
  });
  for (const [at, till] of tills.entries())
    await till.kinds.task.modify(id, { votes: 7, notes: { [`till ${at}`]: "counted" } });
  for (const till of tills) await till.sync();
  expect(await stateOf(node)).toEqual(only(7));
});

test("equal counts at a site give that count on its hub", async () => {
  const { node, set, stateOf, syncAt, tills, world } = await setUp();
  const site = await world.addNode({ site: { reads: ["north"], writes: ["north"] } });
  for (const till of tills) await syncAt(till, site).then(() => set(till, 7));
  for (const till of tills) await till.sync();
  await world.meet();
  expect(await stateOf(node)).toEqual(only(7));
});
