import { randomUUID } from "node:crypto";
import { Readable } from "node:stream";
import { importRoutes } from "@concordat/daemon/testing";
import type { DiscardedEntry, Uuid } from "@concordat/replica";
import { expect, it } from "vitest";
import { flipBitIn } from "../testing/damaged-files.js";
import { collect, EmbeddedNode, meet } from "./embedded-nodes.js";

const UUIDS = { "green tea": randomUUID() as Uuid, coffee: randomUUID() as Uuid };

/** Imports a CSV file with the key column `name` and the counter `sold`. */
const importTotals = async ({ db }: EmbeddedNode, totals: Partial<Record<keyof typeof UUIDS, number>>) => {
  const rows = Object.entries(totals).map(([name, sold]) => ({
    uuid: UUIDS[name as keyof typeof UUIDS],
    attributes: { name, sold },
    isDerived: true,
    isPart: true,
  }));
  const body = JSON.stringify({ id: randomUUID(), file: "totals.csv", line: rows.length, key: "name", rows });
  const answer = await importRoutes(db).request("/imports/rows", { method: "POST", body });
  expect(answer.status).toBe(200);
  return ((await answer.json()) as { uuids: [Uuid] }).uuids;
};

const totalsOf = async ({ db }: EmbeddedNode) =>
  Object.fromEntries((await db.query({})).entries.map(({ attributes: { name, sold } }) => [name, sold]));

it("repeating an import after a repair restores the lost rows, and counts the surviving increments once", async () => {
  const [hub, node] = [await new EmbeddedNode("hub").open(), await new EmbeddedNode("node").open()];
  await hub.db.announce();
  await meet(node, hub);
  const [coffee] = await importTotals(node, { coffee: 5 });
  await meet(node, hub);
  await importTotals(node, { coffee: 8, "green tea": 2 });
  await node.db.modify(coffee, { sold: { increment: 10 } });
  await node.damage((directory) => flipBitIn(directory, "green tea"));
  await meet(node, hub);
  expect(await totalsOf(node)).toEqual({ coffee: 18 });

  await importTotals(node, { coffee: 8, "green tea": 2 });
  expect(await totalsOf(node)).toEqual({ coffee: 18, "green tea": 2 });
});

it("a dry run of discarded entries lists no edit that the merge would not make", async () => {
  const discarded: DiscardedEntry[] = [];
  const { db } = await new EmbeddedNode("node", {
    onDiscard: async (entries) => void discarded.push(...(await collect(entries))),
  }).open();
  const uuid = await db.create({ sold: 300 });
  const backup = Readable.from(await collect(db.backup()));
  await db.modify(uuid, { sold: { increment: 20 } });
  await db.restore({ backup, discardLocalChanges: true });
  await db.modify(uuid, { sold: { increment: 30 } });
  const rows = discarded.map(({ attributes, state }) => ({ uuid, attributes, state, isLive: true }));
  const body = JSON.stringify({ id: randomUUID(), file: "discarded.ndjson", line: 1, isPlan: true, rows });
  const answer = await importRoutes(db).request("/imports/rows", { method: "POST", body });
  expect(await answer.json()).toMatchObject({ outcomes: ["changed"], edits: [] });
});
