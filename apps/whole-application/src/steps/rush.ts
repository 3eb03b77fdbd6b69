import { Chance } from "../world/chance.js";
import { pull } from "../world/replication.js";
import { turns } from "../world/test-clock.js";
import type { World } from "../world/world.js";
import { writeTransaction } from "./write-transaction.js";

/** The fraction of the steps that a rush follows, if the sites have the same hub. */
const RUSH_SHARE = 0.08;

/** A site's stream reaches the hub's write lock within this many turns of the event loop. */
const STREAM_TURNS = 20;

/** Sometimes lets both sites write, and makes their streams wait for the hub's write lock together. */
export const maybeRush = async ({ run, sites }: World): Promise<void> => {
  const hub = sites[0]?.hub;
  if (!run.has("rush") || hub === undefined || sites.some((site) => site.hub !== hub)) return;
  // The rush has its own random numbers, so that the steps without a rush stay the same.
  if (!new Chance(`${run.plan.seed} ${run.step} rush`).is(RUSH_SHARE * run.plan.intensity.rush)) return;
  const links = sites.map((supplier) => ({ consumer: hub, supplier }));
  run.log(() => `${hub.name} pulls from each site`);
  for (const link of links) await pull(link);
  for (const site of sites) await writeTransaction(run, site);
  run.log(() => `${hub.name} pulls from both sites at once`);
  run.events.add("rushes");
  const busy = hub.db.transact(() => turns(STREAM_TURNS));
  await Promise.all([busy, ...(run.chance.is(0.5) ? links : links.toReversed()).map((link) => pull(link))]);
};
