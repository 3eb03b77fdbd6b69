import type { SeededRandom } from "../seeded-random.js";
import type { ActionOf, LaterAction } from "./action.js";
import type { Plan } from "./plan.js";

/** The fraction of seeds in which removals race with writes, and the probability of a race in those seeds. */
const RACES_SHARE = 0.3;
const RACE_PROBABILITY = 0.04;

/** The time that a write needs to reach a connected partner. */
const DELIVERY_MS = 700;

/** Runs are too short for longer outages. */
const OFFLINE_MS_MAX = 60_000;

/**
 * Adds the `removal-raced` class to some plans.
 *
 * @param isPlain Whether the seed alone determines the run. Otherwise the class has the probability `asked`.
 */
export const withRemovalRaces = (plan: Plan, isPlain: boolean, asked: number, random: SeededRandom): Plan => {
  const probability = isPlain && random.chance(RACES_SHARE) ? RACE_PROBABILITY : asked;
  return { ...plan, faults: { ...plan.faults, "removal-raced": plan.sites ? 0 : probability } };
};

/**
 * Generates a sequence in which a disconnected node grants a right, and another node revokes it later. The revoking
 * node may have created the entry a second time, may never have seen the right, and may purge the removal.
 */
export const drawRemovalRace = ({ changelogMaxAgeMs, nodes }: Plan, random: SeededRandom): readonly LaterAction[] => {
  const [entry, offline] = [random.word(), random.below(nodes)];
  const online = (offline + random.between(1, nodes - 1)) % nodes;
  const write = (afterMs: number, node: number, step: ActionOf<"write-entry">["step"]): LaterAction => ({
    afterMs,
    action: { kind: "write-entry", node, entry, step },
  });
  // A node without connected partners purges its removals only after twice `changelog_max_age`.
  const purgeMs = 2 * changelogMaxAgeMs;
  const offlineMs = (purgeMs <= OFFLINE_MS_MAX && random.chance(0.7) ? purgeMs : 0) + 2 * DELIVERY_MS;
  const cutMs = 2 * DELIVERY_MS;
  const createdMs = random.chance(0.4) ? cutMs + 1 : undefined;
  return [
    ...(createdMs ? [] : [write(0, online, "create")]),
    { afterMs: cutMs, action: { kind: "partition", side: [offline], ms: offlineMs + 100, way: "both" } },
    ...(createdMs ? [write(createdMs, offline, "create"), write(createdMs, online, "create")] : []),
    write(cutMs + 100, offline, "grant"),
    ...(random.chance(0.6) ? [write(cutMs + 200, online, "grant")] : []),
    write(cutMs + 300, online, "revoke"),
    { afterMs: cutMs + offlineMs, action: { kind: "purge", node: online } },
  ];
};
