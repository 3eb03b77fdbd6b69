import { randomUUID } from "node:crypto";
import { Readable } from "node:stream";
import { importRoutes } from "@concordat/daemon/testing";
import type { DiscardedEntry, Replica, Uuid } from "@concordat/replica";
import { expect, it } from "vitest";
import { flipBitIn } from "../testing/damaged-files.js";
import { collect, EmbeddedNode, meet } from "./embedded-nodes.js";

/** Compares rows through the daemon's routes, and returns the plan with a function that writes it. */
const planRows = async (db: Replica, options: object, rows: readonly object[]) => {
  const routes = importRoutes(db);
  const post = async (path: string, body?: unknown) =>
    (await routes.request(`/imports/jobs${path}`, { method: "POST", body: JSON.stringify(body) })).json();
  const job = await post("", { id: randomUUID(), file: "totals.csv", ...options });
  const numbered = rows.map((row, at) => ({ uuid: randomUUID(), line: at + 1, ...row }));
  return { plan: await post(`/${job}/rows`, numbered), write: () => post(`/${job}/write`) };
};

/** Imports a CSV file with the key column `name` and the counter `sold`, and keeps the differing values. */
const importTotals = async ({ db }: EmbeddedNode, totals: Record<string, number>) => {
  const rows = Object.entries(totals).map(([name, sold]) => ({
    attributes: { name, sold },
    isDerived: true,
    isPart: true,
  }));
  expect(await (await planRows(db, { key: "name", update: [] }, rows)).write()).toMatchObject({ isComplete: true });
};

const totalsOf = async ({ db }: EmbeddedNode) =>
  Object.fromEntries((await db.query({})).entries.map(({ attributes: { name, sold } }) => [name, sold]));

it("repeating an import after a repair restores the lost rows, and keeps the surviving increments", async () => {
  const [hub, node] = [await new EmbeddedNode("hub").open(), await new EmbeddedNode("node").open()];
  await hub.db.announce();
  await meet(node, hub);
  await importTotals(node, { coffee: 8 });
  const coffee = (await node.db.query({})).entries[0]?.uuid as Uuid;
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
  expect((await planRows(db, {}, rows)).plan).toMatchObject({ outcomes: ["changed"], edits: [] });
});
