import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { openReplica } from "@concordat/replica";
import { lmdbStorage } from "@concordat/storage-lmdb";
import { until } from "./make-commands.js";
import { readBackup } from "./shown-erased.js";
import { linkSite } from "./shown-fixed-areas.js";
import { MOVED_KINDS, MOVED_UUIDS, type StoredMove, soldBy } from "./shown-moved.js";

/**
 * Creates the full node `hub` and its site `shop` in `directory`. Two tills have sold 3 and 2
 * of 100 items, in several boots of the site, and the last sale is unsent. The hub has moved an order out of the
 * site's area. `hub.backup` lacks that order.
 *
 * @param isDelivered Whether the site has received the move, so that it keeps the order hidden.
 */
export const makeMovedEntry = async (directory: string, isDelivered: boolean): Promise<StoredMove> => {
  const open = (name: string) =>
    openReplica({ storage: lmdbStorage(join(directory, name)), kinds: MOVED_KINDS, area: "area" });
  const { stock, order } = MOVED_UUIDS;
  const hub = await open("hub");
  let shop = await open("shop");
  await hub.kinds.stock.create({ area: "north", quantity: 100 }, { uuid: stock });
  const unlink = linkSite(hub, shop);
  await until("the site has the stock", () => shop.get(stock).catch(() => undefined));
  unlink();
  for (const count of [1, 2]) {
    for (const till of ["till 1", "till 2"]) await shop.kinds.stock.modify(stock, soldBy(till, count));
    await shop.close();
    shop = await open("shop");
  }

  const unlinkAgain = linkSite(hub, shop);
  await shop.waitUntilSent();
  writeFileSync(join(directory, "hub.backup"), await readBackup(hub));
  await shop.kinds.order.create({ area: "north", status: "open" }, { uuid: order });
  await shop.waitUntilSent();
  if (!isDelivered) unlinkAgain();
  await hub.kinds.order.modify(order, { area: "south" });
  if (isDelivered) {
    await until("the order has left the site", async () => ((await shop.get(order)) ? undefined : true));
    unlinkAgain();
  }
  await shop.kinds.stock.modify(stock, soldBy("till 1", 3));
  await Promise.all([hub.close(), shop.close()]);
  return { shownAt: new Date().toISOString() };
};
