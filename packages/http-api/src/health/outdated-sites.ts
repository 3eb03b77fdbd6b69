import type { ReplicaStatus } from "@concordat/replica";
import { type Condition, conditionOf } from "./condition.js";
import type { NodeFacts } from "./health-facts.js";
import { doing, oneWay } from "./remedy.js";

/** If more than this many sites are outdated, they are reported together as one condition. */
const SEPARATE_MAX = 3;

/** Matches the Concordat versions that do not support history. */
const WITHOUT_HISTORY = /^0\.[0-4]\./;

/** Returns the condition for a node whose version does not support history. */
export const historyUnsupported = (origin: string): Condition => {
  const message = `${origin} runs a version without history, so its writes are not recorded and cannot be reverted.`;
  const remedy = oneWay(doing("replace-program", `upgrade Concordat on ${origin}`, origin));
  return conditionOf({ origin }, "history-unsupported", message, remedy);
};

/**
 * Returns the conditions for the sites whose version does not support history. This includes sites that are offline or
 * connected to another node.
 *
 * @param known the conditions that this node has derived from its own links
 */
export const outdatedSiteConditions = (
  { history }: ReplicaStatus,
  { sites = [] }: NodeFacts,
  known: readonly Condition[],
): readonly Condition[] => {
  if (!history?.enabled) return [];
  const said = new Set(known.flatMap(({ code, partner }) => (code === "history-unsupported" ? [partner] : [])));
  const names = sites.flatMap(({ name, version = "" }) =>
    WITHOUT_HISTORY.test(version) && !said.has(name) ? [name] : [],
  );
  if (names.length <= SEPARATE_MAX) return names.map(historyUnsupported);
  const examples = names.slice(0, SEPARATE_MAX).join(", ");
  const message = `${names.length.toLocaleString("en")} sites, including ${examples}, run a version without history, so their writes are not recorded and cannot be reverted.`;
  const remedy = oneWay(doing("replace-program", "upgrade Concordat on the sites that run version 0.4"));
  return [conditionOf("sites", "history-unsupported", message, remedy)];
};
