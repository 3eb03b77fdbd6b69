import { isOfFork } from "./observer.js";
import type { World } from "./world.js";

/** Returns whether an undetected fork explains a wrong state of the entry `uuid`, and counts the exemption if so. */
export const isHiddenByFork = (world: World, uuid: string): boolean =>
  world.history.forkedEntries.has(uuid) && isForkHidden(world) && world.exempt("fork-hidden", uuid);

/**
 * Returns whether the run may have a fork that cannot be detected. This gap is known (docs/limitations.md):
 * the nodes may then differ, or lack changes that their version vectors cover.
 *
 * A fork goes undetected if no partner can reveal it. Either no other node has changes from the lost history, or the
 * node that had them was refreshed, restored, or offline for longer than `changelog_max_age`.
 *
 * A fork also goes undetected if, before it is found, the forked node is refreshed or corrects timestamps from a wrong
 * clock. The same gap applies if that node reuses timestamps from the lost history, or accepts writes after reporting
 * the fork (packages/replica/src/lineage/README.md).
 */
export const isForkHidden = (world: World): boolean => {
  const { nodes, history, counts, forkedAtMs = 0, rightSinceMs, time } = world;
  // A run with sites records its writes in a ledger that has no change IDs, so assume that both branches of the fork
  // have changes.
  const hasTwoHistories = world.siteWrites !== undefined || history.hasTwoHistories;
  if (history.forkedWriter === undefined || !hasTwoHistories) return false;
  if (history.isForkLeft || history.isForkInterleaved || history.isForkIgnored) return true;
  // After a running machine was cloned, one of the two nodes may keep the server UUID.
  if (nodes.filter((node) => isOfFork(node, history)).length <= (counts.has("memory-cloned") ? 1 : 0)) return false;
  const isRight = rightSinceMs > forkedAtMs;
  if (isRight && !world.hasForkWitness && !counts.has("memory-cloned")) return true;
  const untilMs = isRight ? rightSinceMs : time.nowMs;
  return counts.has("refresh-discarding") || counts.has("restore") || isOlderThanKept(world, untilMs);
};

const isOlderThanKept = ({ forkedAtMs = 0, plan }: World, untilMs: number): boolean =>
  untilMs - forkedAtMs > plan.changelogMaxAgeMs;
