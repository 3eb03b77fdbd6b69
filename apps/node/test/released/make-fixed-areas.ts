import { join } from "node:path";
import { memoryClientStorage, openClient } from "@concordat/client";
import { openReplica } from "@concordat/replica";
import { lmdbStorage } from "@concordat/storage-lmdb";
import { createSync } from "@concordat/sync";
import { until } from "./make-commands.js";
import {
  FIXED_CLIENT_OPTIONS,
  FIXED_KINDS,
  FIXED_SYNC_OPTIONS,
  FIXED_UUIDS,
  linkSite,
  type StoredFixedAreas,
} from "./shown-fixed-areas.js";

/**
 * Creates the full node `hub` and its site `shop` in `directory`. Their shared schema has fixed areas, and the site has
 * an unsent change. Returns the storage of a client of the site, which has cached entries of three kinds in one bucket,
 * and has queued another change.
 */
export const makeFixedAreas = async (directory: string): Promise<StoredFixedAreas> => {
  const open = (name: string) => openReplica({ storage: lmdbStorage(join(directory, name)), kinds: FIXED_KINDS });
  const { product, order, line, southernOrder } = FIXED_UUIDS;
  const [hub, shop] = [await open("hub"), await open("shop")];
  await hub.kinds.product.create({ name: "Tea" }, { uuid: product });
  await hub.kinds.order.create({ area: "south", status: "open" }, { uuid: southernOrder });
  const unlink = linkSite(hub, shop);
  await until("the site has the product", () => shop.get(product).catch(() => undefined));
  await shop.kinds.order.create({ status: "open" }, { uuid: order });
  await shop.kinds.line.create({ order, quantity: 1 }, { uuid: line });
  await shop.waitUntilSent();
  unlink();
  await shop.kinds.order.modify(order, { status: "paid" });

  const handle = createSync(shop, { ...FIXED_SYNC_OPTIONS, replicationTimeoutMs: 0 });
  const memory = memoryClientStorage();
  let storeName = "";
  const client = await openClient({
    ...FIXED_CLIENT_OPTIONS,
    storage: {
      open: (name) => {
        storeName ||= name;
        return memory.open(name);
      },
    },
    fetch: (url, init) => handle(new Request(url, init)),
  });
  await client.sync();
  await client.kinds.line.modify(line, { quantity: 2 });
  await client.close();
  await Promise.all([hub.close(), shop.close()]);

  const rows = Object.fromEntries(await (await memory.open(storeName)).read());
  return { shownAt: new Date().toISOString(), storeName, rows };
};
