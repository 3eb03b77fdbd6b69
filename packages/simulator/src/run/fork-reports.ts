import { lastingState } from "@concordat/crdt";
import type { SimulatedNode } from "../node/simulated-node.js";
import { members } from "./members.js";
import { SETTINGS } from "./settings.js";
import { stateDifferences } from "./state-difference.js";
import type { World } from "./world.js";

/** Records that a node has reported a fork or a difference. Without a fork, either report is a false alarm. */
export const observeReport = (
  world: World,
  { index }: SimulatedNode,
  kind: "fork" | "difference",
  message: string,
): void => {
  world.count(`${kind}-reported`);
  world.history.isForkReported = true;
  if (world.history.forkedWriter === undefined && !world.plan.faultySite)
    world.violate("unexpected-error", `Node ${index} raised a false alarm: ${message}`);
};

/** Returns whether a reported fork explains a wrong state of the entry `uuid`, and counts the exemption if so. */
export const isOfReportedFork = (world: World, uuid: string): boolean =>
  world.history.isForkReported && world.history.forkedEntries.has(uuid) && world.exempt("fork-reported", uuid);

/** Lets every full node compare itself with each of its partners, if a fork has left a difference that nobody knows of. */
export const awaitComparisons = async (world: World): Promise<void> => {
  const { history, nodes, plan } = world;
  const isUnnoticed = (): boolean =>
    history.hasForks && !history.isForkReported && stateDifferences(members(world), lastingState).size > 0;
  if (!plan.compares && !isUnnoticed()) return;
  const { comparisonIntervalMs } = SETTINGS;
  for (const replica of world.running) replica.adjust({ comparisonIntervalMs });
  const turns = plan.compares ? 1 : Math.max(...nodes.map(({ partners }) => partners.size));
  await world.pass(2 * (turns + 1) * comparisonIntervalMs, () => history.isForkReported);
};
