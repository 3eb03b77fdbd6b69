import { SeededChance } from "./seeded-chance.js";
import type { SimulatedNode } from "./simulated-node.js";
import { settle } from "./simulated-operators.js";
import { SimulatedTopology } from "./simulated-topology.js";

/** The relative frequency of each action. */
const ACTS = {
  join: 4,
  write: 4,
  stop: 4,
  start: 5,
  renew: 6,
  rename: 2,
  promote: 1,
  recover: 1,
  die: 2,
  removeDead: 2,
  removeAny: 1,
  split: 2,
  backUp: 2,
  restore: 1,
  copy: 0.5,
  tabulate: 1,
  pullAll: 8,
} as const;

export interface SimulationOptions {
  readonly seed: number;
  readonly nodeCount: number;
  readonly steps: number;
  readonly releasedCount: number;
  /**
   * If true, all administrators are lost halfway through, during a network partition, and each side recovers
   * independently.
   */
  readonly losesAdministrators?: boolean;
}

/**
 * Applies random actions and faults to a cluster, repairs everything, and then checks the guarantees. Returns the
 * violations.
 */
export const simulate = (options: SimulationOptions): readonly string[] => problemsAtTheEnd(troubledTopology(options));

export const troubledTopology = ({
  seed,
  nodeCount,
  steps,
  releasedCount,
  losesAdministrators = false,
}: SimulationOptions): SimulatedTopology => {
  const chance = new SeededChance(seed);
  const topology = new SimulatedTopology(chance);
  const roles = ["administrator", "administrator", "writer", "reader"] as const;
  const join = (): void => topology.join(chance.pick(roles) ?? "writer");
  while (topology.nodes.length < nodeCount) join();
  for (let count = 0; count < releasedCount; count += 1) topology.addReleased();
  const does: Record<keyof typeof ACTS, () => void> = {
    join,
    write: () => topology.write(),
    stop: () => topology.stop(),
    start: () => topology.start(),
    renew: () => topology.renew(),
    rename: () => topology.rename(),
    promote: () => topology.promote(),
    recover: () => topology.recover(),
    die: () => topology.die(),
    removeDead: () => topology.removeDead(),
    removeAny: () => topology.remove(() => true),
    split: () => topology.split(),
    backUp: () => topology.backUp(),
    restore: () => topology.restore(),
    copy: () => topology.copy(),
    tabulate: () => topology.tabulate(),
    pullAll: () => topology.pullAll(),
  };
  const often = Object.entries(ACTS).flatMap(([act, weight]) => Array(weight * 2).fill(act)) as (keyof typeof ACTS)[];
  for (let step = 0; step < steps; step += 1) {
    if (losesAdministrators && step === Math.floor(steps / 2)) topology.loseAdministrators();
    does[chance.pick(often) ?? "pullAll"]();
  }
  return topology;
};

const ROUNDS_TO_CALM = 40;

export const problemsAtTheEnd = (topology: SimulatedTopology): readonly string[] => {
  topology.heal();
  let before = "";
  for (let round = 0; round < ROUNDS_TO_CALM; round += 1) {
    topology.pullAll();
    if (round < ROUNDS_TO_CALM / 2) settle(topology);
    const known = new Set(topology.up.filter(({ knowsMembership }) => knowsMembership).map(idsOf));
    const [all = ""] = known;
    // Stop once all nodes have the same statements, and the last round of pulls and repairs has added no new
    // statements.
    if (known.size === 1 && all === before) break;
    before = all;
  }
  const {
    members: [first],
    up,
  } = topology;
  if (first === undefined) return ["no member is left"];
  for (const node of up) node.write(`last word of ${node.disk.origin}`);
  const problems = () => problemsOf(topology, first);
  for (let round = 0; round < ROUNDS_TO_CALM && problems().length > 0; round += 1) topology.pullAll();
  return problems();
};

const problemsOf = (topology: SimulatedTopology, first: SimulatedNode): readonly string[] => {
  const { members, up, removed } = topology;
  return [
    ...members
      .filter((node) => idsOf(node) !== idsOf(first))
      .map(({ disk }) => `${disk.origin} has different statements`),
    ...members
      .filter(({ key }) => removed.has(key))
      .map(({ disk }) => `${disk.origin} was removed but still acts as a member`),
    ...members
      .filter(({ isInUseElsewhere }) => isInUseElsewhere)
      .map(({ disk }) => `${disk.origin} is known by another origin`),
    ...up
      .filter((node) => isLost(node, topology, removed))
      .map(({ disk }) => `${disk.origin} lost its membership without being removed`),
    ...(members.some(({ isAdministrator }) => isAdministrator) ? [] : ["no member can invite"]),
    ...missingWrites(members),
  ];
};

const idsOf = ({ disk }: SimulatedNode): string =>
  [...disk.membership.statements.values()]
    .map(({ id }) => id)
    .sort()
    .join();

const isLost = (node: SimulatedNode, { members }: SimulatedTopology, removed: ReadonlySet<string>): boolean =>
  node.knowsMembership && !members.includes(node) && !removed.has(node.key);

const missingWrites = (members: readonly SimulatedNode[]): readonly string[] => {
  const writers = members.filter(({ isReader }) => !isReader);
  return members.flatMap((node) =>
    writers
      .filter(({ disk }) => !node.disk.writes.has(`last word of ${disk.origin}`))
      .map((writer) => `${node.disk.origin} never received the write from ${writer.disk.origin}`),
  );
};
