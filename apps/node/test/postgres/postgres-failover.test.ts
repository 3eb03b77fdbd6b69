// A hub stores its data in a PostgreSQL cluster that Patroni manages. While clients write to the hub, the primary is
// killed, and Patroni promotes a standby. Nobody changes the hub's configuration or runs a command to repair anything.
import { setTimeout as sleep } from "node:timers/promises";
import type { EntryJson } from "@concordat/http-api/json";
import { describe, expect, it, onTestFinished } from "vitest";
import { eventually } from "../testing/eventually.js";
import { converge, type TestNode } from "../testing/node.js";
import { createNode } from "../testing/nodes.js";
import { HAS_PATRONI, PatroniCluster, type Replication } from "../testing/patroni.js";
import { holdsItsPart, startShop } from "../testing/sites.js";

if (!HAS_PATRONI) {
  const message =
    "Patroni is not installed, so the failover tests were skipped. Run: apt-get install postgresql patroni python3-etcd etcd-server";
  if (process.env.CI === "true") throw new Error(message);
  process.stderr.write(`${message}\n`);
}

const CLIENTS = 4;
/** The pause between the writes of one client, which leaves CPU time for the failover. */
const PAUSE_MS = 20;

/** Starts a PostgreSQL cluster, a hub that stores its data there, and a second full node on LMDB. */
const startHub = async (replication: Replication) => {
  const cluster = new PatroniCluster(replication);
  onTestFinished(async ({ task }) => {
    if (task.result?.state === "fail") process.stderr.write(`${cluster.lastWords}\n`);
    await cluster.stop();
  });
  await cluster.start();
  const [hub, partner] = [await createNode(), await createNode()];
  const storage = `[storage]\ntype = "postgres"\nurl = "${cluster.url}"\nsql_entries = true\n`;
  await hub.editConfig((text) => `${text}\n${storage}`);
  hub.isProcess = true;
  await Promise.all([hub.start(), partner.start()]);
  const { token } = await hub.json<{ token: string }>("invite");
  expect(await partner.run("join", token)).toMatchObject({ exitCode: 0 });
  return { cluster, hub, partner };
};

/** Starts clients that create entries without interruption, even while their requests fail. */
const startClients = (node: TestNode) => {
  const acknowledged: string[] = [];
  let isStopping = false;
  const clients = Array.from({ length: CLIENTS }, async () => {
    while (!isStopping) {
      const uuid = await node.put({ title: "under load" }).catch(() => undefined);
      if (uuid !== undefined) acknowledged.push(uuid);
      await sleep(PAUSE_MS);
    }
  });
  const stop = async (): Promise<void> => {
    isStopping = true;
    await Promise.all(clients);
  };
  onTestFinished(stop);
  const writeMore = async (): Promise<void> => {
    const enough = acknowledged.length + 40;
    await eventually(
      () => acknowledged.length,
      (count) => count >= enough,
    );
  };
  return { acknowledged, writeMore, stop };
};

const uuidsOn = async (node: TestNode): Promise<string[]> => {
  const lines = (await node.export()).split("\n").filter((line) => line !== "");
  return lines.map((line) => (JSON.parse(line) as EntryJson).uuid);
};

const uuidsIn = (cluster: PatroniCluster): Promise<string[]> => cluster.query("SELECT uuid FROM concordat.entries");

const without = (uuids: readonly string[], others: readonly string[]): string[] =>
  uuids.filter((uuid) => !others.includes(uuid));

describe.runIf(HAS_PATRONI)("a node on a Patroni cluster whose primary is killed under write load", () => {
  it("keeps running and loses no acknowledged write with synchronous replication", async () => {
    const { cluster, hub, partner } = await startHub("synchronous");
    // The partner is offline during the failover, so that only PostgreSQL can preserve the writes.
    await partner.stop();
    const clients = startClients(hub);
    await clients.writeMore();
    await cluster.killPrimary();
    await clients.writeMore();
    await clients.stop();

    // Nobody has restarted the hub. Every write was either acknowledged, or rejected without any effect.
    expect((await uuidsIn(cluster)).sort()).toEqual([...clients.acknowledged].sort());
    expect((await uuidsOn(hub)).sort()).toEqual([...clients.acknowledged].sort());
    await partner.start();
    await converge(hub, partner);
    expect((await hub.status()).rollback).toBeUndefined();
  });

  it("with asynchronous replication, recovers every write that had reached a partner", async () => {
    const { cluster, hub, partner } = await startHub("asynchronous");
    const shop = await startShop(hub, "shop-7");
    expect(await hub.run("schema", "set", "page.visits", "merge=counter")).toMatchObject({ exitCode: 0 });
    const counter = await hub.put({ kind: "page" });
    const deleted = await hub.put({ title: "deleted in the lost commits" });
    const countVisit = (): Promise<void> => hub.patch(counter, { visits: { increment: 1 } });
    await countVisit();
    const clients = startClients(hub);
    await clients.writeMore();

    await cluster.interruptReplication();
    await countVisit();
    await hub.remove(deleted);
    const lost = [
      await partner.put({ title: "from the partner" }),
      await shop.put({ title: "from the shop" }),
      await hub.put({ title: "from the hub", area: "shop-7" }),
    ];
    for (const node of [hub, partner]) for (const uuid of lost) await eventually(() => node.has(uuid), Boolean);
    await holdsItsPart(shop, partner);
    await clients.writeMore();
    await cluster.killPrimary();

    // The hub exits instead of serving older data, and the new primary really lacks the commits.
    expect(await hub.process.exited()).toBe(1);
    expect((await hub.daemon.logged("storage_failed")).msg).toContain("lost acknowledged commits");
    const survivors = await uuidsIn(cluster);
    expect(without(lost, survivors)).toEqual(lost);
    expect(survivors).toContain(deleted);
    const onPartners = [...(await uuidsOn(partner)), ...(await uuidsOn(shop))];

    // In production, a supervisor such as systemd would restart the hub. The clients resume writing before the hub has
    // caught up.
    await hub.start();
    await countVisit();
    const countBefore = clients.acknowledged.length;
    await clients.writeMore();
    await clients.stop();

    await converge(hub, partner);
    await holdsItsPart(shop, hub);
    const expected = [...onPartners, ...clients.acknowledged.slice(countBefore)];
    expect(without(expected, await uuidsIn(cluster))).toEqual([]);
    expect(await hub.has(deleted)).toBe(false);
    expect((await hub.entry(counter)).attributes.visits).toBe(3);
    await hub.daemon.logged("rollback_detected");
  });
});
