import type { ReplicaStatus } from "@concordat/replica";
import { type Condition, conditionOf } from "./condition.js";
import { doing, oneWay, type Remedy, run } from "./remedy.js";

const RUN = run("retention", "run");

const ON_SITE = oneWay(doing("edit-configuration", "remove the [retention] tables from server.toml"), run("reload"));

/** Reports each retention rule that is waiting, has failed or is behind. */
export const retentionConditions = ({ history, retention = [], site }: ReplicaStatus): Condition[] =>
  retention.flatMap(({ kind, message, state }) => {
    if (state === "active") return [];
    const remedies = {
      waiting: oneWay(RUN),
      failed: site ? ON_SITE : oneWay(doing("decide", "correct the problem that the message describes"), RUN),
      behind: behindRemedy(history),
    };
    return conditionOf("node", `retention-${state}`, `Retention of "${kind}": ${message}`, remedies[state]);
  });

const behindRemedy = (history: ReplicaStatus["history"]): Remedy => {
  const check = doing("wait", "if a pass is still running, check that the archive responds, and wait");
  if (!history?.enabled) return oneWay(check);
  return oneWay(check, run("history", "on", "--max-size", `${Math.ceil((2 * history.bytesMax) / 2 ** 20)}MiB`), RUN);
};
