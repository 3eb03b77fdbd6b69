// These tests cover consistency tokens and entries in a cluster that has had a very large number of writers.

import type { EntryState, LiveEntry, Uuid } from "@concordat/crdt";
import { DEFAULT_LIMITS } from "@concordat/protocol";
import { expect, onTestFinished, test } from "vitest";
import { outcomeOf } from "../api/failed-outcome.js";
import { WriteBatch } from "../batch/write-batch.js";
import { Database } from "../database/database.js";
import { storedEntryLimits } from "../database/rows.js";
import { type Log, SILENT_LOG } from "../index.js";
import { portableState, stateOfText } from "../read/neutral-record.js";
import { reboot } from "../testing/disks.js";
import { addGoneServers } from "../testing/many-servers.js";
import { closeAll, heal, pullOnce, restart, type TestNode, topology } from "../testing/test-topology.js";

const twoNodes = async (log: Log = SILENT_LOG): Promise<[TestNode, TestNode]> => {
  const nodes = await topology(["a", "b"], { log });
  onTestFinished(() => closeAll(nodes));
  return nodes as [TestNode, TestNode];
};

test("a write's token fits in an HTTP header in a 2,000-node cluster, even if the write changes nothing", async () => {
  const [a, b] = await twoNodes();
  const uuid = await a.replica.create({ title: "Tea" });
  await heal([a, b]);
  await addGoneServers(a, 2_000);
  await reboot(a);
  const complete = a.replica.token();

  await a.replica.transact((transaction) => transaction.get(uuid));
  const token = a.replica.token();
  expect([complete.length > 60_000, token.length < 100]).toEqual([true, true]);
  expect(await outcomeOf(b.replica.waitFor(token, { signal: AbortSignal.abort() }))).toMatchObject({ kind: "timeout" });
  await pullOnce(b, a);
  for (const one of [token, complete]) expect(await b.replica.waitFor(one)).toEqual({ kind: "seen" });

  await a.replica.transact((transaction) => transaction.get(uuid));
  expect(a.replica.token()).toBe(token);
});

/** Adds one increment from each of `count` former writers to an entry. */
const crowd = async (node: TestNode, uuid: Uuid, count: number): Promise<EntryState> => {
  await addGoneServers(node, count);
  const rows = [...node.replica.ruv()].filter(([server]) => server !== node.replica.serverUuid);
  await node.replica.close();
  const { storage } = node.options;
  const name = (await storage.open()) as string;
  const limits = storedEntryLimits(DEFAULT_LIMITS);
  const batch = new WriteBatch((await Database.open(name, await storage.openStore(name), limits)) as Database);
  await batch.load([uuid]);
  const entry = batch.current(uuid) as LiveEntry;
  const totals = new Map(rows.map(([server, { seen }]) => [server, { ts: seen, increments: 1, decrements: 0 }]));
  const crowded = { ...entry, attributes: new Map([...entry.attributes, ["hits", { counter: { totals } }]]) };
  batch.stage(crowded);
  await batch.commit();
  await storage.close();
  await restart(node);
  return crowded;
};

test("an entry with more than 65,535 writers is read, replicated and exported correctly, with a warning", async () => {
  const warned: unknown[] = [];
  const warn: Log["warn"] = (event, _, fields) => {
    if (event === "entry_has_many_writers") warned.push(fields?.uuid);
  };
  const [a, b] = await twoNodes({ ...SILENT_LOG, warn });
  const uuid = await a.replica.create({ title: "Visitors" });
  const state = await crowd(a, uuid, 66_000);
  const text = portableState(state);
  expect(portableState(stateOfText(text, storedEntryLimits(DEFAULT_LIMITS))) === text).toBe(true);

  for (const increment of [1, 2]) await a.replica.modify(uuid, { hits: { increment } });
  expect(warned).toEqual([uuid]);
  await pullOnce(b, a);
  expect((await b.replica.get(uuid))?.attributes.hits).toBe(66_003);
  expect(warned).toEqual([uuid, uuid]);
});
