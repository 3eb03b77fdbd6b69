import type { SeededRandom } from "../seeded-random.js";
import type { LaterAction } from "./action.js";
import type { Plan } from "./plan.js";

/** The fraction of the seeds with sites that have rushes, and the probability of a rush in those seeds. */
const RUSHES_SHARE = 0.7;
const RUSH_PROBABILITY = 0.07;

/** How long a rush stalls the disks. A site's write needs less time to reach its hub. */
export const STALL_MS = 700;

/** The fraction of the rushes in which a hub crashes during its next commits, if the run has crashes. */
const CRASH_SHARE = 0.25;

/**
 * Adds the `rush` class to some plans with sites.
 *
 * @param isDrawn Whether the seed decides. Otherwise the class has the probability `asked`.
 */
export const withRushes = (plan: Plan, isDrawn: boolean, asked: number, random: SeededRandom): Plan => {
  const rush = isDrawn && plan.sites && random.chance(RUSHES_SHARE) ? RUSH_PROBABILITY : asked;
  return { ...plan, faults: { ...plan.faults, rush } };
};

/**
 * Generates a sequence in which every node writes while the disks of the full nodes are stalled. Each hub's own write
 * holds its write lock, so the streams of its sites wait together, and can share a commit.
 */
export const drawRush = ({ faults, nodes, sites = [] }: Plan, random: SeededRandom): readonly LaterAction[] => {
  const hubs = Array.from({ length: nodes }, (_, node) => node).filter((node) => !sites.includes(node));
  const write = (afterMs: number, node: number): LaterAction => ({
    afterMs,
    action: { kind: "write", node, seed: random.word() },
  });
  const wave = (afterMs: number): LaterAction[] => [
    ...hubs.map((node): LaterAction => ({ afterMs, action: { kind: "disk-stall", node, ms: STALL_MS } })),
    ...hubs.map((node) => write(afterMs, node)),
    ...sites.map((node) => write(afterMs + 10, node)),
  ];
  // A site's first stream after a restart shares no commit, so a single wave often has nothing to share.
  const actions = [...wave(0), ...wave(2 * STALL_MS)];
  const unsynced = random.pick(["lost", "kept"] as const);
  if (faults[`crash-unsynced-${unsynced}`] > 0 && random.chance(CRASH_SHARE)) {
    const crash = { kind: "crash", inThe: "commit", afterEffects: 1, downMs: 100, isSilent: false } as const;
    actions.push({ afterMs: 3 * STALL_MS - 1, action: { ...crash, node: random.pick(hubs), unsynced } });
  }
  return actions;
};
