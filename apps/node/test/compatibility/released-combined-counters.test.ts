// Version 1.5.0 has stored counters in entries that two nodes have created, each with a stock of 10. A sale takes 2
// items, and a stocktake counts 50. The migration must rebuild the combined rows.
import { openReplica, type Uuid } from "@concordat/replica";
import { lmdbStorage } from "@concordat/storage-lmdb";
import { describe, expect, it, onTestFinished } from "vitest";
import { useReleasedFolder } from "../testing/released-node.js";

const kinds = { product: { name: { type: "string" }, stock: { merge: "counter", ordered: true } } } as const;

/** `stocks` has the result without and with `again`. Only the initial values of first creations are added up. */
const CASES = [
  { name: "a sale", stocks: [18, 8] },
  { name: "a stocktake after a sale", stocks: [50, 50] },
  { name: "a sale after a stocktake", stocks: [48, 48] },
  { name: "a stocktake in one creation", stocks: [58, 48] },
  { name: "a removal", stocks: [0, undefined] },
  { name: "a sale after a removal", stocks: [-2, -2] },
].map((one, number) => ({ ...one, number }));

describe.for([false, true])("a counter of 1.5.0 in an entry that was created twice (again: %s)", (again) => {
  it.for(CASES)("keeps its value after $name", async ({ number, stocks }) => {
    const tea = `aa000000-0000-4000-8000-0000000000${Number(again)}${number}` as Uuid;
    const directory = await useReleasedFolder("bbf25d1", "counters-node");
    const node = await openReplica({ storage: lmdbStorage(directory), kinds });
    onTestFinished(() => node.close());
    const { product } = node.kinds;
    const seen = (await product.get(tea))?.attributes;
    expect([seen?.stock, (await node.verify()).problems]).toEqual([stocks[Number(again)], []]);

    // A form's number is added to the sales since the form was opened.
    await product.modify(tea, { stock: { increment: -2 } });
    await product.modify(tea, { stock: 7 }, { seen });
    expect([(await product.get(tea))?.attributes.stock, (await node.verify()).problems]).toEqual([5, []]);
  });
});
