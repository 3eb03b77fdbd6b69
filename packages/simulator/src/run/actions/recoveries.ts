import type { ChangeId } from "@concordat/crdt";
import { type DiscardedEntry, type Replica, recoverDiscarded } from "@concordat/replica";
import { storedStates } from "../../disk/stored-states.js";
import { possibleCopy, possibleRecovery } from "../../model/possible-recovery.js";
import { isProduct } from "../../model/product-ledger.js";
import type { SimulatedNode } from "../../node/simulated-node.js";
import type { ActionOf } from "../../schedule/action.js";
import { isNothingToDo } from "../../workload.js";
import type { World } from "../world.js";

/** The maximum number of discarded entries that one recovery processes. */
const RECOVERED_MAX = 12;

/** Recovers, on `node`, the entries that refreshes and restores have discarded. No entry may exist twice afterwards. */
export const recover = (world: World, node: SimulatedNode, { times }: ActionOf<"recover">): boolean => {
  const { replica, process, index } = node;
  const isPlain = index !== world.plan.pullOnly && world.isInDomain(node) && !world.history.hasForks;
  const discarded = world.nodes
    .flatMap((other) => [...(other.process?.exported.values() ?? [])].flat())
    .filter(({ uuid, conflictOf }) => !isProduct(conflictOf ?? uuid));
  if (replica === undefined || process === undefined || !isPlain || discarded.length === 0) return false;
  process.writes += 1;
  const recovering = async (): Promise<void> => {
    for (let time = 0; time < times; time += 1)
      for (const entry of discarded.slice(-RECOVERED_MAX)) await recoverOne(world, node, replica, entry);
    world.count("discarded-recovered");
  };
  const done = recovering().finally(() => {
    process.writes -= 1;
  });
  world.watch(`a recovery at node ${index}`, done, isNothingToDo);
  return true;
};

const recoverOne = async (
  world: World,
  node: SimulatedNode,
  replica: Replica,
  discarded: DiscardedEntry,
): Promise<void> => {
  for (const change of possibleRecovery(discarded, world.history)) world.history.allow(change);
  // The history has the corrected changes only under their old IDs, so it cannot tell which of them are recovered.
  if (world.history.restamps.entries.has(discarded.uuid)) world.history.rewrites.entries.add(discarded.uuid);
  world.history.untoldCopies += 1;
  const recovering = replica.transact((transaction) => recoverDiscarded(transaction, discarded.state));
  const { changeId } = await recovering.finally(() => {
    if (node.process !== undefined) world.history.untoldCopies -= 1;
  });
  if (changeId === undefined) return;
  // An entry whose timestamp is ahead of this node's clock is recovered as a new entry.
  const copy = storedStates(node.disk).find(({ createdAt }) => isSame(createdAt, changeId));
  world.history.allow(possibleCopy(discarded, changeId, node.index, copy?.uuid));
};

const isSame = (left: ChangeId, right: ChangeId): boolean => left.ts === right.ts && left.server === right.server;
