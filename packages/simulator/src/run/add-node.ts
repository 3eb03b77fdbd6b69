import type { DiskImage } from "../disk/disk.js";
import { SimulatedNode } from "../node/simulated-node.js";
import { nodeContext } from "./node-context.js";
import type { World } from "./world.js";

/** Adds a machine that is switched off. Its disk is empty, unless `image` is given. */
export const addNode = (world: World, image?: DiskImage): SimulatedNode => {
  const node = new SimulatedNode(world.nodes.length, world.schema, nodeContext(world), image);
  world.nodes.push(node);
  return node;
};
