import type { SeededRandom } from "../seeded-random.js";
import { ALL_ACTS, type FaultKind, probabilitiesOf } from "./fault-profile.js";
import { drawIncident } from "./incidents.js";
import type { Plan } from "./plan.js";
import type { Edge } from "./topology.js";

/**
 * The multi-step procedures that are available in runs with sites. The other procedures depend on the default
 * workload's entries.
 */
const SITE_ACTS: readonly FaultKind[] = ["written-while-away", "backup-restored", "conflicts-settled", "imported"];

/**
 * The probability of each procedure in `SITE_ACTS`, in the seeds that include it. Half of the seeds include each
 * procedure.
 */
const ACT_PROBABILITY = 0.02;

/** The fraction of the seeds in which the items have a fixed area. */
const FIXED_SHARE = 0.4;

/** The fault classes that may lose changes. Half of the runs with sites exclude them, and must keep every write. */
export const LOSING = ["restore", "refresh-discarding", "disk-rolled-back", "disk-cloned", "backup-restored"] as const;

/**
 * Returns `plan` with one to three full nodes in a mesh, and two or three sites that each connect to at most two of the
 * full nodes. If none of the run's faults can lose changes, the run ends with an incident (a final fault scenario).
 */
export const withSites = (plan: Plan, random: SeededRandom, fixedAreas?: boolean): Plan => {
  const fullNodes = Array.from({ length: random.between(1, 3) }, (_, index) => index);
  const sites = Array.from({ length: random.between(2, 3) }, (_, index) => fullNodes.length + index);
  const edges = fullNodes.flatMap((from) => fullNodes.slice(from + 1).map((to): Edge => ({ from, to, pulls: "both" })));
  for (const site of sites)
    for (const to of new Set([site % fullNodes.length, (site + 1) % fullNodes.length]))
      edges.push({ from: site, to, pulls: "both" });
  // A site has no partners other than its full nodes.
  const excluded: readonly FaultKind[] = ["partner-added", ...(random.chance(0.5) && !plan.resumes ? LOSING : [])];
  const faults = probabilitiesOf((kind) => {
    if (excluded.includes(kind)) return 0;
    if (SITE_ACTS.includes(kind)) return random.chance(0.5) ? ACT_PROBABILITY : 0;
    return ALL_ACTS.some((act) => act === kind) ? 0 : (plan.faults[kind] ?? 0);
  });
  const nodes = fullNodes.length + sites.length;
  const { entryBytesMax: _, ...others } = plan;
  const siteFeatures = {
    belongs: random.pick(["none", "one-version", "all-versions", "all-versions"] as const),
    cascades: random.chance(0.3),
    limitsMoves: random.chance(0.3),
    changesRights: random.chance(0.4),
  };
  const incident = LOSING.every((kind) => !faults[kind]) ? drawIncident(fullNodes.length, random) : undefined;
  const incidentChangesRights = incident?.events.some((one) => one === "new-areas" || one === "retirement") === true;
  const fixesAreas = fixedAreas ?? random.chance(FIXED_SHARE);
  return {
    ...others,
    nodes,
    edges,
    faults,
    sites,
    siteFeatures: {
      ...siteFeatures,
      changesRights: siteFeatures.changesRights || incidentChangesRights,
      ...(fixesAreas && { fixesAreas }),
    },
    ...(incident && { incident }),
    callers: sites,
    automaticRefresh: Array.from({ length: nodes }, () => true),
    supplyOnly: undefined,
    pullOnly: undefined,
  };
};

/**
 * Returns a plan with sites in which a faulty site takes the place of the incident. The honest sites keep their areas,
 * and no node runs out of writer UUIDs, because the resulting forks would look like the effects of a forgery.
 */
export const withFaultySite = ({ incident: _incident, writerBudget: _budget, siteFeatures, ...plan }: Plan): Plan => ({
  ...plan,
  ...(siteFeatures && { siteFeatures: { ...siteFeatures, changesRights: false } }),
  faultySite: true,
});
