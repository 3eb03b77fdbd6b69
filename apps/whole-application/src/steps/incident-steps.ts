// The steps in which a node confirms a tablet's writes, and those writes never reach the cluster from that node.
import { pull, refresh } from "../world/replication.js";
import type { RunContext } from "../world/run-context.js";
import type { Tablet } from "../world/tablet.js";
import type { TestNode } from "../world/test-node.js";
import { HUB_RIGHTS, type World } from "../world/world.js";
import { syncTablet } from "./sync-tablet.js";
import { writeTransaction } from "./write-transaction.js";

/** Lets a tablet sell at a node whose writes will be lost. */
const sellAtDeadEnd = async (run: RunContext, tablet: Tablet, node: TestNode): Promise<void> => {
  node.isDeadEnd = true;
  tablet.roamTo(node);
  for (let count = run.chance.below(3); count > 0; count -= 1) await writeTransaction(run, tablet);
  run.log(() => `${tablet.name} syncs with ${node.name}, whose writes will be lost`);
  await syncTablet(run, tablet);
};

/** Destroys a shop's computer after it has confirmed sales. A backup or a copy from the hub replaces it. */
export const replaceSite = async (world: World): Promise<void> => {
  const { hubs, run, sites, tablets } = world;
  const position = run.chance.below(sites.length);
  const [site, tablet] = [sites[position] as TestNode, tablets[position] as Tablet];
  const hub = site.hub ?? hubs[0];
  const hasBackup = run.chance.is(0.5);
  run.log(() => `${site.name} sends its writes, and will be replaced from ${hasBackup ? "a backup" : hub.name}`);
  await pull({ consumer: hub, supplier: site });
  // A waiting write would need the site's own copy.
  if ((await hub.reviewConflicts()).some(({ kind }) => kind === "waiting")) return;
  const backup = hasBackup ? await site.backUp() : undefined;

  const spare = world.createSpare(site);
  await sellAtDeadEnd(run, tablet, site);
  await site.close();
  await spare.open();
  world.replace(site, spare);
  if (backup) await spare.restore(backup);
  else await refresh({ consumer: spare, supplier: hub }, { discardLocalChanges: true });
  run.log(() => `${tablet.name} syncs with ${tablet.server.name}, after the replacement`);
  await syncTablet(run, tablet);
};

/** Lets a tablet sell while an unrelated, empty cluster refuses it, and return to its own. */
export const visitOtherCluster = async (world: World): Promise<void> => {
  const { hubs, run, tablets } = world;
  const tablet = run.chance.pick(tablets);
  // A device that has never synced belongs to no database yet.
  if (!tablet.db.status().hasData) return;
  const home = tablet.isAtWrongSite ? hubs[0] : tablet.server;
  const other = world.createNode("other-cluster", "hub", HUB_RIGHTS);
  other.isForeign = true;
  await other.open();
  await sellAtDeadEnd(run, tablet, other);
  tablet.roamTo(home);
  await other.close();
  run.log(() => `${tablet.name} returns to ${home.name}`);
  await syncTablet(run, tablet);
};
