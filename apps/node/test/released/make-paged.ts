import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { openClient } from "@concordat/client";
import { openReplica } from "@concordat/replica";
import { lmdbStorage } from "@concordat/storage-lmdb";
import { createSync } from "@concordat/sync";
import { createRecordedStorage } from "./client-stores.js";
import {
  describeProduct,
  PAGED_CLIENT_OPTIONS,
  PAGED_KINDS,
  PAGED_PRODUCT_COUNT,
  PAGED_SYNC_OPTIONS,
} from "./shown-paged.js";
import { QUEUED_IMAGE } from "./shown-shop.js";

/**
 * Creates a node with a catalogue in `directory/data`, and stores the rows of its device in `directory/device.json`.
 * Both have searched the catalogue. The device has sold 1 item of "P0". It has queued a sale of 10 more, a price of 5
 * for "P1", the new product "cake" and its upload.
 */
export const makePagedDevice = async (directory: string): Promise<void> => {
  const node = await openReplica({ storage: lmdbStorage(join(directory, "data")), kinds: PAGED_KINDS, area: "area" });
  await node.transact(async ({ kinds }) => {
    for (let number = 0; number < PAGED_PRODUCT_COUNT; number += 1) await kinds.product.create(describeProduct(number));
  });
  const route = createSync(node, PAGED_SYNC_OPTIONS);
  const { storage, readStores } = createRecordedStorage();
  const device = await openClient({
    ...PAGED_CLIENT_OPTIONS,
    storage,
    fetch: (url, init) => route(new Request(url, init)),
  });
  const { product } = device.kinds;
  const find = async (sku: string) => (await product.first({ where: { sku } }))?.uuid ?? assert.fail(sku);
  await device.sync();
  await product.modify(await find("P0"), { sold: { increment: 1 } });
  await device.sync();
  for (const reader of [node.kinds.product, product]) await reader.query({ search: "cocoa", limit: 20 });

  await product.modify(await find("P0"), { sold: { increment: 10 } });
  await product.modify(await find("P1"), { price: 5 });
  const cake = await product.create({ area: "north", sku: "cake", name: "Cake" });
  await product.putFile(cake, "image", new Blob([QUEUED_IMAGE], { type: "image/png" }));
  assert.equal(device.status().unsent, 4);
  await device.close();
  await node.close();
  writeFileSync(join(directory, "device.json"), JSON.stringify(await readStores()));
};
