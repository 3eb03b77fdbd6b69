// Tests the operation behind the web UI's Restore together with sites, moved entries and backups.
import { Readable } from "node:stream";
import type { Uuid } from "@concordat/crdt";
import { describe, expect, test } from "vitest";
import { undelete } from "../conflict/undelete.js";
import { defineKinds } from "../index.js";
import { openShops } from "../testing/shops.js";
import type { TestNode } from "../testing/test-topology.js";

const kinds = defineKinds({
  order: { area: { type: "string", index: true, fixed: false }, paid: { merge: "counter" } },
  line: { order: { reference: "order", required: true, belongs: "cascade" }, note: { type: "string" } },
});

const restore = ({ clock, replica }: TestNode, uuid: Uuid) => {
  clock.micros += 1_000;
  return replica.transact((transaction) => undelete(transaction, uuid));
};

const readAll = async ({ replica }: TestNode) =>
  (await replica.list()).entries.map(({ attributes, uuid }) => ({ uuid, attributes }));

describe.for([true, false])("undelete (history: %s)", (history) => {
  const openWithOrder = async (area = "north") => {
    const shops = await openShops({ kinds, history });
    const order = await shops.hq.replica.create({ kind: "order", area, paid: 480 });
    await shops.hq.replica.create({ kind: "line", order, note: "gift" });
    await shops.sync();
    return { ...shops, order, before: await readAll(shops.hq) };
  };

  test.for([
    { deleter: "hq", restorers: ["north"] },
    { deleter: "north", restorers: ["hq"] },
    { deleter: "north", restorers: ["north"] },
    { deleter: "hq", restorers: ["north", "hq2"] },
  ] as const)("brings an order and its line back on every node: %j", async ({ deleter, restorers }) => {
    const { before, order, sync, ...nodes } = await openWithOrder();
    await nodes[deleter].replica.delete(order);
    await sync();
    for (const name of restorers) await restore(nodes[name], order);
    await sync();
    expect([await readAll(nodes.hq2), await readAll(nodes.north)]).toEqual([before, before]);
    expect((await nodes.hq.replica.conflicts()).conflicts).toEqual([]);
  });

  test("finds the line on a node that was restored from a backup", async () => {
    const { before, hq, order } = await openWithOrder();
    await hq.replica.delete(order);
    const backup = await Readable.from(hq.replica.backup()).toArray();
    await hq.replica.restore({ backup: Readable.from(backup), discardLocalChanges: true });
    await restore(hq, order);
    expect(await readAll(hq)).toEqual(before);
  });

  test("does not reveal an order that a site keeps after a move", async () => {
    const { hq, north, order, sync } = await openWithOrder();
    await hq.replica.modify(order, { area: "south" });
    await sync();
    await expect(restore(north, order)).rejects.toMatchObject({ code: "entry_not_found" });
    expect(await readAll(north)).toEqual([]);
  });

  test("is rejected in an area that the site only reads", async () => {
    const { hq, north, order, sync } = await openWithOrder("all");
    await hq.replica.delete(order);
    await sync();
    await expect(restore(north, order)).rejects.toMatchObject({ code: "area_not_writable" });
    expect(await readAll(north)).toEqual([]);
  });
});
