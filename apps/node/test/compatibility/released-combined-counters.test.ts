// Version 1.5.0 stores a counter in an entry that two nodes have created. The migration must rebuild the combined row.
import { rmSync } from "node:fs";
import { mkdtemp } from "node:fs/promises";
import { join } from "node:path";
import * as current from "@concordat/replica";
import { lmdbStorage } from "@concordat/storage-lmdb";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { type ReleasedSyncLibrary, syncLibraryOf, unpackProgram } from "../testing/released-program.js";

const TEA = "aa000000-0000-4000-8000-000000000001" as current.Uuid;
const kinds = { product: { name: { type: "string" }, stock: { merge: "counter", ordered: true } } } as const;

let program: string;
let previous: ReleasedSyncLibrary;

beforeAll(async () => {
  program = await unpackProgram();
  previous = await syncLibraryOf(program);
});

afterAll(() => rmSync(program, { recursive: true }));

type Write = number | { increment: number } | undefined;

const SALE = { increment: -2 };

interface Case {
  readonly name: string;
  /** The writes of the second node before it has seen the first creation. */
  readonly apart?: readonly Write[];
  readonly writes: readonly Write[];
  /** The result without and with `again`. Only the initial values of first creations are added up. */
  readonly stocks: readonly [number, number | undefined];
}

const CASES: Case[] = [
  { name: "a sale", writes: [SALE], stocks: [18, 8] },
  { name: "a stocktake after a sale", writes: [SALE, 50], stocks: [50, 50] },
  { name: "a sale after a stocktake", writes: [50, SALE], stocks: [48, 48] },
  { name: "a stocktake in one creation", apart: [SALE, 50], writes: [SALE], stocks: [58, 48] },
  { name: "a removal", writes: [SALE, undefined], stocks: [0, undefined] },
  { name: "a sale after a removal", writes: [SALE, undefined, SALE], stocks: [-2, -2] },
];

describe.for([false, true])("a counter of 1.5.0 in an entry that was created twice (again: %s)", (again) => {
  it.for(CASES)("keeps its value after $name", async ({ apart = [], stocks, writes }) => {
    const stock = stocks[Number(again)];
    const directory = await mkdtemp(join(program, "data-"));
    const { replica, lmdb } = previous;
    const old = await replica.openReplica({ storage: lmdb.lmdbStorage(directory), kinds });
    const other = await replica.openReplica({ storage: lmdb.lmdbStorage(`${directory}-other`), kinds });
    const sync = async (): Promise<void> => {
      const link = replica.connect(old, other);
      expect(await other.waitFor(old.token())).not.toEqual({ kind: "timeout" });
      expect(await old.waitFor(other.token())).not.toEqual({ kind: "timeout" });
      await link.disconnect();
    };
    await old.create({});
    if (again) await old.delete(await old.kinds.product.create({ name: "Tea" }, { uuid: TEA }));
    await sync();
    for (const node of [old, other]) await node.kinds.product.create({ name: "Tea", stock: 10 }, { uuid: TEA, again });
    for (const write of apart) await other.kinds.product.modify(TEA, { stock: write });
    await sync();
    for (const write of writes) await old.kinds.product.modify(TEA, { stock: write });
    const before = await old.kinds.product.get(TEA);
    await Promise.all([old.close(), other.close()]);

    const node = await current.openReplica({ storage: lmdbStorage(directory), kinds });
    onTestFinished(() => node.close());
    const { product } = node.kinds;
    const seen = (await product.get(TEA))?.attributes;
    expect([before?.attributes.stock, seen?.stock, (await node.verify()).problems]).toEqual([stock, stock, []]);

    // A form's number is added to the sales since the form was opened.
    await product.modify(TEA, { stock: SALE });
    await product.modify(TEA, { stock: 7 }, { seen });
    expect([(await product.get(TEA))?.attributes.stock, (await node.verify()).problems]).toEqual([5, []]);
  });
});
