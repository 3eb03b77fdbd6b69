// These tests assign and remove a counter in an entry that two nodes have created.
import { describe, expect, onTestFinished, test } from "vitest";
import { defineKinds, type KindReplica, REMOVE } from "../index.js";
import { historyNodes } from "../testing/history-nodes.js";
import { writeNotedTotal } from "../testing/noted-total.js";
import { closeAll, expectConverged, heal, pullOnce, type TestNode, topology } from "../testing/test-topology.js";

const kinds = defineKinds({ stock: { quantity: { merge: "counter" } } });

const stockOf = ({ replica }: TestNode) => (replica as unknown as KindReplica<typeof kinds>).kinds.stock;

describe.each(["note", "row"])("an entry that was created twice (totals in the %s)", (form) => {
  /** Both creations start at 70, and both store totals of the same till, which has sold 6 items. */
  const createTwice = async () => {
    const nodes = await topology(["a", "b"], { attributes: {}, history: true, kinds });
    onTestFinished(() => closeAll(nodes));
    const [a, b] = nodes as [TestNode, TestNode];
    const uuid = await stockOf(a).create({});
    await stockOf(a).delete(uuid);
    await heal(nodes);
    const sell = (node: TestNode, count: number) =>
      stockOf(node).modify(uuid, { quantity: { by: "till", step: count, total: -count } });
    for (const node of nodes) await stockOf(node).create({ quantity: 70 }, { uuid, again: true });
    const sellBefore = (node: TestNode, count: number) =>
      form === "row"
        ? sell(node, count)
        : writeNotedTotal(node, uuid, "quantity", { by: "till", step: count, total: -count });
    await sellBefore(a, 2);
    await sellBefore(b, 6);
    const expectStock = async (quantity: number | undefined): Promise<void> => {
      await heal(nodes);
      for (const node of nodes)
        for (const entry of [await stockOf(node).get(uuid), await node.replica.get(uuid)])
          expect(entry?.attributes.quantity).toBe(quantity);
      await expectConverged(nodes);
    };
    await expectStock(64);
    return { a, b, expectStock, sell, uuid };
  };

  test.each([50, undefined])(
    "has the value %s after that write, and then counts only later sales",
    async (quantity) => {
      const { a, b, expectStock, sell, uuid } = await createTwice();
      await stockOf(a).modify(uuid, { quantity: quantity ?? REMOVE });
      await expectStock(quantity);
      await sell(b, 6);
      await expectStock(quantity);
      await sell(b, 14);
      await expectStock((quantity ?? 0) - 8);
      expect((await a.replica.conflicts()).conflicts).toEqual([]);
    },
  );

  test("keeps an earlier increment that a stocktake had not seen", async () => {
    const { a, b, expectStock, uuid } = await createTwice();
    await stockOf(b).modify(uuid, { quantity: { increment: 5 } });
    a.clock.advance(1_000);
    await stockOf(a).modify(uuid, { quantity: 50 });
    await expectStock(55);
  });

  test.each([0, 4])("is undeleted after a removal that has missed %i sales", async (missed) => {
    const { a, b, expectStock, sell, uuid } = await createTwice();
    await sell(b, 6 + missed);
    a.clock.advance(1_000);
    await stockOf(a).modify(uuid, { quantity: REMOVE });
    await heal([a, b]);
    const { transactionId } = await a.replica.transact((transaction) => transaction.delete(uuid));
    await a.replica.revert({ transactions: [transactionId as typeof uuid] });
    await expectStock(missed === 0 ? undefined : -missed);
    await sell(b, 14);
    await expectStock(-8);
  });

  test("cancels the sales once if two nodes assign the same number", async () => {
    const { a, b, expectStock, sell, uuid } = await createTwice();
    for (const node of [a, b]) await stockOf(node).modify(uuid, { quantity: 50 });
    await expectStock(50);
    await sell(a, 7);
    await expectStock(49);
  });

  test("applies sales and a stocktake in the order of one transaction", async () => {
    const { a, expectStock, uuid } = await createTwice();
    await (a.replica as unknown as KindReplica<typeof kinds>).transact(async ({ kinds: { stock } }) => {
      for (const quantity of [{ by: "till", step: 7, total: -7 }, 50, { by: "till", step: 9, total: -9 }])
        await stock.modify(uuid, { quantity });
    });
    await expectStock(48);
  });
});

