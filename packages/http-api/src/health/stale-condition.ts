import type { ReplicaStatus } from "@concordat/replica";
import { type Condition, conditionOf } from "./condition.js";
import { doing, type Remedy, run } from "./remedy.js";

const MESSAGE =
  "This node has been out of touch with its partners, or with most of the cluster, for longer than max_staleness. Its data may be outdated.";

const REMEDY: Remedy = [
  {
    when: "if another full node is left",
    steps: [
      doing("make-reachable", "repair the links to the other full nodes (`concordat status` shows what is wrong)"),
    ],
  },
  {
    when: "if the other full nodes are lost, and this node must serve the data that it has",
    steps: [doing("edit-configuration", "remove max_staleness from server.toml"), run("reload")],
  },
];

/** Takes a node out of service while its data may be older than `max_staleness`. */
export const staleConditions = ({ isStale }: ReplicaStatus): Condition[] =>
  isStale ? [conditionOf("node", "stale", MESSAGE, REMEDY, "unready")] : [];
