import type { SimulatedNode } from "../node/simulated-node.js";
import { Violation } from "../violation.js";
import { addNode } from "./add-node.js";
import { linkNodes } from "./partners.js";
import { refreshNode } from "./replace-content.js";
import type { World } from "./world.js";

/**
 * Creates one domain: the first node initializes it, and every other node is refreshed from a partner that has already
 * joined.
 */
export const boot = async (world: World): Promise<void> => {
  while (world.nodes.length < world.plan.nodes) addNode(world);
  await startNode(world, world.node(0));
  world.domain = world.node(0).replica?.domainUuid;
  const joined = new Set([0]);
  while (joined.size < world.nodes.length) {
    const next = nextToJoin(world, joined);
    if (next === undefined) throw new Violation("stuck", "the cluster is not connected");
    const [node, from] = next;
    await join(world, node, from);
    joined.add(node.index);
  }
  world.hasBooted = true;
  for (const edge of world.edges) linkNodes(world, edge);
  for (const node of world.nodes) node.setPartners();
  await world.settle();
};

const nextToJoin = (world: World, joined: ReadonlySet<number>): readonly [SimulatedNode, SimulatedNode] | undefined => {
  for (const { from, to, pulls } of world.edges) {
    if (pulls !== "to" && joined.has(to) && !joined.has(from)) return [world.node(from), world.node(to)];
    if (pulls !== "from" && joined.has(from) && !joined.has(to)) return [world.node(to), world.node(from)];
  }
  return undefined;
};

const startNode = async (world: World, node: SimulatedNode): Promise<void> => {
  node.start();
  await world.settle();
  while (node.replica === undefined) if (!(await world.step())) throw new Violation("stuck", "a node failed to start");
};

const join = async (world: World, node: SimulatedNode, from: SimulatedNode): Promise<void> => {
  await startNode(world, node);
  linkNodes(world, { from: node.index, to: from.index, pulls: "from" });
  from.partners.delete(node.index);
  node.setPartners();
  const isDone = await world.until(refreshNode(world, node, from.origin), `the first refresh of node ${node.index}`);
  if (!isDone) throw new Violation("stuck", `node ${node.index} was not refreshed`);
};