describe.each(["note", "row", "note, and then row"])("concurrent stocktakes (totals in the %s)", (form) => {
  const openDeleted = async () => {
    const nodes = await topology(["a", "b"], { attributes: {}, kinds });
    onTestFinished(() => closeAll(nodes));
    const [a, b] = nodes as [TestNode, TestNode];
    const uuid = await stockOf(a).create({});
    await stockOf(a).delete(uuid);
    await heal(nodes);
    const sell = (node: TestNode, count: number, isNoted = form === "note") => {
      const quantity = { by: node.name, step: count, total: -count };
      return isNoted
        ? writeNotedTotal(node, uuid, "quantity", quantity)
        : stockOf(node).modify(uuid, { quantity: quantity ?? REMOVE });
    };
    const quantities = () =>
      Promise.all(nodes.map(async (node) => (await stockOf(node).get(uuid))?.attributes.quantity));
    return { a, b, nodes, quantities, sell, uuid };
  };

  test.each([
    { creations: 1, quantity: 500, laterMs: 1 },
    { creations: 1, quantity: 500, laterMs: 0 },
    { creations: 1, quantity: undefined, laterMs: 1 },
    { creations: 2, quantity: 500, laterMs: 1 },
    { creations: 2, quantity: 500, laterMs: 0 },
  ])("cancel the sales that the winner had seen: %o", async ({ creations, laterMs, quantity }) => {
    const { a, b, nodes, quantities, sell, uuid } = await openDeleted();
    for (const node of nodes.slice(0, creations)) await stockOf(node).create({ quantity: 700 }, { uuid, again: true });
    await heal(nodes);
    await sell(a, 90, form !== "row");
    await sell(b, 1, form !== "row");
    await heal(nodes);
    await sell(a, 100);
    await sell(b, 11);
    a.clock.advance(1_000);
    b.clock.advance(1_000 + laterMs);
    for (const node of nodes) await stockOf(node).modify(uuid, { quantity: quantity ?? REMOVE });
    await heal(nodes);
    await sell(a, 101);
    await heal(nodes);
    expect(await quantities()).toEqual(Array(2).fill((quantity ?? 0) - 11));
  });

  test("cancel the sales of their own creations, if neither node has seen the other creation", async () => {
    const { nodes, quantities, sell, uuid } = await openDeleted();
    for (const [at, node] of nodes.entries()) {
      node.clock.advance(1_000 * at);
      await stockOf(node).create({ quantity: 700 }, { uuid, again: true });
      await sell(node, 20, form !== "row");
      await stockOf(node).modify(uuid, { quantity: 500 });
      await sell(node, 21);
    }
    await heal(nodes);
    expect(await quantities()).toEqual([498, 498]);
  });
});

