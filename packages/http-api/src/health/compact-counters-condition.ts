import type { ReplicaStatus } from "@concordat/replica";
import { type Condition, conditionOf } from "./condition.js";
import { oneWay, run, runOn } from "./remedy.js";

/** The command is forced, because some sites may be offline, and the cluster has had the setting before. */
const COMMAND = ["enable-compact-counters", "--force"] as const;

/** Reports a full node that was restored to a time before its sites received compact counters. */
export const compactCountersConditions = (status: ReplicaStatus): readonly Condition[] => {
  const [first, ...others] = status.sitesAwaitingCompactCounters ?? [];
  if (first === undefined) return [];
  const sites = others.length === 0 ? `The site ${first} has` : `${others.length + 1} sites, such as ${first}, have`;
  const message = `${sites} compact counters, but this node lacks that setting, as it does after the restore of an earlier backup. Such a site keeps its writes until you run \`concordat ${COMMAND.join(" ")}\`.`;
  const enable = status.readOnly ? runOn("a full node that accepts writes", ...COMMAND) : run(...COMMAND);
  return [conditionOf("node", "compact-counters-missing", message, oneWay(enable))];
};
