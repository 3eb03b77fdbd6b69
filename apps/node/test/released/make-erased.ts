import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { Readable } from "node:stream";
import { openReplica, systemClock } from "@concordat/replica";
import { lmdbStorage } from "@concordat/storage-lmdb";
import { until } from "./make-commands.js";
import { ERASED_CUSTOMER, exchangeWrites, readBackup, type StoredErasure } from "./shown-erased.js";
import { linkSite } from "./shown-fixed-areas.js";

const DAY_MICROS = 86_400_000_000;

/**
 * Creates the full node `hub` and its site `shop` in `directory`. The hub has got a customer back from the site after a
 * restore, so the purge has erased the customer's tombstone instead of removing it. `shop.backup` has the live entry.
 */
export const makeErasedTombstone = async (directory: string): Promise<StoredErasure> => {
  let aheadMicros = 0;
  const clock = { ...systemClock, wallMicros: () => systemClock.wallMicros() + aheadMicros };
  const open = (name: string) =>
    openReplica({ storage: lmdbStorage(join(directory, name)), area: "area", clock, onDiscard: async () => {} });
  const [hub, shop] = [await open("hub"), await open("shop")];
  const { uuid, name } = ERASED_CUSTOMER;
  await hub.create({ area: "north", name: "Ada" });
  const early = await readBackup(hub);
  await hub.create({ area: "north", name }, { uuid });
  const unlink = linkSite(hub, shop);
  await until("the site has the customer", () => shop.get(uuid).catch(() => undefined));
  unlink();
  await hub.restore({ backup: Readable.from([early]), discardLocalChanges: true });
  const unlinkAgain = linkSite(hub, shop);
  await until("the hub has the customer again", () => hub.get(uuid));
  unlinkAgain();
  await exchangeWrites(hub, shop);
  writeFileSync(join(directory, "shop.backup"), await readBackup(shop));

  await hub.delete(uuid);
  for (let week = 0; week < 3; week += 1) {
    await exchangeWrites(hub, shop);
    aheadMicros += 7.5 * DAY_MICROS;
    await exchangeWrites(hub, shop);
    for (const node of [hub, shop]) await node.purge();
  }
  const stored = await readBackup(hub);
  assert(stored.includes(uuid.replaceAll("-", ""), 0, "hex"), "The tombstone has been purged.");
  assert(!stored.includes(name), "The tombstone has not been erased.");
  await Promise.all([hub.close(), shop.close()]);
  return { shownAt: new Date(clock.wallMicros() / 1_000).toISOString() };
};
