import { CATALOGUE, SHOPS } from "../model/rights.js";
import type { Fields, KindName } from "../model/row.js";
import type { Write } from "../model/write.js";
import { refresh } from "../world/replication.js";
import type { World } from "../world/world.js";
import { randomValue } from "./random-value.js";
import { randomSubscriptions, setSubscriptions } from "./subscription-step.js";
import { syncTablet } from "./sync-tablet.js";
import { createEntry, recordWrites } from "./write-transaction.js";

/** Opens the cluster and the tablets, with one family of entries in each shop. */
export const setUp = async (world: World): Promise<void> => {
  const { hubs, nodes, run, sites, tablets } = world;
  const { chance } = run;
  for (const node of nodes) await node.open();
  await createEntries(world);
  if (hubs[1]) await refresh({ consumer: hubs[1], supplier: hubs[0] }, { discardLocalChanges: true });
  else run.events.add("seeds with a single hub");
  world.listPartners();
  for (const site of sites)
    await refresh({ consumer: site, supplier: site.hub ?? hubs[0] }, { discardLocalChanges: true });
  // A user can only try a forbidden write to an entry that they can read.
  if (run.uses("forbidden", 0.5)) tablets[2].rights = { ...tablets[2].rights, writes: SHOPS.slice(1) };
  for (const tablet of tablets) {
    tablet.autoSync = run.has("autoSync") && chance.is(0.7);
    tablet.network.pageBytes = run.has("pages") ? chance.pick([600, 2_000]) : undefined;
    if (run.has("subscriptions")) setSubscriptions(run, tablet, randomSubscriptions(run));
    await tablet.open();
    await syncTablet(run, tablet);
  }
};

const createEntries = async ({ hubs: [hub], run }: World): Promise<void> => {
  const writes: Write[] = [];
  await hub.transact(async (kinds) => {
    const create = (kind: KindName, fields: Fields): Promise<string> => createEntry(kinds, writes, kind, fields);
    await create("product", { area: CATALOGUE, number: 0 });
    for (const area of SHOPS.slice(0, 2)) {
      await create("customer", { area, number: 0 });
      const order = await create("order", { area, number: 0, placedAt: randomValue(run, "placedAt") });
      await create("photo", { line: await create("line", { order }) });
    }
  });
  recordWrites(run, hub, [], writes);
};
