import { type Condition, conditionOf } from "./condition.js";
import type { NodeFacts, SiteFacts } from "./health-facts.js";
import { timeText } from "./lifetime.js";
import { doing, oneWay, run, runAsAdministrator } from "./remedy.js";

const UNITS = [
  ["d", 86_400_000],
  ["h", 3_600_000],
  ["min", 60_000],
] as const;

/**
 * Formats an interval that an operator has set, without rounding it: `36 h`, `2 d`.
 *
 * @internal
 */
export const intervalText = (ms: number): string => {
  const [unit, unitMs] = UNITS.find(([, one]) => ms % one === 0) ?? ["s", 1_000];
  return `${ms / unitMs} ${unit}`;
};

/** Returns the sites that are connected to other full nodes, each with the origin of its full node. */
export const sitesOnlineElsewhere = (node: NodeFacts | undefined): ReadonlyMap<string, string> =>
  new Map(
    node?.sites?.flatMap(({ follows, isOnline, name }) =>
      isOnline && follows !== undefined && follows !== node.origin ? [[name, follows] as const] : [],
    ),
  );

/**
 * If more than this many sites are overdue, they are reported together as one condition, because the cause is probably
 * the same.
 */
const SEPARATE_MAX = 3;

/** Returns the conditions for the sites that have been offline for longer than `--expect-every` allows. */
export const silentSiteConditions = ({ administrator, sites = [] }: NodeFacts): readonly Condition[] => {
  const overdue = sites.filter(({ isOverdue }) => isOverdue);
  return overdue.length > SEPARATE_MAX ? [manySilent(overdue)] : overdue.map((site) => silent(site, administrator));
};

const silent = (
  { name, expectEveryMs = 0, follows, lastSeenAtMs }: SiteFacts,
  administrator: string | undefined,
): Condition => {
  const seen =
    lastSeenAtMs === undefined
      ? "no full node is known to have seen it"
      : `it was last seen at ${timeText(lastSeenAtMs)}${follows === undefined ? "" : ` by ${follows}`}`;
  const message = `The site ${name} is expected every ${intervalText(expectEveryMs)}, but ${seen}.`;
  return conditionOf({ origin: name }, "site-silent", message, [
    {
      when: "if the site should be running",
      steps: [doing("make-reachable", `check that ${name} is switched on and can reach a full node`, name)],
    },
    {
      when: "if the site may stay offline",
      steps: [runAsAdministrator(administrator, "members", "set", name, "--expect-every", "never")],
    },
  ]);
};

const manySilent = (overdue: readonly SiteFacts[]): Condition => {
  const subject = `${overdue.length.toLocaleString("en")} sites have been offline for longer than expected`;
  const examples = overdue.slice(0, SEPARATE_MAX).map(({ name }) => name);
  const remedy = oneWay(
    run("members"),
    doing("make-reachable", "check that the overdue sites are switched on, and that they can reach a full node"),
  );
  return {
    ...conditionOf("sites", "site-silent", `${subject}, including ${examples.join(", ")}.`, remedy),
    headline: subject,
  };
};
