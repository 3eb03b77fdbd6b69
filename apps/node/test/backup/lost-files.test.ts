import { mkdirSync, readdirSync, renameSync, rmSync } from "node:fs";
import { connect, lmdbStorage, memoryStorage, openReplica } from "@concordat/concordat";
import { expect, it, onTestFinished } from "vitest";
import { problemsOf, startApplication } from "../testing/application-node.js";
import { dataOf } from "../testing/damaged-files.js";
import { eventually } from "../testing/eventually.js";
import { fetchOnce } from "../testing/http.js";
import type { TestNode } from "../testing/node.js";
import { createNode, createSyncedPair } from "../testing/nodes.js";
import { startShop } from "../testing/sites.js";

/** Replaces the data directory with an empty one, and waits until commands reach the node again. */
const loseFiles = async (node: TestNode): Promise<void> => {
  const data = dataOf(node);
  renameSync(data, `${data}.old`);
  rmSync(`${data}.old`, { recursive: true });
  mkdirSync(data, { recursive: true, mode: 0o700 });
  await expect.poll(() => problemsOf(node)).toContain("files-lost");
};

it("a site without its files rejects writes, is not ready, and still sends its sales", async () => {
  const hub = await createNode();
  await hub.start();
  const shop = await startShop(hub, "shop-1");
  await hub.pause(shop);
  const sale = await shop.put({ title: "unsent" });
  await loseFiles(shop);
  await expect(shop.put({ title: "too late" })).rejects.toThrow("storage_failed");
  expect((await fetchOnce({ socketPath: shop.socketPath, path: "/readyz" })).status).toBe(503);
  expect((await shop.verify()).problems).toHaveLength(1);
  expect((await shop.run("backup", "copy", "--with-identity")).stderr).toContain("identity.pem is missing");
  await hub.resume(shop);
  await eventually(() => hub.has(sale), Boolean);
});

it("a replica without its files supplies a partner, but does not pull", async () => {
  const data = dataOf(await createNode());
  const [lost, partner] = [
    await openReplica({ storage: lmdbStorage(data) }),
    await openReplica({ storage: memoryStorage() }),
  ];
  onTestFinished(() => lost.close().then(() => partner.close()));
  await lost.create({ title: "first" });
  const link = connect(lost, partner);
  await partner.waitFor(lost.token());
  link.disconnect();
  await lost.create({ title: "second" });
  rmSync(data, { recursive: true });
  await expect.poll(() => lost.status().filesLost).toBeDefined();
  connect(lost, partner);
  await partner.waitFor(lost.token());
  // The partner has nothing new, so no commit could have failed.
  await expect.poll(() => lost.status().partners[0]?.message).toBe(lost.status().filesLost);
  expect(partner.status().partners[0]?.acknowledgedRuv).toBeUndefined();
});

it("an application without its files makes backups, and keeps the earlier ones with its identity", async () => {
  const node = await createNode();
  const backup = { directory: node.directory, keep: 1, withIdentity: true };
  const list = (): string[] => readdirSync(node.directory).filter((name) => name.endsWith(".backup"));
  const { db, getDb, warnings } = await startApplication(node, { backup });
  await db.kinds.sale.create({ title: "first" });
  await eventually(list, ({ length }) => length === 1);
  await db.kinds.sale.create({ title: "second" });
  await loseFiles(node);
  expect(warnings).toContain("files_lost");
  await node.ask("POST", "/v1/admin/backups");
  await getDb.close();
  const [earlier = "", rescued = ""] = list();
  await node.json("restore", earlier, "--with-identity", "-c", "data");
  expect(await node.json("restore", rescued, "-c", "data")).toMatchObject({ entries: 2 });
});

it("a node's own refresh, restore and compaction lose no files", async () => {
  const [, node] = await createSyncedPair();
  await node.json("backup", "copy");
  for (const replace of [() => node.refresh(), () => node.json("restore", "copy"), () => node.json("compact")]) {
    await replace();
    // This checks the files at once.
    expect((await node.verify()).problems).toEqual([]);
    await node.put({ title: "afterwards" });
  }
  expect(node.daemon.stderr).not.toContain("files_lost");
});
