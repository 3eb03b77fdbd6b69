import { formatDuration } from "@concordat/config";
import type { ReplicaStatus } from "@concordat/replica";
import { type Condition, conditionOf } from "./condition.js";
import type { NodeFacts, StoppedRetention } from "./health-facts.js";
import { doing, oneWay, type Remedy, run } from "./remedy.js";

const RUN = run("retention", "run");

const ON_SITE = oneWay(doing("edit-configuration", "remove the [retention] tables from server.toml"), run("reload"));

/** Reports each retention rule that is waiting, has failed or is behind. A wait for other nodes counts after a day. */
export const retentionConditions = ({ history, retention = [], site }: ReplicaStatus): Condition[] =>
  retention.flatMap(({ kind, message, state, waitsFor }) => {
    const overdue = waitsFor?.filter(({ isOverdue }) => isOverdue).map(({ origin }) => origin);
    if (state === "active" || overdue?.length === 0) return [];
    const remedies = {
      waiting: overdue ? overdueRemedy(overdue) : oneWay(RUN),
      failed: site ? ON_SITE : oneWay(doing("decide", "correct the problem that the message describes"), RUN),
      behind: behindRemedy(history),
    };
    return conditionOf("node", `retention-${state}`, `Retention of "${kind}": ${message}`, remedies[state]);
  });

/** Reports each kind whose rule was lost with its node. Every full node runs this check. */
export const missingRetention = (node: NodeFacts | undefined): Condition[] =>
  (node?.stoppedRetention ?? []).map((rule) => {
    const { kind, origin } = rule;
    const message = `Retention of "${kind}" has stopped, because ${origin} had the rule, and was removed or replaced. ${describeRule(rule)}`;
    const addRule = doing(
      "edit-configuration",
      `add a [retention.${kind}] table to server.toml, and mount its archive if it has one`,
    );
    return conditionOf("retention", "retention-missing", message, [
      {
        when: "if old entries should still expire",
        steps: [addRule, run("reload"), run("retention", "run", "--take-over")],
      },
      { when: "if the rule is no longer needed", steps: [run("retention", "dismiss", kind)] },
    ]);
  });

const describeRule = ({ archive, by, filter, keepMs }: StoppedRetention): string => {
  const settings = Object.entries({ by, keep: formatDuration(Math.round(keepMs)), filter, archive })
    .filter(([, value]) => value)
    .map(([name, value]) => `${name} = ${JSON.stringify(value)}`);
  return `The rule had ${settings.join(", ")}${archive === "" ? ", and a custom archive" : ""}.`;
};

const overdueRemedy = (origins: readonly string[]): Remedy =>
  oneWay(
    doing("decide", `reconnect ${origins.join(" and ")}, and continue only if that will never be possible`),
    run("retention", "run", ...origins.flatMap((origin) => ["--forget", origin])),
  );

const behindRemedy = (history: ReplicaStatus["history"]): Remedy => {
  const check = doing("wait", "if a pass is still running, check that the archive responds, and wait");
  if (!history?.enabled) return oneWay(check);
  return oneWay(check, run("history", "on", "--max-size", `${Math.ceil((2 * history.bytesMax) / 2 ** 20)}MiB`), RUN);
};
