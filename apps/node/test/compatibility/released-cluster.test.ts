import { existsSync, readFileSync } from "node:fs";
import { rm } from "node:fs/promises";
import { join } from "node:path";
import type { EntryJson } from "@concordat/http-api/json";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { CLUSTER_RELEASES, HISTORY_RELEASES } from "../released/releases.js";
import { HQ_PORT, type ShownCluster, shownMember } from "../released/shown-cluster.js";
import { parsedLines } from "../released/shown-node.js";
import { advanceClock } from "../testing/clock-shift.js";
import { dataOf } from "../testing/damaged-files.js";
import { eventually } from "../testing/eventually.js";
import { isFree } from "../testing/free-port.js";
import { converge, TestNode } from "../testing/node.js";
import { unpackReleased } from "../testing/released-node.js";
import { holdsItsPart } from "../testing/sites.js";

const pricesOf = async (node: TestNode): Promise<Record<string, unknown>> => {
  const entries = parsedLines(await node.export()) as EntryJson[];
  const products = entries.filter(({ attributes }) => attributes.kind === "product");
  return Object.fromEntries(products.map(({ attributes }) => [attributes.sku, attributes.price]));
};

describe.each(CLUSTER_RELEASES)("a cluster stored by version %s", (release) => {
  const shown: ShownCluster = JSON.parse(
    readFileSync(new URL(`../released/${release}/cluster.json`, import.meta.url), "utf8"),
  );
  let directory: string;
  let hq: TestNode;
  let laptop: TestNode;
  let shop: TestNode;

  beforeEach(async () => {
    // Wait for the port in the stored configuration, because another test run on this machine may be using it.
    await eventually(() => isFree(HQ_PORT), Boolean);
    advanceClock(Date.parse(shown.shownAt) - Date.now());
    directory = await unpackReleased(release, "cluster");
    hq = TestNode.inDirectory(join(directory, "hq"), HQ_PORT);
    laptop = TestNode.inDirectory(join(directory, "laptop"), 0, "laptop");
    shop = TestNode.inDirectory(join(directory, "shop"), 0, "shop");
  });

  afterEach(async () => {
    await Promise.all([hq, laptop, shop].map((node) => node.destroy()));
    await rm(directory, { recursive: true });
  });

  const startAll = async (): Promise<void> => {
    for (const node of [hq, laptop, shop]) await node.start();
  };

  it.each(["hq", "laptop", "shop"] as const)(
    "the stored node %s opens with its entries, schema and members intact",
    async (name) => {
      const node = { hq, laptop, shop }[name];
      await node.start();
      expect(await shownMember(async (...args) => (await node.run(...args)).stdout)).toMatchObject(shown.nodes[name]);
      expect((await node.verify()).problems).toEqual([]);
    },
  );

  it("protects the full node against a lost data directory from its first start", async () => {
    await hq.start();
    expect(existsSync(`${hq.configFile}.member`)).toBe(true);
    await hq.stop();
    await rm(dataOf(hq), { recursive: true });
    await expect(hq.start()).rejects.toMatchObject({ code: "data_missing" });
  });

  it("delivers the offline writes, and restricts the site to its areas", async () => {
    const { salaries, order, transferred, offlineOrder, offlineNote } = shown.uuids;
    await startAll();
    await eventually(() => laptop.has(offlineOrder), Boolean);
    await eventually(() => shop.has(offlineNote), Boolean);
    await converge(hq, laptop);
    await holdsItsPart(shop, hq);
    expect((await hq.entry(order)).attributes).toEqual({ area: "shop", title: "paid", sold: 5 });
    expect([await shop.has(salaries), await shop.has(transferred)]).toEqual([false, false]);
    await expect(shop.put({ area: "all", title: "outside its area" })).rejects.toThrow(/area_not_writable/);
  });

  it("enforces the shared schema on the full node and the outbound-only node", async () => {
    await startAll();
    for (const node of [hq, laptop]) {
      const product = { kind: "product", area: "all" };
      await expect(node.put({ ...product, sku: "mate", price: "cheap" })).rejects.toThrow(/price/);
      await expect(node.put({ ...product, sku: "tea", price: 1 })).rejects.toThrow(/sku/);
    }
  });

  it("undoes the stored imports one at a time on every node, if the history has recorded them", async () => {
    await startAll();
    if (!HISTORY_RELEASES.includes(release)) {
      const before = await pricesOf(hq);
      const refusal = { exitCode: 1, stderr: expect.stringMatching(/has no record|no import to undo/) };
      expect(await hq.run("import", "--undo")).toMatchObject(refusal);
      return expect(await pricesOf(hq)).toEqual(before);
    }
    for (const prices of [{ tea: 480, coffee: 650 }, {}]) {
      expect(await hq.run("import", "--undo")).toMatchObject({ exitCode: 0 });
      for (const node of [hq, laptop, shop]) await expect.poll(() => pricesOf(node)).toEqual(prices);
    }
  });
});
