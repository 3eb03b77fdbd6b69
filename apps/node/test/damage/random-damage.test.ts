// Runs random histories of writes, partitions, interrupted pulls, purges and real damage to LMDB files. A seed fixes
// the clock, the UUIDs and the steps. It does not fix LMDB's checkpoints, so a repeated run can hit another row.

import { outcomeOf } from "@concordat/replica/internal";
import { afterAll, expect, it } from "vitest";
import { Random } from "../fuzz/random.js";
import type { EmbeddedNode } from "./embedded-nodes.js";
import { ManualCluster, PURGE_AGE_MS, TOPOLOGIES, type Topology } from "./manual-cluster.js";
import { SalesLedger } from "./sales-ledger.js";

const { CONCORDAT_HOLES_SEED = 1, CONCORDAT_HOLES_RUNS } = process.env;
const STEPS = 120;
const ROUNDS_MAX = 12;

const runsByEvent: Record<string, number> = {};
afterAll(() => void (CONCORDAT_HOLES_RUNS && process.stdout.write(`${JSON.stringify(runsByEvent)}\n`)));

const seeds = (count: number | string): number[] =>
  Array.from({ length: Number(count) }, (_, at) => Number(CONCORDAT_HOLES_SEED) + at);

it.each(seeds(CONCORDAT_HOLES_RUNS ?? 4))("survives random damage with CONCORDAT_HOLES_SEED=%i", (seed) =>
  runHistory(seed, Object.keys(TOPOLOGIES)[seed % 4] as Topology),
);

it("keeps the current entries between two gaps that one old page spans", () => runHistory(1_030, "mesh"));

it("ignores an empty row from the unused space of a damaged page", () => runHistory(82_015, "chain"));

const runHistory = async (seed: number, topology: Topology): Promise<void> => {
  const random = Random.ofCase(seed, 0);
  const cluster = new ManualCluster(topology, random);
  const ledger = new SalesLedger(random, cluster.trace);
  const [hub, ...others] = cluster.nodes as [EmbeddedNode, ...EmbeddedNode[]];
  try {
    for (const node of cluster.nodes) await cluster.open(node);
    for (let count = 0; count < 24; count += 1) await ledger.create(hub);
    for (const node of others) await cluster.pull([node, cluster.partnersOf(node)[0] as EmbeddedNode]);
    await takeSteps(cluster, ledger, random);
    await settle(cluster, ledger);
    while (await giveUpLostHistory(cluster)) await settle(cluster, ledger);
    await checkEnd(cluster, ledger, hub);
  } catch (cause) {
    throw new Error(`The topology "${topology}" failed after these steps:\n${cluster.trace.join("\n")}\n${cause}`, {
      cause,
    });
  }
  for (const event of cluster.events) runsByEvent[event] = (runsByEvent[event] ?? 0) + 1;
};

const takeSteps = async (cluster: ManualCluster, ledger: SalesLedger, random: Random): Promise<void> => {
  const { nodes, pairs, trace } = cluster;
  const mayMove = random.oneIn(3);
  let offline: EmbeddedNode[] = [];
  for (let step = 0; step < STEPS; step += 1) {
    cluster.nowMs += 10;
    const [choice, node, pair] = [random.below(100), random.pick(nodes), random.pick(pairs)];
    if (choice < 7) await ledger.create(node);
    else if (choice < 42) await ledger.write(node, mayMove);
    else if (choice < 88) {
      // A site answers only the hub that it follows, but sometimes switches hubs.
      if (pair.some((one) => offline.includes(one))) continue;
      if (cluster.isStandby(pair) && !(pair[0].site && random.oneIn(6))) continue;
      await cluster.pull(pair, random.oneIn(6) ? 2 + random.below(3) : undefined);
      await ledger.check(pair[0]);
    } else if (choice < 94) offline = nodes.slice(1).filter(() => random.oneIn(4));
    else if (choice < 97) {
      cluster.nowMs += random.pick([1.1, 2.5]) * PURGE_AGE_MS;
      if (!node.db.status().holes)
        trace.push(`${node.name} purges: ${JSON.stringify(await outcomeOf(node.db.purge()))}`);
    } else {
      const { name } = ledger.pick();
      for (const one of nodes.filter((other) => other === node || random.oneIn(6))) {
        await cluster.damage(one, random.pick([name, name, name, ledger.pick().name, undefined]));
        await ledger.check(one);
      }
      await ledger.observeDamage(nodes);
    }
  }
};

/** Replicates until two rounds bring no news. An operator accepts the writes that sites return to a repaired hub. */
const settle = async (cluster: ManualCluster, ledger: SalesLedger): Promise<void> => {
  for (let round = 0, calm = 0; round < ROUNDS_MAX && calm < 2; round += 1) {
    calm += 1;
    for (const pair of cluster.pairs.filter((one) => !cluster.isStandby(one))) {
      const { db, site } = pair[0];
      const before = db.status().holes;
      const outcome = await cluster.pull(pair);
      if (outcome === "applied" || outcome === "refreshed" || (before && !db.status().holes)) calm = 0;
      if (outcome !== "up-to-date" || before) await ledger.check(pair[0]);
      if (site || db.status().holes) continue;
      for (const { id } of (await db.conflicts()).conflicts.filter(({ kind }) => kind === "waiting")) {
        await db.resolveConflict(id, { action: "keep-loser" });
        calm = 0;
      }
    }
  }
};

/**
 * Waits until the nodes that lack only history records have given them up, which they do after a grace period. Such a
 * node can still list its entries. Returns whether there was such a node.
 */
const giveUpLostHistory = async ({ nodes }: ManualCluster): Promise<boolean> => {
  let hasWaited = false;
  for (const { db } of nodes) {
    if (db.status().holes === undefined || !(await db.query({}).catch(() => undefined))) continue;
    await expect.poll(() => db.status().holes).toBeUndefined();
    hasWaited = true;
  }
  return hasWaited;
};

const checkEnd = async (cluster: ManualCluster, ledger: SalesLedger, hub: EmbeddedNode): Promise<void> => {
  const { events, nodes } = cluster;
  const hasHoles = ({ db }: EmbeddedNode): boolean => db.status().holes !== undefined;
  for (const node of nodes) {
    await ledger.check(node);
    expect((await node.db.verify()).problems.slice(hasHoles(node) ? 1 : 0), node.name).toEqual([]);
  }
  // A hole may stay open only if no full node is intact.
  if (nodes.every((node) => node.site || hasHoles(node))) return void events.add("waits for an operator");
  const listed = async ({ db }: EmbeddedNode, areas?: readonly string[]) =>
    (await db.query({})).entries
      .map(({ attributes }) => attributes)
      .filter(({ area }) => areas?.includes(area as string) ?? true);
  for (const node of nodes) expect(await listed(node), node.name).toEqual(await listed(hub, node.site?.reads));
  if ((await ledger.countLost(hub)) > 0) expect(events).toContain("loss reported");
  events.add("converged");
};
