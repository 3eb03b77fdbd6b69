import { isOfFork } from "./observer.js";
import type { World } from "./world.js";

/**
 * A known gap (docs/internals/testing.md): contents may differ in this run, or lack changes that version vectors cover.
 *
 * Whether a node may continue under the server uuid of a fork that no partner can show. Either no other node has
 * changes of the lost history, or that node was refreshed, restored, or away for longer than `changelog_max_age`. Or
 * the forked node was refreshed first, gave changes of a wrong clock the right time first, reused times of the lost
 * history, or took writes although it reported the fork (docs/internals/data-model.md, section 6).
 */
export const isForkHidden = (world: World): boolean => {
  const { nodes, history, counts, forkedAtMs = 0, rightSinceMs, time } = world;
  if (history.forkedWriter === undefined || !history.hasTwoHistories) return false;
  if (history.isForkLeft || history.isForkInterleaved || history.isForkIgnored) return true;
  // Of a disk and its copy, one may keep the server uuid.
  if (nodes.filter((node) => isOfFork(node, history)).length <= (counts.has("memory-cloned") ? 1 : 0)) return false;
  const isRight = rightSinceMs > forkedAtMs;
  if (isRight && !world.hasForkWitness && !counts.has("memory-cloned")) return true;
  const untilMs = isRight ? rightSinceMs : time.nowMs;
  return counts.has("refresh-discarding") || counts.has("restore") || isOlderThanKept(world, untilMs);
};

const isOlderThanKept = ({ forkedAtMs = 0, plan }: World, untilMs: number): boolean =>
  untilMs - forkedAtMs > plan.changelogMaxAgeMs;
