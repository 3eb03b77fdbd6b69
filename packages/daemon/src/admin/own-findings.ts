import type { NodeFindings } from "@concordat/cluster/internal";
import type { NodeMembership } from "@concordat/cluster/node";
import type { NodeStatus } from "./node-status.js";
import { ownWorst } from "./own-worst.js";
import { reportedCondition } from "./site-json.js";

/**
 * Derives what a node reports to the other members from its status.
 *
 * @param file the argument that this node's commands need for `-c`
 */
export const ownFindings = (
  status: () => NodeStatus,
  membership: () => NodeMembership | undefined,
  file: string | undefined,
): NodeFindings => {
  const isSite = (name: string): boolean => membership()?.service.sites.some(({ origin }) => origin === name) === true;
  return {
    worst: () => ownWorst(status().conditions ?? [], isSite),
    conditions: () => (status().conditions ?? []).map((one) => reportedCondition(one, file)),
  };
};

/** Returns whether the node is still waiting for its initial data. */
export const awaitsData = ({ conditions = [] }: NodeStatus): boolean =>
  conditions.some(
    ({ code, severity }) => severity === "unready" && (code === "nothing-pulled" || code === "refreshing"),
  );
