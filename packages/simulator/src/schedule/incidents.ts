import type { SeededRandom } from "../seeded-random.js";
import type { Action, ActionKind } from "./action.js";
import type { Plan, SiteIncident } from "./plan.js";

const FAULTS = ["clock-ahead", "clock-ahead", "clock-behind", "disk-full", "disk-full"] as const;
const EVENTS = ["new-areas", "retirement", "hub-switch", "rebuild"] as const;

const MONTH_MS = 30 * 24 * 3_600_000;

/**
 * Picks the incident (a final fault scenario) that ends a run with sites. An incident in which a site switches hubs
 * requires a second full node.
 */
export const drawIncident = (fullNodes: number, random: SeededRandom): SiteIncident => {
  const possible = EVENTS.filter((event) => fullNodes > 1 || event !== "hub-switch");
  const events = [random.pick(possible), ...(random.chance(0.3) ? [random.pick(possible)] : [])];
  return { fault: random.pick(FAULTS), at: random.chance(0.6) ? "site" : "hub", events: [...new Set(events)] };
};

/**
 * Returns the final actions of a run with an incident. First, all nodes converge. The fault then begins on one site or
 * on one of its full nodes, and the incident's events happen during the fault. Both nodes keep writing until after the
 * fault has ended.
 */
export const drawIncidentActions = (
  plan: Plan,
  incident: SiteIncident,
  atMs: number,
  random: SeededRandom,
): Action[] => {
  const site = random.pick(plan.sites ?? []);
  const hub = random.pick(plan.edges.filter(({ from }) => from === site)).to;
  const node = incident.at === "site" ? site : hub;
  const [beginMs, lastsMs] = [3_000, random.between(15_000, 40_000)];
  const actions: Action[] = [];
  const add = (afterMs: number, action: ActionKind): void => void actions.push({ atMs: atMs + afterMs, ...action });

  add(0, { kind: "incident" });
  if (incident.fault === "disk-full") add(beginMs, { kind: "disk-full", node, ms: lastsMs });
  else {
    add(beginMs, { kind: "clock-jump", node, ms: incident.fault === "clock-ahead" ? MONTH_MS : -MONTH_MS });
    add(beginMs + lastsMs, { kind: "clock-right", node });
  }
  for (const event of incident.events) {
    const eventMs = beginMs + random.between(0, lastsMs - 8_000);
    if (event === "rebuild") add(random.between(1, eventMs - 1), { kind: "photograph", node: hub });
    add(eventMs, actionOf(event, { site, hub }, random));
  }
  if (random.chance(0.3)) add(beginMs + random.between(0, lastsMs), { kind: "restart", node, downMs: 200 });
  for (let writes = random.between(12, 24); writes > 0; writes -= 1) {
    const writer = random.pick([site, site, site, hub, random.below(plan.nodes)]);
    add(random.between(1, beginMs + lastsMs + 3_000), { kind: "write", node: writer, seed: random.word() });
  }
  return actions.sort((one, other) => one.atMs - other.atMs);
};

const actionOf = (
  event: SiteIncident["events"][number],
  { site, hub }: Readonly<Record<"site" | "hub", number>>,
  random: SeededRandom,
): ActionKind => {
  switch (event) {
    case "new-areas":
      return { kind: "site-rights", node: site, seed: random.word() };
    case "retirement":
      return { kind: "site-retired", node: site, seed: random.word() };
    case "hub-switch":
      return { kind: "outage", node: hub, downMs: random.between(15_000, 40_000) };
    case "rebuild":
      return { kind: "rebuild", node: hub, downMs: random.between(100, 5_000) };
  }
};
