import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { openClient } from "@concordat/client";
import { connect, openReplica } from "@concordat/replica";
import { lmdbStorage } from "@concordat/storage-lmdb";
import { createSync } from "@concordat/sync";
import { createRecordedStorage } from "./client-stores.js";
import { until } from "./make-commands.js";
import { readBackup } from "./shown-erased.js";
import { linkSite } from "./shown-fixed-areas.js";
import {
  QUEUED_IMAGE,
  SHOP_CLIENT_OPTIONS,
  SHOP_KINDS,
  SHOP_RIGHTS,
  SHOP_SYNC_OPTIONS,
  SHOP_UUIDS,
  type StoredShop,
} from "./shown-shop.js";

/**
 * Creates the full nodes `hub` and `second` and the site `shop` in `directory`, with default settings. Returns the
 * storage of the site's device.
 *
 * - The device has sold 1 item in each of three boots of the site. The site has not sent a fourth sale of 10 items.
 * - The hub has removed an entry, a value, a set element and a map key. The removals await the purge, and `second` has
 *   not received them. `hub.backup` contains them.
 * - The device has a rejected sale of 100 items. It has queued a sale of 1,000 items, a new entry and an upload.
 */
export const makeShop = async (directory: string): Promise<StoredShop> => {
  const open = (name: string) =>
    openReplica({ storage: lmdbStorage(join(directory, name)), kinds: SHOP_KINDS, area: "area" });
  const { tea, deleted } = SHOP_UUIDS;
  const [hub, second] = [await open("hub"), await open("second")];
  let shop = await open("shop");
  await hub.kinds.product.create(
    { area: "north", name: "Tea", note: "New", tags: ["hot", "offer"], prices: { eur: 480, usd: 520 }, sold: 0 },
    { uuid: tea },
  );
  await hub.kinds.product.create({ area: "north", name: "Cocoa" }, { uuid: deleted });
  const exchangeWithSite = async (): Promise<void> => {
    const unlink = linkSite(hub, shop);
    await until("the site has the product", () => shop.get(tea).catch(() => undefined));
    await shop.waitFor(hub.token());
    await shop.waitUntilSent();
    unlink();
  };
  await exchangeWithSite();

  let allowsWrites = true;
  const createRoute = () =>
    createSync(shop, { ...SHOP_SYNC_OPTIONS, rightsOf: () => ({ ...SHOP_RIGHTS, allows: () => allowsWrites }) });
  let route: ReturnType<typeof createRoute> | undefined = createRoute();
  const { storage, readStores } = createRecordedStorage();
  const device = await openClient({
    ...SHOP_CLIENT_OPTIONS,
    storage,
    fetch: (url, init) => route?.(new Request(url, init)) ?? Promise.reject(new Error("Offline.")),
  });
  const sell = (increment: number) => device.kinds.product.modify(tea, { sold: { increment } });
  await device.sync();
  for (let boot = 0; boot < 3; boot += 1) {
    await sell(1);
    await device.sync();
    await shop.close();
    shop = await open("shop");
    route = createRoute();
  }
  await exchangeWithSite();
  const link = connect(hub, second);
  await second.waitFor(hub.token());
  link.disconnect();

  // @ts-expect-error: the releases before 3.0 remove a value with `undefined`.
  await hub.kinds.product.modify(tea, { note: undefined, tags: { remove: ["offer"] }, prices: { remove: ["usd"] } });
  await hub.kinds.product.delete(deleted);
  await exchangeWithSite();
  writeFileSync(join(directory, "hub.backup"), await readBackup(hub));

  await sell(10);
  await device.sync();
  allowsWrites = false;
  await sell(100);
  await device.sync();
  route = undefined;
  await sell(1_000);
  const cake = await device.kinds.product.create({ area: "north", name: "Cake" });
  await device.kinds.product.putFile(cake, "image", new Blob([QUEUED_IMAGE], { type: "image/png" }));
  assert.deepEqual([device.status().unsent, device.status().rejected.length], [3, 1]);
  await device.close();
  await Promise.all([hub.close(), second.close(), shop.close()]);
  return { shownAt: new Date().toISOString(), stores: await readStores() };
};
