import { SimulatedNode } from "../node/simulated-node.js";
import { SeededRandom } from "../seeded-random.js";
import { nodeContext } from "./node-context.js";
import type { World } from "./world.js";

/** Adds a clone of a site: a machine with the same disk content, index and origin. */
export const addSiteCopy = (world: World, original: SimulatedNode): SimulatedNode => {
  // A different seed prevents the two machines from generating the same UUIDs.
  const seed = SeededRandom.of(world.plan.seed, 21, world.counts.get("site-cloned") ?? 0).word();
  const context = { ...nodeContext(world), seed };
  const copy = new SimulatedNode(original.index, original.schema, context, original.disk.image());
  world.siteCopies.set(original, copy);
  return copy;
};

/** Permanently shuts down the clone of a site. Writes that it has not sent are lost. */
export const scrapSiteCopy = (world: World, original: SimulatedNode, copy: SimulatedNode): void => {
  if (world.siteCopies.get(original) !== copy) return;
  world.siteCopies.delete(original);
  copy.end({ unsynced: "lost", isSilent: false, downMs: undefined });
  world.siteWrites?.ledger.noteLoss(world.survivingStates());
};
