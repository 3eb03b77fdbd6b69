import { storedStates } from "../disk/stored-states.js";
import { stateProblems } from "../model/state-check.js";
import type { SimulatedNode } from "../node/simulated-node.js";
import type { World } from "./world.js";

/** Checks the stored states of a running node against the history. */
export const expectStates = (world: World, node: SimulatedNode): void => {
  if (node.replica === undefined) return;
  const [problem] = stateProblems({ states: storedStates(node.disk), ruv: node.replica.ruv() }, world.history);
  if (problem) world.violate("states", `node ${node.index}: ${problem}`);
};
