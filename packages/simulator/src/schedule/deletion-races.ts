import type { SeededRandom } from "../seeded-random.js";
import type { ActionOf, LaterAction } from "./action.js";
import type { Plan } from "./plan.js";

/** The fraction of seeds in which deletions race with writes, and the probability of a race in those seeds. */
const RACES_SHARE = 0.2;
const RACE_PROBABILITY = 0.03;

/** The time that a write needs to reach a connected partner. */
const DELIVERY_MS = 700;

/** Runs are too short for longer outages. */
const OFFLINE_MS_MAX = 60_000;

/**
 * Adds the `deletion-raced` class to some plans.
 *
 * @param isPlain Whether the seed alone determines the run. Otherwise the class has the probability `asked`.
 */
export const withDeletionRaces = (plan: Plan, isPlain: boolean, asked: number, random: SeededRandom): Plan => {
  const probability = isPlain && random.chance(RACES_SHARE) ? RACE_PROBABILITY : asked;
  return { ...plan, faults: { ...plan.faults, "deletion-raced": probability } };
};

/** Generates a sequence in which one node deletes an entry while another node changes or restores it. */
export const drawDeletionRace = (plan: Plan, random: SeededRandom): readonly LaterAction[] => {
  const entry = random.word();
  const write: Write = (afterMs, node, step) => ({ afterMs, action: { kind: "write-entry", node, entry, step } });
  if (entry % 2 === 1) return drawRestoreRace(plan, random, write);
  return plan.sites ? lateEdit(plan, random.pick(plan.sites), write) : drawSplitWrite(plan, random, write);
};

type Write = (afterMs: number, node: number, step: ActionOf<"write-entry">["step"]) => LaterAction;

/**
 * Two nodes create the same UUID. A node with both creations changes the entry, while a node with only the first
 * creation deletes it.
 */
const drawSplitWrite = (plan: Plan, random: SeededRandom, write: Write): readonly LaterAction[] => {
  const relays = Array.from({ length: plan.nodes }, (_, node) => node).filter(
    (node) => partnersOf(plan, node).length > 1,
  );
  const first = relays.length > 0 ? random.pick(relays) : 0;
  const [second = first, deleter = first] = partnersOf(plan, first);
  return [
    partition(0, second, DELIVERY_MS + 1),
    write(1, first, "create"),
    write(50, second, "create"),
    partition(DELIVERY_MS, deleter, random.between(3, 6) * DELIVERY_MS),
    write(3 * DELIVERY_MS, random.pick([first, second]), "change"),
    write(3 * DELIVERY_MS, deleter, "delete"),
  ];
};

/**
 * One of two disconnected nodes deletes an entry and restores it. The other node usually deletes the entry, and often
 * purges it before the nodes meet again.
 */
const drawRestoreRace = (plan: Plan, random: SeededRandom, write: Write): readonly LaterAction[] => {
  const offline = plan.sites ? random.pick(plan.sites) : random.below(plan.nodes);
  const partners = partnersOf(plan, offline);
  const online = partners[0] ?? offline;
  const [restorer, other] = random.chance(0.7) ? [offline, online] : [online, offline];
  const offlineMs = random.chance(0.5) ? outageMsOf(plan) : 2 * DELIVERY_MS;
  return [
    write(0, offline, "create"),
    partition(DELIVERY_MS, offline, offlineMs),
    write(DELIVERY_MS + 1, restorer, "delete"),
    write(DELIVERY_MS + 200, restorer, "restore"),
    write(DELIVERY_MS + random.pick([100, 300, 300]), other, random.chance(0.75) ? "delete" : "change"),
    ...partners.map((node): LaterAction => ({ afterMs: offlineMs, action: { kind: "purge", node } })),
  ];
};

/** An offline site changes an entry that its hub deletes. The site often returns after the purge. */
const lateEdit = (plan: Plan, site: number, write: Write): readonly LaterAction[] => {
  const hubs = partnersOf(plan, site);
  const offlineMs = outageMsOf(plan);
  return [
    write(0, site, "create"),
    partition(DELIVERY_MS, site, offlineMs),
    write(DELIVERY_MS + 1, hubs[0] ?? 0, "delete"),
    write(DELIVERY_MS + 1, site, "change"),
    { afterMs: 2 * DELIVERY_MS, action: { kind: "outage", node: site, downMs: offlineMs } },
    ...hubs.map((node): LaterAction => ({ afterMs: offlineMs, action: { kind: "purge", node } })),
  ];
};

/** Returns the length of an outage that outlasts the purge, if the run is long enough for one. */
const outageMsOf = ({ changelogMaxAgeMs }: Plan): number => {
  // A node without other full nodes purges its deletions only after twice `changelog_max_age`.
  const purgeMs = 2 * changelogMaxAgeMs;
  return (purgeMs <= OFFLINE_MS_MAX ? purgeMs : 0) + 2 * DELIVERY_MS;
};

const partition = (afterMs: number, node: number, ms: number): LaterAction => ({
  afterMs,
  action: { kind: "partition", side: [node], ms, way: "both" },
});

const partnersOf = ({ edges }: Plan, node: number): number[] =>
  edges.filter(({ from, to }) => from === node || to === node).map(({ from, to }) => (from === node ? to : from));
