import { memoryClientStorage, openClient } from "@concordat/client";
import { defineKinds, type KindReplica } from "@concordat/replica";
import { createSync } from "@concordat/sync";
import { expect, it, onTestFinished } from "vitest";
import { EmbeddedNode, expectSameEntries, meet } from "./embedded-nodes.js";

const area = { type: "string", required: true, index: true } as const;
const kinds = defineKinds({
  product: { area, name: { type: "string" }, sold: { merge: "counter" } },
  order: { area, name: { type: "string" } },
});

it.each([
  ["order-2.", "disable"],
  ["green tea", "disable"],
  ["coffee", "disable"],
  ["order-2.", "spoil"],
  ["green tea", "spoil"],
  ["coffee", "spoil"],
] as const)(
  "a tablet replays the writes that a repair has lost with %s, and each counts once (%s)",
  async (text, harm) => {
    const hub = await new EmbeddedNode("hub", { kinds, attributes: {} }).open();
    const node = await new EmbeddedNode("node", { kinds, attributes: {}, partialResults: true }).open();
    const typed = ({ db }: EmbeddedNode) => db as unknown as KindReplica<typeof kinds>;
    const tea = await typed(hub).kinds.product.create({ area: "north", name: "green tea", sold: 0 });
    await typed(hub).kinds.product.create({ area: "north", name: "coffee", sold: 0 });
    await meet(node, hub);
    const serve = () =>
      createSync(typed(node), {
        rightsOf: () => ({ user: "ann", reads: ["north"], writes: ["north"], kinds: ["product", "order"] }),
        replicationTimeoutMs: 0,
        onError: () => undefined,
      });
    let handle = serve();
    const tablet = await openClient({
      url: "http://localhost/sync",
      user: "ann",
      kinds,
      storage: memoryClientStorage(),
      autoSync: false,
      fetch: (url, init) => handle(new Request(url, init)),
    });
    onTestFinished(() => tablet.close());
    const sell = (number: number) =>
      tablet.transact(async ({ kinds: { order, product } }) => {
        await product.modify(tea, { sold: { increment: 1 } });
        await order.create({ area: "north", name: `order-${number}.` });
      });
    await tablet.sync();
    for (const number of [1, 2, 3, 4]) await sell(number);
    await tablet.sync();

    await node[harm](text);
    handle = serve();
    await expect(tablet.sync()).rejects.toThrow();
    await sell(5);
    await expect(tablet.sync()).rejects.toThrow();
    expect(await tablet.kinds.order.count()).toBe(5);

    await meet(node, hub);
    await tablet.sync();
    await meet(node, hub);
    expect(tablet.status()).toMatchObject({ unsent: 0, rejected: [] });
    for (const reader of [tablet, typed(hub)]) {
      expect(await reader.kinds.order.count()).toBe(5);
      expect((await reader.kinds.product.get(tea))?.attributes.sold).toBe(5);
    }
    await expectSameEntries(hub, node);
  },
);
