import type { Conflict, ConflictResolution } from "@concordat/replica";
import { storedStates } from "../../disk/stored-states.js";
import { isProduct } from "../../model/product-ledger.js";
import type { Rewrites } from "../../model/rewrites.js";
import type { SimulatedNode } from "../../node/simulated-node.js";
import type { ActionOf } from "../../schedule/action.js";
import { SeededRandom } from "../../seeded-random.js";
import { isNothingToDo } from "../../workload.js";
import type { World } from "../world.js";

/**
 * Resolves a random conflict, or all conflicts with the same cause, using one of the conflict's available resolutions.
 * The simulator's history does not record the resulting content, which is checked by `resolutions.property.test.ts` in the
 * replica package instead.
 */
export const settle = (world: World, node: SimulatedNode, { seed }: ActionOf<"settle">): boolean => {
  const { replica, process, index } = node;
  const { history } = world;
  if (replica === undefined || process === undefined || index === world.plan.pullOnly) return false;
  const random = SeededRandom.of(seed);
  process.writes += 1;
  const settling = async (): Promise<void> => {
    const { conflicts } = await replica.conflicts({ limit: 1_000 });
    const offering = conflicts.filter(({ resolutions, uuid }) => resolutions.length > 0 && !isProduct(uuid));
    if (offering.length === 0) return;
    const { id, cause = id, losers, resolutions } = random.pick(offering);
    const asked = random.chance(0.3) ? cause : id;
    history.untoldCopies += 1;
    const action = random.pick(resolutions);
    for (const one of conflicts)
      if (one.id === asked || one.cause === asked) addRewrites(history.rewrites, one, action);
    const resolving = replica.resolveConflict(asked, { action, loser: random.below(losers.length) });
    const { changeId } = await resolving.finally(() => {
      if (node.process === process) history.untoldCopies -= 1;
    });
    for (const { uuid, createdAt, conflictOf } of storedStates(node.disk))
      if (createdAt.ts === changeId?.ts) history.rewrites.entries.add(conflictOf ?? uuid);
    world.count("conflicts-settled");
  };
  const done = settling().finally(() => {
    process.writes -= 1;
  });
  world.watch(`resolving a conflict at node ${index}`, done, isNothingToDo);
  return true;
};

/** Records the attributes or entries that resolving `conflict` with `action` writes. */
const addRewrites = (rewrites: Rewrites, conflict: Conflict, action: ConflictResolution["action"]): void => {
  const { attribute, losers, target, winner } = conflict;
  if (action === "bring-back" && target) rewrites.entries.add(target.uuid);
  for (const { uuid } of winner ? [winner, ...losers] : losers) {
    if (attribute !== undefined) rewrites.addAttribute(uuid, attribute);
    else if (action === "keep-winner") rewrites.confirmedDeletions.add(uuid);
    else rewrites.entries.add(uuid);
  }
};
