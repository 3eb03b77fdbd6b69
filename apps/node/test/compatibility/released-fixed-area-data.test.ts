import { readFileSync } from "node:fs";
import { rm } from "node:fs/promises";
import { join } from "node:path";
import { memoryClientStorage, openClient } from "@concordat/client";
import { openReplica } from "@concordat/replica";
import { lmdbStorage } from "@concordat/storage-lmdb";
import { createSync } from "@concordat/sync";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { FIXED_AREA_RELEASES } from "../released/releases.js";
import {
  FIXED_CLIENT_OPTIONS,
  FIXED_KINDS,
  FIXED_SYNC_OPTIONS,
  FIXED_UUIDS,
  linkSite,
  type StoredFixedAreas,
} from "../released/shown-fixed-areas.js";
import { unpackReleased } from "../testing/released-node.js";

const { product, order, line, southernOrder } = FIXED_UUIDS;

describe.each(FIXED_AREA_RELEASES)("fixed areas and a client's buckets stored by release %s", (release) => {
  const { rows, shownAt, storeName }: StoredFixedAreas = JSON.parse(
    readFileSync(new URL(`../released/${release}/fixed.json`, import.meta.url), "utf8"),
  );

  const unpackNode = async (name: "hub" | "shop") => {
    vi.useFakeTimers({ toFake: ["Date"], now: new Date(shownAt), shouldAdvanceTime: true });
    const directory = await unpackReleased(release, "fixed-nodes");
    onTestFinished(async () => {
      vi.useRealTimers();
      await rm(directory, { recursive: true });
    });
    return lmdbStorage(join(directory, name));
  };

  const openNode = async (name: "hub" | "shop") => {
    const db = await openReplica({ storage: await unpackNode(name), kinds: FIXED_KINDS });
    onTestFinished(() => db.close());
    return db;
  };

  it("enforces the stored rule on a node that declares no kinds", async () => {
    const hub = await openReplica({ storage: await unpackNode("hub"), rules: "domain" });
    onTestFinished(() => hub.close());
    for (const uuid of [product, order, line])
      await expect(hub.modify(uuid, { area: "south" })).rejects.toMatchObject({ code: "invalid_change" });
  });

  it("delivers the site's unsent change, and keeps the site to its areas", async () => {
    const [hub, shop] = [await openNode("hub"), await openNode("shop")];
    expect((await hub.kinds.order.get(order))?.attributes.status).toBe("open");

    onTestFinished(linkSite(hub, shop));
    await expect.poll(async () => (await hub.kinds.order.get(order))?.attributes.status).toBe("paid");
    expect(await shop.get(southernOrder)).toBeUndefined();
    for (const node of [hub, shop]) expect((await node.verify()).problems).toEqual([]);
  });

  it("reads each kind from the client's bucket, and sends the queued change", async () => {
    const shop = await openNode("shop");
    const handle = createSync(shop, { ...FIXED_SYNC_OPTIONS, replicationTimeoutMs: 0 });
    const storage = memoryClientStorage();
    await (await storage.open(storeName)).write(new Map(Object.entries(rows)), { key: "", value: undefined });
    const till = await openClient({
      ...FIXED_CLIENT_OPTIONS,
      storage,
      fetch: (url, init) => handle(new Request(url, init)),
    });
    onTestFinished(() => till.close());

    const { kinds } = till;
    const results = await Promise.all([kinds.product.query(), kinds.order.query(), kinds.line.query()]);
    expect(results.map(({ entries }) => entries)).toMatchObject([
      [{ uuid: product, attributes: { area: "all", name: "Tea" } }],
      [{ uuid: order, attributes: { area: "north", status: "paid" } }],
      [{ uuid: line, attributes: { area: "north", order, quantity: 2 } }],
    ]);
    await expect(kinds.order.modify(order, { area: "south" })).rejects.toMatchObject({ code: "invalid_change" });

    await till.sync();
    expect(till.status()).toMatchObject({ unsent: 0, rejected: [] });
    expect((await shop.kinds.line.get(line))?.attributes.quantity).toBe(2);
  });
});
