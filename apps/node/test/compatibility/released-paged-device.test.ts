// `make-paged.ts` describes the stored node and its device.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { openClient } from "@concordat/client";
import { openReplica } from "@concordat/replica";
import { lmdbStorage } from "@concordat/storage-lmdb";
import { createSync } from "@concordat/sync";
import { expect, it, onTestFinished } from "vitest";
import { loadClientStorage } from "../released/client-stores.js";
import { PAGED_RELEASES } from "../released/releases.js";
import { PAGED_CLIENT_OPTIONS, PAGED_KINDS, PAGED_PRODUCT_COUNT, PAGED_SYNC_OPTIONS } from "../released/shown-paged.js";
import { QUEUED_IMAGE } from "../released/shown-shop.js";
import { useReleasedFolder } from "../testing/released-node.js";

it.for(PAGED_RELEASES)("a device of release %s answers offline, and then delivers its writes once", async (release) => {
  const directory = await useReleasedFolder(release, "paged-node");
  const node = await openReplica({ storage: lmdbStorage(join(directory, "data")), kinds: PAGED_KINDS, area: "area" });
  onTestFinished(() => node.close());
  const route = createSync(node, PAGED_SYNC_OPTIONS);
  const device = await openClient({
    ...PAGED_CLIENT_OPTIONS,
    storage: await loadClientStorage(JSON.parse(readFileSync(join(directory, "device.json"), "utf8"))),
    fetch: (url, init) => route(new Request(url, init)),
  });
  onTestFinished(() => device.close());

  const expectCatalogue = async ({ product }: typeof device.kinds | typeof node.kinds): Promise<void> => {
    expect({
      count: await product.count(),
      sold: (await product.first({ where: { sku: "P0" } }))?.attributes.sold,
      cheapest: (await product.first({ orderBy: "price" }))?.attributes.sku,
      onShelf: await product.count({ category: "shelf 3" }),
      found: (await product.query({ search: "cocoa" })).entries.length,
    }).toEqual({ count: PAGED_PRODUCT_COUNT + 1, sold: 11, cheapest: "P1", onShelf: 214, found: 300 });
  };
  expect(device.status().unsent).toBe(4);
  await expectCatalogue(device.kinds);

  await device.sync();
  expect(device.status()).toMatchObject({ unsent: 0, rejected: [] });
  for (const { kinds } of [device, node]) await expectCatalogue(kinds);
  const cake = await node.kinds.product.first({ where: { sku: "cake" } });
  expect(new TextDecoder().decode(cake?.attributes.image?.bytes)).toBe(QUEUED_IMAGE);
  expect((await node.verify()).problems).toEqual([]);
});
