import { storedStates } from "../disk/stored-states.js";
import { members } from "./members.js";
import type { World } from "./world.js";

/**
 * Checks that every member has all increments that survived on some disk.
 *
 * @param mayBeGone whether an entry is allowed to be missing altogether.
 */
export const expectCounters = (world: World, mayBeGone: (uuid: string) => boolean): void => {
  for (const node of members(world)) {
    const problem = world.counters.problemIn(storedStates(node.disk), mayBeGone);
    if (problem) world.fail("nothing-lost", `At node ${node.index}: ${problem}`);
  }
};
