import { isOfDisk } from "../disk/disk-error.js";
import type { SimulatedNode } from "../node/simulated-node.js";
import { SETTINGS } from "./settings.js";
import type { World } from "./world.js";

/** Restarts a node whose disk failed. Throws any other error. */
export const restartAfterDiskError = (world: World, node: SimulatedNode, error: unknown): void => {
  if (!isOfDisk(error)) throw error;
  restartSoon(world, node);
};

/** Ends the node's process after a short delay and starts it again, as a supervisor would. */
export const restartSoon = (world: World, node: SimulatedNode): void => {
  const { process } = node;
  if (process) process.isGivenUp = true;
  const [afterMs, downMs] = SETTINGS.failedDiskMs;
  world.time.after(afterMs, () => {
    if (process !== undefined && node.process === process) node.end({ unsynced: "lost", isSilent: false, downMs });
  });
};