describe.each([
  { creations: 1, form: "increments" },
  { creations: 2, form: "increments" },
  { creations: 2, form: "totals" },
])("two different stocktakes of an entry that was created again: %o", ({ creations, form }) => {
  /** The first node sells 10 and counts 480. The second node then counts 500, without having seen that sale. */
  const countTwice = async () => {
    const [a, b] = await historyNodes(2, { attributes: {}, kinds });
    const uuid = await stockOf(a).create({});
    await stockOf(a).delete(uuid);
    await heal([a, b]);
    for (const node of [a, b].slice(0, creations)) await stockOf(node).create({ quantity: 700 }, { uuid, again: true });
    await heal([a, b]);
    let sold = 0;
    const sell = (count: number) => {
      sold += count;
      const quantity = form === "totals" ? { by: "till", step: sold, total: -sold } : { increment: -count };
      return stockOf(a).modify(uuid, { quantity });
    };
    await sell(90);
    await heal([a, b]);
    await sell(10);
    a.clock.advance(1_000);
    b.clock.advance(2_000);
    await stockOf(a).modify(uuid, { quantity: 480 });
    await stockOf(b).modify(uuid, { quantity: 500 });
    const expectStock = async (quantity: number, losers: readonly number[]): Promise<void> => {
      await heal([a, b]);
      for (const node of [a, b]) {
        expect((await stockOf(node).get(uuid))?.attributes.quantity).toBe(quantity);
        const { conflicts } = await node.replica.conflicts();
        expect(conflicts.flatMap((conflict) => conflict.losers.map(({ value }) => value))).toEqual(losers);
      }
      await expectConverged([a, b]);
    };
    return { a, b, expectStock, sell, uuid };
  };

  test("a sale changes the counter only by its own amount", async () => {
    const { expectStock, sell } = await countTwice();
    await expectStock(490, [480]);
    await sell(1);
    await expectStock(489, [480]);
  });

  test.each([
    { action: "keep-winner", quantity: 489 },
    { action: "keep-loser", quantity: 480 },
    { action: "stocktake", quantity: 470 },
  ] as const)("the conflict stays listed after a sale, until $action ends it", async ({ action, quantity }) => {
    const { a, b, expectStock, sell, uuid } = await countTwice();
    await heal([a, b]);
    await sell(1);
    await expectStock(489, [480]);
    const [conflict] = (await b.replica.conflicts()).conflicts;
    if (action === "stocktake") await stockOf(b).modify(uuid, { quantity });
    else await b.replica.resolveConflict(conflict?.id as string, { action });
    await expectStock(quantity, []);
    await sell(2);
    await expectStock(quantity - 2, []);
  });
});

describe.each([
  { creations: 1, history: true },
  { creations: 2, history: true },
  { creations: 2, history: false },
])("a stocktake after a sale, in an entry that was created again: %o", ({ creations, history }) => {
  test("is not added to a concurrent stocktake", async () => {
    const [a, b] = await historyNodes(2, { attributes: {}, history, kinds });
    const uuid = await stockOf(a).create({});
    await stockOf(a).delete(uuid);
    await heal([a, b]);
    for (const node of [a, b].slice(0, creations)) await stockOf(node).create({ quantity: 700 }, { uuid, again: true });
    await heal([a, b]);
    await stockOf(a).modify(uuid, { quantity: 600 });
    await heal([a, b]);
    await stockOf(a).modify(uuid, { quantity: { increment: -10 } });
    await stockOf(a).modify(uuid, { quantity: 480 });
    b.clock.advance(1_000);
    await stockOf(b).modify(uuid, { quantity: 500 });
    await heal([a, b]);
    await expectConverged([a, b]);
    const { conflicts } = await a.replica.conflicts();
    expect({
      quantity: (await stockOf(a).get(uuid))?.attributes.quantity,
      losers: conflicts.flatMap((conflict) => conflict.losers.map(({ value }) => value)),
    }).toEqual({ quantity: 490, losers: [480] });
  });
});

test.each(["before", "after"])(
  "a sale that both creations list counts once if it arrives %s an undeletion",
  async (when) => {
    const nodes = await topology(["a", "b"], { attributes: {}, history: true, kinds });
    onTestFinished(() => closeAll(nodes));
    const [a, b] = nodes as [TestNode, TestNode];
    const uuid = await stockOf(a).create({ quantity: 100 });
    b.clock.micros += 1_000_000;
    await stockOf(b).create({}, { uuid });
    await stockOf(b).modify(uuid, { quantity: { by: "till", step: 1, total: -16 } });
    await pullOnce(a, b);
    // This sale copies the note of the other creation, to which the second node then writes again.
    await stockOf(a).modify(uuid, { quantity: { by: "other", step: 1, total: -1 } });
    await stockOf(b).modify(uuid, { quantity: { by: "till", step: 2, total: -18 } });
    if (when === "before") await heal(nodes);
    const { transactionId } = await a.replica.transact((transaction) => transaction.delete(uuid));
    await a.replica.revert({ transactions: [transactionId as string] });
    await heal(nodes);
    await expectConverged(nodes);
    expect((await stockOf(b).get(uuid))?.attributes.quantity).toBe(81);
  },
);
