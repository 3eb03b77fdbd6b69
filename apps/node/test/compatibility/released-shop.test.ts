// `make-shop.ts` describes the stored nodes and the device. Version 1.5.0 stored them with compact counters off.
import { createReadStream, readFileSync } from "node:fs";
import { join } from "node:path";
import { openClient } from "@concordat/client";
import { connect, type KindReplica, openReplica } from "@concordat/replica";
import { lmdbStorage } from "@concordat/storage-lmdb";
import { createSync } from "@concordat/sync";
import { describe, expect, it, onTestFinished } from "vitest";
import { loadClientStorage } from "../released/client-stores.js";
import { loadRelease } from "../released/released-bundle.js";
import { PREVIOUS_RELEASE, SHOP_RELEASES } from "../released/releases.js";
import { linkSite } from "../released/shown-fixed-areas.js";
import {
  QUEUED_IMAGE,
  SHOP_CLIENT_OPTIONS,
  SHOP_KINDS,
  SHOP_SYNC_OPTIONS,
  SHOP_UUIDS,
  type StoredShop,
} from "../released/shown-shop.js";
import { useReleasedFolder } from "../testing/released-node.js";
import type { ReleasedSyncLibrary } from "../testing/released-program.js";

type ShopNode = KindReplica<typeof SHOP_KINDS>;

const { tea, deleted } = SHOP_UUIDS;
const BEFORE_REMOVALS = {
  area: "north",
  name: "Tea",
  note: "New",
  tags: ["hot", "offer"],
  prices: { eur: 480, usd: 520 },
};
const AFTER_REMOVALS = { area: "north", name: "Tea", tags: ["hot"], prices: { eur: 480 } };

const readTea = async (node: ShopNode) => (await node.kinds.product.get(tea))?.attributes;

describe.each(SHOP_RELEASES)("a shop stored by release %s", (release) => {
  const openNodes = async () => {
    const directory = await useReleasedFolder(release, "shop-nodes");
    const open = async (name: string): Promise<ShopNode> => {
      const node = await openReplica({ storage: lmdbStorage(join(directory, name)), kinds: SHOP_KINDS, area: "area" });
      onTestFinished(() => node.close());
      return node;
    };
    return { directory, hub: await open("hub"), second: await open("second"), shop: await open("shop") };
  };

  it("delivers the removals that await the purge, and the site's unsent sale", async () => {
    const { hub, second, shop } = await openNodes();
    expect(await Promise.all([hub, second, shop].map(readTea))).toEqual([
      { ...AFTER_REMOVALS, sold: 3 },
      { ...BEFORE_REMOVALS, sold: 3 },
      { ...AFTER_REMOVALS, sold: 13 },
    ]);
    expect(await second.get(deleted)).toBeDefined();

    onTestFinished(linkSite(hub, shop));
    onTestFinished(connect(hub, second).disconnect);
    for (const node of [hub, second, shop]) {
      await expect.poll(() => readTea(node)).toEqual({ ...AFTER_REMOVALS, sold: 13 });
      expect(await node.get(deleted)).toBeUndefined();
      expect((await node.verify()).problems).toEqual([]);
    }
  });

  it("keeps the removals when the backup is restored next to a node that lacks them", async () => {
    const { directory, hub, second } = await openNodes();
    await hub.restore({ backup: createReadStream(join(directory, "hub.backup")), discardLocalChanges: true });
    onTestFinished(connect(hub, second).disconnect);
    await second.waitFor(hub.token());
    for (const node of [hub, second]) {
      expect(await readTea(node)).toEqual({ ...AFTER_REMOVALS, sold: 3 });
      expect(await node.get(deleted)).toBeUndefined();
      expect((await node.verify()).problems).toEqual([]);
    }
  });

  const pages = release === PREVIOUS_RELEASE ? ["a new page", "a page of 2.0.0"] : ["a new page"];
  it.for(pages)("%s keeps the device's cache, and counts its queued and its retried sale once", async (page) => {
    const open = page === "a new page" ? openClient : (await loadRelease<ReleasedSyncLibrary>()).client.openClient;
    const { hub, shop } = await openNodes();
    const { stores }: StoredShop = JSON.parse(
      readFileSync(new URL(`../released/${release}/shop.json`, import.meta.url), "utf8"),
    );
    const route = createSync(shop, SHOP_SYNC_OPTIONS);
    const device = await open({
      ...SHOP_CLIENT_OPTIONS,
      storage: await loadClientStorage(stores),
      fetch: (url, init) => route(new Request(url, init)),
    });
    onTestFinished(() => device.close());
    expect((await device.kinds.product.get(tea))?.attributes).toEqual({ ...AFTER_REMOVALS, sold: 1_013 });
    expect(device.status()).toMatchObject({ unsent: 3, rejected: [{ code: "not_allowed" }] });

    for (const { id } of device.status().rejected) await device.retry(id);
    await device.sync();
    expect(device.status()).toMatchObject({ unsent: 0, rejected: [] });
    onTestFinished(linkSite(hub, shop));
    await shop.waitUntilSent();
    expect(await readTea(hub)).toEqual({ ...AFTER_REMOVALS, sold: 1_113 });
    const cake = await hub.kinds.product.first({ where: { name: "Cake" } });
    expect(new TextDecoder().decode(cake?.attributes.image?.bytes)).toBe(QUEUED_IMAGE);
  });
});
