// Tests nodes that start without their data, as after a boot without the data volume.
import { existsSync } from "node:fs";
import { copyFile, mkdir, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { expect, it } from "vitest";
import { dataOf } from "../testing/damaged-files.js";
import { eventually } from "../testing/eventually.js";
import { freePort } from "../testing/free-port.js";
import type { TestNode } from "../testing/node.js";
import { createNode, createSyncedPair } from "../testing/nodes.js";
import { joinShop, shopToken, startHeadquarters } from "../testing/sites.js";

const memberFileOf = ({ configFile }: TestNode): string => `${configFile}.member`;

/** Leaves an empty mount point in the place of the data directory. */
const unmount = async (node: TestNode): Promise<void> => {
  await rm(dataOf(node), { recursive: true });
  await mkdir(dataOf(node), { mode: 0o700 });
};

const expectNoStart = async (node: TestNode): Promise<void> => {
  await expect(node.start()).rejects.toMatchObject({ code: "data_missing", exitCode: 78 });
  const { findings } = JSON.parse((await node.run("doctor", "--json")).stdout);
  expect(findings).toMatchObject([{ code: "data-missing" }]);
};

/** Returns a shop that has joined, but has never been started. */
const joinedShop = async () => {
  const hub = await createNode();
  await hub.start();
  return { hub, shop: await joinShop(hub, "shop-7") };
};

it("a node that has never replicated starts with a new database", async () => {
  const node = await createNode();
  await node.start();
  await node.put({ title: "experiment" });
  await node.stop();
  await unmount(node);
  await node.start();
  expect(existsSync(memberFileOf(node))).toBe(false);
});

it("neither end of a join starts on an empty mount point, or creates anything there", async () => {
  const { hub, shop } = await joinedShop();
  await hub.stop();
  for (const node of [hub, shop]) {
    await unmount(node);
    await expectNoStart(node);
    expect(await readdir(dataOf(node))).toEqual([]);
  }
});

it("a member does not start with the database that a failed join has left, but can still join", async () => {
  const { hub, shop } = await joinedShop();
  await unmount(shop);
  // The name is still taken.
  expect((await shop.run("join", await shopToken(hub, "shop-7"))).exitCode).not.toBe(0);
  await expectNoStart(shop);
  await hub.json("members", "remove", "shop-7");
  await shop.json("join", await shopToken(hub, "shop-7"));
  await shop.start();
});

it("an empty member file protects a node, and deleting the file allows an empty start", async () => {
  const { shop } = await joinedShop();
  await writeFile(memberFileOf(shop), "");
  await unmount(shop);
  await expectNoStart(shop);
  await rm(memberFileOf(shop));
  await shop.start();
});

it("a node with partners in its configuration is protected, and is refreshed if it keeps its identity", async () => {
  const [a, b] = await createSyncedPair();
  await b.stop();
  await b.loseDatabase();
  await b.start();
  await b.linkIs(a, "in-sync");
  await b.stop();
  await unmount(b);
  await expectNoStart(b);
});

it("a member file follows a new origin, and is ignored by a node with another origin", async () => {
  const [a, b] = await startHeadquarters();
  const origin = `repl://localhost:${await freePort()}`;
  await a.json("members", "rename", b.origin, origin);
  await eventually(
    () => readFile(memberFileOf(b), "utf8").catch(() => ""),
    (text) => text.includes(origin),
  );
  const clone = await createNode();
  await copyFile(memberFileOf(b), memberFileOf(clone));
  await unmount(clone);
  await clone.start();
});

it("init creates a new node where a member has been deleted", async () => {
  const { hub } = await joinedShop();
  await hub.stop();
  for (const path of [dataOf(hub), hub.configFile]) await rm(path, { recursive: true });
  await hub.json("init", "--origin", hub.origin);
  await hub.start();
});
