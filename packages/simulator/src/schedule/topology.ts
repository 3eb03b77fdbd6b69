import type { SeededRandom } from "../seeded-random.js";

/** A link between two partners, including the direction in which they pull. */
export interface Edge {
  readonly from: number;
  readonly to: number;
  readonly pulls: "both" | "from" | "to";
}

export interface Topology {
  readonly edges: readonly Edge[];
  readonly supplyOnly: number | undefined;
  readonly pullOnly: number | undefined;
}

type Shape = "mesh" | "ring" | "line" | "star" | "tree";

/**
 * Generates random links that let changes travel from every node to every other node, except to a supply-only node and
 * from a pull-only node.
 */
export const drawTopology = (nodes: number, random: SeededRandom): Topology => {
  const shape: Shape = random.pick(
    nodes > 8 ? (["ring", "tree"] as const) : (["mesh", "mesh", "ring", "line", "star"] as const),
  );
  const supplyOnly = nodes > 2 && random.chance(0.12) ? 0 : undefined;
  const pullOnly = nodes > 2 && random.chance(0.12) ? nodes - 1 : undefined;
  const members = Array.from({ length: nodes }, (_, index) => index).filter(
    (at) => at !== supplyOnly && at !== pullOnly,
  );
  const edges = pairsOf(shape, members.length, random).map(([left, right]): Edge => {
    return { from: members[left] as number, to: members[right] as number, pulls: "both" };
  });
  const chords = nodes > 4 && shape !== "mesh" ? random.between(0, Math.floor(nodes / 3)) : 0;
  for (let chord = 0; chord < chords; chord += 1) {
    const from = random.pick(members);
    const to = random.pick(members);
    const isNew = from !== to && !edges.some((edge) => isBetween(edge, from, to));
    if (isNew) edges.push({ from, to, pulls: random.pick(["both", "from"] as const) });
  }
  for (const only of [supplyOnly, pullOnly]) {
    if (only === undefined) continue;
    const count = random.between(1, Math.min(2, members.length));
    const pulls = only === supplyOnly ? ("from" as const) : ("to" as const);
    for (const member of members.slice(0, count)) edges.push({ from: member, to: only, pulls });
  }
  return { edges, supplyOnly, pullOnly };
};

/**
 * Randomly selects the outbound-only nodes, no two of which are partners. At least half of the runs have no such nodes.
 */
export const drawCallers = (nodes: number, edges: readonly Edge[], random: SeededRandom): readonly number[] => {
  const callers: number[] = [];
  if (random.chance(0.5)) return callers;
  for (let node = 0; node < nodes; node += 1) {
    const isAlone = callers.every((other) => !edges.some((edge) => isBetween(edge, node, other)));
    if (isAlone && random.chance(0.5)) callers.push(node);
  }
  return callers;
};

export const isBetween = ({ from, to }: Edge, left: number, right: number): boolean =>
  (from === left && to === right) || (from === right && to === left);

const pairsOf = (shape: Shape, count: number, random: SeededRandom): (readonly [number, number])[] => {
  const pairs: (readonly [number, number])[] = [];
  for (let at = 1; at < count; at += 1) {
    if (shape === "star") pairs.push([0, at]);
    else if (shape === "tree") pairs.push([random.between(Math.max(0, Math.floor(at / 3)), at - 1), at]);
    else pairs.push([at - 1, at]);
  }
  if (shape === "ring" && count > 2) pairs.push([count - 1, 0]);
  if (shape !== "mesh") return pairs;
  for (let left = 0; left < count; left += 1) {
    for (let right = left + 2; right < count; right += 1) pairs.push([left, right]);
  }
  return pairs;
};
