import type { SeededRandom } from "../seeded-random.js";
import { ALL_ACTS, type FaultKind, probabilitiesOf } from "./fault-profile.js";
import type { Plan } from "./plan.js";
import type { Edge } from "./topology.js";

/** A site has no partners but its whole nodes, and acts of people name entries that it may not hold. */
const LEFT_OUT: ReadonlySet<FaultKind> = new Set([...ALL_ACTS, "partner-added", "schema-change"]);

/** Classes that may lose changes. Half of the runs have none, and are held to every write. */
export const LOSING = ["restore", "refresh-discarding", "disk-rolled-back", "disk-cloned"] as const;

/** `plan` with one to three whole nodes in a mesh, and two or three sites that call up to two of them each. */
export const withSites = (plan: Plan, random: SeededRandom): Plan => {
  const wholes = Array.from({ length: random.between(1, 3) }, (_, index) => index);
  const sites = Array.from({ length: random.between(2, 3) }, (_, index) => wholes.length + index);
  const edges = wholes.flatMap((from) => wholes.slice(from + 1).map((to): Edge => ({ from, to, pulls: "both" })));
  for (const site of sites)
    for (const to of new Set([site % wholes.length, (site + 1) % wholes.length]))
      edges.push({ from: site, to, pulls: "both" });
  const losing: readonly FaultKind[] = random.chance(0.5) ? LOSING : [];
  const faults = probabilitiesOf((kind) =>
    LEFT_OUT.has(kind) || losing.includes(kind) ? 0 : (plan.faults[kind] ?? 0),
  );
  const nodes = wholes.length + sites.length;
  const automaticRefresh = Array.from({ length: nodes }, () => true);
  const { entryBytesMax: _, ...others } = plan;
  return {
    ...others,
    nodes,
    edges,
    faults,
    sites,
    callers: sites,
    automaticRefresh,
    supplyOnly: undefined,
    pullOnly: undefined,
  };
};

/** Of the node with that index. */
export const areasOf = (site: number): { readonly reads: string[]; readonly writes: string[] } => ({
  reads: ["all", `site-${site}`],
  writes: [`site-${site}`],
});
